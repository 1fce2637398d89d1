//! The protocol `Maelstrom` in scenarios: its settings and its groups.

use crate::bin::Bin;
use crate::go::{Delay, MOST_DELAYS};
use crate::node::{MaelstromNode, Timer};
use crate::real_time::RealTime;
use crate::services::SERVICES;
use crate::workload::{Topology, Workload};
use pessimist_kernel::CLIENTS;
use pessimist_node::{Cluster, ErasedConfig, Kinds};
use pessimist_scenario::{ANY_KIND, Declared, Registry, Scenario, decode_body};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::sync::Arc;

pub const PROTOCOL: &str = pessimist_scenario::MAELSTROM;

/// The groups of the nodes that run the program, and of the services.
pub const SERVER_GROUP: &str = "node";
pub const SERVICE_GROUP: &str = "service";

/// The client that sends `init` and `topology`. It is no node of the cluster, so that no fault affects these messages.
pub const SETUP_CLIENT: &str = "c0";

/// The settings of the protocol `Maelstrom`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// The requests that clients send.
    pub workload: Workload,
    /// The neighbours in `broadcast`.
    #[serde(default)]
    pub topology: Topology,
    /// The number of logs that `kafka` sends to at a time.
    #[serde(default = "default_logs")]
    pub logs: u32,
    /// The number of messages after which version 1 of the clients retires a log.
    #[serde(default = "default_log_length")]
    pub log_length: u32,
    /// The version of the clients. Scenarios without it keep the first, so that their traces replay.
    #[serde(default = "first_clients")]
    pub client_version: u32,
    /// Whether the scenario belongs to a record in real time.
    #[serde(default)]
    pub real_time: bool,
    /// The version of Go for which the seed holds; empty for other languages.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub go: String,
    /// In Go: the seed chooses one of these numbers for each process, and delays one in so many locks. 0 delays none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub delay_one_in: Vec<u32>,
    /// In Go: delays that happen with each seed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub delays: Vec<Delay>,
    /// For a Raft from 6.5840: the number of entries between two calls of `Snapshot`, or 0 for none. The default is that of the course.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot_every: Option<u32>,
}

/// The default of `snapshot_every`, as in the course's tester.
pub const SNAPSHOT_EVERY: u32 = 10;

/// The version of the clients in new tests. They [note their successes](super::successes), and poll logs as Maelstrom does.
pub const CLIENT_VERSION: u32 = 3;

const fn first_clients() -> u32 {
    1
}

const fn default_logs() -> u32 {
    4
}

const fn default_log_length() -> u32 {
    16
}

impl Settings {
    /// Returns the settings of a scenario, if it is a test of a Maelstrom node.
    pub fn from_scenario(scenario: &Scenario) -> Option<Settings> {
        (scenario.protocol.name == PROTOCOL).then(|| scenario.protocol.config(scenario).ok())?
    }
}

#[derive(Clone)]
pub struct Config {
    pub settings: Settings,
    pub bin: Bin,
    /// The processes of a run in real time; `None` in exact time.
    pub real_time: Option<Arc<RealTime>>,
}

impl Serialize for Config {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.settings.serialize(serializer)
    }
}

/// This is never called, because no scenario can name a program: see [`Declared::read`].
impl<'de> Deserialize<'de> for Config {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        Err(serde::de::Error::custom("cannot read these settings: their program is unknown"))
    }
}

/// Adds the protocol `Maelstrom`, whose servers run this program in exact time.
pub fn with_bin(registry: Registry, bin: &Bin) -> Registry {
    let bin = bin.clone();
    let declared = Declared {
        program: bin.name().to_owned(),
        messages: vec![ANY_KIND],
        timers: Timer::kinds(),
        handlers: Default::default(),
        settings: Vec::new(),
        turns: None,
        read: Box::new(move |node| {
            let config = Config { settings: decode_body(node)?, bin: bin.clone(), real_time: None };
            Ok(ErasedConfig::new::<MaelstromNode>(config))
        }),
    };
    registry.with_declared::<MaelstromNode>(PROTOCOL, Arc::new(declared), check)
}

fn check(Config { settings, .. }: &Config, cluster: &Cluster) -> Result<(), String> {
    let groups = [SERVER_GROUP, SERVICE_GROUP, CLIENTS];
    let mut services = cluster.group(SERVICE_GROUP).iter().map(|service| cluster.name(*service));
    let is_server = |name: &str| cluster.find(name).is_some_and(|node| cluster.group(SERVER_GROUP).contains(&node));
    if let Some(group) = cluster.groups().iter().find(|group| !groups.contains(&group.name.as_str())) {
        Err(format!("expected the groups {}, found {:?}", groups.join(" "), group.name))
    } else if let Some(service) = services.find(|service| !SERVICES.contains(service)) {
        Err(format!("expected the services {}, found {service:?}", SERVICES.join(" ")))
    } else if cluster.group(SERVER_GROUP).is_empty() {
        Err(format!("{PROTOCOL} needs a group {SERVER_GROUP:?} in its cluster"))
    } else if cluster.find(SETUP_CLIENT).is_some() {
        Err(format!("the name {SETUP_CLIENT} belongs to the client that sends init; begin with c1"))
    } else if settings.logs == 0 || settings.log_length == 0 {
        Err("logs and log_length must be at least 1".to_owned())
    } else if !(1..=CLIENT_VERSION).contains(&settings.client_version) {
        Err(format!("expected a client_version from 1 to {CLIENT_VERSION}, found {}", settings.client_version))
    } else if settings.delays.len() > MOST_DELAYS {
        Err(format!("expected at most {MOST_DELAYS} delays, found {}", settings.delays.len()))
    } else if let Some(Delay { line, .. }) = settings.delays.iter().find(|delay| !delay.has_valid_line()) {
        Err(format!("in delays, expected a line such as \"main.go:29\", found {line:?}"))
    } else if let Some(Delay { node, .. }) = settings.delays.iter().find(|delay| !is_server(&delay.node)) {
        Err(format!("in delays, expected a node of the group {SERVER_GROUP:?}, found {node:?}"))
    } else if settings.real_time {
        Err("real_time marks a record, which cannot be run again; leave it out to run in virtual time".to_owned())
    } else {
        Ok(())
    }
}
