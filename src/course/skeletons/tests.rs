//! Markers are cut as described, wrong markers are refused, and no skeleton changes unnoticed.

use super::*;
use crate::assignments::ALL;

const ITEMS: &str = "/// A.\n#[inline]\npub fn a() {\n    if b {}\n}\n\nfn ab() {\n    //= 0\n    1\n}\n\
                     const C: u8 = 1;\nimpl D {}\nimpl D {}\n";

/// Cuts a file, next to which there are `shared.rs` and `items.rs`.
fn skeleton(solution: &str) -> Result<String, String> {
    let read = |path: &Path| match path.file_name().and_then(|name| name.to_str()) {
        Some("a.rs") => Ok(solution.to_owned()),
        Some("shared.rs") => Ok("// <solution>\nuse super::*;\n// </solution>\nstruct Shared;\n".to_owned()),
        Some("items.rs") => Ok(ITEMS.to_owned()),
        _ => Err(io::Error::other("no such file")),
    };
    cut(Path::new("a.rs"), &read).map_err(|error| error.to_string())
}

#[test]
fn each_mark_is_cut() {
    for (solution, expected) in [
        ("a\n  // <solution>\n  b\n\n  // </solution>\nc", "a\nc"),
        ("  //> if a {\n  //>     // Your part.\n  //>\n  //> }\nb\n", "  if a {\n      // Your part.\n\n  }\nb\n"),
        ("  //= None\n  Some(1)\nb\n", "  None\nb\n"),
        ("a\n//+ shared.rs\nb\n", "a\nstruct Shared;\nb\n"),
        ("//+ items.rs: const C, fn ab\n", "const C: u8 = 1;\n\nfn ab() {\n    0\n}\n"),
        ("//+ items.rs: fn a\n//> b\n", "/// A.\n#[inline]\npub fn a() {\n    if b {}\n}\nb\n"),
        ("a\n// <solution>\n//+ items.rs: fn a\n// </solution>\n", "a\n"),
        ("a //> b\n// c\n//> d\n", "a //> b\n// c\nd\n"),
    ] {
        assert_eq!(skeleton(solution).unwrap(), expected);
    }
}

#[test]
fn python_has_markers_of_its_own() {
    let python = |solution: &'static str| cut(Path::new("a.py"), &|_| Ok(solution.to_owned()));
    let solution = "# = a\nb\n  # > if c:\n  # >     d\n  # >\n  # <solution>\n  e\n  # </solution>\n//> f\n";
    assert_eq!(python(solution).unwrap(), "a\n  if c:\n      d\n\n//> f\n");
    let unclosed = python("# <solution>\n").unwrap_err().to_string();
    assert_eq!(unclosed, "a.py:1: expected # </solution> after this line, found the end of the file");
}

#[test]
fn line_ends_of_windows_are_kept() {
    let solution = "a\r\n// <solution>\r\nb\r\n// </solution>\r\n  //>\r\n  //= c\r\n  d\r\n";
    assert_eq!(skeleton(solution).unwrap(), "a\r\n\r\n  c\r\n");
}

#[test]
fn wrong_markers_are_refused() {
    for (solution, expected) in [
        ("a\n// <solution>\nb\n", "a.rs:2: expected // </solution> after this line, found the end of the file"),
        ("a\n// </solution>\n", "a.rs:2: expected // <solution> before this line, found none"),
        ("// <solution>\n// <solution>\n// </solution>\n", "a.rs:2: expected // </solution>, found // <solution>"),
        ("// <solution>\na\n//> b\n// </solution>\n", "a.rs:3: expected // </solution>, found //>"),
        ("//= a\n", "a.rs:1: expected a line to replace, found the end of the file"),
        ("//= a\n// <solution>\nb\n// </solution>\n", "a.rs:2: expected a line to replace, found // <solution>"),
        (
            "a\n",
            "a.rs:1: expected the markers // <solution> and // </solution> around the solution's parts, found none",
        ),
        ("a\n//+ items.rs: fn b\n", "a.rs:2: expected one `fn b` in items.rs, found 0"),
        ("//+ items.rs: impl D\n", "a.rs:1: expected one `impl D` in items.rs, found 2"),
        ("// <solution>\n//+ items.rs: fn ab\n", "items.rs:8: expected // </solution>, found //="),
        ("//+ missing.rs\n", "no such file"),
    ] {
        assert_eq!(skeleton(solution).unwrap_err(), expected);
    }
}

/// An unmarked change of a solution also changes its skeleton. Before you accept a new hash, read the `src/lib.rs` that `new` writes.
#[test]
fn students_get_the_skeletons_that_were_reviewed() {
    let hash = |text: &str| blake3::hash(text.replace('\r', "").as_bytes()).to_hex()[..16].to_owned();
    let lines: Vec<String> = ALL.iter().map(|it| format!("{} {}", hash(it.skeleton), it.name)).collect();
    insta::assert_snapshot!(lines.join("\n"));
}
