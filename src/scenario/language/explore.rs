//! The field `explore`: the settings for an exhaustive search, as written in a scenario.

use super::values::At;
use pessimist_check::internal::shapes;
use pessimist_check::{Claim, Property, State};
use pessimist_kernel::search::Budget;
use pessimist_node::SimSpan;
use serde::Deserialize;
use serde::de;
use serde::de::value::EnumAccessDeserializer;

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ExploreText {
    pub network: NetworkText,
    /// Maximum number of messages that can be lost.
    pub drops: BudgetText,
    /// Maximum number of messages that can arrive twice.
    pub duplicates: BudgetText,
    /// Maximum number of crashes.
    pub crashes: BudgetText,
    /// Maximum number of timers that can fire. The default has no limit.
    pub timeouts: Option<BudgetText>,
    /// Maximum number of clock ticks.
    pub ticks: BudgetText,
    pub tick: Option<SimSpan>,
    /// The time at which disk syncs complete.
    pub syncs: SyncsText,
    /// Maximum number of events.
    pub depth: Option<u32>,
    /// Maximum number of states to visit.
    pub states: Option<u64>,
    /// The properties and conditions that must hold in every state.
    pub always: Option<Vec<At<AlwaysText>>>,
    /// The states that some run must reach.
    pub sometimes: Vec<At<State>>,
    /// The states that every run must reach.
    pub eventually: Vec<At<State>>,
    pub expect: Vec<At<Claim>>,
}

/// Something that must hold in every state.
#[derive(Clone, Debug)]
pub enum AlwaysText {
    Property(Property),
    Condition(String),
}

shapes! {
    AlwaysText: "a promise such as ElectionSafety, or a condition in quotes";

    fn visit_str<E: de::Error>(self, text: &str) -> Result<AlwaysText, E> {
        Ok(AlwaysText::Condition(text.to_owned()))
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<AlwaysText, A::Error> {
        Property::deserialize(EnumAccessDeserializer::new(access)).map(AlwaysText::Property)
    }
}

/// The order and number of deliveries in a search.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
pub enum NetworkText {
    /// Any message can overtake any other.
    #[default]
    Unordered,
    /// Any message can overtake any other, and can arrive any number of times.
    Duplicating,
    /// Messages arrive in the order of sending.
    Ordered,
}

/// The time at which disk syncs complete in a search or schedule.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
pub enum SyncsText {
    /// At some later time.
    #[default]
    Later,
    AtOnce,
}

/// Maximum number of times that something can happen; `Any` means no limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BudgetText(pub Budget);

impl Default for BudgetText {
    fn default() -> Self {
        BudgetText(Some(0))
    }
}

shapes! {
    BudgetText: "a number from 0 to 65535, or Any";

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<BudgetText, E> {
        let number = u16::try_from(number).map_err(|_| E::custom("a budget is a number from 0 to 65535, or Any"))?;
        Ok(BudgetText(Some(number)))
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<BudgetText, E> {
        self.visit_u64(u64::try_from(number).unwrap_or(u64::MAX))
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<BudgetText, A::Error> {
        #[derive(Deserialize)]
        enum Word {
            Any,
        }
        Word::deserialize(EnumAccessDeserializer::new(access)).map(|Word::Any| BudgetText(None))
    }
}
