//! Compares our parser with the `ron` crate: texts that the crate reads have the same value here, or an error that says what to write.

use crate::diagnostic::Mistake;
use crate::language::decode::decode;
use crate::syntax;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::fmt::Debug;

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
struct Point {
    x: i64,
    #[serde(default)]
    y: Option<f64>,
}

#[derive(Debug, PartialEq, Deserialize)]
struct Meters(f64);

#[derive(Debug, PartialEq, Deserialize)]
struct Pair(i64, String);

#[derive(Debug, PartialEq, Deserialize)]
enum Shape {
    Dot,
    Circle(f64),
    Line(i64, i64),
    Square { side: f64 },
    Far(Point),
}

fn ours<T: DeserializeOwned>(text: &str) -> Result<T, Box<Mistake>> {
    syntax::parse(text).and_then(|node| decode(&node))
}

fn theirs<T: DeserializeOwned>(text: &str) -> Option<T> {
    let options = ron::Options::default().with_default_extension(ron::extensions::Extensions::IMPLICIT_SOME);
    options.from_str(text).ok()
}

/// Checks that both parsers read the same value from each text, or that both refuse it.
fn agree<T: DeserializeOwned + Debug + PartialEq>(texts: &[&str]) {
    let differences = texts.iter().filter_map(|text| {
        let (ours, theirs) = (ours::<T>(text), theirs::<T>(text));
        (ours.as_ref().ok() != theirs.as_ref()).then(|| format!("{text}: {ours:?}, the crate reads {theirs:?}"))
    });
    let differences: Vec<String> = differences.collect();
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn numbers() {
    let whole = "0x10 0X10 -0x1F 0b1 0b2 0o7 0o8 0x 0b 0x_1 1_000 1__0_ _1 +1 +-1 --1 007 5i64 5x 5u 5i8u8 1.0 1e3 \
                 9223372036854775807 9223372036854775808 b'ab' 'a' -";
    agree::<i64>(&whole.split(' ').collect::<Vec<_>>());
    agree::<i8>(&["-128i8", "-129i8", "127", "128", "-0b111", "1 2", "- 1"]);
    agree::<u8>(&[
        "255",
        "256",
        "-1",
        "+0",
        "0b1111_1111",
        "0x1_00",
        "255u8",
        "256u8",
        "0xffu8",
        "b'a'",
        r"b'\n'",
        r"b'\x41'",
    ]);
    let fractions = ".5 5. +.5 -0.5 1e3 1E-3 1.5e+3 1_0.2_5 1._5 2f64 1 -7 . e3 1e 1e400f32 1.2.3 ..5";
    agree::<f64>(&fractions.split(' ').collect::<Vec<_>>());
    agree::<f32>(&["1.5f32", "0.1f32", "0.1", "7f32"]);
}

#[test]
fn texts() {
    agree::<String>(&[
        r#""plain""#,
        r#""quote \" backslash \\ apostrophe \' tab \t line \n""#,
        r#""\x41\u{20ac}\u{1F980}\xe2\x82\xac""#,
        r#""\q""#,
        r#""\u{}""#,
        r#""\u{110000}""#,
        r#""\xff""#,
        "\"two\nlines\"",
        "\"continued \\\n      here\"",
        "\"continued \\\r\n      here\"",
        r##"r"raw \n""##,
        r###"r#"raw "quoted""#"###,
        r####"r##"raw "# "##"####,
        "\"unclosed",
        "r#\"unclosed\"",
        "b\"bytes",
        "word",
        "'c1'",
        "7",
    ]);
}

#[test]
fn blanks_and_comments() {
    agree::<i64>(&[
        " \t\r\n\u{b}\u{c}\u{85}\u{200e}\u{2028}1 ",
        "/* a /* nested */ comment */ 1",
        "/* a /* comment */ 1",
        "// a line\n1 // the end\n",
        "1 /**/",
        "1 /",
        "\u{a0}1",
    ]);
}

#[test]
fn records_lists_and_words() {
    agree::<Point>(&[
        "(x: 1)",
        "Point(x: 1, y: 0.5,)",
        "(x: 1, y: Some(2))",
        "(x: 1, y: None)",
        "Dot(x: 1)",
        "(x: 1 y: 2)",
        "(x: 1, x: 2)",
        "{x: 1}",
        "Point {x: 1}",
        "(r#x: 1)",
        "(\"x\": 1)",
        "(1)",
        "(x = 1)",
        "(x: 1, z: 2)",
        "(x: 0,5)",
        "()",
    ]);
    agree::<Meters>(&["(1.5)", "Meters(1.5)", "Feet(1.5)", "Meters(1, 5)"]);
    agree::<Pair>(&["(1, \"a\")", "Pair(1, \"a\")", "Pair(1, \"a\",)", "[1, \"a\"]", "Pair(1)", "(,)"]);
    agree::<Shape>(&[
        "Dot",
        "Dot()",
        "Circle(1)",
        "Circle",
        "Line(1, 2)",
        "Line(1)",
        "Square(side: 1)",
        "Square(1)",
        "Far((x: 1))",
        "Dots",
        "\"Dot\"",
    ]);
    agree::<Vec<Option<bool>>>(&["[true, None, Some(false),]", "[]", "[,]", "(true)", "[true false]", "[True]"]);
    agree::<BTreeMap<String, (u8, String)>>(&["{\"a\": (1, \"b\")}", "{}", "{\"a\" (1, \"b\")}", "{a: (1, \"b\")}"]);
}

#[test]
fn attributes() {
    agree::<i64>(&[
        "#![enable(implicit_some)]\n1",
        "#![enable(implicit_some, unwrap_newtypes,)] #![enable(unwrap_variant_newtypes)] 1",
        "# ! [ enable ( explicit_struct_names ) ] 1",
        "#![type = \"Scenario\"] #![schema = \"scenario.json\"] 1",
        "#![enable(implicit_sum)] 1",
        "#![enable(implicit_some unwrap_newtypes)] 1",
        "#![enable()] 1",
        "#![enable] 1",
        "#![disable(implicit_some)] 1",
        "#[enable(implicit_some)] 1",
        "# 1",
        "1 #![enable(implicit_some)]",
    ]);
    agree::<Meters>(&["#![enable(unwrap_newtypes)] 1.5"]);
    agree::<Shape>(&["#![enable(unwrap_variant_newtypes)] Far(x: 1)"]);
}

/// The crate reads these, and a scenario has no use for them.
#[test]
fn what_is_not_supported_says_what_to_write() {
    fn refused<T: DeserializeOwned>(text: &str, advice: &str) {
        assert!(theirs::<T>(text).is_some(), "the crate refuses {text}");
        let Err(mistake) = ours::<T>(text) else { panic!("{text} is read") };
        assert!(mistake.label.contains(advice) || mistake.note.contains(advice), "{text}: {mistake:?}");
    }
    refused::<f64>("inf", "write a finite number");
    refused::<f64>("-inff64", "write a finite number");
    refused::<f64>("NaN", "write a finite number");
    refused::<char>("'a'", "write \"a\"");
    refused::<serde::de::IgnoredAny>("b\"bytes\"", "write the string without the b");
    refused::<serde::de::IgnoredAny>("br#\"bytes\"#", "write the string without the b");
    refused::<serde::de::IgnoredAny>("1..5", "write its first and last value");
    refused::<String>(r#""\0""#, "write");
}
