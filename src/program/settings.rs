//! Adds a program's protocols to a registry, and reads their settings from a scenario.

use crate::data::Data;
use crate::declaration::{Protocol, UNNAMED};
use crate::node::ProgramNode;
use crate::record::{Kind, Name, Record};
use crate::{Program, client};
use pessimist_kernel::CLIENTS;
use pessimist_node::{Cluster, ErasedConfig, LocalSpan, SortedMap, quoted};
use pessimist_scenario::diagnostic::Checked;
use pessimist_scenario::syntax::{Body, Kind as Syntax, Node};
use pessimist_scenario::{Declared, Mistake, Registry, Setting, resumable};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;

/// One protocol of a program, with the settings of a scenario.
#[derive(Clone)]
pub struct Config {
    pub program: Program,
    index: usize,
    pub settings: Record,
    /// The number of steps that were repeated to build [originals](crate::original).
    pub(crate) repeated_steps: Arc<AtomicUsize>,
}

impl Config {
    pub fn protocol(&self) -> &Protocol {
        &self.program.0.declaration.protocols[self.index]
    }
}

impl Serialize for Config {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.settings.serialize(serializer)
    }
}

/// This is never called, because only the program knows its settings: see [`Declared::read`].
impl<'de> Deserialize<'de> for Config {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        Err(serde::de::Error::custom("cannot read these settings: their program is unknown"))
    }
}

/// Adds the protocols of a program. They replace protocols with the same names.
pub fn with_program(mut registry: Registry, program: &Program) -> Registry {
    let protocols = &program.0.declaration.protocols;
    for (index, protocol) in protocols.iter().enumerate() {
        let setting = |(name, default): (&Name, &Data)| Setting {
            name: name.as_str().to_owned(),
            accepted: expected(default).to_owned(),
            default: Some(written(default)),
        };
        let program = program.clone();
        let declared = Arc::new(Declared {
            program: program.name().to_owned(),
            messages: protocol.messages.iter().copied().collect(),
            timers: protocol.timers.iter().copied().collect(),
            handlers: protocol.handlers.clone(),
            settings: protocol.settings.iter().flatten().map(setting).collect(),
            read: Box::new(move |node| read(&program, index, node).map(ErasedConfig::new::<ProgramNode>)),
            turns: Some(resumable::<ProgramNode>),
        });
        for name in (protocols.len() == 1).then_some(UNNAMED).into_iter().chain([protocol.name]) {
            registry = registry.with_declared::<ProgramNode>(name, declared.clone(), check);
        }
    }
    registry
}

/// Refuses a cluster that lacks a group of the program.
fn check(config: &Config, cluster: &Cluster) -> Result<(), String> {
    let (program, protocol) = (config.program.name(), config.protocol());
    let groups = || cluster.groups().iter().map(|group| quoted(&group.name)).collect::<Vec<_>>().join(" ");
    // Not every scenario needs all groups. But if the cluster has another group instead, one of the two is misspelt.
    let has_other = cluster.groups().iter().any(|group| &*group.name != CLIENTS && !protocol.runs_in(&group.name));
    match protocol.groups.iter().find(|group| has_other && **group != CLIENTS && cluster.group(group).is_empty()) {
        Some(group) => Err(format!("{program} needs a group {group:?}, and the cluster has {}", groups())),
        None if protocol.servers(cluster).is_empty() => {
            Err(format!("no node runs {program}: the nodes of the group {CLIENTS:?} are built-in clients"))
        }
        None => client::patience(config, cluster).map(drop),
    }
}

fn read(program: &Program, index: usize, node: &Node) -> Checked<Config> {
    let protocol = &program.0.declaration.protocols[index];
    let mut settings = protocol.settings.clone().unwrap_or_default();
    for field in node.fields() {
        let name = program.0.names.get(&field.name).map_err(|why| Mistake::says(why).at(field.name_span.clone()))?;
        let given = value(&field.value)?;
        match protocol.settings.as_ref().map(|declared| declared.get(&name).ok_or(declared)) {
            Some(Err(declared)) if field.name != client::PATIENCE_SETTING => {
                let mistake = Mistake::says(format!("{} has no setting {}", program.name(), field.name));
                let names = declared.keys().map(|name| name.as_str()).collect::<Vec<_>>();
                return Err(mistake.at(field.name_span.clone()).one_of(&field.name, names));
            }
            Some(Ok(default)) if !fits(&given, default) => {
                let mistake = Mistake::says(format!("expected {}, found {}", expected(default), written(&given)));
                return Err(mistake.at(field.value.head()).label(format!("such as {}", written(default))));
            }
            _ => settings.insert(name, given),
        };
    }
    let settings = Record::new(Kind::plain("Settings"), settings);
    Ok(Config { program: program.clone(), index, settings, repeated_steps: Arc::default() })
}

/// Converts a value of a scenario. A word such as `Epoch` becomes a text.
fn value(node: &Node) -> Checked<Data> {
    let all = |items: &[Node]| items.iter().map(value).collect::<Checked<_>>();
    let map = |entries: Checked<SortedMap<Data, Data>>| entries.map(|entries| Data::Map(Arc::new(entries.into())));
    let refuse = |expected: &str| Mistake::says(format!("expected {expected}")).at(node.head());
    match &node.kind {
        Syntax::Text(text) => Ok(Data::Text(text.as_str().into())),
        Syntax::Number(number) => match (number.parse(), number.parse::<f64>()) {
            (Ok(whole), _) => Ok(Data::Int(whole)),
            (_, Ok(real)) if real.abs() < i64::MAX as f64 => Ok(Data::Real(real.to_bits())),
            _ => Err(refuse("a number between -2^63 and 2^63")),
        },
        Syntax::Word(word, None) => Ok(match word.as_str() {
            "true" | "True" => Data::Bool(true),
            "false" | "False" => Data::Bool(false),
            "None" => Data::Nothing,
            word => Data::Text(word.into()),
        }),
        Syntax::Word(_, Some(_)) => {
            Err(refuse("a string, a number, true, false, None, or a list, pair or map of them"))
        }
        Syntax::List(items) => all(items).map(Data::List),
        Syntax::Record(Body::Values(items)) => all(items).map(Data::Tuple),
        Syntax::Record(Body::Fields(fields)) => map(fields
            .iter()
            .map(|field| Ok((Data::Text(field.name.as_str().into()), value(&field.value)?)))
            .collect()),
        Syntax::Map(pairs) => map(pairs.iter().map(|(key, item)| Ok((value(key)?, value(item)?))).collect()),
    }
}

/// Describes the values that a setting with this default accepts.
fn expected(default: &Data) -> &'static str {
    match default {
        Data::Nothing => "any value",
        Data::Bool(_) => "true or false",
        Data::Int(_) => "an integer",
        Data::Real(_) => "a number",
        Data::Text(text) if text.parse::<LocalSpan>().is_ok() => "a duration",
        Data::Text(_) | Data::Node(_) => "a string",
        Data::List(_) | Data::Tuple(_) | Data::Set(_) => "a list",
        Data::Map(_) | Data::Object(_) => "a map",
    }
}

fn fits(given: &Data, default: &Data) -> bool {
    match (given, default) {
        (_, Data::Nothing) | (Data::Int(_), Data::Real(_)) => true,
        (Data::Text(given), Data::Text(default)) => {
            given.parse::<LocalSpan>().is_ok() || default.parse::<LocalSpan>().is_err()
        }
        _ => expected(given) == expected(default),
    }
}

/// Prints a value as a scenario writes it.
fn written(data: &Data) -> String {
    let items = || data.items().unwrap_or_default().into_iter().map(written).collect::<Vec<_>>().join(", ");
    match data {
        Data::Nothing | Data::Node(_) | Data::Object(_) => "None".to_owned(),
        Data::Bool(value) => value.to_string(),
        Data::Int(number) => number.to_string(),
        Data::Real(bits) => format!("{:?}", f64::from_bits(*bits)),
        Data::Text(text) => quoted(text),
        Data::List(_) | Data::Set(_) => format!("[{}]", items()),
        Data::Tuple(_) => format!("({})", items()),
        Data::Map(entries) => {
            let entries = entries.iter().map(|(key, value)| format!("{}: {}", written(key), written(value)));
            format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
        }
    }
}
