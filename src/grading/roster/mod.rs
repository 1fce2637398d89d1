//! The list of a course's students, as a university exports it.
//!
//! Nothing is guessed: if a folder can belong to two students, or a date can mean two days, `grade` stops before it grades.

mod canvas;
mod gradescope;
mod keys;
mod moment;
mod moodle;
mod platforms;
mod saved;
mod summaries;
pub(super) mod table;
mod teams;

pub(crate) use canvas::{CanvasColumn, CanvasRow};
pub(crate) use gradescope::gradescope_ids;
pub use gradescope::{GRADESCOPE_METADATA, add_gradescope, gradescope_metadata};
pub(crate) use keys::without_copy_suffix;
pub use moment::Moment;
pub(crate) use moment::Zone;
pub(crate) use moodle::ImportCells;
pub use platforms::renamed;
pub(crate) use platforms::{SingleFile, is_from_platform, platform_id, time_in};
pub(crate) use saved::SavedStudent;

pub(crate) use table::cells;

use keys::Key;
use moment::{FORM, Order, Second};
use moodle::MoodleRow;
use table::{Column, Columns, Row, missing_headings, rows, table_text};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Student {
    pub name: String,
    /// The number that the university identifies the student by.
    pub number: String,
    /// The name of the student's account, on GitHub or at the university.
    pub login: String,
    /// The time at which the student handed in, as the roster has it.
    pub submitted: String,
    /// The row's first line in the file, from 1.
    pub line: usize,
    /// The folder, if the roster has a column for it.
    folder: String,
    /// The other keys by which a folder can name the student.
    keys: Vec<Key>,
    team: String,
    /// The reason why a student without a folder may have handed in all the same.
    pub(crate) doubt: Option<String>,
    pub(crate) moodle: Option<MoodleRow>,
    pub(crate) canvas: Option<CanvasRow>,
    /// The assignments in Canvas's export. [`Roster`] has no place for them, so the first student from Canvas has them.
    pub(crate) canvas_columns: Vec<CanvasColumn>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    /// The students, in the order of the file.
    pub students: Vec<Student>,
    /// Whether semicolons separate the columns, because the user's spreadsheet expects them.
    pub has_semicolons: bool,
    /// Notes for the teacher about the file.
    pub notes: Vec<String>,
}

impl Roster {
    /// Reads a roster. Returns the reason if it cannot be read without guessing.
    pub fn read(bytes: &[u8]) -> Result<Roster, String> {
        let text = table_text(bytes)?;
        if gradescope::is_metadata(&text) {
            return gradescope::read(&text);
        }
        // Choose the separator that yields the most known headings.
        let readings = [',', ';', '\t'].map(|separator| (separator, rows(&text, separator)));
        let mut mistake = None;
        let mut best: Option<(Columns, Vec<Row>, char)> = None;
        for (separator, rows) in readings {
            match rows {
                Ok(rows) => {
                    let found = Columns::find(&rows);
                    if found.len() > best.as_ref().map_or(0, |(columns, ..)| columns.len()) {
                        best = Some((found, rows, separator));
                    }
                }
                Err(why) => mistake = mistake.or(Some(why)),
            }
        }
        let (columns, rows, separator) = best.ok_or_else(|| mistake.unwrap_or_else(missing_headings))?;
        let mut roster = Roster { has_semicolons: separator == ';', ..Roster::default() };
        let mut maximum = None;
        for row in &rows[columns.row + 1..] {
            let student = Student::read(&columns, &rows[columns.row], row)?;
            if student.is_maximum_row() {
                maximum = Some(row);
                continue;
            }
            let left_out = |why| format!("line {}: left out, because it {why}", row.line);
            // Each student in Canvas has a number, so a row with only a name is a sum or a heading.
            let has_only_name =
                columns.has(Column::CanvasId) && student.number.is_empty() && student.login.is_empty();
            let is_sum = has_only_name && columns.cell(Column::CanvasId, row).is_empty();
            if (student.keys.is_empty() || is_sum) && student.folder.is_empty() {
                roster.notes.push(left_out("names no student"));
            } else if summaries::is_summary(&student, &columns, row) {
                roster.notes.push(left_out("sums up other rows"));
            } else if row.cells == rows[columns.row].cells {
                roster.notes.push(left_out("repeats the headings"));
            } else if student.is_preview_account(&columns, row) {
                roster.notes.push(left_out("is the account for the teacher's preview"));
            } else {
                roster.students.push(student);
            }
        }
        if roster.students.is_empty() {
            return Err("expected a student in each row below the headings, found no row".to_owned());
        }
        if let Some(first) = roster.students.iter_mut().find(|student| student.canvas.is_some()) {
            first.canvas_columns = CanvasColumn::read_all(&rows[columns.row], maximum);
        }
        Ok(roster)
    }

    /// Finds each student's folder; `None` for students without one. Returns the reason if that is not clear.
    pub fn folders(&self, folders: &[String]) -> Result<Vec<Option<usize>>, String> {
        const HELP: &str = "Add a column \"folder\" that has the folder of each student.";
        let mut found: Vec<Option<usize>> = vec![None; self.students.len()];
        for (index, (students, is_shared)) in self.owners(folders).into_iter().enumerate() {
            if let ([first, second, ..], false) = (&students[..], is_shared) {
                let ([first, second], folder) = ([first, second].map(|&it| self.students[it].line), &folders[index]);
                return Err(format!(
                    "lines {first} and {second}: the folder {folder:?} can belong to both students\n{HELP}"
                ));
            }
            for student in students {
                if let Some(other) = found[student].replace(index) {
                    let line = self.students[student].line;
                    let (one, other) = (&folders[other], &folders[index]);
                    return Err(format!(
                        "line {line}: this student has two folders, {one:?} and {other:?}\n\
                         Move the one that does not count away, or name the other in a column \"folder\"."
                    ));
                }
            }
        }
        Ok(found)
    }

    /// Returns the students to whom each folder can belong.
    pub(super) fn candidates(&self, folders: &[String]) -> Vec<Vec<usize>> {
        self.owners(folders).into_iter().map(|(students, _)| students).collect()
    }

    /// Returns the students who fit each folder best, and whether they can share it: because the roster names it for each of
    /// them, or because it has the name of their team.
    fn owners(&self, folders: &[String]) -> Vec<(Vec<usize>, bool)> {
        let keys = keys::of_folders(folders, &self.students);
        // The folder that each student names, if it exists. Its whole name counts before a part of another name.
        let named = |student: &Student| {
            let key = Key::Text(student.folder.to_lowercase());
            let exact = folders.iter().position(|folder| *folder == student.folder);
            let whole = exact.or_else(|| keys.iter().position(|keys| keys[0] == key));
            let fitting = (0..keys.len()).filter(|&index| !student.folder.is_empty() && keys[index].contains(&key));
            whole.map_or_else(|| fitting.collect(), |index| vec![index])
        };
        let named: Vec<Vec<usize>> = self.students.iter().map(named).collect();
        let all = || 0..self.students.len();
        let owners = |(index, keys): (usize, &Vec<Key>)| {
            let naming: Vec<usize> = all().filter(|&student| named[student].contains(&index)).collect();
            if !naming.is_empty() {
                return (naming, true);
            }
            // A student who names another folder does not have this one.
            let fitting = |key| -> Vec<usize> {
                all().filter(|&it| named[it].is_empty() && self.students[it].keys.contains(key)).collect()
            };
            let best = keys.iter().map(|key| (key, fitting(key))).find(|(_, students)| !students.is_empty());
            let Some((key, students)) = best else { return (Vec::new(), false) };
            // The names of two teams can differ only in signs that the platform drops.
            let is_one_team = students.iter().all(|&it| self.students[it].team == self.students[students[0]].team);
            (students, is_one_team && matches!(key, Key::Team(_) | Key::TeamLetters(_)))
        };
        keys.iter().enumerate().map(owners).collect()
    }

    /// Gives students without a time the one in the name of their folder.
    pub(super) fn add_times_from(&mut self, folders: &[String], assigned: &[Option<usize>]) {
        for (student, folder) in self.students.iter_mut().zip(assigned).filter(|(it, _)| it.submitted.is_empty()) {
            student.submitted = folder.and_then(|index| time_in(&folders[index])).unwrap_or_default();
        }
    }

    /// Reads the times at which the students handed in; `None` if the roster has no time.
    pub fn times(&self) -> Result<Vec<Option<Moment>>, String> {
        let read = |order| -> Vec<Option<Moment>> {
            self.students.iter().map(|student| Moment::read(&student.submitted, order, Second::First)).collect()
        };
        let is_read = |times: &[Option<Moment>]| {
            let missing = self
                .students
                .iter()
                .zip(times)
                .find(|(student, time)| !student.submitted.is_empty() && time.is_none());
            missing.map(|(student, _)| student)
        };
        let (day_first, month_first) = (read(Order::DayFirst), read(Order::MonthFirst));
        match (is_read(&day_first), is_read(&month_first)) {
            (None, None) if day_first != month_first => {
                let differs = day_first.iter().zip(&month_first).position(|(one, other)| one != other).unwrap_or(0);
                let Student { line, submitted, .. } = &self.students[differs];
                Err(format!("line {line}: {submitted:?} can mean two dates: the day or the month is first\n{FORM}"))
            }
            (None, _) => Ok(day_first),
            (_, None) => Ok(month_first),
            (Some(Student { line, submitted, .. }), _) => {
                Err(format!("line {line}: expected a date and a time, found {submitted:?}\n{FORM}"))
            }
        }
    }
}

/// Reads a deadline. A date or a minute means its end.
pub fn deadline(text: &str) -> Result<Moment, String> {
    let [day_first, month_first] =
        [Order::DayFirst, Order::MonthFirst].map(|it| Moment::read(text, it, Second::Last));
    let is_clear = day_first == month_first;
    day_first.filter(|_| is_clear).ok_or_else(|| format!("expected a date, or a date and a time\n{FORM}"))
}

impl Student {
    /// Returns the student's name, or whatever else the roster has.
    pub fn label(&self) -> &str {
        let parts = [&self.name, &self.login, &self.number, &self.folder];
        parts.into_iter().find(|part| !part.is_empty()).map_or("", String::as_str)
    }

    fn read(columns: &Columns, headings: &Row, row: &Row) -> Result<Student, String> {
        let cell = |column| columns.cell(column, row);
        let number = cell(Column::Number);
        if number.contains("E+") && number.parse::<f64>().is_ok() {
            return Err(format!(
                "line {}: a spreadsheet has shortened the number {number:?}\n\
                 Export the roster again, and do not save it with a spreadsheet, or format this column as text there.",
                row.line
            ));
        }
        let number = whole(number);
        let names = [cell(Column::FirstName), cell(Column::LastName)];
        let name = match cell(Column::Name) {
            "" => names.join(" ").trim().to_owned(),
            // In German lists, the column "Name" next to "Vorname" has the family name.
            last if names[1].is_empty() => format!("{} {last}", names[0]).trim().to_owned(),
            // In Spanish and Italian lists, it has the given name.
            first if names[0].is_empty() && !first.contains(names[1]) => format!("{first} {}", names[1]),
            full => full.to_owned(),
        };
        let mail = cell(Column::Mail);
        let account = mail.split('@').next().unwrap_or_default();
        let texts = columns.identifying(row).chain([account, &name, number]).filter(|text| !text.is_empty());
        let mut keys: Vec<Key> = texts.map(|text| Key::Text(text.to_lowercase())).collect();
        keys.extend(columns.numbers(row).filter_map(keys::participant).chain(keys::of_name(&name)));
        keys.extend(
            Some(whole(cell(Column::CanvasId))).filter(|id| !id.is_empty()).map(|id| Key::CanvasId(id.to_owned())),
        );
        keys.extend(teams::keys_of(cell(Column::Team)));
        let folder = match (cell(Column::Folder), whole(cell(Column::SubmissionId))) {
            ("", id) if !id.is_empty() => format!("submission_{id}"),
            (folder, _) => folder.to_owned(),
        };
        let is_participant = keys.iter().any(|key| matches!(key, Key::MoodleParticipant(_)));
        Ok(Student {
            number: number.to_owned(),
            login: cell(Column::Login).to_owned(),
            submitted: cell(Column::Submitted).to_owned(),
            line: row.line,
            team: cell(Column::Team).to_owned(),
            canvas: CanvasRow::read(columns, headings, row),
            moodle: MoodleRow::read(columns, headings, row).filter(|_| is_participant),
            folder,
            name,
            keys,
            ..Student::default()
        })
    }

    /// Returns whether the student has the number of a participant in Moodle.
    pub(crate) fn is_participant(&self) -> bool {
        self.keys.iter().any(|key| matches!(key, Key::MoodleParticipant(_)))
    }

    /// Returns whether this is Canvas's row with the maximum points.
    fn is_maximum_row(&self) -> bool {
        self.number.is_empty() && self.login.is_empty() && self.has_name_among(&MAXIMUM_ROWS)
    }

    /// Returns whether this is the account with which a teacher tries the course in Canvas or Blackboard.
    fn is_preview_account(&self, columns: &Columns, row: &Row) -> bool {
        /// The end of its login in Blackboard, and the length of the hash that is its login in Canvas.
        const BLACKBOARD: &str = "_previewuser";
        const HASH_DIGITS: usize = 40;
        let is_hash = self.login.len() == HASH_DIGITS && self.login.bytes().all(|byte| byte.is_ascii_hexdigit());
        let is_enrolled = !self.number.is_empty() && self.number != whole(columns.cell(Column::CanvasId, row));
        let is_in_canvas = columns.has(Column::CanvasId) && (is_hash || self.has_name_among(&TEST_STUDENTS));
        self.login.ends_with(BLACKBOARD) || is_in_canvas && !is_enrolled
    }

    fn has_name_among(&self, names: &[&str]) -> bool {
        names.iter().filter_map(|name| keys::sorted_words(name)).any(|key| self.keys.contains(&key))
    }
}

/// The names of Canvas's rows that are no students.
const MAXIMUM_ROWS: [&str; 6] = [
    "Points Possible",
    "Mögliche Punkte",
    "Points possibles",
    "Puntos posibles",
    "Punti possibili",
    "Pontos possíveis",
];
const TEST_STUDENTS: [&str; 6] =
    ["Test Student", "Teststudent", "Testteilnehmer", "Étudiant test", "Estudiante de prueba", "Studente di prova"];

/// Returns a whole number without the decimal place that some programs write.
fn whole(number: &str) -> &str {
    number.strip_suffix(".0").unwrap_or(number)
}

/// Reads a platform's points, such as `100.00`, `100,00` or `1,000.00`.
fn decimal(cell: &str) -> Option<f64> {
    let Some((whole, fraction)) = cell.rsplit_once(['.', ',']) else { return cell.parse().ok() };
    format!("{}.{fraction}", whole.replace(['.', ',', ' '], "")).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn roster(text: &str) -> Roster {
        Roster::read(text.as_bytes()).unwrap()
    }

    fn folders(text: &str, folders: &[&str]) -> Result<Vec<Option<usize>>, String> {
        roster(text).folders(&folders.iter().map(|&folder| folder.to_owned()).collect::<Vec<_>>())
    }

    #[test]
    fn the_exports_of_several_systems_are_understood() {
        let files = [
            "Name;Vorname;Matrikel-Nr.;Kennung\nLovelace;Ada;0012;ada\n",
            "Distributed systems, winter\n\nNUMBER,Full Name,E-Mail\n0012,Ada Lovelace,ada@example.org\n",
            "identifier,github_username,github_id,name\n0012,Ada,77,Ada Lovelace\n",
            "First Name\tLast Name\tSID\tEmail\tSubmission Time\nAda\tLovelace\t0012\tada@example.org\t2026-11-02 15:59:00 -0800\n",
        ];
        for file in files {
            let found = roster(file);
            let [ada] = &found.students[..] else { panic!("{found:?}") };
            assert_eq!((&ada.name[..], &ada.number[..]), ("Ada Lovelace", "0012"), "{file}");
            assert_eq!(folders(file, &["gossip-ada", "gossip-bob"]), Ok(vec![Some(0)]), "{file}");
            assert_eq!(found.has_semicolons, file.contains(';'));
        }
        let moodle = "Identifier,Full name\nParticipant 71,Ada Lovelace\nParticipant 72,Ada Lovelace\n";
        let two = ["Ada Lovelace_72_assignsubmission_file", "Ada Lovelace_71_assignsubmission_file"];
        assert_eq!(folders(moodle, &two), Ok(vec![Some(1), Some(0)]));
    }

    #[test]
    fn nobody_gets_the_grade_of_somebody_else() {
        let two = "name,number\nKim Lee,1\nKim Lee,2\n";
        assert!(
            folders(two, &["kim lee"]).unwrap_err().starts_with("lines 2 and 3: the folder \"kim lee\" can belong")
        );
        assert!(folders(two, &["1", "x", "2"]).is_ok_and(|found| found == [Some(0), Some(2)]));
        assert!(folders("login,number\nada,7\n", &["ada", "7"]).unwrap_err().contains("has two folders"));
        // Only a folder that the roster names can belong to several students.
        assert_eq!(
            folders("name,folder\nAda,a\nBob,a\nCem,yes\n", &["a", "cem"]),
            Ok(vec![Some(0), Some(0), Some(1)])
        );
    }

    #[test]
    fn unclear_files_are_refused() {
        let why = |text: &str| Roster::read(text.as_bytes()).unwrap_err();
        assert!(why("Ada;7\nBob;8\n").starts_with("expected a table with headings"));
        assert!(why("name,number\n").contains("found no row"));
        assert!(why("name,number\nAda,1.23E+11\n").starts_with("line 2: a spreadsheet has shortened"));
        assert!(why("name,number\n\"Ada,7\nBob,8\n").starts_with("line 2: expected a second quote"));
        let polish = Roster::read(b"name,number\nAda,7\n\xa3ukasz,8\n").unwrap_err();
        assert!(polish.starts_with("line 3: expected text in UTF-8") && polish.contains("CSV UTF-8"), "{polish}");
        let found = roster("name,number,room\nAda,7,1\n,,2\n");
        assert_eq!((found.students.len(), &found.notes[0][..]), (1, "line 3: left out, because it names no student"));
    }

    #[test]
    fn sums_and_repeated_headings_are_no_students() {
        let counts = |row: &str| {
            let found = roster(&format!("name,number,login\nAda,7,ada\n{row}\n"));
            (found.students.len(), found.notes.len())
        };
        for row in ["Total", "TOTAL:,30,", ",,Summe", "Class average,12.5", "30 students", "name,number,login"] {
            assert_eq!(counts(row), (1, 1), "{row}");
        }
        for row in ["Max", "Sum Lee", "Sum,20261", ",,mean", ",8,"] {
            assert_eq!(counts(row), (2, 0), "{row}");
        }
    }

    #[test]
    fn times_are_not_guessed() {
        let times = |rows: &str| roster(&format!("login,submitted\n{rows}")).times();
        let is_in_march = |time: &Option<Moment>| time.as_ref().unwrap().text() == "2026-03-11 09:00:00";
        assert!(times("a,3/11/2026 9:00\nb,11/20/2026 9:00\n").is_ok_and(|times| is_in_march(&times[0])));
        assert!(
            times("a,3/11/2026 9:00\nb,\n").unwrap_err().starts_with("line 2: \"3/11/2026 9:00\" can mean two dates")
        );
        assert!(times("a,3/3/2026 9:00\nb,\n").is_ok_and(|times| times[0].is_some() && times[1].is_none()));
        assert!(times("a,soon\n").unwrap_err().starts_with("line 2: expected a date and a time, found \"soon\""));
        assert!(deadline("3/11/2026 9:00").is_err() && deadline("2026-11-03 9:00").is_ok());
    }
}
