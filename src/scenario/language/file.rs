//! The whole file: the fields of [`File`], and fields that later releases added. Those are not in `File`, because programs that build
//! this type would no longer compile.

use super::contacts::ContactsText;
use super::decode::decode;
use super::prices::PricesText;
use super::probe::names_of;
use super::schema::{At, File};
use crate::text::diagnostic::{Checked, Mistake};
use crate::text::syntax::Node;
use serde::de::DeserializeOwned;
use std::sync::LazyLock;

const LATER: &[&str] = &["contacts", "prices"];

#[derive(Default)]
pub struct LaterFields {
    /// The servers that clients ask first.
    pub contacts: Option<At<ContactsText>>,
    /// The prices of servers and traffic.
    pub prices: Option<At<PricesText>>,
}

/// Returns the names of all fields that a scenario may have.
pub fn fields() -> &'static [&'static str] {
    static FIELDS: LazyLock<Vec<&'static str>> = LazyLock::new(|| [names_of::<File>(), LATER].concat());
    &FIELDS
}

pub fn read(root: &Node) -> Checked<(File, LaterFields)> {
    let mut released = root.clone();
    if let Some(fields) = released.fields_mut() {
        fields.retain(|field| !LATER.contains(&field.name.as_str()));
    }
    let file = decode(&released).map_err(with_later_fields)?;
    Ok((file, LaterFields { contacts: later(root, "contacts")?, prices: later(root, "prices")? }))
}

fn later<T: DeserializeOwned>(root: &Node, name: &str) -> Checked<Option<T>> {
    let value: Option<Option<T>> = root.field(name).map(|field| decode(&field.value)).transpose()?;
    Ok(value.flatten())
}

/// Adds the later fields to a list of accepted fields.
fn with_later_fields(mistake: Box<Mistake>) -> Box<Mistake> {
    if mistake.accepted != names_of::<File>().join(" ") {
        return mistake;
    }
    let unknown = mistake.message.strip_prefix("there is no field ").and_then(|rest| rest.strip_suffix(" here"));
    match unknown.map(str::to_owned) {
        Some(found) => mistake.one_of(&found, fields().iter().copied()),
        None => mistake.accepted(fields().join(" ")),
    }
}
