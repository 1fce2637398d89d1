//! Formats a list of similar submissions as text, with the common parts side by side.

use super::{Common, Place, Similarity, SourceText};
use pessimist_trace::{cut, shown, width};
use std::fmt::Write;

/// The width of each of the two columns.
const COLUMN: usize = 66;

/// Maximum number of lines that are shown of a pair.
const LINES: usize = 40;

const EXPLANATION: &str = "\
Similar submissions: a hint, and no proof.

Read both places before you judge. Code can be similar because a small assignment has few solutions, or because both students
used the same book, lecture or tool. Code of the starter crate, comments, the layout and names that students can change do not
count.
";

impl Similarity {
    /// Formats the list. `names` and `submissions` are those that were compared.
    pub fn as_text(&self, names: &[String], submissions: &[Vec<SourceText>]) -> String {
        let mut text = format!(
            "{EXPLANATION}Half of all pairs of this class have at most {}% of their own code in common.\n",
            self.median
        );
        if self.pairs.is_empty() {
            text += "\nNo pair has a quarter of its own code in common.\n";
        }
        for (number, pair) in (1..).zip(&self.pairs) {
            let [first, second] = pair.submissions;
            let (one, other) = (shown(&names[first]), shown(&names[second]));
            let _ =
                write!(text, "\n\n{number}. {one} and {other}: {}% of the smaller solution is in both\n", pair.share);
            let mut left = LINES;
            for common in &pair.common {
                let lines = common.side_by_side(&one, &other, [&submissions[first], &submissions[second]]);
                if lines.len() > left {
                    text += &lines[..left].concat();
                    text += "   ... and more\n";
                    break;
                }
                left -= lines.len();
                text += &lines.concat();
            }
        }
        if self.others > 0 {
            let _ = write!(text, "\n\n{} more pairs are as suspicious, but less similar than these.\n", self.others);
        }
        text
    }
}

impl Common {
    /// Returns the lines of both places next to each other, below their names.
    fn side_by_side(&self, one: &str, other: &str, submissions: [&Vec<SourceText>; 2]) -> Vec<String> {
        let [first, second] = &self.places;
        let mut rows = vec![String::from("\n"), row(&first.head(one), &second.head(other))];
        let [left, right] = [first.read(submissions[0]), second.read(submissions[1])];
        let line = |lines: &[String], place: usize| lines.get(place).cloned().unwrap_or_default();
        rows.extend((0..left.len().max(right.len())).map(|place| row(&line(&left, place), &line(&right, place))));
        rows
    }
}

impl Place {
    fn head(&self, name: &str) -> String {
        format!("{name}: {}:{}", shown(&self.file), self.lines.start())
    }

    /// Returns the lines of this place with their numbers. Empty lines and comments are left out, so that equal code is on equal lines.
    fn read(&self, files: &[SourceText]) -> Vec<String> {
        let text = files.iter().find(|(path, _)| *path == self.file).map_or("", |(_, text)| text.as_str());
        let lines = (1..).zip(text.lines()).filter(|(number, _)| self.lines.contains(number));
        let code = lines.filter(|(_, line)| !line.trim().is_empty() && !line.trim().starts_with("//"));
        let indent = code.clone().map(|(_, line)| line.len() - line.trim_start().len()).min().unwrap_or(0);
        code.map(|(number, line)| format!("{number:>5} {}", shown(line.get(indent..).unwrap_or(line)))).collect()
    }
}

fn row(left: &str, right: &str) -> String {
    let left = cut(left, COLUMN, "…");
    let gap = COLUMN - width(&left);
    format!("{}\n", format!("   {left}{:gap$} | {}", "", cut(right, COLUMN, "…")).trim_end())
}
