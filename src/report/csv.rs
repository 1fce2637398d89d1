//! Tables for spreadsheets, in which users' text stays text.

pub enum Cell {
    /// A number that people compute with.
    Number(u32),
    /// Any other text, such as a name. It must stay as it is.
    Text(String),
}

impl From<&str> for Cell {
    fn from(text: &str) -> Cell {
        Cell::Text(text.to_owned())
    }
}

/// Formats rows as RFC 4180 describes it. A tab at the beginning of a text keeps spreadsheets from computing it if it `needs_guard`: they do not
/// show the tab, and most programs that read the table remove it.
pub fn table(rows: impl Iterator<Item = Vec<Cell>>, separator: char, needs_guard: fn(&str) -> bool) -> String {
    let cell = |cell: &Cell| match cell {
        Cell::Number(number) => number.to_string(),
        Cell::Text(text) => quoted(text, separator, needs_guard),
    };
    rows.map(|row| row.iter().map(cell).collect::<Vec<_>>().join(&separator.to_string()) + "\r\n").collect()
}

/// Formats rows of texts with commas and line feeds. A spreadsheet computes none of the texts.
pub fn csv_of_texts(rows: Vec<Vec<String>>) -> String {
    // A negative number must stay a number, for charts.
    let needs_guard = |text: &str| has_formula_sign(text) && !text.parse().is_ok_and(f64::is_finite);
    table(rows.into_iter().map(|row| row.into_iter().map(Cell::Text).collect()), ',', needs_guard)
        .replace("\r\n", "\n")
}

fn quoted(text: &str, separator: char, needs_guard: fn(&str) -> bool) -> String {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let guard = if needs_guard(&text) { "\t" } else { "" };
    if guard.is_empty() && !text.contains([separator, '"', '\n', ',', ';', '\t']) {
        return text;
    }
    format!("\"{guard}{}\"", text.replace('"', "\"\""))
}

/// The first characters of formulas, which somebody could use for an attack: <https://owasp.org/www-community/attacks/CSV_Injection>.
const FORMULA_SIGNS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

fn has_formula_sign(text: &str) -> bool {
    text.trim_start().starts_with(FORMULA_SIGNS)
}

/// Returns whether a text in a table for imports needs a guard.
///
/// An import compares keys byte for byte, so a login such as `-dash` gets none. With only the characters of logins and addresses, a
/// formula can call no function and no program. Nor do `007` and `mar1` get a guard, although a spreadsheet may show them differently.
pub fn is_formula(text: &str) -> bool {
    let is_of_key = |sign: char| sign.is_alphanumeric() || "-_.@".contains(sign);
    let is_key = text.strip_prefix('+').unwrap_or(text).chars().all(is_of_key);
    has_formula_sign(text) && !is_key
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_stay_as_they_are() {
        let like_values = ["jsmith3", "mar1", "sept2", "Mai 5", "007", "1e5", "1-2", "true", "123456789012"];
        let with_signs = ["-dash", "-", "@ada", "+4930123", "-a.b_c@example.org", "a+b@example.org", "_x", ""];
        for key in like_values.into_iter().chain(with_signs) {
            assert_eq!(quoted(key, ',', is_formula), key);
        }
        assert_eq!(quoted("Lee; \"Bo\"\r\nthe second", ',', is_formula), "\"Lee; \"\"Bo\"\"\nthe second\"");
    }

    #[test]
    fn formulas_stay_text() {
        for text in ["=1+1", "=A1", " =1", "＝A1", "-1+1", "+2*3", "@SUM(A1)", "-SUM(A1:A9)", "-a|b!A0", "\n-x"] {
            assert_eq!(quoted(text, ',', is_formula), format!("\"\t{text}\""));
        }
        assert_eq!(csv_of_texts(vec![vec!["-x".to_owned(), "007".to_owned()]]), "\"\t-x\",007\n");
    }
}
