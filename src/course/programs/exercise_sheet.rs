//! The tests of an exercise sheet: a folder with scenarios of built-in protocols, and no program.
//!
//! Each scenario is run with its own seed. The run is compared with its prediction if it has one, and otherwise with its snapshot, which
//! would give the prediction away.

use super::files::{Entry, entries, file_size, read_text};
use super::misnamed::with_plain_extension;
use super::own_tests::own_tests;
use super::public_tests::PublicTest;
use crate::assignments::How;
use crate::lab::predictions::parts;
use pessimist_node::FactKind;
use std::io;
use std::path::Path;

/// Returns a test for each scenario in a folder, or else below its folder `scenarios`.
pub fn sheet_tests(folder: &Path) -> io::Result<Vec<PublicTest>> {
    let tests: Vec<PublicTest> = if folder.join("scenarios").is_dir() {
        own_tests(folder)?.into_iter().filter(|test| test.how == How::Run).collect()
    } else {
        let files = entries(folder)?.into_iter().filter(|(name, kind)| {
            !matches!(kind, Entry::Folder) && !name.starts_with('.') && with_plain_extension(name).ends_with(".ron")
        });
        Vec::from_iter(files.map(|(file, _)| PublicTest::with_snapshot(&file)))
    };

    // With a misspelt name of a prediction, the snapshot would give its answers away.
    let paths: Vec<String> = tests.iter().map(prediction_of).collect();
    let mut predictions = entries(&folder.join("predictions")).unwrap_or_default().into_iter();
    let is_stray = |name: &str| {
        !name.starts_with('.') && !name.ends_with('~') && !paths.contains(&format!("predictions/{name}"))
    };
    if let Some((name, _)) =
        predictions.find(|(name, kind)| matches!(kind, Entry::File) && is_stray(name) && !paths.is_empty())
    {
        let why = format!("it belongs to no scenario; expected one of these names: {}", paths.join(" "));
        return Ok(vec![PublicTest::unusable(&format!("predictions/{name}"), why)]);
    }
    Ok(tests.into_iter().map(|test| with_prediction(folder, test)).collect())
}

fn prediction_of(test: &PublicTest) -> String {
    format!("predictions/{}.txt", super::snapshots::name_of(&test.scenario))
}

fn with_prediction(folder: &Path, test: PublicTest) -> PublicTest {
    let path = prediction_of(&test);
    if !test.has_snapshot || file_size(&folder.join(&path)).is_none() {
        return test;
    }

    let text = read_text(&folder.join(&path)).map_err(|error| format!("it cannot be read: {error}"));
    match text.and_then(|text| predicted_kinds(&text)) {
        Ok(kinds) => {
            PublicTest { name: format!("{} as predicted", test.scenario), prediction: Some((path, kinds)), ..test }
        }
        Err(why) => PublicTest::unusable(&path, why),
    }
}

/// Returns the kinds of facts that the head of a prediction names, as in `facts: Stamped, Delivered`.
fn predicted_kinds(text: &str) -> Result<Vec<FactKind>, String> {
    let accepted = || Vec::from_iter(FactKind::ALL.iter().map(|kind| kind.name())).join(", ");
    let Some(names) = parts(text).0.lines().find_map(|line| line.trim().strip_prefix("facts:")) else {
        return Err(format!(
            "expected three first lines that say which facts are predicted:\n---\nfacts: Stamped\n---\naccepted: {}",
            accepted()
        ));
    };

    if parts(text).1.trim().is_empty() {
        return Err("expected a line for each predicted fact below its head, found none".to_owned());
    }

    let kind = |name: &str| {
        let found = FactKind::ALL.iter().find(|kind| kind.name().eq_ignore_ascii_case(name));
        found.copied().ok_or_else(|| format!("expected a kind of fact, found {name:?}\naccepted: {}", accepted()))
    };
    names.split(',').map(str::trim).map(kind).collect()
}
