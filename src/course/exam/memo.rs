//! The decision memo: one page on which a student judges a solution's use in production. The teacher reads and grades it.

use super::Part;

/// The memo's path in a student's crate.
pub const FILE: &str = "MEMO.md";

/// The name of its part of the grade.
pub const PART: &str = "a memo";

pub const BLANK: &str = include_str!("../../../assignments/memo.md");

/// Maximum number of words: about one page.
const PAGE: usize = 450;
/// A memo with fewer words of the student's own gets a remark. Not every script has spaces between words, so the teacher's points stay.
const SOMETHING: usize = 60;
/// Maximum number of points.
const POINTS: u32 = 10;

/// Returns a memo's points, which the teacher gave, with a remark. `None` if memos are not graded.
pub fn marked(text: Option<&str>, given: Option<Option<u32>>) -> Option<Part> {
    let given = given?;
    let blank: Vec<&str> = BLANK.lines().map(str::trim).collect();
    let own = text.unwrap_or_default().lines().filter(|line| !blank.contains(&line.trim()));
    let words = own.flat_map(str::split_whitespace).count();
    let said = match (words, given) {
        (0, _) => "missing".to_owned(),
        (words, Some(_)) if words < SOMETHING => format!("{words} words: short"),
        (words, _) if words > PAGE => format!("{words} words: more than a page"),
        (words, None) => format!("{words} words: not graded yet"),
        (words, Some(_)) => format!("{words} words"),
    };
    let points = given.unwrap_or_default().min(POINTS);
    Some(Part { name: PART.to_owned(), points, of: POINTS, said })
}

/// Reads the teacher's points: one line per submission, with its name and a number.
pub fn read_points(text: &str) -> Result<std::collections::BTreeMap<String, u32>, String> {
    let lines = text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty() && !line.starts_with('#'));
    lines
        .map(|(index, line)| {
            let points = line.trim_end().rsplit_once(char::is_whitespace).and_then(|(name, points)| {
                let points = points.parse().ok().filter(|points| *points <= POINTS)?;
                Some((name.trim().to_owned(), points))
            });
            points.ok_or_else(|| {
                format!("line {}: expected NAME POINTS, with 0 to {POINTS} points, found {line:?}", index + 1)
            })
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_memo_gets_the_points_that_the_teacher_gave() {
        let points = read_points("# memos\nada 9\nbob  3\n").unwrap();
        assert_eq!(points.get("ada"), Some(&9));
        assert!(read_points("ada 11").unwrap_err().contains("0 to 10"));
        let part = |text: &str, given| marked(Some(text), Some(given)).unwrap();
        let text = format!("{BLANK}\n{}", "It keeps its promise. ".repeat(30));
        assert_eq!((part(&text, Some(9)).points, part(&text, None).points), (9, 0));
        assert_eq!(part(BLANK, Some(9)).said, "missing");
        assert_eq!(part("它在网络分区时仍然保持承诺。", Some(9)).points, 9);
        assert_eq!(marked(Some(&text), None), None);
    }
}
