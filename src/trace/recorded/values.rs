//! Reads facts, faults and operations in the notation of traces: names of nodes replace their ids, and `none` an absent value.

use pessimist_node::internal::{fact_table, fault_table};
use pessimist_node::{
    ClockChange, Cluster, Datum, DiskMode, Fact, Fault, Links, LocalSpan, LocalTime, NodeId, Operation, OperationId,
    Outcome, Refusal, Rights, SimSpan, Stamp,
};
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::sync::Arc;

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

    pub fn field(self, name: &str) -> Read<Part<'a>> {
        let value = self.value.get(name).ok_or_else(|| format!("it has no field {name}"))?;
        Ok(Part { value, ..self })
    }

    fn item(self, index: usize) -> Read<Part<'a>> {
        let value = self.value.get(index).ok_or_else(|| format!("{} has no item {index}", self.value))?;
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

    pub fn node(self) -> Read<NodeId> {
        let name = self.text()?;
        self.cluster.find(name).ok_or_else(|| format!("no node of this run is called {name:?}"))
    }

    fn items(self) -> Read<impl Iterator<Item = Part<'a>>> {
        let items = self.value.as_array().ok_or_else(|| format!("expected a list, found {}", self.value))?;
        Ok(items.iter().map(move |value| Part { value, ..self }))
    }

    /// Reads a field of a fact, a fault or an operation.
    fn read<T: Recorded>(self) -> Read<T> {
        T::read(self)
    }
}

pub fn operation(part: Part<'_>) -> Read<Operation> {
    Ok(Operation {
        id: part.field("id")?.read()?,
        op: part.field("op")?.plain()?,
        timeout: part.field("timeout")?.read()?,
        retry: part.field("retry")?.plain()?,
    })
}

macro_rules! read_facts {
    ($($kind:ident $({ $($field:ident),* })? $(($text:ident))?,)*) => {
        pub fn fact(part: Part<'_>) -> Read<Fact> {
            let (name, content) = part.variant()?;
            match name {
                $(stringify!($kind) => {
                    $($(let $field = content.field(stringify!($field))?.read()?;)*)?
                    $(let $text = content.text()?.into();)?
                    Ok(Fact::$kind $({ $($field),* })? $(($text))?)
                })*
                _ => Err(format!("this release does not know the fact {name}")),
            }
        }
    };
}
fact_table!(read_facts);

macro_rules! read_faults {
    ($($kind:ident $(($($field:ident),*))? => $heading:literal,)*) => {
        #[allow(unused_parens, reason = "a single field is recorded alone, and several as a tuple")]
        pub fn fault(part: Part<'_>) -> Read<Fault> {
            let (name, content) = part.variant()?;
            match name {
                $(stringify!($kind) => {
                    $(let ($($field),*) = content.read()?;)?
                    Ok(Fault::$kind $(($($field),*))?)
                })*
                _ => Err(format!("this release does not know the fault {name}")),
            }
        }
    };
}
fault_table!(read_faults);

/// The type of a field in a fact or a fault.
trait Recorded: Sized {
    fn read(part: Part<'_>) -> Read<Self>;
}

/// Implements [`Recorded`] for types that contain no node and no optional value, so that serde can read them.
macro_rules! plain {
    ($($type:ty),*) => {
        $(impl Recorded for $type {
            fn read(part: Part<'_>) -> Read<Self> {
                part.plain()
            }
        })*
    };
}
plain!(bool, u32, u64, i64, String, Arc<str>, Arc<[u64]>, Arc<[Datum]>, Datum, OperationId, Outcome);
plain!(LocalSpan, LocalTime, SimSpan, DiskMode, Refusal);

impl<T: Recorded> Recorded for Option<T> {
    fn read(part: Part<'_>) -> Read<Self> {
        if part.value == "none" { Ok(None) } else { part.read().map(Some) }
    }
}

impl<A: Recorded, B: Recorded> Recorded for (A, B) {
    fn read(part: Part<'_>) -> Read<Self> {
        Ok((part.item(0)?.read()?, part.item(1)?.read()?))
    }
}

impl<A: Recorded, B: Recorded, C: Recorded> Recorded for (A, B, C) {
    fn read(part: Part<'_>) -> Read<Self> {
        Ok((part.item(0)?.read()?, part.item(1)?.read()?, part.item(2)?.read()?))
    }
}

impl Recorded for NodeId {
    fn read(part: Part<'_>) -> Read<Self> {
        part.node()
    }
}

impl Recorded for Arc<[NodeId]> {
    fn read(part: Part<'_>) -> Read<Self> {
        part.items()?.map(Part::node).collect()
    }
}

impl Recorded for Links {
    fn read(part: Part<'_>) -> Read<Self> {
        // If all links depend on one carrier, its name comes before them.
        let carrier = part.item(0).and_then(Part::text).ok();
        let pairs = if carrier.is_some() { part.item(1)? } else { part };
        Ok(Links { pairs: pairs.items()?.map(Part::read).collect::<Read<_>>()?, carrier: carrier.map(Into::into) })
    }
}

impl Recorded for Stamp {
    fn read(part: Part<'_>) -> Read<Self> {
        let (name, content) = part.variant()?;
        Ok(match name {
            "Number" => Stamp::Number(content.plain()?),
            "Vector" => Stamp::Vector(content.plain()?),
            "Time" => Stamp::Time { time: content.field("time")?.plain()?, count: content.field("count")?.plain()? },
            other => return Err(format!("expected a stamp, found {other}")),
        })
    }
}

impl Recorded for Rights {
    fn read(part: Part<'_>) -> Read<Self> {
        let (name, member) = part.variant()?;
        Ok(match name {
            "Founder" => Rights::Founder(member.node()?),
            "Granted" => Rights::Granted(member.node()?),
            "Promoted" => Rights::Promoted(member.node()?),
            "Demoted" => Rights::Demoted(member.node()?),
            "Revoked" => Rights::Revoked(member.node()?),
            other => return Err(format!("expected a change of rights, found {other}")),
        })
    }
}

impl Recorded for ClockChange {
    fn read(part: Part<'_>) -> Read<Self> {
        let (name, content) = part.variant()?;
        Ok(match name {
            "Step" => ClockChange::Step(content.plain()?),
            "Rate" => ClockChange::Rate(content.plain()?),
            "Freeze" => ClockChange::Freeze,
            "Thaw" => ClockChange::Thaw,
            other => return Err(format!("expected a change of a clock, found {other}")),
        })
    }
}
