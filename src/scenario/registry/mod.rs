//! The registry of the protocols that scenarios can name.

mod former_names;
mod reference;
pub(super) mod settings;
mod shown_rules;
mod vocabulary;

pub use pessimist_node::{Others, Role, RuleBox, Vocabulary};
pub use reference::Documentation;

use crate::exclusions::broken_assumptions;
use crate::language::decode::decode_body;
use crate::resolve::claims::check_functions;
use crate::run::handlers::Handlers;
use crate::run::prepared::{Claims, erased};
use crate::run::runner::Runner;
use crate::run::running::{Quick, Turns, quick};
use crate::text::diagnostic::Checked;
use crate::{Diagnostic, Scenario, syntax};
use pessimist_check::{Guaranteed, Measure};
use pessimist_node::{
    Catalog, Cluster, ConfigCheck, Contract, Erased, ErasedConfig, Exclusion, Kinds, LeaderWords, Node, NodeId,
    Words, with_words, words_of,
};
use settings::{Read, Setting};
use std::any::type_name;
use std::sync::Arc;

/// The protocols that scenarios can name.
#[derive(Clone)]
pub struct Registry {
    protocols: Vec<Protocol>,
}

#[derive(Clone)]
pub(super) struct Protocol {
    pub(super) name: &'static str,
    /// The path of the type of its configuration, by which its documentation is found.
    pub(super) config: &'static str,
    /// The paths of the types of its nodes and of its messages, for the same purpose.
    pub(super) node: &'static str,
    pub(super) message: &'static str,
    pub(super) vocabulary: Option<&'static Vocabulary>,
    pub(super) read: Read,
    check: Arc<ErasedCheck>,
    contacts: for<'a> fn(&ErasedConfig, &'a Cluster) -> Result<&'a [NodeId], &'static str>,
    messages: fn() -> Vec<&'static str>,
    timers: fn() -> Vec<&'static str>,
    quick: Option<Quick>,
    ranks_ballots: bool,
    leaders: Option<&'static LeaderWords>,
    /// The protocol that this one is without its planted bug, if it has one.
    correct: Option<&'static str>,
    /// The boxes of rules that it follows with any settings, and those that depend on the settings.
    contracts: Vec<Contract>,
    contracts_by_settings: Option<Arc<BySettings<Contract>>>,
    /// The boxes whose rules its handlers declare.
    rule_boxes: Vec<&'static RuleBox>,
    /// The faults that its essay excludes with any settings, and those that depend on the settings.
    exclusions: Vec<Exclusion>,
    exclusions_by_settings: Option<Arc<BySettings<Exclusion>>>,
    /// If there is a declaration, it replaces `read`, `messages` and `timers`.
    pub(super) declared: Option<Arc<Declared>>,
}

/// The description of a protocol that is only known at run time, because it is a program in another language.
pub struct Declared {
    /// The name of the program, such as `raft.py`.
    pub program: String,
    /// The kinds of its messages.
    pub messages: Vec<&'static str>,
    /// The kinds of its timers.
    pub timers: Vec<&'static str>,
    /// Those of both that the program handles itself, and not its built-in clients.
    pub handlers: Handlers,
    /// Its settings, for the reference.
    pub settings: Vec<Setting>,
    /// Reads the settings from the value of a scenario's field `protocol`.
    pub read: Box<ReadDeclared>,
    /// [`resumable`](crate::resumable) for its type of node, if its runs can take turns.
    pub turns: Option<Turns>,
}

type ReadDeclared = dyn Fn(&syntax::Node) -> Checked<ErasedConfig> + Send + Sync;

impl Registry {
    /// Adds a protocol whose settings, messages and timers are declared and do not follow from its type.
    pub fn with_declared<N: Node>(
        mut self,
        name: &'static str,
        declared: Arc<Declared>,
        check: ConfigCheck<N>,
    ) -> Registry {
        self.insert(Protocol { declared: Some(declared), ..Protocol::new::<N>(name, None, check) });
        self
    }
}

type ErasedCheck = dyn Fn(&ErasedConfig, &Cluster) -> Result<(), String> + Send + Sync;

/// Returns the declarations that apply with certain settings.
type BySettings<T> = dyn Fn(&ErasedConfig) -> Vec<T> + Send + Sync;

/// The origin of a protocol's code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// It comes with Pessimist.
    BuiltIn,
    /// It is in a crate that uses Pessimist.
    Crate,
    /// It runs in another process.
    Program,
}

/// The beginnings of the paths of our protocols' types and of their wrappers.
const OUR_CRATES: [&str; 3] = ["pessimist_protocols::", "pessimist_node::", "pessimist::"];

impl Registry {
    /// Returns the origin of the protocol with this name.
    pub fn origin_of(&self, name: &str) -> Option<Origin> {
        let protocol = self.find(name)?;
        // Our wrappers are generic, so a path into another crate can be anywhere in the name of the type.
        let mut paths = protocol.node.split(['<', '>', ',', ' ']).filter(|path| !path.is_empty());
        let is_ours = |path: &str| OUR_CRATES.iter().any(|name| path.starts_with(name));
        Some(match protocol.declared {
            Some(_) => Origin::Program,
            None if paths.all(is_ours) => Origin::BuiltIn,
            None => Origin::Crate,
        })
    }

    /// Returns the servers among which the built-in clients of a program choose; `None` if the scenario has no such clients.
    pub fn servers_of_clients<'a>(&self, scenario: &'a Scenario) -> Option<&'a [NodeId]> {
        let protocol = self.find(&scenario.protocol.name)?;
        let config = (protocol.declared.as_deref()?.read)(&scenario.protocol.node).ok()?;
        (protocol.contacts)(&config, &scenario.plan.cluster).ok()
    }
}

impl Protocol {
    /// Erases a protocol's type. This is the only generic function here, so the others are compiled once and not for each protocol.
    fn new<N: Node>(name: &'static str, vocabulary: Option<&'static Vocabulary>, check: ConfigCheck<N>) -> Self {
        Protocol {
            name,
            config: type_name::<N::Config>(),
            node: type_name::<N>(),
            message: type_name::<N::Msg>(),
            vocabulary,
            read: |node| decode_body::<N::Config>(node).map(ErasedConfig::new::<N>),
            check: Arc::new(move |config, cluster| check(config.of_protocol::<N>(), cluster)),
            contacts: |config, cluster| N::contacts(config.of_protocol::<N>(), cluster),
            messages: N::Msg::kinds,
            timers: N::Timer::kinds,
            quick: None,
            ranks_ballots: false,
            leaders: None,
            correct: None,
            contracts: Vec::new(),
            contracts_by_settings: None,
            rule_boxes: Vec::new(),
            exclusions: Vec::new(),
            exclusions_by_settings: None,
            declared: None,
        }
    }

    /// Returns the kinds of messages that a scenario can name.
    pub(super) fn message_kinds(&self) -> Vec<&'static str> {
        self.declared.as_ref().map_or_else(self.messages, |declared| declared.messages.clone())
    }

    /// Returns the kinds of timers that a scenario can name.
    pub(super) fn timer_kinds(&self) -> Vec<&'static str> {
        self.declared.as_ref().map_or_else(self.timers, |declared| declared.timers.clone())
    }

    /// Reads the value of a scenario's field `protocol`.
    fn read_config(&self, written: &syntax::Node) -> Checked<ErasedConfig> {
        let is_own_name = matches!(&written.kind, syntax::Kind::Word(name, _) if name == self.name);
        let converted = if is_own_name { None } else { former_names::with_current_settings(written) };
        let written = converted.as_ref().unwrap_or(written);

        match self.declared.as_deref() {
            Some(declared) => (declared.read)(written),
            None => (self.read)(written),
        }
    }

    fn prepare(&self, scenario: &Scenario) -> Result<Box<dyn Runner>, Diagnostic> {
        let config = self.read_config(&scenario.protocol.node);
        let messages = self.message_kinds();
        let config = config.map_err(|mistake| scenario.unreadable_config(mistake))?;
        (self.check)(&config, &scenario.plan.cluster).map_err(|why| scenario.refused_config(&why))?;
        if let Some(known) = self.vocabulary {
            vocabulary::check(known, scenario).map_err(|mistake| scenario.diagnostic(mistake))?;
        }
        // A fix may have removed a message that its regression test names.
        if !scenario.is_regression_test() {
            scenario.check_kinds(&messages, &self.timer_kinds())?;
        }
        scenario.check_contacts((self.contacts)(&config, &scenario.plan.cluster))?;

        let mut contracts = self.contracts.clone();
        contracts.extend(self.contracts_by_settings.iter().flat_map(|contracts| contracts(&config)));
        shown_rules::check(scenario, &self.rule_boxes, &contracts).map_err(|mistake| scenario.diagnostic(mistake))?;
        let mut rule_boxes = self.rule_boxes.clone();
        rule_boxes.retain(|rules| !rules.is_optional || contracts.iter().any(|it| it.rules == rules.algorithm));

        let mut exclusions = self.exclusions.clone();
        exclusions.extend(self.exclusions_by_settings.iter().flat_map(|exclusions| exclusions(&config)));
        let mut guaranteed = Guaranteed::from_contracts(&contracts);
        if scenario.expect.is_empty() {
            guaranteed.broken_assumptions = broken_assumptions(scenario, &exclusions);
        }

        let claims = Claims {
            rule_boxes,
            guaranteed,
            contracts,
            conditions: scenario.conditions(),
            expected: scenario.expect.iter().map(|expectation| expectation.claim.clone()).collect(),
            invariants: scenario.exploration.invariants.clone(),
            goals: scenario.exploration.goal_conditions.clone(),
            keeps_messages: crate::resolve::explore::keeps_messages(&scenario.exploration.bounds),
            is_maelstrom: scenario.is_maelstrom(),
            is_regression_test: scenario.is_regression_test(),
            handlers: match &self.declared {
                Some(declared) => declared.handlers.clone(),
                None => Handlers::new(messages.clone(), self.timer_kinds()),
            },
            measures_bytes: scenario.content.contains(Measure::BytesPerOperation.name()),
        };
        let functions: Vec<&str> = Erased::conditions(&config).iter().map(|function| function.name).collect();
        let used = claims.conditions.iter().chain(&claims.invariants).chain(&claims.goals);
        check_functions(&scenario.tree, used, &functions).map_err(|mistake| scenario.diagnostic(mistake))?;

        let turns = self.declared.as_ref().and_then(|declared| declared.turns);

        let mut plan = scenario.plan.clone();
        if self.ranks_ballots || self.leaders.is_some() {
            let words =
                Words { ranks_ballots: self.ranks_ballots, leaders: self.leaders, ..words_of(&plan.cluster).clone() };
            plan.cluster = with_words(&plan.cluster, words);
        }
        Ok(erased(plan, config, messages, self.quick, turns, claims, exclusions))
    }
}

impl Registry {
    /// Returns a registry without protocols.
    pub fn empty() -> Self {
        Registry { protocols: Vec::new() }
    }

    /// Adds a protocol, or replaces the protocol with the same name.
    pub fn with<N: Node>(self, name: &'static str) -> Self {
        self.with_checked::<N>(name, |_, _| Ok(()))
    }

    /// Adds a protocol whose configuration can be invalid, by itself or for a cluster. `check` returns the reason in
    /// a sentence for users. The error message points at the first field that the sentence names.
    pub fn with_checked<N: Node>(mut self, name: &'static str, check: ConfigCheck<N>) -> Self {
        self.insert(Protocol::new::<N>(name, None, check));
        self
    }

    /// Adds a protocol that declares which names it knows. Scenarios with any other group, operation or promise are
    /// rejected when they are prepared.
    pub fn with_vocabulary<N: Node>(
        mut self,
        name: &'static str,
        vocabulary: &'static Vocabulary,
        check: ConfigCheck<N>,
    ) -> Self {
        self.add::<N>(name, vocabulary, check);
        self
    }

    fn insert(&mut self, protocol: Protocol) {
        self.protocols.retain(|known| known.name != protocol.name);
        self.protocols.push(protocol);
    }

    /// Returns the protocol with this name, or else our protocol that had the name in an earlier release.
    pub(super) fn find(&self, name: &str) -> Option<&Protocol> {
        let named = |name: &str| self.protocols.iter().find(|protocol| protocol.name == name);
        named(name).or_else(|| named(former_names::current_name(name)?).filter(|it| it.vocabulary.is_some()))
    }

    pub(super) fn protocols(&self) -> impl Iterator<Item = &Protocol> {
        self.protocols.iter()
    }

    /// Returns the names of all protocols.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + Clone + '_ {
        self.protocols.iter().map(|protocol| protocol.name)
    }

    /// Returns the names that a protocol knows, if it declares them.
    pub fn vocabulary(&self, protocol: &str) -> Option<&'static Vocabulary> {
        self.find(protocol)?.vocabulary
    }

    /// Returns the name of the protocol into which this one plants a bug; `None` if it is no such protocol.
    pub fn correct_protocol(&self, protocol: &str) -> Option<&'static str> {
        let known = self.find(protocol)?;
        // The settings inside a mutant with a former name are those of the former protocol.
        known.correct.map(|correct| if known.name == protocol { correct } else { former_names::EXTENDED })
    }

    /// Returns the names of a protocol's settings; none if the protocol is unknown.
    pub(crate) fn setting_names(&self, name: &str) -> Vec<String> {
        let Some(protocol) = self.find(name) else { return Vec::new() };
        let settings = match protocol.declared.as_deref() {
            Some(declared) => declared.settings.clone(),
            None => settings::settings_of(protocol.read),
        };
        settings.into_iter().map(|setting| setting.name).collect()
    }

    /// Checks the names and types of the settings in a scenario's field `protocol`, if the protocol is known.
    pub(crate) fn check_settings(&self, written: &syntax::Node) -> Checked<()> {
        let syntax::Kind::Word(name, _) = &written.kind else { return Ok(()) };
        let protocol = self.find(name);
        protocol.map_or(Ok(()), |protocol| protocol.read_config(written).map(drop))
    }

    /// Prepares a scenario to run. Its variants are prepared as well, so that a mistake in one is found before
    /// a user runs it.
    pub fn prepare(&self, scenario: &Scenario) -> Result<Box<dyn Runner>, Diagnostic> {
        let runner = self.prepare_one(scenario)?;
        for variant in scenario.variants.iter().filter(|_| scenario.variant.is_none()) {
            let refused = |mut refusal: Diagnostic| {
                let within = format!("this is about the variant {variant:?}");
                let notes = [std::mem::take(&mut refusal.mistake.note), within];
                refusal.mistake.note =
                    notes.into_iter().filter(|note| !note.is_empty()).collect::<Vec<_>>().join("\n");
                refusal
            };
            self.prepare_one(&scenario.with_variant(variant)?).map_err(refused)?;
        }
        Ok(runner)
    }

    fn prepare_one(&self, scenario: &Scenario) -> Result<Box<dyn Runner>, Diagnostic> {
        match self.find(&scenario.protocol.name) {
            Some(protocol) => protocol.prepare(scenario),
            None => Err(self.unknown_protocol(scenario)),
        }
    }

    /// Returns the error for an unknown protocol. If the user has named a program, they probably mean one of its protocols.
    fn unknown_protocol(&self, scenario: &Scenario) -> Diagnostic {
        let declared = || {
            self.protocols.iter().filter_map(|protocol| Some((protocol.name, &protocol.declared.as_ref()?.program)))
        };
        let Some((_, program)) = declared().next() else {
            return scenario.unknown_protocol(self.names().collect::<Vec<_>>());
        };
        let mut refusal = scenario.unknown_protocol(declared().map(|(name, _)| name).collect::<Vec<_>>());
        refusal.mistake.note = format!("these are the protocols of {program}; each has the name of its class");
        refusal
    }
}

impl Catalog for Registry {
    fn add<N: Node>(&mut self, name: &'static str, vocabulary: &'static Vocabulary, check: ConfigCheck<N>) {
        self.insert(Protocol::new::<N>(name, Some(vocabulary), check));
    }

    fn names_leaders(&mut self, name: &'static str, words: &'static LeaderWords) {
        for protocol in self.protocols.iter_mut().filter(|it| it.name == name || it.correct == Some(name)) {
            protocol.leaders = Some(words);
        }
    }

    fn ranks_ballots(&mut self, name: &'static str) {
        if let Some(protocol) = self.protocols.iter_mut().find(|protocol| protocol.name == name) {
            protocol.ranks_ballots = true;
        }
    }

    fn mutant_of(&mut self, name: &'static str, correct: &'static str) {
        for protocol in self.protocols.iter_mut().filter(|protocol| protocol.name == name) {
            protocol.correct = Some(correct);
        }
    }

    fn follows(&mut self, name: &'static str, contracts: &[Contract]) {
        for protocol in self.protocols.iter_mut().filter(|it| it.name == name || it.correct == Some(name)) {
            protocol.contracts.extend(contracts);
        }
    }

    fn follows_by_settings<N: Node>(&mut self, name: &'static str, contracts: fn(&N::Config) -> Vec<Contract>) {
        for protocol in self.protocols.iter_mut().filter(|protocol| protocol.name == name) {
            protocol.contracts_by_settings = Some(Arc::new(move |config| contracts(config.of_protocol::<N>())));
        }
    }

    fn declares_rules(&mut self, name: &'static str, boxes: &[&'static RuleBox]) {
        for protocol in self.protocols.iter_mut().filter(|protocol| protocol.name == name) {
            protocol.rule_boxes.extend(boxes);
        }
    }

    fn excludes(&mut self, name: &'static str, exclusions: &[Exclusion]) {
        for protocol in self.protocols.iter_mut().filter(|it| it.name == name || it.correct == Some(name)) {
            protocol.exclusions.extend(exclusions);
        }
    }

    fn excludes_by_settings<N: Node>(&mut self, name: &'static str, exclusions: fn(&N::Config) -> Vec<Exclusion>) {
        for protocol in self.protocols.iter_mut().filter(|protocol| protocol.name == name) {
            protocol.exclusions_by_settings = Some(Arc::new(move |config| exclusions(config.of_protocol::<N>())));
        }
    }
}

/// Compiles a separate, faster simulator for each protocol that is often swept. [`Runner::judge`] uses it.
pub struct Specialiser<'a>(pub &'a mut Registry);

impl Catalog for Specialiser<'_> {
    fn add<N: Node>(&mut self, _: &'static str, _: &'static Vocabulary, _: ConfigCheck<N>) {}

    fn add_swept<N: Node>(&mut self, name: &'static str, _: &'static Vocabulary, _: ConfigCheck<N>) {
        for protocol in self.0.protocols.iter_mut().filter(|protocol| protocol.name == name) {
            protocol.quick = Some(quick::<N>);
        }
    }
}
