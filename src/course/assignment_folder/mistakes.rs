//! Reads `mistakes.txt`, and plants its mistakes in a solution. Each mistake is a line `it ...`, followed by changes as in a diff.

use crate::SourceText;
use crate::skeletons::is_marker;
use crate::skeletons::test_list::LineError;
use std::path::Path;

pub const MISTAKES: &str = "mistakes.txt";

/// A solution with one mistake.
#[derive(Clone, Debug)]
pub struct Mistake {
    /// The words that follow "it".
    pub description: String,
    pub sources: Vec<SourceText>,
}

/// Neighbouring lines of a diff, each with its sign: `-`, `+` or a space.
struct Change<'a> {
    /// The number of its first line.
    number: usize,
    lines: Vec<(char, &'a str)>,
}

/// A line `it ...`, and the lines up to the next one, each with its number.
pub(super) struct Entry<'a> {
    pub description: &'a str,
    pub number: usize,
    pub lines: Vec<(&'a str, usize)>,
}

/// Returns the solution with each mistake of the text.
pub fn plant_all(text: &str, solution: &[SourceText]) -> Result<Vec<Mistake>, LineError> {
    let mut mistakes = Vec::new();
    for entry in entries(text, "a mistake")? {
        let mut sources = solution.to_vec();
        apply_changes(&entry.lines, &mut sources, "a mistake")?;
        if sources == solution {
            return Err((
                entry.number,
                "this mistake changes nothing; below it, write lines with `-` and `+`".to_owned(),
            ));
        }
        mistakes.push(Mistake { description: entry.description.to_owned(), sources });
    }
    Ok(mistakes)
}

/// Splits a text into its entries, without comments. Errors call an entry `noun`.
pub fn entries<'a>(text: &'a str, noun: &str) -> Result<Vec<Entry<'a>>, LineError> {
    let mut entries: Vec<Entry> = Vec::new();
    for (line, number) in text.lines().zip(1..).filter(|(line, _)| !line.starts_with('#')) {
        if let Some(description) = line.strip_prefix("it ").or(line.strip_prefix("It ")) {
            entries.push(Entry { description: description.trim(), number, lines: Vec::new() });
        } else if let Some(entry) = entries.last_mut() {
            entry.lines.push((line, number));
        } else if !line.trim().is_empty() {
            return Err(unexpected_line(number, noun));
        }
    }
    Ok(entries)
}

/// Applies the changes in the lines of an entry. Empty lines separate them.
pub(super) fn apply_changes(
    lines: &[(&str, usize)],
    sources: &mut [SourceText],
    noun: &str,
) -> Result<(), LineError> {
    for block in lines.split(|(line, _)| line.trim().is_empty()).filter(|block| !block.is_empty()) {
        let mut change = Change { number: block[0].1, lines: Vec::new() };
        for &(line, number) in block {
            let sign = line.chars().next().filter(|sign| "-+ \t".contains(*sign));
            change.lines.push((sign.ok_or_else(|| unexpected_line(number, noun))?, &line[1..]));
        }
        change.apply(sources).map_err(|why| (change.number, why))?;
    }
    Ok(())
}

fn unexpected_line(number: usize, noun: &str) -> LineError {
    (
        number,
        format!("expected {noun} that begins with `it `, and below it lines that begin with `-`, `+` or a space"),
    )
}

impl Change<'_> {
    fn apply(&self, sources: &mut [SourceText]) -> Result<(), String> {
        let old: Vec<&str> = self.old_lines().map(str::trim).collect();
        if old.is_empty() {
            return Err("expected a line of the solution, after `-` or a space, that gives the place".to_owned());
        }
        let mut places: Vec<(usize, Vec<usize>)> = Vec::new();
        for (file, (path, text)) in sources.iter().enumerate() {
            let is_code = |(_, line): &(usize, &str)| !line.trim().is_empty() && !is_marker(Path::new(path), line);
            let code: Vec<(usize, &str)> = text.lines().enumerate().filter(is_code).collect();
            let fits = |lines: &&[(usize, &str)]| lines.iter().map(|(_, line)| line.trim()).eq(old.iter().copied());
            let indices = |lines: &[(usize, &str)]| (file, lines.iter().map(|(index, _)| *index).collect());
            places.extend(code.windows(old.len()).filter(fits).map(indices));
        }
        match &places[..] {
            [(file, indices)] => {
                sources[*file].1 = self.applied(&sources[*file].1, indices);
                Ok(())
            }
            [] => {
                let is_there = |line: &str| sources.iter().any(|(_, text)| text.lines().any(|it| it.trim() == line));
                Err(match old.iter().find(|line| !is_there(line)) {
                    Some(line) => {
                        format!("the solution has no line {line:?}\nCopy the whole line, with its comment.")
                    }
                    None => "the solution has these lines, but not one after the other".to_owned(),
                })
            }
            _ => {
                let place =
                    |(file, indices): &(usize, Vec<usize>)| format!("{}:{}", sources[*file].0, indices[0] + 1);
                let is_one_file = places.iter().all(|(file, _)| *file == places[0].0);
                let copy = if is_one_file {
                    ""
                } else {
                    "\nIf one of these files is a copy of the solution, remove it: students would get it."
                };
                Err(format!(
                    "expected one place for this change, found {}\nAdd the line before or after it, with a space in front.{copy}",
                    places.iter().map(place).collect::<Vec<_>>().join(" ")
                ))
            }
        }
    }

    fn old_lines(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().filter(|(sign, line)| *sign != '+' && !line.trim().is_empty()).map(|(_, line)| *line)
    }

    /// Returns the text with this change. `indices` are those of its old lines there.
    fn applied(&self, text: &str, indices: &[usize]) -> String {
        let lines: Vec<&str> = text.lines().collect();
        let written = indentation(self.old_lines().next().unwrap_or_default()).len();
        let actual = indentation(lines[indices[0]]);
        let mut changed: Vec<String> = lines[..indices[0]].iter().map(|line| (*line).to_owned()).collect();
        let mut next = indices[0];
        let mut indices = indices.iter();
        for (sign, line) in self.lines.iter().filter(|(_, line)| !line.trim().is_empty()) {
            if *sign == '+' {
                // Keep the indentation relative to the first old line.
                let own = indentation(line).len();
                let outer = &actual[..actual.len().saturating_sub(written.saturating_sub(own))];
                changed.push(format!("{outer}{}", &line[own.min(written)..]));
            } else if let Some(&index) = indices.next() {
                let end = if *sign == '-' { index } else { index + 1 };
                changed.extend(lines[next..end].iter().map(|line| (*line).to_owned()));
                next = index + 1;
            }
        }
        changed.extend(lines[next..].iter().map(|line| (*line).to_owned()));
        changed.join("\n") + "\n"
    }
}

fn indentation(line: &str) -> &str {
    &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
}
