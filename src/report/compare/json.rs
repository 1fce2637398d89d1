//! Measures for programs.

use super::results::{Candidate, Candidates};
use pessimist_check::measures::{Interval, Summary};
use serde_json::{Map, Value, json};
use std::ops::Range;

/// Returns an object for each candidate. `with_values` adds the value for each seed.
pub fn json(candidates: &Candidates, with_values: bool) -> Vec<Value> {
    let mut objects: Vec<Value> =
        candidates.all.iter().map(|candidate| object(candidate, &candidates.seeds, with_values)).collect();
    if !candidates.changes.is_empty() {
        objects.iter_mut().for_each(|object| object["options"] = json!(candidates.changes.join(" ")));
    }
    objects
}

fn object(candidate: &Candidate, seeds: &Range<u64>, with_values: bool) -> Value {
    let measure = |summary: &Summary| {
        let Interval { count, value, bounds, .. } = summary.interval?;
        let mut object =
            json!({"n": count, "mean": value, "low": bounds.map(|it| it.low), "high": bounds.map(|it| it.high)});
        if summary.count_cut_off() > 0 {
            object["cut_off"] = json!(summary.count_cut_off());
        }
        if with_values {
            object["values"] = summary.readings.iter().map(|reading| reading.map(|it| it.value)).collect();
        }
        if with_values && summary.count_cut_off() > 0 {
            object["values_cut_off"] =
                summary.readings.iter().map(|reading| reading.map(|it| it.is_cut_off)).collect();
        }
        Some((summary.figure.name.to_owned(), object))
    };
    let measures: Map<String, Value> = candidate.summaries.iter().filter_map(measure).collect();
    let mut object = json!({
        "scenario": candidate.scenario, "variant": candidate.variant, "seeds": [seeds.start, seeds.end], "measures": measures
    });
    if let Some(part) = &candidate.part {
        object["part"] = json!(part);
    }
    object
}
