use super::*;
use pessimist_node::SortedMap;
use pessimist_scenario::library;

fn scenario() -> Scenario {
    Scenario::parse("raft/hunt", library::find("raft/hunt").unwrap(), None).unwrap()
}

/// Every random fault is valid in a scenario and can be parsed again, also from the formatted text.
#[test]
fn random_faults_can_be_parsed() {
    let scenario = scenario();
    let registry = pessimist_registry::standard();
    let messages = registry.prepare(&scenario).unwrap().messages();
    let facts = [pessimist_node::FactKind::Voted, pessimist_node::FactKind::BecameLeader];
    let planner = Planner::new(&scenario, &messages, facts.into_iter());
    let mut kinds: SortedMap<String, u32> = SortedMap::new();
    let mut plan = planner.afresh(&mut draws(0, 0, 0));
    for index in 1..60 {
        let mut draws = draws(7, 1, index);
        let mate = planner.afresh(&mut draws);
        plan = planner.changed(&plan, &mate, &mut draws);
        for plan in [&mate, &plan] {
            let read = plan.scenario(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
            registry.prepare(&read).unwrap_or_else(|mistake| panic!("{mistake}"));
            let text = plan.text(&scenario, "Holds(RaftSafety)");
            let again = Scenario::parse("found.ron", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
            assert_eq!(format!("{:?}", again.plan), format!("{:?}", read.plan));
            for fault in &plan.faults {
                let text = fault.written();
                let word = text.rsplit("do: ").next().unwrap().split('(').next().unwrap().trim_end_matches(')');
                *kinds.entry(word.to_owned()).or_default() += 1;
            }
        }
    }
    let words: Vec<&str> = kinds.keys().map(String::as_str).collect();
    assert_eq!(words, ["Clock", "Crash", "Drop", "Partition", "Pause"]);
}

#[test]
fn every_plan_has_its_own_random_numbers() {
    let mut seen = SortedSet::new();
    for (seed, generation, index) in [(0, 0, 0), (0, 0, 1), (0, 1, 0), (1, 0, 0)] {
        assert!(seen.insert(draws(seed, generation, index).random_range(0..u64::MAX)));
    }
}
