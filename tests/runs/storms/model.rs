//! The model of a protocol: what its boxes of rules guarantee, as claims, and the limits that they assume. `models/` has the data.

use pessimist::check::Property;
use pessimist_node::{Contract, ExcludedFault, Exclusion};
use pessimist_scenario::{readers, settings_of};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::fs;

use super::REGISTRY;

/// One protocol with some settings. Texts are in the language of scenarios.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Model {
    pub protocol: String,
    /// The settings on which the claims depend. All other choices are tried in turn, with the first model of the protocol.
    pub settings: BTreeMap<String, String>,
    /// The protocol's shortest timeout with these settings, in milliseconds. Storms draw their timing in proportion to it.
    pub timeout_ms: Option<u64>,
    /// The number of nodes in a group, if the vocabulary does not determine it.
    pub groups: BTreeMap<String, usize>,
    /// The operations that clients choose from, instead of those of the vocabulary.
    pub operations: Option<Vec<String>>,
    /// Further fields of the workload's random entries.
    pub requests: Option<String>,
    /// Further entries of the workload.
    pub workload: Option<Vec<String>>,
    /// Further entries of the faults.
    pub faults: Option<Vec<String>>,
    /// Further fields of the scenario.
    pub fields: Option<String>,
    /// For each box, by its name: the clauses of its *Guarantees*, by their words.
    pub guarantees: BTreeMap<String, BTreeMap<String, Clause>>,
    /// Further claims, which no box makes.
    pub claims: Option<Vec<String>>,
    /// The limits of the storm, each by the words of an *Assumes* that allow it. Faults that the protocol declares as excluded need none.
    pub assumes: BTreeMap<String, Vec<Limit>>,
    /// A guarantee that the claims do not need. The storm has the faults that limit only this one.
    pub without: Option<String>,
    /// Other settings of the same protocol. Their maps add to this model's, and an empty entry removes one. Their other fields replace
    /// this model's.
    pub variants: Vec<Model>,
    /// Whether each client makes only a few calls, on two keys.
    #[serde(skip)]
    pub has_few_operations: bool,
    /// The boxes that the protocol follows with these settings.
    #[serde(skip)]
    pub contracts: Vec<Contract>,
    /// The faults that the protocol excludes for these settings and claims.
    #[serde(skip)]
    pub exclusions: Vec<Exclusion>,
}

/// How one clause of a box's *Guarantees* is judged.
#[derive(Clone, Debug, Deserialize)]
pub enum Clause {
    /// These claims are expectations of the storm.
    Claims(Vec<String>),
    /// No claim can judge the clause, for this reason.
    Unjudged(String),
    /// The clause warns of something that is not guaranteed, so no run can break it.
    Warning,
}

/// A limit that keeps a storm within the *Assumes* of a box.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub enum Limit {
    /// No message takes longer than this number of milliseconds.
    DelayMs(u64),
    /// No sync takes longer than this number of milliseconds.
    SyncMs(u64),
    /// A client waits for the end of each call before it makes the next.
    OneCallAtATime,
    /// The storm has no fault whose text begins with this, such as `Cut` or `Crash(AnyOf("client"))`.
    Without(String),
    /// This setting of the model has the value that the assumption needs.
    Setting(String),
}

impl Model {
    /// Returns the protocol with its settings, as a scenario names it.
    pub fn name(&self) -> String {
        let settings: Vec<String> = self.settings.iter().map(|(name, value)| format!("{name}: {value}")).collect();
        format!("{}({})", self.protocol, settings.join(", "))
    }

    /// Returns the claims of all clauses and the further ones, each once.
    pub fn expectations(&self) -> Vec<String> {
        let clauses = self.guarantees.values().flat_map(BTreeMap::values);
        let claims = clauses.flat_map(Clause::claims).chain(self.claims.iter().flatten());

        let mut expectations = Vec::new();
        for claim in claims {
            if !expectations.contains(claim) {
                expectations.push(claim.clone());
            }
        }
        expectations
    }

    pub fn limits(&self) -> impl Iterator<Item = &Limit> {
        self.assumes.values().flatten()
    }

    pub fn excludes(&self, is_meant: impl Fn(ExcludedFault) -> bool) -> bool {
        self.exclusions.iter().any(|exclusion| is_meant(exclusion.fault) && !self.ignores(exclusion))
    }

    pub fn ignores(&self, exclusion: &Exclusion) -> bool {
        self.without.is_some() && exclusion.guarantee == self.without.as_deref()
    }

    /// Asks the protocol for its contracts and its exclusions, as a verdict does.
    fn read_declarations(&mut self) {
        let expectations = self.expectations();
        let properties: Vec<&str> =
            expectations.iter().map(String::as_str).filter(|it| it.starts_with("Holds(")).collect();
        let text = super::storm::scenario(self, &format!("expect: [{}]", properties.join(", ")));
        let (scenario, runner) = super::prepared(&text).unwrap_or_else(|mistake| panic!("{mistake}"));
        self.contracts = runner.protocol().contracts.clone();
        self.exclusions = scenario.exclusions_for(runner.as_ref());

        // A scenario without expectations gets the exclusions of all properties, but this storm has other expectations.
        if properties.is_empty() && !expectations.is_empty() {
            self.exclusions.retain(|exclusion| exclusion.only_for.is_none());
        }
    }

    fn changed_by(&self, variant: &Model) -> Model {
        let (mut model, variant) = (self.clone(), variant.clone());

        model.settings.extend(variant.settings);
        model.groups.extend(variant.groups);
        model.guarantees.extend(variant.guarantees);
        model.assumes.extend(variant.assumes);
        model.settings.retain(|_, value| !value.is_empty());
        model.guarantees.retain(|_, clauses| !clauses.is_empty());
        model.assumes.retain(|_, limits| !limits.is_empty());

        Model {
            timeout_ms: variant.timeout_ms.or(model.timeout_ms),
            operations: variant.operations.or(model.operations),
            requests: variant.requests.or(model.requests),
            workload: variant.workload.or(model.workload),
            faults: variant.faults.or(model.faults),
            fields: variant.fields.or(model.fields),
            claims: variant.claims.or(model.claims),
            without: variant.without.or(model.without),
            ..model
        }
    }

    /// Returns this model with another choice for a setting.
    fn with_choice(&self, setting: &str, choice: String) -> Model {
        let mut model = self.clone();

        // Without a setting on which the claims depend, the run only has to end without a panic.
        if model.settings.insert(setting.to_owned(), choice).is_some() {
            model.guarantees.clear();
            model.claims = None;
        }
        model
    }
}

impl Clause {
    pub fn claims(&self) -> &[String] {
        match self {
            Clause::Claims(claims) => claims,
            Clause::Unjudged(_) | Clause::Warning => &[],
        }
    }
}

/// Returns the models in the files of `models/`, each followed by its variants.
fn written() -> Vec<Model> {
    let folder = fs::read_dir("tests/runs/storms/models").unwrap();
    let mut paths: Vec<_> = folder.map(|entry| entry.unwrap().path()).collect();
    paths.sort();

    let mut written = Vec::new();
    for path in paths {
        let text = fs::read_to_string(&path).unwrap();
        let models: Vec<Model> = ron::from_str(&text).unwrap_or_else(|error| panic!("{}:{error}", path.display()));
        for model in models {
            written.push(model.clone());
            written.extend(model.variants.iter().map(|variant| model.changed_by(variant)));
        }
    }
    written
}

/// Returns the model of a protocol that has no written one yet. It must keep every property that its facts can show.
fn default_model(protocol: &str) -> Model {
    let vocabulary = REGISTRY.vocabulary(protocol).expect("our protocols have one");
    let properties = Property::ALL.iter().filter(|property| vocabulary.can_judge(**property));
    let claims = properties.map(|property| format!("Holds({property})")).collect();

    Model { protocol: protocol.to_owned(), claims: Some(claims), ..Model::default() }
}

/// Returns a model for each correct protocol and each choice of its settings.
pub fn all() -> Vec<Model> {
    let written = written();
    let mut all = Vec::new();
    for (protocol, read) in readers(&REGISTRY).into_iter().filter(|(name, _)| !name.ends_with("Mutant")) {
        let mut own: Vec<Model> = written.iter().filter(|model| model.protocol == protocol).cloned().collect();
        if own.is_empty() {
            own.push(default_model(protocol));
        }

        for setting in settings_of(read) {
            for choice in choices(&setting.accepted) {
                let has_it =
                    |model: &Model| model.settings.get(&setting.name).or(setting.default.as_ref()) == Some(&choice);
                if !own.iter().any(has_it) {
                    own.push(own[0].with_choice(&setting.name, choice));
                }
            }
        }
        all.extend(own);
    }
    all.iter_mut().for_each(Model::read_declarations);
    all
}

/// Returns the models of the protocols that `PESSIMIST_PROTOCOLS` names, with commas between them. Without it, returns all.
pub fn chosen() -> Vec<Model> {
    let models: Vec<Model> = all().into_iter().filter(|model| is_chosen(&model.protocol)).collect();
    assert!(!models.is_empty(), "PESSIMIST_PROTOCOLS names no protocol");
    models
}

/// Returns the chosen models that have claims. A setting without claims has its flaw on purpose.
pub fn with_claims() -> Vec<Model> {
    chosen().into_iter().filter(|model| !model.expectations().is_empty()).collect()
}

pub fn is_chosen(protocol: &str) -> bool {
    std::env::var("PESSIMIST_PROTOCOLS").map_or(true, |names| names.split(',').any(|name| name == protocol))
}

pub fn first_of(protocol: &str) -> Model {
    all().into_iter().find(|model| model.protocol == protocol).unwrap()
}

/// Returns the single words among the accepted values of a setting: `Async` and `All` of "Async, Replicas(a whole number) or All".
fn choices(accepted: &str) -> Vec<String> {
    let mut depth = 0;
    let outer = accepted.chars().filter(|letter| {
        depth += i32::from("([{".contains(*letter)) - i32::from(")]}".contains(*letter));
        depth == 0
    });
    let outer = outer.collect::<String>().replace(" or ", ", ");
    outer.split(", ").filter(|word| word.chars().all(char::is_alphabetic)).map(str::to_owned).collect()
}
