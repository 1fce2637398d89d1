//! Reads a table as spreadsheets and universities save it: with commas, semicolons or tabs. Recognizes its columns by their headings, in
//! the words of several systems.
//!
//! We do not use a CSV library, because a quote that is never closed must be an error here: the rest of the class would be in one cell.

use super::keys;
use pessimist_node::SortedMap;
use pessimist_trace::{decoded, decoded_leniently};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Row {
    /// Its first line in the file, from 1.
    pub(crate) line: usize,
    pub(crate) cells: Vec<String>,
    /// The cells with all their spaces, for a platform that must recognize them again.
    pub(crate) verbatim: Vec<String>,
}

impl Row {
    /// Moves the text that has been read into a further cell.
    fn end_cell(&mut self, text: &mut String) {
        self.cells.push(plain(text));
        self.verbatim.push(std::mem::take(text));
    }
}

/// Decodes a table that a teacher has saved. Refuses bad bytes, because they would change a name.
pub(crate) fn table_text(bytes: &[u8]) -> Result<String, String> {
    decoded(bytes).map_err(|why| format!("{why}\nIn Excel, choose the file type \"CSV UTF-8\"."))
}

/// Returns the cells of each row of a file; none if it cannot be read.
pub(crate) fn cells(bytes: &[u8], separator: char) -> Vec<Vec<String>> {
    rows(&decoded_leniently(bytes), separator).unwrap_or_default().into_iter().map(|row| row.cells).collect()
}

/// Splits a text into rows and cells. A cell in quotes can contain separators, line breaks and doubled quotes.
pub(crate) fn rows(text: &str, separator: char) -> Result<Vec<Row>, String> {
    let mut rows = Vec::new();
    let (mut row, mut cell, mut line) = (Row { line: 1, ..Row::default() }, String::new(), 1);
    // The line of the quote that the cell begins with.
    let mut quote = None;
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        line += usize::from(letter == '\n');
        match letter {
            '"' if quote.is_some() && letters.next_if_eq(&'"').is_some() => cell.push('"'),
            '"' if quote.is_some() => quote = None,
            _ if quote.is_some() => cell.push(letter),
            '"' if cell.trim().is_empty() => quote = Some(line),
            '\n' => {
                row.end_cell(&mut cell);
                rows.push(std::mem::replace(&mut row, Row { line, ..Row::default() }));
            }
            _ if letter == separator => row.end_cell(&mut cell),
            _ => cell.push(letter),
        }
    }
    if let Some(line) = quote {
        return Err(format!("line {line}: expected a second quote (\") at the end of this cell"));
    }
    row.end_cell(&mut cell);
    rows.push(row);
    rows.retain(|row| row.cells.iter().any(|cell| !cell.is_empty()));
    Ok(rows)
}

/// Returns the text of a cell without spaces at its ends, and without the formula `="0012"`, which keeps a spreadsheet from changing a number.
fn plain(cell: &str) -> String {
    // Web pages leave no-break spaces, and fixed-width exports zero bytes.
    let cell = cell.replace('\u{a0}', " ").replace(['\0', '\u{200b}'], "");
    let cell = cell.trim();
    cell.strip_prefix("=\"").and_then(|text| text.strip_suffix('"')).unwrap_or(cell).trim().to_owned()
}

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
    /// Gradescope's number of the submission.
    SubmissionId,
    /// Canvas's own number of the student, which is part of the folder's name.
    CanvasId,
    /// Canvas's section of the course.
    Section,
    Team,
    /// Moodle's status of the submission, and the grade that it already has.
    Status,
    Grade,
}

/// The headings of each column, in small letters, without accents and other signs. If a roster has several of them, the first one counts.
const HEADINGS: [(Column, &[&str]); 12] = [
    (
        Column::Folder,
        &["folder", "submission", "repository", "studentrepositoryname", "ordner", "abgabe", "dossier", "carpeta"],
    ),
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
            "anmeldename",
            "kennung",
            "benutzerkennung",
            "nomdutilisateur",
            "nombredeusuario",
            "nomeutente",
            "nomedeusuario",
            "nomedeutilizador",
            "gebruikersnaam",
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
            "idnummer",
            "teilnehmerid",
            "numerodidentification",
            "numeroetudiant",
            "codeetudiant",
            "numerodeid",
            "iddeestudiante",
            "iddelestudiante",
            "matricola",
            "codiceidentificativo",
            "numerodeidentificacao",
            "studentnummer",
            "rosteridentifier",
            "orgdefinedid",
            "identifier",
            "id",
            "nummer",
            "identifiant",
            "identificador",
            "identificativo",
            "identificatie",
        ],
    ),
    (
        Column::Mail,
        &[
            "email",
            "emailaddress",
            "mail",
            "emailadresse",
            "emailadress",
            "emailadres",
            "adressedecourriel",
            "courriel",
            "direcciondecorreo",
            "correoelectronico",
            "indirizzoemail",
            "enderecodeemail",
        ],
    ),
    (
        Column::Name,
        &[
            "name",
            "fullname",
            "studentname",
            "student",
            "vollstandigername",
            "vollername",
            "nomcomplet",
            "nombrecompleto",
            "nomecompleto",
            "volledigenaam",
            "nom",
            "nombre",
            "nome",
            "naam",
            "etudiant",
            "estudiante",
            "studente",
            "aluno",
        ],
    ),
    (Column::FirstName, &["firstname", "givenname", "vorname", "forename", "prenom", "voornaam"]),
    (
        Column::LastName,
        &[
            "lastname",
            "surname",
            "familyname",
            "nachname",
            "familienname",
            "nomdefamille",
            "apellidos",
            "apellido",
            "cognome",
            "sobrenome",
            "apelido",
            "achternaam",
        ],
    ),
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
            "zuletztgeandertabgabe",
            "dernieremodificationtravailremis",
            "ultimamodificacionentrega",
            "ultimamodificacionenvio",
            "ultimamodificaconsegna",
            "ultimamodificacaoenvio",
            "laatstewijziginginzending",
            "laatstgewijzigdinzending",
        ],
    ),
    (Column::SubmissionId, &["submissionid"]),
    // Moodle's words are `submissionteam` in its language packs.
    (Column::Team, &["team", "group", "groupname", "gruppe", "groupe", "grupo", "gruppo", "groep"]),
    (Column::Status, &["status", "statut", "estado", "stato"]),
    (Column::Grade, &["grade", "bewertung", "note", "calificacion", "valutazione", "nota", "cijfer"]),
];

/// The word in Canvas's headings for the university's own system, in all languages, and the words that mark the login among these headings.
const CANVAS_WORD: &str = "sis";
const LOGIN_WORDS: [&str; 6] = ["login", "anmelde", "connexion", "sesion", "accesso", "aanmeld"];

/// The first headings of Canvas's export if the teacher may not see the university's numbers.
const CANVAS_WITHOUT_NUMBERS: [&str; 3] = ["student", "id", SECTION];
const SECTION: &str = "section";

/// Maximum number of rows above the headings, such as a title.
const ABOVE: usize = 20;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Columns {
    /// The index of the row with the headings.
    pub(super) row: usize,
    indices: SortedMap<Column, usize>,
    /// The columns whose cells can be the name of a student's folder.
    identifying: Vec<usize>,
    /// The columns with a number of any system.
    numbers: Vec<usize>,
}

impl Columns {
    /// Finds the row with most known headings. A roster needs a column that identifies students.
    pub(super) fn find(rows: &[Row]) -> Columns {
        let read = |(index, row): (usize, &Row)| Columns::read(index, row);
        let all = rows.iter().take(ABOVE).enumerate().map(read).filter(Columns::identifies);
        // The first of several equally good rows.
        all.rev().max_by_key(Columns::len).unwrap_or_default()
    }

    fn read(row: usize, headings: &Row) -> Columns {
        let split: Vec<Vec<String>> = headings.cells.iter().map(|cell| keys::words(cell)).collect();
        let canvas_heading = |words: &Vec<String>| {
            let is_login = LOGIN_WORDS.iter().any(|login| words.concat().contains(login));
            words.iter().any(|word| word == CANVAS_WORD).then_some(if is_login { "sisloginid" } else { "sisuserid" })
        };
        let words: Vec<String> =
            split.iter().map(|it| canvas_heading(it).map_or_else(|| it.concat(), str::to_owned)).collect();
        let is_canvas = split.iter().any(|words| canvas_heading(words).is_some())
            || words.iter().take(CANVAS_WITHOUT_NUMBERS.len()).eq(CANVAS_WITHOUT_NUMBERS);
        let mut columns = Columns { row, ..Columns::default() };
        for (column, known) in HEADINGS {
            let mut indices =
                known.iter().filter_map(|heading| words.iter().position(|word| word == heading)).peekable();
            columns.indices.extend(indices.peek().map(|&index| (column, index)));
            if column == Column::Number {
                columns.numbers.extend(indices.clone());
            }
            if matches!(column, Column::Login | Column::Number | Column::Mail | Column::Name) {
                columns.identifying.extend(indices);
            }
        }
        if let Some(index) = words.iter().position(|word| word == "id").filter(|_| is_canvas) {
            columns.indices.insert(Column::CanvasId, index);
            columns
                .indices
                .extend(words.iter().position(|word| word == SECTION).map(|index| (Column::Section, index)));
            // Canvas begins with the name, whatever its heading is.
            if index == 1
                && !columns.indices.contains_key(&Column::Name)
                && !columns.indices.contains_key(&Column::LastName)
            {
                columns.indices.insert(Column::Name, 0);
            }
        }
        columns
    }

    pub(super) fn has(&self, column: Column) -> bool {
        self.indices.contains_key(&column)
    }

    pub(super) fn index(&self, column: Column) -> Option<usize> {
        self.indices.get(&column).copied()
    }

    pub(super) fn is_same(&self, one: Column, other: Column) -> bool {
        self.indices.get(&one) == self.indices.get(&other)
    }

    fn identifies(&self) -> bool {
        !self.identifying.is_empty() || self.indices.contains_key(&Column::Folder)
    }

    pub(super) fn len(&self) -> usize {
        self.indices.len()
    }

    /// Returns a cell; empty if the row does not have it, or has only signs, such as Moodle's dash.
    pub(super) fn cell<'a>(&self, column: Column, row: &'a Row) -> &'a str {
        self.indices
            .get(&column)
            .and_then(|&index| row.cells.get(index))
            .filter(|cell| !is_blank(cell))
            .map_or("", String::as_str)
    }

    pub(super) fn numbers<'a>(&self, row: &'a Row) -> impl Iterator<Item = &'a str> {
        self.numbers.iter().filter_map(|&index| row.cells.get(index)).map(String::as_str)
    }

    /// Returns the cells of a row that can name the student's folder.
    pub(super) fn identifying<'a>(&self, row: &'a Row) -> impl Iterator<Item = &'a str> {
        let cells = self.identifying.iter().filter_map(|&index| row.cells.get(index));
        cells.map(String::as_str).filter(|cell| !is_blank(cell)).collect::<Vec<_>>().into_iter()
    }
}

fn is_blank(cell: &str) -> bool {
    !cell.chars().any(char::is_alphanumeric)
}

/// Returns the error for a file without known headings.
pub(super) fn missing_headings() -> String {
    let first = |(_, names): &(Column, &[&'static str])| names[0];
    let known: Vec<&str> = HEADINGS
        .iter()
        .filter(|(column, _)| !matches!(column, Column::SubmissionId | Column::Status | Column::Grade))
        .map(first)
        .collect();
    format!("expected a table with headings in its first row, such as: {}", known.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cells(text: &str, separator: char) -> Vec<Vec<String>> {
        rows(text, separator).unwrap().into_iter().map(|row| row.cells).collect()
    }

    #[test]
    fn quotes_protect_separators_and_line_breaks() {
        let text = "name;number\r\n\"Lee; \"\"Bo\"\"\r\nthe second\" ; =\"0012\"\n\n;;\nAda \"A\" King;7";
        let found = rows(text, ';').unwrap();
        assert_eq!(found[1].cells, ["Lee; \"Bo\"\r\nthe second", "0012"]);
        assert_eq!((found[2].line, &found[2].cells[0][..]), (6, "Ada \"A\" King"));
        assert!(rows("a,b\n\"Lee,7\nKim,8\n", ',').unwrap_err().starts_with("line 2: expected a second quote"));
    }

    #[test]
    fn invisible_characters_are_not_part_of_a_cell() {
        assert_eq!(cells("Ada\u{a0}King,ada\0", ','), [["Ada King", "ada"]]);
    }
}
