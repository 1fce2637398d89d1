//! Reads the value of `--model`.

use super::Model;
use clap::builder::{EnumValueParser, PossibleValue, StyledStr, TypedValueParser};
use clap::error::{ContextKind, ContextValue};
use clap::{Arg, Command, ValueEnum};
use pessimist_scenario::nearest;
use std::ffi::OsStr;

const BANK: &str = "no model checks the total of Jepsen's bank test;\n       \
    if the history has the reads and writes of each transfer, use --model txn";

/// Reads a model. It suggests a name only for a slip of the finger: clap takes `bank` for `bag`, which is another type.
#[derive(Clone)]
pub struct ModelParser;

impl TypedValueParser for ModelParser {
    type Value = Model;

    fn parse_ref(&self, command: &Command, argument: Option<&Arg>, value: &OsStr) -> Result<Model, clap::Error> {
        EnumValueParser::new().parse_ref(command, argument, value).map_err(|mut error| {
            error.remove(ContextKind::SuggestedValue);
            let names: Vec<PossibleValue> = self.possible_values().into_iter().flatten().collect();
            if let Some(near) = nearest(&value.to_string_lossy(), names.iter().map(PossibleValue::get_name)) {
                error.insert(ContextKind::SuggestedValue, ContextValue::String(near.to_owned()));
            }
            if value.eq_ignore_ascii_case("bank") {
                error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![StyledStr::from(BANK)]));
            }
            error
        })
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(Model::value_variants().iter().filter_map(Model::to_possible_value)))
    }
}
