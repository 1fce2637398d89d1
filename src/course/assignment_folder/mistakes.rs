//! Reads `mistakes.txt`, and plants its mistakes in a solution. Each mistake is a line `it ...`, followed by changes as in a diff.

use crate::similarity::SourceText;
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

/// Returns the solution with each mistake of the text.
pub fn plant_all(text: &str, solution: &[SourceText]) -> Result<Vec<Mistake>, LineError> {
    let mut mistakes: Vec<(usize, Mistake)> = Vec::new();
    let mut change: Option<Change> = None;
    for (line, number) in text.lines().chain([""]).zip(1..).filter(|(line, _)| !line.starts_with('#')) {
        let sign = line.chars().next().filter(|sign| "-+ \t".contains(*sign) && !line.trim().is_empty());
        if let Some(sign) = sign.filter(|_| !mistakes.is_empty()) {
            let sign = if sign == '\t' { ' ' } else { sign };
            change.get_or_insert(Change { number, lines: Vec::new() }).lines.push((sign, &line[1..]));
            continue;
        }
        if let Some((change, (_, mistake))) = change.take().zip(mistakes.last_mut()) {
            change.apply(&mut mistake.sources).map_err(|why| (change.number, why))?;
        }
        if let Some(description) = line.strip_prefix("it ").or(line.strip_prefix("It ")) {
            mistakes
                .push((number, Mistake { description: description.trim().to_owned(), sources: solution.to_vec() }));
        } else if !line.trim().is_empty() {
            let expected =
                "expected a mistake that begins with `it `, and below it lines that begin with `-`, `+` or a space";
            return Err((number, expected.to_owned()));
        }
    }
    if let Some((number, _)) = mistakes.iter().find(|(_, mistake)| mistake.sources == solution) {
        return Err((*number, "this mistake changes nothing; below it, write lines with `-` and `+`".to_owned()));
    }
    Ok(mistakes.into_iter().map(|(_, mistake)| mistake).collect())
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
                Err(format!(
                    "expected one place for this change, found {}\nAdd the line before or after it, with a space in front.",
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
