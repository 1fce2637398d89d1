//! Reads the attributes with which a RON file can begin, such as `#![enable(implicit_some)]`.

use super::diagnostic::{Checked, Mistake};
use super::lexer::{Lexer, Token};

/// The extensions of RON. Scenarios are always read as if all were enabled, except that the names of records remain optional.
const EXTENSIONS: [&str; 4] =
    ["implicit_some", "unwrap_newtypes", "unwrap_variant_newtypes", "explicit_struct_names"];

/// Skips the attributes at the beginning of a text, and rejects unknown ones.
pub fn skip_attributes(lexer: &mut Lexer<'_>) -> Checked<()> {
    while let Some(start) = lexer.take_sign('#')? {
        if lexer.take_sign('!')?.is_none() || lexer.take_sign('[')?.is_none() {
            return Err(Mistake::says("unexpected #").at(start).note("a comment begins with //"));
        }
        match lexer.take()? {
            (Token::Word(name), _) if name == "enable" => extensions(lexer)?,
            // These are for editors.
            (Token::Word(name), span) if name == "type" || name == "schema" => {
                let has_value = lexer.take_sign('=')?.is_some() && matches!(lexer.take()?.0, Token::Text(_));
                if !has_value {
                    return Err(Mistake::says(format!("{name} needs a value")).at(span).label("write = \"...\""));
                }
            }
            (_, span) => {
                let mistake = Mistake::says("unknown attribute").at(span);
                return Err(mistake.accepted("enable(...) type = \"...\" schema = \"...\""));
            }
        }
        expect(lexer, Token::Close(']'))?;
    }
    Ok(())
}

fn extensions(lexer: &mut Lexer<'_>) -> Checked<()> {
    expect(lexer, Token::Open('('))?;
    loop {
        match lexer.take()? {
            (Token::Word(name), _) if EXTENSIONS.contains(&name.as_str()) => {}
            (Token::Word(name), span) => {
                return Err(Mistake::says(format!("there is no extension {name}"))
                    .at(span)
                    .one_of(&name, EXTENSIONS));
            }
            (_, span) => return Err(Mistake::says("expected an extension").at(span).accepted(EXTENSIONS.join(" "))),
        }
        let has_comma = lexer.peek()?.0 == Token::Comma;
        if has_comma {
            lexer.take()?;
        }
        if !has_comma || lexer.peek()?.0 == Token::Close(')') {
            return expect(lexer, Token::Close(')'));
        }
    }
}

fn expect(lexer: &mut Lexer<'_>, expected: Token) -> Checked<()> {
    let (token, span) = lexer.take()?;
    if token == expected {
        return Ok(());
    }
    Err(Mistake::says(format!("expected {:?} in this attribute", expected.sign())).at(span))
}
