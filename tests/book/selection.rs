//! The lines that a comment `show` selects from an output. `generated` describes the notation.

use pessimist_testing::diagram::{Passage, passages};

/// Returns the selected lines, with `...` in place of the others.
pub fn selected(lines: &[&str], show: Option<&str>) -> Result<Vec<String>, String> {
    let Some(show) = show else { return Ok(lines.iter().map(|line| (*line).to_owned()).collect()) };
    let passages = passages(lines);

    let mut chosen = Vec::new();
    for part in show.split(" | ") {
        // Two parts can be in one row.
        let next = chosen.last().map_or(0, |last: &usize| {
            last + usize::from(passages[*last].head.is_none() || part.starts_with("head "))
        });
        let (first, last) = range(&passages, part.trim(), next)?;
        chosen.extend(first..=last);
    }
    chosen.extend(chosen.clone().into_iter().filter_map(|index| passages[index].head));
    chosen.sort_unstable();
    chosen.dedup();

    let (mut told, mut next) = (Vec::new(), 0);
    for index in chosen {
        told.extend((index > next).then(|| "...".to_owned()));
        told.extend(lines[passages[index].lines.clone()].iter().map(|line| (*line).to_owned()));
        next = index + 1;
    }
    told.extend(passages[next..].iter().any(|passage| !passage.text.is_empty()).then(|| "...".to_owned()));
    Ok(told)
}

/// Returns the first and the last passage of one part of a selection.
fn range(passages: &[Passage], part: &str, next: usize) -> Result<(usize, usize), String> {
    let missing = |text: &str| format!("no further line contains {text:?}");
    let find = |text: &str, from: usize| {
        let place = passages.iter().skip(from).position(|passage| passage.text.contains(text));
        place.map(|place| place + from).ok_or_else(|| missing(text))
    };
    let number = |text: &str| text.parse::<usize>().map_err(|_| format!("expected a number, found {text:?}"));
    let (first, last) = if let Some(count) = part.strip_prefix("head ") {
        (next, (next + number(count)?).saturating_sub(1))
    } else if let Some((from, to)) = part.split_once(" .. ") {
        let first = find(from.trim(), next)?;
        let (to, more) =
            to.rsplit_once(" + ").map_or(Ok((to, 0)), |(to, more)| number(more).map(|more| (to, more)))?;
        (first, find(to.trim(), first + usize::from(passages[first].head.is_none()))? + more)
    } else if let Some((from, more)) = part.rsplit_once(" + ") {
        let first = find(from, next)?;
        (first, first + number(more)?)
    } else {
        let first = find(part, next)?;
        (first, first)
    };
    if last < passages.len() { Ok((first, last)) } else { Err(format!("{part:?} goes beyond the end")) }
}
