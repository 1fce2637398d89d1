//! Reads `submission_metadata.yml`, in which Gradescope names the students of each folder.
//!
//! The file is YAML as Ruby writes it. We use only the students and the time of each submission.

use super::keys::{self, Key};
use super::{Roster, Student};
use regex::Regex;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use yaml_rust2::parser::{Event, MarkedEventReceiver, Parser};
use yaml_rust2::scanner::{Marker, ScanError, TScalarStyle};
use yaml_rust2::{Yaml, YamlLoader};

/// The file's name in Gradescope's download.
pub const GRADESCOPE_METADATA: &str = "submission_metadata.yml";

/// The line with which a submission begins.
static FOLDER: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"^["']?submission_\d+["']?:"#).expect("the pattern is valid"));

/// The key under which [`Loader`] puts the line of a map.
const LINE: &str = "line in the file";

struct Submitted {
    folder: String,
    time: String,
    students: Vec<Submitter>,
}

struct Submitter {
    line: usize,
    name: String,
    number: String,
    mail: String,
}

/// Loads YAML with two changes: each map knows its line, and a number such as `0012` stays as it was written.
#[derive(Default)]
struct Loader(YamlLoader);

impl MarkedEventReceiver for Loader {
    fn on_event(&mut self, event: Event, mark: Marker) {
        let string = |text, anchor| Event::Scalar(text, TScalarStyle::DoubleQuoted, anchor, None);
        match event {
            Event::Scalar(text, _, anchor, _) if !Yaml::from_str(&text).is_null() => {
                self.0.on_event(string(text, anchor), mark);
            }
            Event::MappingStart(..) => {
                self.0.on_event(event, mark);
                self.0.on_event(string(LINE.to_owned(), 0), mark);
                self.0.on_event(string(mark.line().to_string(), 0), mark);
            }
            _ => self.0.on_event(event, mark),
        }
    }
}

/// Finds the file for the folder of a download, or for the folder of one submission in it.
pub fn gradescope_metadata(folder: &Path) -> Option<PathBuf> {
    let is_submission = super::is_from_platform(&crate::name_of(folder));
    let download = folder.parent().filter(|_| is_submission);
    let mut paths = download.into_iter().chain([folder]).map(|folder| folder.join(GRADESCOPE_METADATA));
    paths.find(|path| path.is_file())
}

/// Returns an ID for each folder of a download: the first address among its students. A folder's number changes with each upload.
pub(crate) fn gradescope_ids(folder: &Path) -> BTreeMap<String, String> {
    let bytes = gradescope_metadata(folder).and_then(|path| std::fs::read(path).ok()).unwrap_or_default();
    let with_id = |submitted: Submitted| {
        let addresses = submitted.students.iter().map(|student| &student.mail).filter(|mail| !mail.is_empty());
        let id = format!("Gradescope {}", addresses.min()?);
        Some((submitted.folder, id))
    };
    // If the file cannot be read, the reader of the roster reports it.
    let all = submissions(&pessimist_trace::decoded_leniently(&bytes)).unwrap_or_default();
    all.into_iter().filter_map(with_id).collect()
}

pub(super) fn is_metadata(text: &str) -> bool {
    text.lines().any(|line| FOLDER.is_match(line))
}

pub(super) fn read(text: &str) -> Result<Roster, String> {
    let mut roster = Roster::default();
    for Submitted { folder, time, students } in submissions(text)? {
        if students.is_empty() {
            roster.notes.push(format!("{folder} has no submitters"));
        }
        for Submitter { line, name, number, mail } in students {
            let texts = [&number, &mail].into_iter().filter(|text| !text.is_empty());
            let keys = texts.map(|text| Key::Text(text.to_lowercase())).chain(keys::of_name(&name)).collect();
            let (submitted, folder) = (time.clone(), folder.clone());
            roster.students.push(Student {
                name,
                number,
                login: mail,
                submitted,
                line,
                folder,
                keys,
                ..Student::default()
            });
        }
    }
    match roster.students.is_empty() {
        true => Err("expected the students of each submission below \":submitters:\", found none".to_owned()),
        false => Ok(roster),
    }
}

fn submissions(text: &str) -> Result<Vec<Submitted>, String> {
    let wrong = |error: ScanError| {
        format!("line {}: expected YAML ({}); download the file again", error.marker().line(), error.info())
    };
    let text = with_indented_quotes(text);
    let mut loader = Loader::default();
    Parser::new_from_str(&text).load(&mut loader, false).map_err(wrong)?;
    if loader.0.documents().is_empty() {
        // The loader has stopped, for example at a repeated key. Only this function of it tells why.
        YamlLoader::load_from_str(&text).map_err(wrong)?;
    }

    let entries = loader.0.documents().iter().filter_map(Yaml::as_hash).flatten();
    Ok(entries.filter_map(|(folder, fields)| Submitted::from_yaml(folder.as_str()?, fields)).collect())
}

/// Indents each quote that stands alone in a line. Older versions of Ruby close a string so, but YAML forbids it.
fn with_indented_quotes(text: &str) -> String {
    /// More than the indentation of any field.
    const COLUMN: usize = 200;
    text.lines().map(|line| if line == "'" { format!("{line:>COLUMN$}\n") } else { format!("{line}\n") }).collect()
}

impl Submitted {
    fn from_yaml(folder: &str, fields: &Yaml) -> Option<Submitted> {
        let submitter = |fields: &Yaml| {
            let line = fields[LINE].as_str()?.parse().ok()?;
            let [name, number, mail] = ["name", "sid", "email"].map(|name| string_field(fields, name));
            Some(Submitter { line, name, number, mail })
        };
        let students = field(fields, "submitters").as_vec().into_iter().flatten().filter_map(submitter).collect();
        let time = string_field(fields, "created_at");
        folder.starts_with("submission_").then(|| Submitted { folder: folder.to_owned(), time, students })
    }
}

/// Returns the field of a map. Ruby writes most names with a colon before them.
fn field<'a>(map: &'a Yaml, name: &str) -> &'a Yaml {
    let find = |name: String| map.as_hash()?.get(&Yaml::String(name));
    find(format!(":{name}")).or_else(|| find(name.to_owned())).unwrap_or(&Yaml::Null)
}

fn string_field(map: &Yaml, name: &str) -> String {
    field(map, name).as_str().unwrap_or_default().trim().to_owned()
}

/// Gives the students of a roster the folders and times that Gradescope has for their number or their address.
pub fn add_gradescope(roster: &mut Roster, metadata: &Roster) -> Result<(), String> {
    for submitter in &metadata.students {
        let fits = |student: &&mut Student| {
            let has_number = !submitter.number.is_empty() && student.number == submitter.number;
            has_number || student.keys.contains(&Key::Text(submitter.login.to_lowercase()))
        };
        let mut fitting = roster.students.iter_mut().filter(|student| student.folder.is_empty()).filter(fits);
        match (fitting.next(), fitting.next()) {
            (Some(one), Some(other)) => {
                let (one, other, folder) = (one.line, other.line, &submitter.folder);
                return Err(format!("lines {one} and {other}: the folder {folder:?} can belong to both students"));
            }
            (Some(student), None) => {
                student.folder = submitter.folder.clone();
                if student.submitted.is_empty() {
                    student.submitted = submitter.submitted.clone();
                }
            }
            _ => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const METADATA: &str = r#"---
submission_7:
  :submitters:
  - :name: Maria de los Ángeles
      Fernández
    :sid: 0012
    :email: maria@example.org
  - {name: "\u0141ukasz", sid: ~, email: 'lukasz@example.org'}
  :results: !ruby/hash:ActiveSupport::HashWithIndifferentAccess
    updated_at: &1 2026-11-02 23:59:00.120000000 Z
    output: 'Test failed

'
  :created_at: *1
"#;

    #[test]
    fn students_are_read_whole_with_their_lines() {
        for text in [METADATA.to_owned(), METADATA.replace('\n', "\r\n")] {
            let students = read(&text).unwrap().students;
            let found: Vec<_> = students.iter().map(|it| (it.line, it.name.as_str(), it.number.as_str())).collect();
            assert_eq!(found, [(4, "Maria de los Ángeles Fernández", "0012"), (8, "Łukasz", "")]);
            assert_eq!(students[1].submitted, "2026-11-02 23:59:00.120000000 Z");
        }
    }

    #[test]
    fn damage_is_refused_with_its_line() {
        for damaged in [":email: maria: x", ":sid: 13"] {
            let why = read(&METADATA.replace(":email: maria@example.org", damaged)).unwrap_err();
            assert!(why.starts_with("line 7: expected YAML"), "{why}");
        }
    }
}
