//! The registry of the protocols that scenarios can name.

mod reference;
pub(super) mod settings;
mod vocabulary;

pub use reference::Documentation;
pub use vocabulary::{Others, Role, Vocabulary};

use crate::language::decode::decode_body;
use crate::run::prepared::{Claims, Quick, erased, quick};
use crate::run::runner::Runner;
use crate::{Diagnostic, Scenario};
use pessimist_check::Measure;
use pessimist_node::internal::ErasedConfig;
use pessimist_node::{Cluster, Kinds, Node};
use settings::Read;
use std::any::type_name;
use std::sync::Arc;

/// The protocols that scenarios can name.
pub struct Registry {
    protocols: Vec<Protocol>,
}

/// One protocol, with its type erased.
pub(super) struct Protocol {
    pub(super) name: &'static str,
    /// The path of the type of its configuration, by which its documentation is found.
    pub(super) config: &'static str,
    pub(super) vocabulary: Option<&'static Vocabulary>,
    /// Reads its configuration.
    pub(super) read: Read,
    prepare: Box<Prepare>,
}

/// Returns why a configuration is invalid, if it is.
type Check<N> = fn(&<N as Node>::Config, &Cluster) -> Result<(), String>;

/// Reads a scenario's configuration as the protocol's own type.
type Prepare = dyn Fn(&Scenario) -> Result<Box<dyn Runner>, Diagnostic> + Send + Sync;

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
    pub fn with_checked<N: Node>(self, name: &'static str, check: Check<N>) -> Self {
        self.add::<N>(name, None, check, None)
    }

    /// Adds a protocol that declares which names it knows. Scenarios with any other group, operation or promise are
    /// rejected when they are prepared.
    pub fn with_vocabulary<N: Node>(
        self,
        name: &'static str,
        vocabulary: &'static Vocabulary,
        check: Check<N>,
    ) -> Self {
        self.add::<N>(name, Some(vocabulary), check, None)
    }

    fn add<N: Node>(
        mut self,
        name: &'static str,
        vocabulary: Option<&'static Vocabulary>,
        check: Check<N>,
        quick: Option<fn(N::Config) -> Arc<Quick>>,
    ) -> Self {
        self.protocols.retain(|protocol| protocol.name != name);
        let prepare = move |scenario: &Scenario| -> Result<Box<dyn Runner>, Diagnostic> {
            let config: N::Config = scenario.protocol.config(scenario)?;
            check(&config, &scenario.plan.cluster).map_err(|why| scenario.refused_config(&why))?;
            vocabulary
                .map_or(Ok(()), |known| known.check(scenario))
                .map_err(|mistake| scenario.diagnostic(mistake))?;
            scenario.check_kinds(&N::Msg::kinds(), &N::Timer::kinds())?;
            scenario.check_contacts(N::contacts(&config, &scenario.plan.cluster))?;
            let quick = quick.map(|quick| quick(config.clone()));
            let claims = Claims {
                conditions: scenario.conditions(),
                invariants: scenario.exploration.invariants.clone(),
                measures_bytes: scenario.content.contains(Measure::BytesPerOperation.name()),
            };
            let config = ErasedConfig::new::<N>(config);
            Ok(erased(scenario.plan.clone(), config, N::Msg::kinds(), quick, claims))
        };
        let read: Read = |node| decode_body::<N::Config>(node).map(ErasedConfig::new::<N>);
        let config = type_name::<N::Config>();
        self.protocols.push(Protocol { name, config, vocabulary, read, prepare: Box::new(prepare) });
        self
    }

    /// Returns all protocols.
    pub(super) fn protocols(&self) -> impl Iterator<Item = &Protocol> {
        self.protocols.iter()
    }

    /// Returns the names of all protocols.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + Clone + '_ {
        self.protocols.iter().map(|protocol| protocol.name)
    }

    /// Returns the names that a protocol knows, if it declares them.
    pub fn vocabulary(&self, protocol: &str) -> Option<&'static Vocabulary> {
        self.protocols.iter().find(|known| known.name == protocol)?.vocabulary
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
        match self.protocols.iter().find(|protocol| protocol.name == scenario.protocol.name) {
            Some(protocol) => (protocol.prepare)(scenario),
            None => Err(scenario.unknown_protocol(self.names().collect::<Vec<_>>())),
        }
    }
}

/// Adds protocols that are often run with many seeds.
pub trait WithQuick {
    /// Like [`Registry::with_vocabulary`], but [`Runner::judge`] runs code that is compiled for this protocol alone. It is a sixth
    /// faster, and adds two seconds to an optimised build. Other builds gain nothing from it, so they leave it out.
    fn with_quick<N: Node>(self, name: &'static str, vocabulary: &'static Vocabulary, check: Check<N>) -> Self;
}

impl WithQuick for Registry {
    fn with_quick<N: Node>(self, name: &'static str, vocabulary: &'static Vocabulary, check: Check<N>) -> Self {
        self.add::<N>(name, Some(vocabulary), check, if cfg!(debug_assertions) { None } else { Some(quick::<N>) })
    }
}
