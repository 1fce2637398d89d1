//! Recognizes the rows that people add to a list of students, such as "Total" or "Class average".

use super::table::{Column, Columns, Row};
use super::{Student, keys};

/// The words that mark such a row, without accents. "Max" and "Min" are left out, because they are common names.
const SUMMARIES: &str = "total totals subtotal sum count average averages avg mean median maximum minimum deviation students \
    summe gesamt insgesamt gesamtergebnis anzahl durchschnitt mittelwert gesamtmittelwert \
    somme moyenne promedio totale totaal gemiddelde";

/// The words that can accompany them.
const QUALIFIERS: &str = "grand class course overall general standard number of all points score";

/// Minimum number of digits of a student's number, as opposed to a count: our choice.
const NUMBER_DIGITS: usize = 4;

/// Returns whether a row sums up other rows.
pub(super) fn is_summary(student: &Student, columns: &Columns, row: &Row) -> bool {
    // A student can be called Sum.
    let has_number = student.number.len() >= NUMBER_DIGITS && is_number(&student.number);
    if has_number || student.login.starts_with(char::is_lowercase) {
        return false;
    }

    let cells = columns.identifying(row).chain([student.name.as_str(), columns.cell(Column::Folder, row)]);
    let words: Vec<String> = cells.flat_map(keys::words).collect();
    words.iter().any(|word| is_among(SUMMARIES, word))
        && words.iter().all(|word| is_among(SUMMARIES, word) || is_among(QUALIFIERS, word) || is_number(word))
}

fn is_among(words: &str, word: &str) -> bool {
    words.split(' ').any(|known| known == word)
}

fn is_number(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit())
}
