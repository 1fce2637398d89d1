//! Supplies what the entries of a history leave open: their order, their processes, and values that are known only at the end.

use super::edn::Edn;
use super::notes::counted;
use super::pairing::is_independent;
use super::{Mistake, Process, Said, Type};
use std::collections::BTreeMap;

/// Maximum number of open operations in a history without processes, because each end is compared with all of them.
const MAX_OPEN: usize = 1000;

/// Sorts the entries by `:index` if that gives a single order, and else by `:time` if all have one. Otherwise the order of the file counts.
pub(super) fn order(said: &mut [Said], notes: &mut Vec<String>) {
    let by_index = first_decrease(said, |said| said.index);
    let obstacle = obstacle_to_indexes(said);

    let note = match (by_index, first_decrease(said, |said| said.time), obstacle) {
        (None, _, None) | (None, None, _) => return,

        (Some(line), _, None) => {
            said.sort_by_key(|said| said.index);
            renumber(said);
            format!(":index decreases on line {line}, so the entries were sorted by :index and numbered from 1")
        }

        (_, Some(line), Some(_)) if obstacle_to_times(said).is_none() => {
            sort_by_time(said);
            renumber(said);
            format!(
                ":time decreases on line {line}, so the entries were sorted by :time and numbered from 1; calls that touch overlap"
            )
        }

        (Some(line), _, Some(obstacle)) => {
            format!(":index decreases on line {line}, but {obstacle}, so the order of the file counts")
        }

        (None, Some(line), Some(_)) => {
            let obstacle = obstacle_to_times(said).unwrap_or_default();
            format!(":time decreases on line {line}, but {obstacle}, so the order of the file counts")
        }
    };

    notes.push(note);
}

/// Returns the reason why the indexes give no single order.
fn obstacle_to_indexes(said: &[Said]) -> Option<String> {
    let mut indexes: Vec<(Option<i64>, u32)> = said.iter().map(|said| (said.index, said.line)).collect();
    indexes.sort_unstable();

    if let (None, line) = indexes.first()? {
        return Some(format!("line {line} has none"));
    }

    let pair = indexes.windows(2).find(|pair| pair[0].0 == pair[1].0)?;
    Some(format!("lines {} and {} have the same one", pair[0].1, pair[1].1))
}

/// Returns the reason why the times give no order that can have happened.
fn obstacle_to_times(said: &[Said]) -> Option<String> {
    let mut begun: BTreeMap<&Process, u64> = BTreeMap::new();

    said.iter().find_map(|entry| {
        let Some(time) = entry.time else { return Some(format!("line {} has none", entry.line)) };

        if entry.kind == Type::Invoke {
            begun.insert(&entry.process, time);
            return None;
        }

        let is_too_early = entry.process != Process::Missing && begun.remove(&entry.process) > Some(time);
        is_too_early.then(|| format!("the operation of line {} would end before it began", entry.line))
    })
}

/// Sorts by time. Calls of different processes that touch count as overlapping: at each time, ends come last unless their process goes on.
fn sort_by_time(said: &mut [Said]) {
    said.sort_by_key(|said| said.time);

    for at_once in said.chunk_by_mut(|one, next| one.time == next.time).filter(|at_once| at_once.len() > 1) {
        let last_numbers: BTreeMap<Process, u32> = at_once.iter().map(|it| (it.process.clone(), it.number)).collect();
        at_once.sort_by_key(|it| it.kind != Type::Invoke && last_numbers[&it.process] == it.number);
    }
}

fn renumber(said: &mut [Said]) {
    said.iter_mut().zip(1..).for_each(|(said, number)| said.number = number);
}

/// Returns the first line on which a field is smaller than it was before.
fn first_decrease<T: Ord + Copy>(said: &[Said], field: fn(&Said) -> Option<T>) -> Option<u32> {
    let values = said.iter().filter_map(|said| Some((field(said)?, said.line)));
    values.clone().zip(values.skip(1)).find(|(one, next)| next.0 < one.0).map(|(_, next)| next.1)
}

/// Gives each operation its own process if the history names none. An end belongs to the only open operation that fits it.
pub(super) fn assign_processes(said: &mut [Said], notes: &mut Vec<String>) -> Result<(), Mistake> {
    let Some(unnamed) = said.iter().find(|said| said.process == Process::Missing) else { return Ok(()) };
    let wrong = |line: u32, text: String| Mistake::at(line, text, ":process with a number or a name in each entry");
    if let Some(named) = said.iter().find(|said| said.process != Process::Missing) {
        return Err(wrong(
            unnamed.line,
            format!("the operation has no :process, unlike that of line {}", named.line),
        ));
    }
    let mut open: Vec<usize> = Vec::new();
    let mut fresh = (0..).map(Process::Number);
    for position in 0..said.len() {
        let entry = &said[position];
        let fits =
            |slot: &usize| entry.kind != Type::Invoke && (open.len() == 1 || may_end(&said[open[*slot]], entry));
        let slots: Vec<usize> = (0..open.len()).filter(fits).take(2).collect();
        let process = match slots[..] {
            [slot] => Some(said[open.remove(slot)].process.clone()),
            [one, other] => {
                let [one, other] = [one, other].map(|slot| said[open[slot]].line);
                let text = format!("without :process, this can end the operation of line {one} or of line {other}");
                return Err(wrong(entry.line, text));
            }
            _ if open.len() == MAX_OPEN => {
                return Err(wrong(entry.line, format!("more than {MAX_OPEN} operations without :process are open")));
            }
            _ => {
                open.extend((entry.kind == Type::Invoke).then_some(position));
                fresh.next()
            }
        };
        said[position].process = process.unwrap_or(Process::Missing);
    }
    notes.push("the entries name no processes, so each operation counts as a process of its own".to_owned());
    Ok(())
}

fn may_end(begun: &Said, end: &Said) -> bool {
    let has_value = end.value != Edn::Nil && (end.kind == Type::Ok || !is_reason(&end.value));
    begun.operation == end.operation
        && (end.key.is_none() || begun.key == end.key)
        && (!has_value || fills(&begun.value, &end.value))
}

/// Returns whether `ended` equals `begun`, except where `begun` has `nil`.
fn fills(begun: &Edn, ended: &Edn) -> bool {
    match (begun, ended) {
        (Edn::Nil, _) => true,
        (Edn::Items(begun), Edn::Items(ended)) => {
            begun.len() == ended.len() && begun.iter().zip(ended).all(|(begun, ended)| fills(begun, ended))
        }
        _ => begun == ended,
    }
}

/// Returns whether the value of an operation that did not succeed may be the reason, such as `:timed-out`.
fn is_reason(value: &Edn) -> bool {
    !matches!(value, Edn::Int(_) | Edn::Items(_))
}

/// Notes the reads that began with `[key nil]`, but returned a value without a key.
pub(super) fn note_missing_keys(said: &[Said], notes: &mut Vec<String>) {
    if !is_independent(said) {
        return;
    }
    let is_read = |said: &&Said| said.kind == Type::Ok && matches!(&*said.operation, "read" | "get");
    let bare = said.iter().filter(is_read).filter(|read| read.value.pair().is_none());
    let mut lines: Vec<u32> = bare.map(|read| read.line).collect();
    lines.sort_unstable();
    if !lines.is_empty() {
        let reads = counted(&lines, "read");
        notes.push(format!("{reads} began with [key value] but ended without a key; the result counts as the value"));
    }
}

/// Copies the value of a write from its end to its beginning, if that has `nil` in its place.
pub(super) fn fill_values(said: &mut [Said], notes: &mut Vec<String>) {
    let mut open: BTreeMap<Process, usize> = BTreeMap::new();
    let (mut changed, mut stray) = (Vec::new(), Vec::new());
    for position in 0..said.len() {
        let end = &said[position];
        if end.kind == Type::Invoke {
            open.insert(end.process.clone(), position);
            continue;
        }
        let Some(begun) = open.remove(&end.process) else {
            stray.extend((end.kind == Type::Info).then_some(end.line));
            continue;
        };
        let is_write = matches!(&*end.operation, "write" | "put" | "cas" | "append" | "add" | "enqueue");
        if !is_write || end.value == said[begun].value || end.kind != Type::Ok && is_reason(&end.value) {
            continue;
        }
        if fills(&said[begun].value, &end.value) {
            said[begun].value = end.value.clone();
        } else if end.kind == Type::Ok && !fills(&end.value, &said[begun].value) {
            changed.push(end.line);
        }
    }
    changed.sort_unstable();
    stray.sort_unstable();
    if !changed.is_empty() {
        let writes = counted(&changed, "write");
        notes.push(format!("{writes} began with one value and ended with another; the first value counts"));
    }
    // A history may list only the ends of its transactions.
    if !stray.is_empty() && said.iter().any(|said| said.kind == Type::Invoke) {
        notes.push(format!("skipped {} of type :info that ended no operation", counted(&stray, "message")));
    }
}
