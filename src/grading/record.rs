//! The record in a folder of marks. It has all that the next grading needs, so that it does not depend on files which a teacher may edit.

use super::evidence::ClassEvidence;
use super::grader::Grader;
use super::parts::{hash, hashed_secret};
use pessimist_course::assignments::Assignment;
use pessimist_trace::decoded;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

pub const RECORD: &str = "record.json";

const FORMAT_VERSION: u32 = 1;

#[derive(Default, Serialize, Deserialize)]
pub struct Record {
    record: u32,
    pub bases: Bases,
    /// A hash of each file as grading has written it, by its path.
    pub files: BTreeMap<String, String>,
    /// The marks before the adjustments, in the form of `marks.json`; null in a new folder.
    pub marks: Value,
    /// Records up to version 0.5.0 have none.
    #[serde(default)]
    pub evidence: ClassEvidence,
}

/// The basis of each mark, by the name of its submission.
pub type Bases = BTreeMap<String, Basis>;

/// The things that a mark depends on, besides the submission.
#[derive(Clone, Serialize, Deserialize)]
pub struct Basis {
    /// A hash of the tests with their scenarios and scripts, and of the forbidden names.
    tests: String,
    /// A hash, from which the seeds cannot be derived.
    secret: String,
    pessimist: String,
    /// The version of the compiler or the interpreter.
    language: Option<String>,
}

impl Record {
    pub fn new(marks: Value, bases: Bases, evidence: ClassEvidence) -> Record {
        Record { record: FORMAT_VERSION, bases, files: BTreeMap::new(), marks, evidence }
    }

    pub fn parse(bytes: &[u8]) -> Result<Record, String> {
        let text = decoded(bytes).map_err(|why| why.to_string())?;
        let value: Value = serde_json::from_str(&text).map_err(|error| error.to_string())?;
        if value["record"].as_u64() > Some(FORMAT_VERSION.into()) {
            return Err("it is from a later version of Pessimist".to_owned());
        }
        serde_json::from_value(value).map_err(|error| error.to_string())
    }

    /// Makes a record from `marks.json`, because folders up to version 0.3.0 have none.
    pub fn from_marks(bytes: &[u8]) -> Result<Record, String> {
        let text = decoded(bytes).map_err(|why| why.to_string())?;
        let marks = serde_json::from_str(&text).map_err(|error| error.to_string())?;
        Ok(Record::new(marks, Bases::new(), ClassEvidence::new()))
    }

    pub fn text(&self) -> String {
        serde_json::to_string(self).expect("all keys are strings") + "\n"
    }

    /// Describes the assignment of these marks, if it is not this one.
    pub fn other_assignment(&self, assignment: &Assignment) -> Option<String> {
        let name = self.marks["assignment"].as_str()?;
        if name != assignment.name {
            return Some(format!("the assignment {name}, not {}", assignment.name));
        }

        // A teacher's assignment has the name of its folder, which need not be unique.
        let entries = self.marks["submissions"].as_array()?;
        let tests = entries.iter().filter_map(|entry| entry["tests"].as_array()).find(|tests| !tests.is_empty())?;
        let is_shared = |test: &Value| assignment.exam.iter().any(|own| test["test"] == own.name);
        (!tests.iter().any(is_shared)).then(|| format!("another assignment {name}: no test has the same name"))
    }

    /// Returns the submissions whose marks are from a version that recorded no basis.
    pub fn marks_without_basis(&self) -> impl Iterator<Item = String> {
        let entries = self.marks["submissions"].as_array().into_iter().flatten();
        let names =
            entries.filter(|entry| !entry["points"].is_null()).filter_map(|entry| entry["submission"].as_str());
        names.filter(|name| !self.bases.contains_key(*name)).map(str::to_owned)
    }

    /// Returns whether some of these marks were made with this secret.
    pub fn was_made_with(&self, secret: &str) -> bool {
        let hash = hashed_secret(secret);
        self.bases.values().any(|basis| basis.secret == hash)
    }

    /// Returns those of the `kept` submissions whose marks were made with another secret than the new ones.
    pub fn with_other_secret(&self, kept: &[String], new: &Bases) -> Vec<String> {
        let Some(now) = new.values().next() else { return Vec::new() };
        let differs = |name: &&String| self.bases.get(*name).is_some_and(|earlier| earlier.secret != now.secret);
        kept.iter().filter(differs).cloned().collect()
    }

    pub fn add_file(&mut self, path: &str, content: &[u8]) {
        self.files.insert(path.to_owned(), hash(content));
    }

    /// Returns whether grading has written this content to this file.
    pub fn has_written(&self, path: &str, content: &[u8]) -> bool {
        self.files.get(path) == Some(&hash(content))
    }

    /// Describes how the earlier marks were made, as far as that differs from the new ones. Each difference has the names of its submissions.
    pub fn differences(&self, new: &Bases) -> BTreeMap<String, Vec<String>> {
        let mut differences: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (name, earlier) in &self.bases {
            let same_language = new.values().find(|basis| basis.language_name() == earlier.language_name());
            let Some(now) = same_language.or(new.values().next()) else { break };
            for difference in earlier.differences(now) {
                differences.entry(difference).or_default().push(name.clone());
            }
        }
        differences
    }
}

impl Basis {
    pub(crate) fn new(grader: &Grader<'_>, forbidden: &[String], language: Option<String>) -> Basis {
        let assignment = grader.assignment;
        Basis {
            // Folders of marks store this hash, so the `Debug` text of these types must stay as it is.
            tests: hash(format!("{:?}", (assignment.exam, assignment.scenarios, assignment.hidden, forbidden))),
            secret: hashed_secret(&grader.secret),
            pessimist: env!("CARGO_PKG_VERSION").to_owned(),
            language,
        }
    }

    fn language_name(&self) -> Option<&str> {
        self.language.as_ref()?.split(' ').next()
    }

    fn differences(&self, now: &Basis) -> Vec<String> {
        let mut differences = Vec::new();
        if self.tests != now.tests {
            differences.push("other tests".to_owned());
        }
        if self.secret != now.secret {
            differences.push("another secret".to_owned());
        }
        if self.pessimist != now.pessimist {
            differences.push(format!("Pessimist {}, not {}", self.pessimist, now.pessimist));
        }
        if let (Some(earlier), Some(current)) = (&self.language, &now.language)
            && earlier != current
            && self.language_name() == now.language_name()
        {
            differences.push(format!("{earlier}, not {current}"));
        }
        differences
    }
}
