//! Recognizes the columns of a roster by their headings, in the words of several systems.

use super::table::Row;
use pessimist_node::SortedMap;

/// The columns that a roster can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Column {
    Folder,
    Login,
    Number,
    Mail,
    Name,
    FirstName,
    LastName,
    Submitted,
}

/// The headings of each column, in small letters and without other signs. If a roster has several of them, the first one counts.
const HEADINGS: [(Column, &[&str]); 8] = [
    (Column::Folder, &["folder", "submission", "repository", "studentrepositoryname", "ordner", "abgabe"]),
    (
        Column::Login,
        &[
            "githubusername",
            "username",
            "login",
            "user",
            "loginid",
            "sisloginid",
            "account",
            "benutzername",
            "kennung",
            "benutzerkennung",
        ],
    ),
    (
        Column::Number,
        &[
            "number",
            "studentnumber",
            "matriculationnumber",
            "matrikelnummer",
            "matrikelnr",
            "matrnr",
            "sisuserid",
            "sid",
            "studentid",
            "idnumber",
            "rosteridentifier",
            "orgdefinedid",
            "identifier",
            "id",
            "nummer",
        ],
    ),
    (Column::Mail, &["email", "emailaddress", "mail", "emailadresse", "emailadress"]),
    (Column::Name, &["name", "fullname", "studentname", "student", "vollständigername", "vollername"]),
    (Column::FirstName, &["firstname", "givenname", "vorname", "forename"]),
    (Column::LastName, &["lastname", "surname", "familyname", "nachname", "familienname"]),
    (
        Column::Submitted,
        &[
            "submitted",
            "submittedat",
            "submissiontime",
            "submissiontimestamp",
            "submissiondate",
            "lastmodifiedsubmission",
            "time",
            "timestamp",
            "abgegeben",
            "abgegebenam",
            "abgabezeit",
            "abgabedatum",
            "zuletztgeändertabgabe",
        ],
    ),
];

/// Maximum number of rows above the headings, such as a title.
const ABOVE: usize = 20;

/// The columns of a table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Columns {
    /// The index of the row with the headings.
    pub(super) row: usize,
    places: SortedMap<Column, usize>,
    /// The columns whose cells can be the name of a student's folder.
    identifying: Vec<usize>,
}

impl Columns {
    /// Finds the row with most known headings. A roster needs a column that identifies students.
    pub(super) fn find(rows: &[Row]) -> Columns {
        let read = |(place, row): (usize, &Row)| Columns::read(place, row);
        let all = rows.iter().take(ABOVE).enumerate().map(read).filter(Columns::identifies);
        // The first of several equally good rows.
        all.rev().max_by_key(Columns::len).unwrap_or_default()
    }

    fn read(row: usize, headings: &Row) -> Columns {
        let words = |cell: &String| cell.to_lowercase().chars().filter(|letter| letter.is_alphanumeric()).collect();
        let words: Vec<String> = headings.cells.iter().map(words).collect();
        let mut columns = Columns { row, ..Columns::default() };
        for (column, known) in HEADINGS {
            let mut places =
                known.iter().filter_map(|heading| words.iter().position(|word| word == heading)).peekable();
            columns.places.extend(places.peek().map(|&place| (column, place)));
            if matches!(column, Column::Login | Column::Number | Column::Mail | Column::Name) {
                columns.identifying.extend(places);
            }
        }
        columns
    }

    fn identifies(&self) -> bool {
        !self.identifying.is_empty() || self.places.contains_key(&Column::Folder)
    }

    /// Returns the number of known columns.
    pub(super) fn len(&self) -> usize {
        self.places.len()
    }

    /// Returns a cell; empty if the row does not have it.
    pub(super) fn cell<'a>(&self, column: Column, row: &'a Row) -> &'a str {
        self.places.get(&column).and_then(|&place| row.cells.get(place)).map_or("", String::as_str)
    }

    /// Returns the cells of a row that can name the student's folder.
    pub(super) fn identifying<'a>(&self, row: &'a Row) -> impl Iterator<Item = &'a str> {
        let cells = self.identifying.iter().filter_map(|&place| row.cells.get(place));
        cells.map(String::as_str).filter(|cell| !cell.is_empty()).collect::<Vec<_>>().into_iter()
    }
}

/// Returns the error for a file without known headings.
pub(super) fn missing() -> String {
    let first = |(_, names): &(Column, &[&'static str])| names[0];
    let known: Vec<&str> = HEADINGS.iter().map(first).collect();
    format!("expected a table with headings in its first row, such as: {}", known.join(", "))
}
