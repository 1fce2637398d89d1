//! The field `measures`: numbers that `compare` takes from each run.

use super::claims::{check_condition, check_count, check_since};
use super::names::Names;
use crate::language::schema::{At, Pairs};
use crate::text::diagnostic::Checked;
use crate::text::syntax::Node;
use pessimist_check::Since;
use pessimist_check::measures::{OwnKind, OwnMeasure};
use serde::Deserialize;
use std::sync::Arc;

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub enum MeasureText {
    Time { after: Option<Since>, until: String },
    Final(String),
}

pub fn resolve(names: &Names, root: &Node, written: &Pairs<At<MeasureText>>) -> Checked<Vec<OwnMeasure>> {
    let one = |(name, measure): &(At<String>, At<MeasureText>)| {
        if name.value.is_empty() || !name.value.chars().all(|letter| letter.is_alphanumeric() || letter == '_') {
            let mistake = name.mistake(format!("expected a name of letters, digits and _, found {:?}", name.value));
            return Err(mistake.note("it is the name of a column in a spreadsheet"));
        }

        if ["scenario", "variant", "options", "seed", "runs"].contains(&name.value.as_str()) {
            return Err(name
                .mistake(format!("a spreadsheet of compare has a column {} already", name.value))
                .label("choose another name"));
        }

        let (condition, kind) = match &measure.value {
            MeasureText::Final(count) => (check_count(names, root, &measure.span, count)?, OwnKind::Final),
            MeasureText::Time { after: Some(Since::RunEnd), .. } => {
                return Err(measure
                    .mistake("nothing follows the end of a run")
                    .label("name a label, or leave out after"));
            }
            MeasureText::Time { after, until } => {
                check_since(names, root, &measure.span, after.as_ref())?;
                (check_condition(names, root, &measure.span, until)?, OwnKind::Time(after.clone()))
            }
        };
        Ok(OwnMeasure { name: name.value.clone(), condition: Arc::new(condition), kind })
    };
    written.0.iter().map(one).collect()
}
