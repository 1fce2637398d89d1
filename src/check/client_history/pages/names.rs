//! The two ways in which sentences refer to calls: by a short name, which only the picture introduces, or by a description.

use super::{Places, spoken};
use crate::client_history::Call;
use pessimist_node::Op;
use std::collections::BTreeMap;

/// Returns short names for calls: `w r1 r2`. A label of that form is kept. A label such as `new` would read as a word of the sentence.
pub fn short_names(shown: &[&Call]) -> Vec<String> {
    let label = |call: &Call| {
        let label = call.label.as_deref().filter(|label| is_short_name(label) || is_initial(call))?;
        let count = shown.iter().filter(|other| other.label.as_deref() == Some(label)).count();
        (count == 1).then(|| label.to_owned())
    };
    let labels: Vec<Option<String>> = shown.iter().map(|call| label(call)).collect();
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    shown.iter().filter(|call| !is_initial(call)).for_each(|call| *counts.entry(letters(&call.op)).or_default() += 1);
    let mut numbers: BTreeMap<&str, usize> = BTreeMap::new();
    let mut names = Vec::new();
    for (call, label) in shown.iter().zip(&labels) {
        let letters = letters(&call.op);
        let mut name = label.clone().or_else(|| (counts.get(letters) == Some(&1)).then(|| letters.to_owned()));
        // A made-up name must differ from all labels.
        while name.is_none() || label.is_none() && labels.contains(&name) {
            let number = numbers.entry(letters).or_default();
            *number += 1;
            name = Some(format!("{letters}{number}"));
        }
        names.extend(name);
    }
    names
}

fn is_short_name(label: &str) -> bool {
    let digits = label.strip_prefix(|letter: char| letter.is_ascii_alphabetic());
    digits.is_some_and(|digits| digits.len() <= 3 && digits.bytes().all(|digit| digit.is_ascii_digit()))
}

/// Returns whether a call stands for the initial value of its key. Such a call ends before all recorded ones.
pub fn is_initial(call: &Call) -> bool {
    call.ended.is_some_and(|end| end.place == 0)
}

fn letters(op: &Op) -> &'static str {
    match op {
        Op::Get(_) => "r",
        Op::Put(..) => "w",
        Op::Append(..) => "a",
        // Clients are often named c1 and c2.
        Op::Cas { .. } => "cas",
        Op::Delete(_) => "d",
        Op::Take(_) => "t",
        Op::Acquire(_) => "l",
        Op::Release(_) => "u",
        Op::Broadcast(_) | Op::Do(..) => "o",
    }
}

/// Describes calls for sentences that stand without the picture: `c2's read`. If two would be alike, each gets its position.
pub fn descriptions(shown: &[&Call], places: Places) -> Vec<String> {
    let plain: Vec<String> = shown.iter().map(|call| description(call)).collect();
    let distinct = |(call, text): (&&Call, &String)| match places {
        _ if plain.iter().filter(|other| *other == text).count() == 1 => text.clone(),
        Places::Events => format!("{text} at e{}", call.invoked.place),
        Places::Lines => format!("{text} on line {}", call.invoked.place),
        Places::Entries => format!("{text} in entry {}", call.invoked.place),
    };
    shown.iter().zip(&plain).map(distinct).collect()
}

fn description(call: &Call) -> String {
    let what = match &call.op {
        _ if is_initial(call) => return "the initial value".to_owned(),
        Op::Get(_) => "read".to_owned(),
        Op::Put(_, value) => format!("write of {}", spoken(value)),
        Op::Append(_, value) => format!("addition of {}", spoken(value)),
        Op::Cas { .. } => "compare-and-set".to_owned(),
        Op::Delete(_) => "deletion".to_owned(),
        Op::Take(_) | Op::Acquire(_) => "request".to_owned(),
        Op::Release(_) => "release".to_owned(),
        Op::Broadcast(_) | Op::Do(..) => "call".to_owned(),
    };
    format!("{}'s {what}", call.client)
}
