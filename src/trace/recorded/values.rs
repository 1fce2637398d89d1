//! Reads facts, faults and operations in the notation of traces: names of nodes replace their ids, and `none` an absent value.

use pessimist_node::{
    ClockChange, Cluster, Fact, FactKind, Fault, Links, NodeId, Operation, OperationId, Rights, SimSpan, Stamp,
};
use serde::de::DeserializeOwned;
use serde_json::Value;

/// A value, or the reason why it cannot be read.
type Read<T> = Result<T, String>;

/// A value whose parts are read by name or index.
#[derive(Clone, Copy)]
pub struct Part<'a> {
    value: &'a Value,
    cluster: &'a Cluster,
}

impl<'a> Part<'a> {
    pub fn new(value: &'a Value, cluster: &'a Cluster) -> Self {
        Part { value, cluster }
    }

    /// Returns the field with this name.
    pub fn field(self, name: &str) -> Read<Part<'a>> {
        let value = self.value.get(name).ok_or_else(|| format!("it has no field {name}"))?;
        Ok(Part { value, ..self })
    }

    /// Returns the item at this index.
    fn item(self, place: usize) -> Read<Part<'a>> {
        let value = self.value.get(place).ok_or_else(|| format!("{} has no item {place}", self.value))?;
        Ok(Part { value, ..self })
    }

    /// Returns the name and the content of a variant.
    fn variant(self) -> Read<(&'a str, Part<'a>)> {
        match self.value {
            Value::String(name) => Ok((name, self)),
            Value::Object(fields) if fields.len() == 1 => {
                let (name, value) = fields.iter().next().expect("it has one");
                Ok((name, Part { value, ..self }))
            }
            other => Err(format!("expected one named value, found {other}")),
        }
    }

    /// Reads a value whose notation in traces is the usual one of its type.
    pub fn plain<T: DeserializeOwned>(self) -> Read<T> {
        T::deserialize(self.value).map_err(|error| format!("{}: {error}", self.value))
    }

    pub fn text(self) -> Read<&'a str> {
        self.value.as_str().ok_or_else(|| format!("expected a text, found {}", self.value))
    }

    fn optional<T: DeserializeOwned>(self) -> Read<Option<T>> {
        if self.value == "none" { Ok(None) } else { self.plain().map(Some) }
    }

    pub fn node(self) -> Read<NodeId> {
        let name = self.text()?;
        self.cluster.find(name).ok_or_else(|| format!("no node of this run is called {name:?}"))
    }

    fn items(self) -> Read<impl Iterator<Item = Part<'a>>> {
        let items = self.value.as_array().ok_or_else(|| format!("expected a list, found {}", self.value))?;
        Ok(items.iter().map(move |value| Part { value, ..self }))
    }

    fn links(self) -> Read<Links> {
        // If all links depend on one carrier, its name comes before them.
        let carrier = self.item(0).and_then(Part::text).ok();
        let pairs = if carrier.is_some() { self.item(1)? } else { self };
        let pair = |pair: Part<'a>| Ok((pair.item(0)?.node()?, pair.item(1)?.node()?));
        let pairs = pairs.items()?.map(pair).collect::<Read<Vec<_>>>()?;
        Ok(Links { pairs, carrier: carrier.map(Into::into) })
    }

    fn stamp(self) -> Read<Stamp> {
        let (name, content) = self.variant()?;
        Ok(match name {
            "Number" => Stamp::Number(content.plain()?),
            "Vector" => Stamp::Vector(content.plain()?),
            "Time" => Stamp::Time { time: content.field("time")?.plain()?, count: content.field("count")?.plain()? },
            other => return Err(format!("expected a stamp, found {other}")),
        })
    }

    fn rights(self) -> Read<Option<Rights>> {
        if self.value == "none" {
            return Ok(None);
        }
        let (name, member) = self.variant()?;
        Ok(Some(match name {
            "Founder" => Rights::Founder(member.node()?),
            "Granted" => Rights::Granted(member.node()?),
            "Promoted" => Rights::Promoted(member.node()?),
            "Demoted" => Rights::Demoted(member.node()?),
            "Revoked" => Rights::Revoked(member.node()?),
            other => return Err(format!("expected a change of rights, found {other}")),
        }))
    }

    fn clock_change(self) -> Read<ClockChange> {
        let (name, content) = self.variant()?;
        Ok(match name {
            "Step" => ClockChange::Step(content.plain()?),
            "Rate" => ClockChange::Rate(content.plain()?),
            "Freeze" => ClockChange::Freeze,
            "Thaw" => ClockChange::Thaw,
            other => return Err(format!("expected a change of a clock, found {other}")),
        })
    }
}

/// Reads an operation.
pub fn operation(of: Part<'_>) -> Read<Operation> {
    Ok(Operation {
        id: of.field("id")?.plain()?,
        op: of.field("op")?.plain()?,
        timeout: of.field("timeout")?.optional()?,
        retry: of.field("retry")?.plain()?,
    })
}

/// Reads a fault.
pub fn fault(of: Part<'_>) -> Read<Fault> {
    let (name, it) = of.variant()?;
    let first = || it.item(0);
    let span = |place| it.item(place)?.plain::<SimSpan>();
    let ends = || Ok::<_, String>((it.item(0)?.node()?, it.item(1)?.node()?));
    Ok(match name {
        "Crash" => Fault::Crash(it.node()?),
        "Restart" => Fault::Restart(it.node()?),
        "Pause" => Fault::Pause(it.node()?),
        "Resume" => Fault::Resume(it.node()?),
        "Slow" => Fault::Slow(first()?.node()?, span(1)?),
        "Expire" => Fault::Expire(first()?.node()?, it.item(1)?.plain()?),
        "Cut" => Fault::Cut(it.links()?),
        "Heal" => Fault::Heal(it.links()?),
        "Loss" => Fault::Loss(first()?.links()?, it.item(1)?.optional()?),
        "Lag" => Fault::Lag(first()?.links()?, span(1)?),
        "Hold" => Fault::Hold(it.links()?),
        "Release" => Fault::Release(it.links()?),
        "Drop" => ends().map(|(from, to)| Fault::Drop(from, to))?,
        "Delay" => ends().and_then(|(from, to)| Ok(Fault::Delay(from, to, span(2)?)))?,
        "Arrive" => ends().and_then(|(from, to)| Ok(Fault::Arrive(from, to, span(2)?)))?,
        "Duplicate" => ends().map(|(from, to)| Fault::Duplicate(from, to))?,
        "Disk" => Fault::Disk(first()?.node()?, it.item(1)?.plain()?),
        "Wipe" => Fault::Wipe(it.node()?),
        "Clock" => Fault::Clock(first()?.node()?, it.item(1)?.clock_change()?),
        "Mark" => Fault::Mark,
        other => return Err(format!("this release does not know the fault {other}")),
    })
}

/// Reads a fact.
pub fn fact(of: Part<'_>) -> Read<Fact> {
    let (name, it) = of.variant()?;
    let kind = FactKind::ALL.iter().find(|kind| kind.name() == name);
    let kind = kind.ok_or_else(|| format!("this release does not know the fact {name}"))?;
    let number = |field| it.field(field)?.plain::<u64>();
    let amount = |field| it.field(field)?.plain::<i64>();
    let node = |field| it.field(field)?.node();
    let operation = || it.field("operation")?.plain::<OperationId>();
    let carried = || it.field("operation")?.optional::<OperationId>();
    Ok(match kind {
        FactKind::BecameCandidate => Fact::BecameCandidate { term: number("term")? },
        FactKind::BecameLeader => Fact::BecameLeader { term: number("term")? },
        FactKind::BecameFollower => Fact::BecameFollower { term: number("term")? },
        FactKind::Voted => Fact::Voted { term: number("term")?, candidate: node("candidate")? },
        FactKind::Appended => Fact::Appended {
            index: number("index")?,
            term: number("term")?,
            entry: number("entry")?,
            operation: carried()?,
        },
        FactKind::Truncated => Fact::Truncated { index: number("index")? },
        FactKind::Compacted => Fact::Compacted { index: number("index")?, term: number("term")? },
        FactKind::Installed => Fact::Installed { index: number("index")?, term: number("term")? },
        FactKind::Restored => Fact::Restored {
            index: number("index")?,
            term: number("term")?,
            entry: number("entry")?,
            operation: carried()?,
        },
        FactKind::Recovered => Fact::Recovered { index: number("index")?, term: number("term")? },
        FactKind::Committed => Fact::Committed { index: number("index")?, term: number("term")? },
        FactKind::Applied => {
            Fact::Applied { index: number("index")?, entry: number("entry")?, operation: carried()? }
        }
        FactKind::Asked => Fact::Asked { operation: operation()?, server: node("server")? },
        FactKind::Returned => Fact::Returned { operation: operation()?, outcome: it.field("outcome")?.plain()? },
        FactKind::TimedOut => Fact::TimedOut { operation: operation()? },
        FactKind::Delivered => Fact::Delivered { from: node("from")?, value: it.field("value")?.plain()? },
        FactKind::Acquired => Fact::Acquired { token: number("token")? },
        FactKind::Released => Fact::Released { token: number("token")? },
        FactKind::Decided => Fact::Decided { value: it.field("value")?.plain()? },
        FactKind::Note => Fact::Note(it.text()?.into()),
        FactKind::ClockEstimated => {
            Fact::ClockEstimated { time: amount("time")?, error: it.field("error")?.plain()? }
        }
        FactKind::Broadcast => Fact::Broadcast { value: it.field("value")?.plain()? },
        FactKind::Stamped => Fact::Stamped {
            stamp: it.field("stamp")?.stamp()?,
            bound: it.field("bound")?.optional()?,
            operation: carried()?,
        },
        FactKind::Deposited => Fact::Deposited { amount: amount("amount")? },
        FactKind::Recorded => Fact::Recorded { amount: amount("amount")? },
        FactKind::ChannelRecorded => Fact::ChannelRecorded { from: node("from")?, amount: amount("amount")? },
        FactKind::Replaces => Fact::Replaces {
            operation: operation()?,
            values: it.field("values")?.plain()?,
            overwrites: it.field("overwrites")?.plain()?,
        },
        FactKind::Stored => Fact::Stored { key: it.field("key")?.plain()?, values: it.field("values")?.plain()? },
        FactKind::AskedForPreVotes => Fact::AskedForPreVotes { next_term: number("next_term")? },
        FactKind::VoteRefused => Fact::VoteRefused {
            next_term: number("next_term")?,
            candidate: node("candidate")?,
            reason: it.field("reason")?.plain()?,
        },
        FactKind::Prepared => Fact::Prepared { about: it.field("about")?.plain()? },
        FactKind::Settled => Fact::Settled { about: it.field("about")?.plain()?, value: it.field("value")?.plain()? },
        FactKind::Consumed => {
            Fact::Consumed { log: it.field("log")?.plain()?, offset: number("offset")?, operation: carried()? }
        }
        FactKind::Effect => Fact::Effect { operation: operation()? },
        FactKind::Changed => Fact::Changed {
            change: number("change")?,
            after: it.field("after")?.plain()?,
            time: it.field("time")?.optional()?,
            rights: it.field("rights")?.rights()?,
            operation: carried()?,
        },
        FactKind::Shown => Fact::Shown { change: number("change")?, operation: carried()? },
        FactKind::Hidden => Fact::Hidden { change: number("change")?, operation: carried()? },
        FactKind::Inserted => Fact::Inserted {
            text: it.field("text")?.plain()?,
            letters: it.field("letters")?.plain()?,
            after: it.field("after")?.optional()?,
        },
        FactKind::Erased => Fact::Erased { letters: it.field("letters")?.plain()? },
        FactKind::Locked => Fact::Locked { key: it.field("key")?.plain()?, token: number("token")? },
        FactKind::Unlocked => Fact::Unlocked { key: it.field("key")?.plain()?, token: number("token")? },
        FactKind::Owners => Fact::Owners {
            key: it.field("key")?.plain()?,
            nodes: it.field("nodes")?.items()?.map(Part::node).collect::<Read<_>>()?,
        },
    })
}
