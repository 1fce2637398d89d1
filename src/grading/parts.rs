//! The parts of a grading that several machines share, and their merge.
//!
//! Each machine reads the whole class and marks every n-th submission. Its file has these marks and all else that the reports need, so a
//! merge needs neither the submissions nor the assignment nor the secret. Hashes show whether two parts had the same inputs.

use super::evidence::ClassEvidence;
use super::gradebook::{Class, Gradebook, LateRule, Marked};
use super::grader::Grader;
use super::record::Bases;
use super::roster::{Moment, Roster, SavedStudent, Zone};
use super::saved::SavedMarks;
use super::submissions::{Submission, Unmarked};
use crate::similarity::References;
use jiff::Timestamp;
use pessimist_course::assignments::{Assignment, How, Test};
use pessimist_course::{SourceText, Sources};
use pessimist_explore::sweep::Part;
use pessimist_trace::{decoded, decoded_leniently};
use regex::Regex;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::LazyLock;

const FORMAT_VERSION: u32 = 1;

/// Maximum number of missing parts that an error lists.
const LISTED: usize = 20;

static BEGINNING: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"^\s*\{\s*"grading"\s*:\s*(\d+)"#).expect("the pattern is valid"));

/// The marks of a whole class.
pub struct Graded {
    pub assignment: &'static Assignment,
    /// The marks of the submissions, and then the entries of those that are not marked.
    pub marked: Vec<Marked>,
    /// The students; `None` without a roster.
    pub class: Option<Class>,
    /// The code of each submission, and the code that all students were given.
    pub code: Vec<Vec<SourceText>>,
    pub given: Vec<SourceText>,
    pub references: References,
    pub bases: Bases,
    pub evidence: ClassEvidence,
}

impl Graded {
    pub fn gradebook(&self) -> Gradebook<'static> {
        match &self.class {
            Some(class) => Gradebook::of_class(self.assignment, self.marked.clone(), class),
            None => Gradebook::new(self.assignment, self.marked.clone()),
        }
    }

    /// Returns the separator of columns that the teacher's spreadsheet expects.
    pub fn separator(&self) -> char {
        if self.class.as_ref().is_some_and(|class| class.roster.has_semicolons) { ';' } else { ',' }
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct PartFile {
    grading: u32,
    /// The number of the part, and the number of parts.
    part: [u64; 2],
    whole: WholeGrading,
    marks: Vec<(SavedMarks, Vec<SourceText>)>,
    /// Parts up to version 0.3.0 have none.
    #[serde(default)]
    bases: Bases,
    /// Parts up to version 0.5.0 have none.
    #[serde(default)]
    evidence: ClassEvidence,
    /// Parts up to version 0.7.0 have none. Only a part with a crate has the solution in Rust.
    #[serde(default)]
    references: References,
}

/// Everything that the parts of one grading have in common.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WholeGrading {
    version: String,
    program: String,
    assignment: SavedAssignment,
    /// A hash, from which the seeds cannot be derived.
    secret: String,
    /// The options that influence marks, each with a hash of its value.
    options: BTreeMap<String, String>,
    /// The name of each submission, with a hash of its files.
    submissions: Vec<(String, String)>,
    /// The name of each folder that is not marked, with the reason.
    unmarked: Vec<(String, String)>,
    class: Option<SavedClass>,
    given: Vec<SourceText>,
}

#[derive(PartialEq, Serialize, Deserialize)]
struct SavedAssignment {
    name: String,
    number: u32,
    title: String,
    /// The name, the scenario and the points of each test.
    tests: Vec<(String, String, u32)>,
    /// A hash of all of it, with the scenarios.
    content: String,
}

#[derive(PartialEq, Serialize, Deserialize)]
struct SavedClass {
    /// Each student, with the index of the submission and the days by which it is late.
    students: Vec<(SavedStudent, Option<usize>, Option<u32>)>,
    has_semicolons: bool,
    /// The deadline, whether it has a time zone, the points for a day, the free days and the last day.
    late_rule: Option<(i64, bool, u32, u32, Option<u32>)>,
    /// The time zone of the deadline. Parts up to version 0.7.0 have none, and count in UTC.
    #[serde(default)]
    zone: Option<Zone>,
}

/// Returns whether a part marks the submission with this index.
pub fn is_in_part(part: Part, index: usize) -> bool {
    index as u64 % part.of == part.number - 1
}

/// Returns whether a file begins like the part of a grading.
pub fn is_grading_part(bytes: &[u8]) -> bool {
    /// Enough for the beginning in UTF-16.
    const BYTES: usize = 256;
    BEGINNING.is_match(&decoded_leniently(&bytes[..bytes.len().min(BYTES)]))
}

impl WholeGrading {
    /// Describes a grading. `sources` are those that the running program carries, which are the same on all platforms.
    pub fn new(
        grader: &Grader<'_>,
        sources: Option<&Sources>,
        (submissions, unmarked): (&[Submission], &[Unmarked]),
        class: Option<&Class>,
        given: Vec<SourceText>,
    ) -> WholeGrading {
        let files = sources.iter().flat_map(|sources| sources.library.iter().chain(sources.solutions));
        let options = [
            ("--patience", json!(grader.patience)),
            ("--viva", json!(grader.is_viva)),
            ("--memos", json!(grader.memos)),
        ];
        let hashed = |it: &Submission| (it.name.clone(), hash(json!([it.digest(), it.notes]).to_string()));
        WholeGrading {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            program: hash(files.map(|(path, content)| hash(path) + &hash(content)).collect::<String>()),
            assignment: SavedAssignment::new(grader.assignment),
            secret: hashed_secret(&grader.secret),
            options: options.into_iter().map(|(name, value)| (name.to_owned(), hash(value.to_string()))).collect(),
            submissions: submissions.iter().map(hashed).collect(),
            unmarked: unmarked.iter().map(|it| (it.name.clone(), it.why.clone())).collect(),
            class: class.map(SavedClass::new),
            given,
        }
    }

    /// Formats the file of a part, with the marks and the code of each of its submissions.
    pub fn into_part(
        self,
        part: Part,
        marked: &[Marked],
        code: Vec<Vec<SourceText>>,
        bases: Bases,
        evidence: ClassEvidence,
        references: References,
    ) -> String {
        let marks = marked.iter().map(SavedMarks::new).zip(code).collect();
        let file = PartFile {
            grading: FORMAT_VERSION,
            part: [part.number, part.of],
            whole: self,
            marks,
            bases,
            evidence,
            references,
        };
        serde_json::to_string(&file).expect("all keys are texts") + "\n"
    }

    /// Describes how the inputs of another part differ.
    fn difference(&self, other: &WholeGrading) -> Option<String> {
        let option = self.options.iter().find(|(name, value)| other.options.get(*name) != Some(value));
        let folder = first_difference(&self.submissions, &other.submissions);
        let folder = folder.or_else(|| first_difference(&self.unmarked, &other.unmarked));
        let (ours, theirs) = (&self.assignment.name, &other.assignment.name);
        Some(if self.version != other.version {
            format!("it is from version {} of Pessimist, not {}", other.version, self.version)
        } else if ours != theirs {
            format!("it is for the assignment {theirs}, not {ours}")
        } else if self.assignment != other.assignment {
            format!("the assignment {ours} has changed")
        } else if self.program != other.program || self.given != other.given {
            "it is from another build of Pessimist, or the skeleton has changed".to_owned()
        } else if self.secret != other.secret {
            "it was graded with another secret".to_owned()
        } else if let Some((name, _)) = option {
            format!("the option {name} differs")
        } else if let Some(name) = folder {
            format!("the submission {name} differs, or only one of them has it")
        } else if self.class != other.class {
            "the roster or the rule for late submissions differs".to_owned()
        } else {
            return None;
        })
    }
}

/// Joins the files of all parts, each with its name for errors.
pub fn merge_grading(files: &[(String, Vec<u8>)]) -> Result<Graded, String> {
    let mut parts: BTreeMap<u64, (&str, PartFile)> = BTreeMap::new();
    for (called, bytes) in files {
        let file = PartFile::read(bytes).map_err(|why| format!("{called}: {why}"))?;
        let [number, of] = file.part;
        if let Some((other, known)) = parts.values().next() {
            if let Some(difference) = known.whole.difference(&file.whole) {
                return Err(format!("{called}: it does not belong to {other}: {difference}"));
            } else if known.part[1] != of {
                return Err(format!("{called}: it is one of {of} parts, and {other} is one of {}", known.part[1]));
            }
        }
        if let Some((other, _)) = parts.insert(number, (called, file)) {
            return Err(format!("{called}: {other} already has part {number}/{of}"));
        }
    }
    let of = parts.values().next().ok_or("there is nothing to merge")?.1.part[1];
    let missing = (1..=of).filter(|number| !parts.contains_key(number)).take(LISTED);
    let missing: Vec<String> = missing.map(|number| format!("{number}/{of}")).collect();
    match of - parts.len() as u64 {
        0 => Ok(join(parts.into_values().map(|(_, file)| file).collect())),
        1 => Err(format!("part {} is missing", missing[0])),
        count if count > LISTED as u64 => Err(format!("{count} parts are missing, first {}", missing.join(", "))),
        _ => Err(format!("parts {} are missing", missing.join(", "))),
    }
}

/// Joins all parts of one grading, which are in order.
fn join(mut parts: Vec<PartFile>) -> Graded {
    let mut marks: Vec<_> = parts.iter_mut().map(|part| std::mem::take(&mut part.marks).into_iter()).collect();
    let bases = parts.iter().flat_map(|part| part.bases.clone()).collect();
    let evidence = parts.iter_mut().flat_map(|part| std::mem::take(&mut part.evidence)).collect();
    let references = References::union(parts.iter_mut().map(|part| std::mem::take(&mut part.references)));
    let of = marks.len();
    let WholeGrading { assignment, submissions, unmarked, class, given, .. } = parts.swap_remove(0).whole;
    let next = |(index, (name, _)): (usize, (String, String))| {
        let (marks, code) = marks[index % of].next().expect("each part has all its submissions");
        (marks.into_marked(name), code)
    };
    let (mut marked, code): (Vec<Marked>, Vec<_>) = submissions.into_iter().enumerate().map(next).unzip();
    marked.extend(unmarked.iter().map(|(name, why)| Marked::withheld(name, why)));
    Graded {
        assignment: assignment.leak(),
        marked,
        class: class.map(SavedClass::into_class),
        code,
        given,
        references,
        bases,
        evidence,
    }
}

impl PartFile {
    fn read(bytes: &[u8]) -> Result<PartFile, String> {
        const HELP: &str = "repeat the command that wrote it";
        let text = decoded(bytes).map_err(|why| why.to_string())?;
        let found = BEGINNING.captures(&text).ok_or("expected a file of grade --partition, like the others")?;
        if found[1].parse() != Ok(FORMAT_VERSION) {
            return Err("it is from a later version of Pessimist; merge it with that version".to_owned());
        }
        let file: PartFile =
            serde_json::from_str(&text).map_err(|error| format!("it is damaged ({error}); {HELP}"))?;
        let [number, of] = file.part;
        let own = (0..file.whole.submissions.len()).filter(|&index| is_in_part(Part { number, of }, index));
        if !(1..=of).contains(&number) || own.count() != file.marks.len() {
            return Err(format!("it does not have the marks of part {number}/{of}; {HELP}"));
        }
        Ok(file)
    }
}

impl SavedAssignment {
    fn new(assignment: &Assignment) -> SavedAssignment {
        SavedAssignment {
            name: assignment.name.to_owned(),
            number: assignment.number,
            title: assignment.title.to_owned(),
            tests: assignment.exam.iter().map(|it| (it.name.to_owned(), it.scenario.to_owned(), it.points)).collect(),
            content: hash(format!("{assignment:?}")),
        }
    }

    /// Returns an assignment with all that reports show. Its tests cannot be run.
    fn leak(self) -> &'static Assignment {
        let test = |(name, scenario, points): (String, String, u32)| Test {
            name: name.leak(),
            scenario: scenario.leak(),
            how: How::Run,
            points,
        };
        Box::leak(Box::new(Assignment {
            name: self.name.leak(),
            number: self.number,
            title: self.title.leak(),
            exam: self.tests.into_iter().map(test).collect::<Vec<_>>().leak(),
            handout: "",
            skeleton: "",
            tests: "",
            given: &[],
            scenarios: &[],
            snapshots: &[],
            hidden: &[],
        }))
    }
}

impl SavedClass {
    fn new(class: &Class) -> SavedClass {
        let students = class.roster.students.iter().zip(&class.folders).zip(&class.days_late);
        let rule = |it: &LateRule| {
            (it.deadline.instant.as_second(), it.deadline.has_zone(), it.points_a_day, it.free_days, it.last_day)
        };
        SavedClass {
            students: students
                .map(|((student, &folder), &days)| (SavedStudent::new(student), folder, days))
                .collect(),
            has_semicolons: class.roster.has_semicolons,
            late_rule: class.late_rule.as_ref().map(rule),
            zone: class.late_rule.as_ref().and_then(|rule| rule.deadline.zone.clone()),
        }
    }

    fn into_class(self) -> Class {
        let rule = |(seconds, has_zone, points_a_day, free_days, last_day)| LateRule {
            deadline: Moment {
                instant: Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX),
                zone: if has_zone { self.zone.or(Some(Zone::Utc)) } else { None },
            },
            points_a_day,
            free_days,
            last_day,
        };
        let roster = Roster { has_semicolons: self.has_semicolons, ..Roster::default() };
        let mut class = Class { roster, late_rule: self.late_rule.map(rule), ..Class::default() };
        for ((student, folder, days_late), line) in self.students.into_iter().zip(1..) {
            class.roster.students.push(student.into_student(line));
            class.folders.push(folder);
            class.days_late.push(days_late);
        }
        class
    }
}

/// Returns the name of the first entry that only one of two lists has.
fn first_difference<'a>(one: &'a [(String, String)], other: &'a [(String, String)]) -> Option<&'a str> {
    if one == other {
        return None;
    }
    let mut all = one.iter().chain(other);
    all.find(|entry| !one.contains(entry) || !other.contains(entry)).or(one.first()).map(|(name, _)| name.as_str())
}

pub(crate) fn hashed_secret(secret: &str) -> String {
    hash(blake3::derive_key("pessimist part of a grading 1", secret.as_bytes()))
}

pub(crate) fn hash(bytes: impl AsRef<[u8]>) -> String {
    blake3::hash(bytes.as_ref()).to_hex()[..32].to_owned()
}
