//! Compares an overloaded service with published figures.

use pessimist::scenario::{Registry, Scenario};

/// Bronson and others, §2.1: a server for 300 requests a second recovers if there are fewer than 150, because all retries together are
/// then fewer than 300. With 280 requests, it recovers if there are fewer than 20 retries. One request stands for ten here.
#[test]
fn a_service_recovers_below_the_thresholds_of_the_paper() {
    let recovers = |gap: &str, setting: &str| {
        let text = format!(
            "Scenario(title: \"Thresholds\", protocol: Service(work: \"33333us\", attempts: 2, {setting}),
              cluster: {{\"server\": [\"shop\"], \"client\": [\"app\"]}}, network: (delay: \"1ms\", on_cut: Hold),
              faults: [(at: \"1s\", lasting: \"3s\", do: Cut(All))], until: \"70s\", workload: [
                (every: \"{gap}\", by: \"app\", op: Get(\"menu\")),
                (at: \"65s\", by: \"app\", op: Get(\"menu\"), label: \"last\")],
              expect: [Ok(\"last\")])"
        );
        let scenario = Scenario::parse("thresholds.ron", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
        let runner = Registry::standard().prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
        let judged = runner.judge(0).unwrap_or_else(|failure| panic!("{failure}"));
        judged.judge.verdict(&scenario.expect[0].claim, judged.end).holds
    };
    // 140, 160 and 280 requests a second.
    assert!(recovers("71428us", ""));
    assert!(!recovers("62500us", ""));
    assert!(!recovers("35714us", ""));
    // 280 requests, with up to 6 or up to 28 retries a second.
    assert!(recovers("35714us", "budget: 2"));
    assert!(!recovers("35714us", "budget: 10"));
}
