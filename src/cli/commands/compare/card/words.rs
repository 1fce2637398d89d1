//! The results of the runs in words.

use pessimist_explore::card::{Damage, Loss, Summary};
use pessimist_node::SimSpan;

/// A delay that people do not notice: 0.1 s (Robert Miller, *Response time in man-computer conversational transactions*, 1968).
const UNNOTICED: SimSpan = SimSpan::millis(100);

/// How users are served after a loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum After {
    /// Nobody notices the loss.
    Same,
    /// There is an interruption.
    Gap,
    /// In some runs nobody gets an answer before the end.
    MayStop,
    /// Changes are not answered, but reads are.
    ReadOnly,
    /// Reads are not answered, but changes are.
    WriteOnly,
    /// Nobody gets any answer.
    Stops,
    /// Nobody asked for anything.
    Unused,
}

fn after(damage: &Damage, usual: &Damage) -> After {
    let (writes, reads) = (&damage.writes, &damage.reads);
    match (writes.is_gone(), reads.is_gone()) {
        _ if writes.asked + reads.asked == 0 => After::Unused,
        (true, true) => After::Stops,
        (true, false) if writes.asked > 0 => After::ReadOnly,
        (false, true) if reads.asked > 0 => After::WriteOnly,
        _ if writes.stopped + reads.stopped > 0 => After::MayStop,
        _ if silence(damage) > UNNOTICED.max(SimSpan(2 * silence(usual).0)) => After::Gap,
        _ => After::Same,
    }
}

fn silence(damage: &Damage) -> SimSpan {
    damage.writes.silence.max(damage.reads.silence).unwrap_or_default()
}

/// Returns a duration in seconds, rounded up: `2.1 s`.
fn seconds(span: SimSpan) -> String {
    let tenths = span.0.div_ceil(100_000_000);
    format!("{}.{} s", tenths / 10, tenths % 10)
}

fn lost(damage: &Damage) -> String {
    match damage.lost {
        None => "the protocol does not show whether data is lost".to_owned(),
        Some(_) if damage.loses_all => "all data is lost".to_owned(),
        Some(0) => "nothing is lost".to_owned(),
        Some(1) => "up to 1 confirmed change is lost".to_owned(),
        Some(count) => format!("up to {count} confirmed changes are lost"),
    }
}

/// Describes a loss: `nothing is lost, and no answers come for up to 2.1 s`.
fn consequence(damage: &Damage, usual: &Damage) -> String {
    let service = match after(damage, usual) {
        After::Same => "people notice nothing".to_owned(),
        After::Gap => format!("no answers come for up to {}", seconds(silence(damage))),
        After::MayStop => {
            let stopped = damage.writes.stopped.max(damage.reads.stopped);
            format!("in {stopped} of {} runs no answers come until the end", damage.runs)
        }
        After::ReadOnly => "nothing can be saved until the end".to_owned(),
        After::WriteOnly => "nothing can be read until the end".to_owned(),
        After::Stops => "no answers come until the end".to_owned(),
        After::Unused => "nobody asks for anything later".to_owned(),
    };
    // A read that misses only lost data is no further damage.
    let stale = |damage: &Damage| damage.stale_percent.filter(|_| damage.lost == Some(0)).unwrap_or_default().round();
    let old = match stale(damage) > stale(usual) {
        true => format!(", and {} % of reads show old data", stale(damage)),
        false => String::new(),
    };
    format!("{}, and {service}{old}", lost(damage))
}

/// Describes all losses of a choice: a sentence for those with the same consequences.
///
/// `site` is the word for a site.
pub fn losses(summary: &Summary, site: &str) -> Vec<String> {
    let usual = &summary.usual;
    let mut groups: Vec<(Vec<&Loss>, Damage)> = Vec::new();
    for (loss, found) in &summary.losses {
        let kind = |damage: &Damage| (damage.loses_all, damage.lost.map(|lost| lost > 0), after(damage, usual));
        match groups.iter_mut().find(|(_, other)| kind(other) == kind(found)) {
            Some((names, worst)) => {
                names.push(loss);
                *worst = worst.worst(found);
            }
            None => groups.push((vec![loss], found.clone())),
        }
    }
    let sentence = |(losses, worst): &(Vec<&Loss>, Damage)| {
        format!("{}: {}.", listed(losses, summary, site), consequence(worst, usual))
    };
    groups.iter().map(sentence).collect()
}

/// Lists the losses: `a, b or c`, or `any one site` if there are several and these are all.
fn listed(losses: &[&Loss], summary: &Summary, site: &str) -> String {
    let mut names: Vec<&str> = Vec::new();
    let (any_site, any_provider) = (format!("any one {site}"), "any one provider".to_owned());
    for (is_provider, all) in [(false, &any_site), (true, &any_provider)] {
        let count = summary.losses.iter().filter(|(loss, _)| loss.is_provider == is_provider).count();
        let own: Vec<&str> =
            losses.iter().filter(|loss| loss.is_provider == is_provider).map(|loss| loss.name.as_str()).collect();
        if count > 1 && own.len() == count { names.push(all) } else { names.extend(own) }
    }
    match names.split_last() {
        Some((last, rest)) if !rest.is_empty() => format!("{} or {last}", rest.join(", ")),
        _ => names.concat(),
    }
}

/// Returns the worst consequence of losing any one site, or any one provider, in a few words: `safe`, `3 lost`, `stops`.
pub fn worst(summary: &Summary, of_providers: bool) -> String {
    let meant = summary.losses.iter().filter(|(loss, _)| loss.is_provider == of_providers).map(|(_, damage)| damage);
    let Some(worst) = meant.cloned().reduce(|one, other| one.worst(&other)) else { return "-".to_owned() };
    let stops = worst.writes.stopped + worst.reads.stopped > 0;
    let is_used = worst.writes.asked + worst.reads.asked > 0;
    match worst.lost {
        _ if worst.loses_all => "ALL LOST".to_owned(),
        None if stops => "stops".to_owned(),
        None => "unknown".to_owned(),
        Some(0) if !is_used => "unknown".to_owned(),
        Some(0) if stops => "stops".to_owned(),
        Some(0) => "safe".to_owned(),
        Some(count) if stops => format!("{count} lost, stops"),
        Some(count) => format!("{count} lost"),
    }
}

/// Returns whether a choice survives the loss of any one site, or of any one provider.
pub fn survives(summary: &Summary, of_providers: bool) -> bool {
    summary.losses.iter().filter(|(loss, _)| loss.is_provider == of_providers).all(|(_, damage)| damage.is_survived())
}
