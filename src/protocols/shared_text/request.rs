//! Reads what a person wants to do: a position and some letters, as a scenario writes them.

use pessimist_node::Datum;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Type letters at a position.
    Type(usize, String),
    /// Erase a number of letters from a position on.
    Erase(usize, usize),
}

impl Request {
    /// Reads the request `Do(name, value)`, given the text that the person sees. Returns what is wrong if it cannot be carried out.
    pub fn read(name: &str, value: &Datum, text: &str) -> Result<Request, String> {
        let request = match (name, value) {
            ("type", Datum::Text(letters)) => Request::Type(text.chars().count(), letters.to_string()),
            ("type", Datum::List(parts)) => match &parts[..] {
                [Datum::Int(at), Datum::Text(letters)] => Request::Type(position(*at, text)?, letters.to_string()),
                [Datum::Text(after), Datum::Text(letters)] => {
                    Request::Type(find(after, text)? + after.chars().count(), letters.to_string())
                }
                _ => return Err(usage(name)),
            },
            ("erase", Datum::Text(letters)) => Request::Erase(find(letters, text)?, letters.chars().count()),
            ("erase", Datum::List(parts)) => match &parts[..] {
                [Datum::Int(at), Datum::Int(count)] => {
                    let end = position(at.saturating_add(*count), text)?;
                    let at = position(*at, text)?;
                    Request::Erase(at, end.saturating_sub(at))
                }
                _ => return Err(usage(name)),
            },
            _ => return Err(usage(name)),
        };
        match &request {
            Request::Type(_, letters) if letters.is_empty() => Err("there is nothing to type".to_owned()),
            Request::Erase(_, 0) => Err("there is nothing to erase".to_owned()),
            _ => Ok(request),
        }
    }
}

/// Checks a position.
fn position(at: i64, text: &str) -> Result<usize, String> {
    let length = text.chars().count();
    usize::try_from(at)
        .ok()
        .filter(|at| *at <= length)
        .ok_or_else(|| format!("expected a position from 0 to {length}, found {at}: the text is {text:?}"))
}

/// Returns the position of the first occurrence of a word.
fn find(word: &str, text: &str) -> Result<usize, String> {
    let at = text.find(word).ok_or_else(|| format!("there is no {word:?} in {text:?}"))?;
    Ok(text[..at].chars().count())
}

fn usage(name: &str) -> String {
    match name {
        "type" => r#"expected Do("type", "milk"), Do("type", [3, "milk"]) or Do("type", ["eggs", "milk"])"#,
        "erase" => r#"expected Do("erase", "milk") or Do("erase", [3, 4])"#,
        _ => r#"expected Do("type", ..), Do("erase", ..) or Get("text")"#,
    }
    .to_owned()
}
