//! Names with accents that an archive or a file system has spelt differently than the program's sources do.
//!
//! A Mac writes `ö` as `o` and a combining sign. An archive from Windows has one byte for it, in a code page that it does not name; a
//! [listing](super::listing::name_from_bytes) then has a code such as `%94`. On Linux, the program would not find such a file.

use regex::Regex;
use std::collections::BTreeSet;
use std::sync::LazyLock;

/// A letter in one of these two forms.
static DOUBTFUL: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"%[89A-F][0-9A-F]|\p{L}\p{M}+").expect("the pattern is valid"));

/// Returns a path with each name as the `code` spells it.
pub fn as_in_code(path: &str, code: &str) -> String {
    let respelt = |name: &str| {
        // An import names a module without its extension.
        let (stem, extension) = name.split_at(name.rfind('.').unwrap_or(name.len()));
        let found = only_spelling(name, code).or_else(|| Some(only_spelling(stem, code)? + extension));
        found.unwrap_or_else(|| name.to_owned())
    };
    path.split('/').map(respelt).collect::<Vec<_>>().join("/")
}

/// Returns the word of the code that differs from a name only in its doubtful letters, if there is exactly one.
fn only_spelling(name: &str, code: &str) -> Option<String> {
    if !DOUBTFUL.is_match(name) {
        return None;
    }
    if code.contains(name) {
        return Some(name.to_owned());
    }

    let parts: Vec<String> = DOUBTFUL.split(name).map(regex::escape).collect();
    let word = Regex::new(&format!(r"\b{}\b", parts.join(r"[\p{L}--\p{ASCII}]"))).ok()?;
    let mut found: BTreeSet<&str> = word.find_iter(code).map(|found| found.as_str()).collect();
    found.pop_first().filter(|_| found.is_empty()).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_changes_only_if_the_code_has_one_spelling_for_it() {
        let code = "import größe.util; open('données/é.txt'); Müller = Möller";
        let cases = [
            ("gr%94%E1e/util.py", "größe/util.py"),
            ("gro\u{308}ße.py", "größe.py"),
            ("donne\u{301}es/e\u{301}.txt", "données/é.txt"),
            ("M%81ller.txt", "M%81ller.txt"),
            ("100%.txt", "100%.txt"),
        ];
        for (path, expected) in cases {
            assert_eq!(as_in_code(path, code), expected);
        }
    }
}
