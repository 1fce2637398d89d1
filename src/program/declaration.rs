//! A program's first answer, in which it declares its protocols.

use crate::changes::Keeps;
use crate::conditions::DeclaredCondition;
use crate::data::{Data, Read};
use crate::inquiry::INQUIRY_VERSION;
use crate::json::{self, refuse};
use crate::record::{Kind, Name, Names};
use crate::{FORMAT_VERSION, client};
use pessimist_kernel::CLIENTS;
use pessimist_node::{Cluster, NodeId, SortedMap, SortedSet};
use pessimist_scenario::Handlers;
use serde_json::Value as Json;

/// The name of a protocol that has none. In a scenario, it also stands for the only protocol of a program.
pub const UNNAMED: &str = "Program";

pub struct Declaration {
    pub protocols: Vec<Protocol>,
    pub conditions: Vec<DeclaredCondition>,
    pub keeps: Keeps,
    /// Whether it wants steps as [frames](crate::frame).
    pub has_frames: bool,
    /// Whether a frame or a line can have [several questions](crate::batch).
    pub has_batches: bool,
    pub order: Order,
    /// Whether it answers [questions about its code](crate::inquiry).
    pub has_inquiries: bool,
    /// Advice in the terms of the program's language, for a step that has two different results.
    pub hint: Option<String>,
    /// Whether it can keep [objects](crate::objects), and its advice for a copy that differs from its original.
    pub has_objects: bool,
    pub copy_hint: Option<String>,
    /// Whether the handler of a [live](crate::live) node waits for the answers to its requests.
    pub waits: bool,
    /// Whether it can [mark the statements](crate::marked) of its sources.
    pub has_marks: bool,
}

/// The values that a program gets back in the order in which it has written them. It gets the others sorted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Order {
    Sorted,
    /// As in Python, whose sets have no order.
    Maps,
    /// As in JavaScript.
    MapsAndSets,
}

pub struct Protocol {
    pub name: &'static str,
    /// The kinds of messages and timers, with those of the built-in client.
    pub messages: SortedSet<&'static str>,
    pub timers: SortedSet<&'static str>,
    pub handlers: Handlers,
    /// The groups whose nodes run the program; empty if all do, except the clients.
    pub groups: Vec<&'static str>,
    /// The settings with their defaults; `None` if the program accepts any.
    pub settings: Option<SortedMap<Name, Data>>,
}

impl Declaration {
    pub fn read(answer: &Json, names: &Names) -> Read<Declaration> {
        if answer.get("version").is_some_and(|version| version != FORMAT_VERSION) {
            let version = &answer["version"];
            return Err(format!(
                "expected version {FORMAT_VERSION} of the format, found {version}: use the library that  pessimist new  writes"
            ));
        }
        let protocols = answer.get("protocols").map_or(Ok(std::slice::from_ref(answer)), json::items)?;
        let protocols = protocols.iter().map(|protocol| Protocol::read(protocol, names)).collect::<Read<Vec<_>>>()?;
        if protocols.is_empty() {
            return refuse("at least one protocol", answer);
        }
        let keeps = match (answer["changes"] == true, answer["lists"] == true) {
            (true, _) => Keeps::All,
            (_, true) => Keeps::Lists,
            _ => Keeps::Nothing,
        };
        let has_frames = answer["frames"] == true;
        let has_batches = answer[if has_frames { "batches" } else { "tabs" }] == true;
        let has_inquiries = has_frames && has_batches && answer["inquiries"] == INQUIRY_VERSION;
        let order = match answer["order"] == true {
            true if has_frames => Order::Maps,
            // The change of a set or a map has no order.
            true if keeps != Keeps::All => Order::MapsAndSets,
            _ => Order::Sorted,
        };
        let conditions = answer.get("conditions").map_or(Ok(&[][..]), json::items)?;
        let conditions = conditions.iter().map(|it| DeclaredCondition::read(it, names)).collect::<Read<_>>()?;
        Ok(Declaration {
            protocols,
            conditions,
            keeps,
            has_frames,
            has_batches,
            order,
            has_inquiries,
            hint: answer["hint"].as_str().map(str::to_owned),
            has_objects: answer["objects"] == true,
            copy_hint: answer["copy_hint"].as_str().map(str::to_owned),
            waits: answer["waits"] == true,
            has_marks: answer["marks"] == true,
        })
    }
}

impl Protocol {
    fn read(declared: &Json, names: &Names) -> Read<Protocol> {
        if declared.get("messages").is_none() {
            return refuse(r#"a declaration such as {"messages":["Ping"],"timers":[],"groups":[]}"#, declared);
        }
        let name = |json: &Json| Ok(names.get(json::text(json)?)?.as_str());
        let all = |field: &str| -> Read<Vec<&'static str>> {
            let listed = declared.get(field).map_or(Ok(&[][..]), json::items);
            listed.and_then(|listed| listed.iter().map(name).collect()).map_err(|why| format!("{field}: {why}"))
        };
        let setting = |(name, value): (&String, &Json)| Ok((names.get(name)?, json::read(value, None)?));
        Ok(Protocol {
            name: declared.get("name").map_or(Ok(UNNAMED), name)?,
            messages: all("messages")?.into_iter().chain(client::MESSAGES).collect(),
            timers: all("timers")?.into_iter().chain(client::TIMERS).collect(),
            handlers: Handlers::new(all("messages")?, all("timers")?),
            groups: all("groups")?,
            settings: match &declared["settings"] {
                Json::Null => None,
                Json::Object(settings) => Some(settings.iter().map(setting).collect::<Read<_>>()?),
                other => return refuse("settings with their defaults", other),
            },
        })
    }

    /// Returns whether the nodes of a group run the program. The others run the built-in client.
    pub fn runs_in(&self, group: &str) -> bool {
        if self.groups.is_empty() { group != CLIENTS } else { self.groups.contains(&group) }
    }

    /// Returns the nodes that built-in clients ask: the first group that runs the program.
    pub fn servers<'a>(&self, cluster: &'a Cluster) -> &'a [NodeId] {
        let first = || cluster.groups().iter().map(|group| group.name.as_str()).find(|group| self.runs_in(group));
        self.groups.first().copied().or_else(first).map_or(&[], |group| cluster.group(group))
    }
}

/// Returns the kind with this name, if it is one of the declared kinds.
pub fn kind_among(declared: &SortedSet<&'static str>, name: &str) -> Option<Kind> {
    let index = declared.iter().position(|known| *known == name)?;
    Some(Kind { name: declared.get(name)?, index: Some(index as u32) })
}
