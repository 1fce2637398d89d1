//! Tests of the decision card, with sums calculated by hand.

use super::*;
use pessimist_scenario::Provider;

/// Returns a scenario with two servers and two users. The delays are exact: ann is 1 ms from the server, bob 5 ms.
fn scenario(protocol: &str, more: &str) -> Scenario {
    let text = format!(
        "Scenario(title: \"Small\", protocol: {protocol}, cluster: {{\"db\": [\"s1\", \"s2\"], \"client\": [\"ann\", \"bob\"]}},\n\
         disk: (sync: \"0s\"), network: (delay: \"1ms\", sites: {{\"a\": [\"s1\"], \"b\": [\"s2\"], \"near\": [\"ann\"], \"far\": [\"bob\"], \"hub\": []}},\n\
         cables: {{\"1\": (\"a\", \"hub\", \"0s\"), \"2\": (\"b\", \"hub\", \"1ms\"), \"3\": (\"near\", \"hub\", \"1ms\"), \"4\": (\"far\", \"hub\", \"5ms\")}}),\n\
         workload: [(every: \"100ms\", until: \"1900ms\", by: \"ann\", op: Append(\"x\", Fresh), timeout: \"300ms\"),\n\
           (every: \"500ms\", until: \"1900ms\", by: \"bob\", op: Get(\"x\"), timeout: \"300ms\")],\n\
         until: \"2s\", {more})"
    );
    Scenario::parse("small.ron", &text, None).unwrap_or_else(|error| panic!("{error}"))
}

fn summary(scenario: &Scenario, outage: Option<SimSpan>) -> Summary {
    let runner = pessimist_registry::standard().prepare(scenario).unwrap_or_else(|error| panic!("{error}"));
    let deployment = Deployment::new(scenario, outage).unwrap();
    let cases = deployment.cases(runner.as_ref());
    let run = |index: usize, case: &dyn Runner| {
        (0..3).map(|seed| deployment.run(case, seed, index == 0).unwrap().1).collect::<Vec<_>>()
    };
    let runs: Vec<_> = cases.iter().enumerate().map(|(index, case)| run(index, case.as_ref())).collect();
    deployment.summary(&runs)
}

const ALONE: &str = "SingleLeader(primary: \"s1\")";

#[test]
fn the_costs_of_a_month_match_a_calculation_by_hand() {
    let node = |index: u16| scenario(ALONE, "").plan.cluster.id(index.into());
    let [s1, s2, ann, bob] = [0, 1, 2, 3].map(node);
    let place = |name: &str, users: &[NodeId], servers: &[NodeId]| Place {
        name: name.to_owned(),
        users: users.to_vec(),
        servers: servers.to_vec(),
    };
    let places =
        [place("a", &[], &[s1]), place("b", &[], &[s2]), place("c", &[bob], &[]), place("home", &[ann], &[])];
    let provider = |name: &str, sites: &[usize], server| Provider {
        name: name.to_owned(),
        sites: sites.to_vec(),
        server,
        between: 0.01,
        out: 0.5,
    };
    let prices = |providers| Prices { currency: "EUR".into(), date: String::new(), source: String::new(), providers };
    // The run lasts a month, so its traffic is that of a month.
    let month = SimTime(730 * 3_600_000_000_000);
    let gigabytes = [((s1, s2), 2), ((s1, ann), 3), ((ann, s1), 7), ((s2, bob), 4), ((s1, s1), 9)];
    let traffic: Traffic = gigabytes.into_iter().map(|(link, size)| (link, size * 1_000_000_000)).collect();
    let near = |costs: Costs, servers: f64, traffic: f64, gigabytes: f64| {
        let found = [costs.servers, costs.traffic, costs.gigabytes];
        let is_near = found.iter().zip([servers, traffic, gigabytes]).all(|(one, other)| (one - other).abs() < 1e-9);
        assert!(is_near, "{costs:?}");
    };
    // One provider: 2 GB between its sites, 3 + 4 GB to users. Data from users costs nothing.
    let one = prices(vec![provider("P", &[0, 1], 10.0)]);
    near(monthly_costs(&one, &places, &traffic, month), 20.0, 2.0 * 0.01 + 7.0 * 0.5, 9.0);
    // Two providers: the 2 GB leave the first one.
    let two = prices(vec![provider("P", &[0], 10.0), provider("Q", &[1], 30.0)]);
    near(monthly_costs(&two, &places, &traffic, month), 40.0, 9.0 * 0.5, 9.0);
    // The same traffic in half the time is twice as much in a month.
    near(monthly_costs(&two, &places, &traffic, SimTime(month.0 / 2)), 40.0, 18.0 * 0.5, 18.0);
}

#[test]
fn a_destroyed_primary_takes_all_data_with_it() {
    // Ann waits 1 ms each way. Bob waits 5 ms each way.
    let found = summary(&scenario(ALONE, ""), None);
    let median =
        |wait: &Waits| [&wait.writes, &wait.reads].map(|kind| kind.percentile(500).map(|span| span.0 / 1_000_000));
    assert_eq!(found.waits.iter().map(median).collect::<Vec<_>>(), [[Some(2), None], [None, Some(10)]]);
    assert_eq!((found.usual.lost, found.usual.is_survived()), (Some(0), true));
    let names: Vec<&str> = found.losses.iter().map(|(loss, _)| loss.name.as_str()).collect();
    assert_eq!(names, ["a", "b"]);
    let [(_, primary), (_, copy)] = &found.losses[..] else { panic!("{found:?}") };
    assert_eq!((primary.writes.stopped, primary.reads.stopped, primary.is_survived()), (3, 3, false));
    assert_eq!((copy.lost, copy.is_survived()), (Some(0), true), "the primary continues");
}

#[test]
fn a_single_server_loses_everything_and_an_outage_nothing() {
    let alone = scenario(ALONE, "")
        .text()
        .replace("\"db\": [\"s1\", \"s2\"]", "\"db\": [\"s1\"]")
        .replace("\"b\": [\"s2\"]", "\"b\": []");
    let alone = Scenario::parse("small.ron", &alone, None).unwrap();
    let [(_, burnt)] = &summary(&alone, None).losses[..] else { panic!("one site has a server") };
    assert!(burnt.loses_all && burnt.lost == Some(9), "nine appends were confirmed before the middle: {burnt:?}");
    let [(_, dark)] = &summary(&alone, Some(SimSpan::millis(400))).losses[..] else {
        panic!("one site has a server")
    };
    assert_eq!((dark.lost, dark.is_survived()), (Some(0), true), "{dark:?}");
    let silence = dark.writes.silence.unwrap();
    assert!(silence >= SimSpan::millis(300) && silence < SimSpan::seconds(1), "{silence}");
}

#[test]
fn the_faults_of_the_scenario_are_left_out() {
    let stormy = scenario(
        ALONE,
        "faults: [(label: \"storm\", at: \"100ms\", lasting: \"1s\", do: Cut(All)), (on: Ended(\"storm\"), do: Crash(\"s1\"))]",
    );
    assert_eq!(summary(&stormy, None), summary(&scenario(ALONE, ""), None));
}

#[test]
fn scenarios_without_users_or_servers_are_refused() {
    let refused = |text: &str, outage| {
        let scenario = Scenario::parse("small.ron", text, None).unwrap_or_else(|error| panic!("{error}"));
        Deployment::new(&scenario, outage).err().unwrap_or_else(|| panic!("{text}"))
    };
    let text = scenario(ALONE, "").text().to_owned();
    let idle = text.replace("workload: [", "workload: [], /*").replace("until: \"2s\"", "*/ until: \"2s\"");
    let manual = text.replace("until: \"2s\"", "faults: [(after: (event: 3), do: Crash(\"s1\"))], until: \"2s\"");
    let peers = "Scenario(title: \"Peers\", protocol: MultiLeader(), cluster: {\"leader\": [\"a\"]}, \
                 workload: [(at: \"1s\", by: \"a\", op: Get(\"x\"))])";
    let errors = [
        refused(&idle, None),
        refused(&manual, None),
        refused(peers, None),
        refused(&text, Some(SimSpan::seconds(1))),
    ];
    insta::assert_snapshot!(errors.join("\n"));
}
