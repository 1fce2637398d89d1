//! The fields of a scenario file. Names in them are resolved later.

use super::clocks::Clock;
use super::contacts::ContactsText;
use super::own_words::WordsText;
use super::prices::PricesText;
use super::show::Shown;
pub use super::values::{At, Chance, Pairs};
use super::words::{ActionText, KeysText, LawText, OpText, PatternText, Who};
use crate::resolve::boot_choices::BootChoiceText;
use crate::resolve::explore::ExploreText;
use crate::resolve::measures::MeasureText;
use crate::resolve::schedule::ScheduleText;
use pessimist_check::{Answer, Claim, shapes};
use pessimist_kernel::{Link, OnCut, Order};
use pessimist_node::{DiskMode, Retry, SimSpan};
use serde::Deserialize;
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, IgnoredAny};

/// A whole scenario. Error messages list the fields in this order.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename = "Scenario")]
pub struct File {
    /// The title shown to users.
    pub title: String,
    /// A hint about what to watch for.
    pub look: Option<String>,
    /// The incident or paper that the scenario is based on.
    pub source: Option<String>,
    /// The details that the scenario leaves out or simplifies.
    pub simplified: Option<String>,
    /// The protocol and its configuration.
    pub protocol: IgnoredAny,
    /// Groups of nodes.
    pub cluster: At<Pairs<Vec<At<String>>>>,
    /// The delays and losses of messages.
    #[serde(default)]
    pub network: Network,
    /// Errors of the clocks, by node or group.
    #[serde(default)]
    pub clocks: Pairs<Clock>,
    /// The default for every disk.
    #[serde(default)]
    pub disk: Disk,
    /// Disks that differ from the default, by node or group.
    #[serde(default)]
    pub disks: Pairs<Disk>,
    /// The time that a node needs for each message, by node or group.
    #[serde(default)]
    pub service: Pairs<SimSpan>,
    /// Maximum number of messages that wait at a slow node.
    pub inbox: Option<At<u32>>,
    /// The operations that clients request.
    #[serde(default)]
    pub workload: Vec<Work>,
    /// The faults.
    #[serde(default)]
    pub faults: Vec<FaultEntry>,
    /// The questions for the user.
    #[serde(default)]
    pub ask: Vec<Ask>,
    /// The claims that must be true.
    #[serde(default)]
    pub expect: Vec<At<Claim>>,
    /// Named changes of some fields. They are applied to the tree before this type is read.
    pub variants: Option<IgnoredAny>,
    /// The end of the run.
    pub until: Option<At<SimSpan>>,
    /// The seed of all random decisions.
    pub seed: Option<u64>,
    /// Maximum number of events.
    pub events: Option<At<u32>>,
    /// The limits and goals of an exhaustive search in the scenario's small model.
    #[serde(default)]
    pub explore: ExploreText,
    /// A fixed order of events, if the scenario has one.
    pub schedule: Option<ScheduleText>,
    /// A deliberate error in the contract between node and disk, for tests of the checks.
    #[serde(default)]
    pub sync_holds: SyncHoldsText,
    /// The servers that clients ask first.
    pub contacts: Option<At<ContactsText>>,
    /// The prices of servers and traffic.
    pub prices: Option<At<PricesText>>,
    /// The values that the picture shows.
    pub show: Option<Vec<Shown>>,
    /// The conditions of an inductive invariant.
    pub prove: Option<Vec<At<String>>>,
    /// The sentences above the story.
    pub intro: Option<At<String>>,
    /// The sentences that end the story.
    pub lesson: Option<At<String>>,
    /// The scenario's own words for its story.
    pub words: Option<WordsText>,
    /// The nodes and groups that are down until `Restart` starts them.
    pub late: Option<Vec<At<String>>>,
    /// The limits of a hunt, and the model that a regression test stores. The modules `limits` and `stored_model` read it from the tree.
    pub hunt: Option<IgnoredAny>,
    /// Whether the scenario is a regression test, whose steps and faults need not all happen.
    pub regression: Option<bool>,
    /// The assignments whose tests also run when this scenario is a hidden test.
    pub inherits: Option<Vec<String>>,
    /// The choices that nodes make in their first boot.
    pub boot_choices: Option<Vec<BootChoiceText>>,
    /// The scenario's own measures, by name.
    pub measures: Option<Pairs<At<MeasureText>>>,
}

/// The effects that a disk sync holds back until it completes.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
pub enum SyncHoldsText {
    #[default]
    Node,
    /// Only the effects of the handler that syncs: a deliberate error.
    Handler,
}

/// Declares types that describe how messages travel, on all links or on some, each with its own additional fields.
macro_rules! travel {
    ($($(#[$meta:meta])* $name:ident { $($(#[$field_meta:meta])* $field:ident: $type:ty,)* })*) => { $(
        $(#[$meta])*
        #[derive(Clone, Debug, Default, Deserialize)]
        #[serde(deny_unknown_fields, default)]
        pub struct $name {
            /// How long a message takes.
            pub delay: Option<LawText>,
            /// The probability that a message is lost.
            pub loss: Option<Chance>,
            /// The probability that a message arrives twice.
            pub duplicate: Option<Chance>,
            /// The probability that a message is delayed a second time.
            pub reorder: Option<Chance>,
            /// Whether messages may overtake each other.
            pub order: Option<OrderText>,
            /// The effect of a cut on messages.
            pub on_cut: Option<OnCutText>,
            $($(#[$field_meta])* pub $field: $type,)*
        }

        impl $name {
            /// Applies these settings to a link. Settings that are absent leave the link's value unchanged.
            pub fn change(&self, link: &mut Link) {
                if let Some(law) = &self.delay {
                    link.delay = law.0.clone();
                }
                link.loss_ppm = self.loss.map_or(link.loss_ppm, |chance| chance.0);
                link.duplicate_ppm = self.duplicate.map_or(link.duplicate_ppm, |chance| chance.0);
                link.reorder_ppm = self.reorder.map_or(link.reorder_ppm, |chance| chance.0);
                link.order = self.order.map_or(link.order, Into::into);
                link.on_cut = self.on_cut.map_or(link.on_cut, Into::into);
            }
        }
    )* };
}

travel! {
    /// The delays and losses of messages.
    Network {
        /// Links that differ from the others.
        links: Vec<At<LinkEntry>>,
        /// Sites, and the nodes at each.
        sites: Option<At<Pairs<Vec<At<String>>>>>,
        /// Cables between sites, by name.
        cables: Option<At<Pairs<CableText>>>,
    }
    /// Settings for links that differ from the others.
    LinkEntry {
        /// The senders: a node or group. Requires `to`.
        from: Option<At<String>>,
        /// The receivers: a node or group.
        to: Option<At<String>>,
        /// Two nodes or groups, in both directions; replaces `from` and `to`.
        between: Option<At<(At<String>, At<String>)>>,
    }
}

/// A cable: its two ends and its delay.
pub type CableText = (At<String>, At<String>, LawText);

/// Whether messages may overtake each other.
#[derive(Clone, Copy, Debug, Deserialize)]
pub enum OrderText {
    /// They may.
    Any,
    /// They may not.
    Fifo,
}

impl From<OrderText> for Order {
    fn from(text: OrderText) -> Self {
        match text {
            OrderText::Any => Order::Any,
            OrderText::Fifo => Order::Fifo,
        }
    }
}

/// The effect of a cut on messages.
#[derive(Clone, Copy, Debug, Deserialize)]
pub enum OnCutText {
    /// They are lost.
    Drop,
    /// They wait.
    Hold,
}

impl From<OnCutText> for OnCut {
    fn from(text: OnCutText) -> Self {
        match text {
            OnCutText::Drop => OnCut::Drop,
            OnCutText::Hold => OnCut::Hold,
        }
    }
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Disk {
    /// The duration of a sync.
    pub sync: Option<LawText>,
    /// The fate of writes that were not synced before a crash, and other failures.
    pub mode: Option<DiskMode>,
}

/// The gap between repetitions: a duration or a distribution.
pub type Every = At<LawText>;

/// Declares types of entries that happen at some time. All have the fields of the trigger grammar, and each has its
/// own fields. Error messages list its own fields first, except for one that follows `..`.
macro_rules! entries {
    ($($(#[$meta:meta])* $name:ident {
        $($(#[$field_meta:meta])* $field:ident: $type:ty,)*
        $(.. $(#[$last_meta:meta])* $last:ident: $last_type:ty,)?
    })*) => { $(
        $(#[$meta])*
        #[derive(Clone, Debug, Deserialize)]
        #[serde(deny_unknown_fields)]
        pub struct $name {
            $($(#[$field_meta])* pub $field: $type,)*
            /// Its name. Claims, patterns and selectors refer to it. It consists of letters, digits, `-`, `_` and `.`.
            pub label: Option<At<String>>,
            /// The time at which it happens.
            pub at: Option<At<SimSpan>>,
            /// The gap between repetitions.
            pub every: Option<Every>,
            /// The event at which it happens.
            pub on: Option<At<PatternText>>,
            /// The delay after the trigger; or the event after which it happens.
            pub after: Option<At<After>>,
            /// The start of the repetitions, with `every`.
            pub from: Option<At<SimSpan>>,
            /// The end of the repetitions, with `every`.
            pub until: Option<At<SimSpan>>,
            /// Maximum number of times that it happens.
            pub times: Option<At<u32>>,
            /// The number of the first matching event that counts, with `on`.
            pub nth: Option<At<u32>>,
            /// The time until it is undone.
            pub lasting: Option<At<LawText>>,
            $($(#[$last_meta])* pub $last: $last_type,)?
        }

        impl $name {
            /// Returns the fields that determine when it happens.
            pub fn when(&self) -> When<'_> {
                When {
                    label: self.label.as_ref(), at: self.at.as_ref(), every: self.every.as_ref(),
                    on: self.on.as_ref(), after: self.after.as_ref(), from: self.from.as_ref(),
                    until: self.until.as_ref(), times: self.times.as_ref(), nth: self.nth.as_ref(),
                    lasting: self.lasting.as_ref(), think: None,
                }
            }
        }
    )* };
}

entries! {
    /// An operation that clients request.
    Work {
        /// The client.
        by: Who,
        /// The operation.
        op: OpText,
        /// The keys from which the word `Key` chooses.
        keys: Option<At<KeysText>>,
        /// The pause between the end of a client's operation and its next one: a closed loop.
        think: Option<Every>,
        /// The time that the client waits for an answer.
        timeout: Option<At<SimSpan>>,
        /// Whether the client repeats the request.
        retry: Option<Retry>,
    }
    FaultEntry {
        /// The action.
        r#do: At<ActionText>,
    }
    /// A question about this run.
    GuessEntry {
        /// The question.
        text: String,
        /// The correct answer, computed from the run.
        answer: At<Answer>,
        /// The explanation of the answer.
        because: Option<String>,
        ..
        /// The answers that it offers. The module `resolve::choices` reads them from the tree.
        choices: Option<IgnoredAny>,
    }
    /// A question about many seeds: does the claim hold always, sometimes or never?
    JudgeEntry {
        /// The question.
        text: String,
        /// The claim to judge.
        claim: At<Claim>,
        /// The number of seeds.
        seeds: At<u32>,
        /// The explanation of the answer.
        because: Option<String>,
    }
}

/// The fields of the trigger grammar, from any type of entry.
#[derive(Clone, Copy, Debug)]
pub struct When<'a> {
    pub label: Option<&'a At<String>>,
    pub at: Option<&'a At<SimSpan>>,
    pub every: Option<&'a Every>,
    pub on: Option<&'a At<PatternText>>,
    pub after: Option<&'a At<After>>,
    pub from: Option<&'a At<SimSpan>>,
    pub until: Option<&'a At<SimSpan>>,
    pub times: Option<&'a At<u32>>,
    pub nth: Option<&'a At<u32>>,
    pub lasting: Option<&'a At<LawText>>,
    pub think: Option<&'a Every>,
}

impl Work {
    /// Returns the fields that determine when it happens, including the pause of a closed loop.
    pub fn turns(&self) -> When<'_> {
        When { think: self.think.as_ref(), ..self.when() }
    }
}

#[derive(Clone, Debug, Deserialize)]
pub enum Ask {
    /// A question that this run answers.
    Guess(GuessEntry),
    /// A question that many seeds answer.
    Judge(JudgeEntry),
}

impl Ask {
    /// Returns the fields that determine when it is asked.
    pub fn when(&self) -> When<'_> {
        match self {
            Ask::Guess(guess) => guess.when(),
            Ask::Judge(judge) => judge.when(),
        }
    }
}

/// The delay between a trigger and the action, or the event after which a manual branch begins.
#[derive(Clone, Debug)]
pub enum After {
    Law(LawText),
    /// Directly after that event.
    Event(EventText),
}

/// An event of the run that is being branched.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EventText {
    /// Its number.
    pub event: u32,
    /// The event's expected text.
    pub expect: Option<String>,
}

shapes! {
    After: "a duration in quotes, a distribution such as Uniform(\"1ms\", \"5ms\"), or (event: 131)";

    fn visit_str<E: de::Error>(self, text: &str) -> Result<After, E> {
        LawText::constant(text).map(After::Law)
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<After, A::Error> {
        LawText::of_enum(access).map(After::Law)
    }

    fn visit_map<A: de::MapAccess<'de>>(self, map: A) -> Result<After, A::Error> {
        EventText::deserialize(MapAccessDeserializer::new(map)).map(After::Event)
    }
}
