//! One node type for all protocols, so that the simulator is compiled once and not for each protocol.
//!
//! States, messages, timers, writes and disks stay behind shared pointers. They compare, hash and serialize as they do
//! without a pointer, so a run of an [`Erased`] node has the same events as a run of the node behind it.

use super::{Badge, Cluster, Ctx, Disk, Effect, Kinds, Move, Node, NodeId, Operation, Value, kind_of};
use crate::GuessedLog;
use crate::condition::{ConditionFunction, GlobalState, MessageInFlight};
use crate::field::FieldValue;
use crate::time::LeaseEnd;
use crate::wire::Wire;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::any::Any;
use std::cmp::Ordering;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The operations of a value whose type is erased.
#[allow(missing_docs, reason = "the methods are those of the traits of a value")]
pub trait AnyValue: Any + Debug + Send + Sync {
    fn equals(&self, other: &dyn Any) -> bool;
    fn compare(&self, other: &dyn Any) -> Ordering;
    fn feed(&self, hasher: &mut dyn Hasher);
    fn written(&self) -> &dyn erased_serde::Serialize;
    fn kind(&self) -> &'static str;
    fn put(&self, out: &mut Wire<'_>);
    fn into_any(self: Arc<Self>) -> Arc<dyn Any + Send + Sync>;
}

impl<T: Value> AnyValue for T {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref::<T>() == Some(self)
    }

    fn compare(&self, other: &dyn Any) -> Ordering {
        self.cmp(real(other))
    }

    fn feed(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }

    fn written(&self) -> &dyn erased_serde::Serialize {
        self
    }

    fn kind(&self) -> &'static str {
        kind_of(self)
    }

    fn put(&self, out: &mut Wire<'_>) {
        out.feed(self);
    }

    fn into_any(self: Arc<Self>) -> Arc<dyn Any + Send + Sync> {
        self
    }
}

/// Returns an erased value as its original type.
fn real<T: Value>(value: &dyn Any) -> &T {
    value.downcast_ref().expect("all nodes of a run have the same protocol")
}

/// Returns the value behind an erased one, or `None` if the given value is not erased.
pub fn behind<V: Value>(value: &V) -> Option<&dyn AnyValue> {
    let value: &dyn Any = value;
    let node = || value.downcast_ref().map(|Erased(node)| &**node as &dyn AnyValue);
    let disk = || value.downcast_ref().map(|ErasedDisk(disk)| &**disk as &dyn AnyValue);
    value.downcast_ref().map(|ErasedValue(value)| &**value).or_else(node).or_else(disk)
}

impl Wire<'_> {
    /// Adds a state, message, timer, write or disk. An erased value is written as its original type.
    pub fn feed_value<V: Value>(&mut self, value: &V) {
        match behind(value) {
            Some(value) => value.put(self),
            None => _ = self.feed(value),
        }
    }
}

/// The operations of a disk whose type is erased.
pub trait AnyDisk: AnyValue {
    fn write(&mut self, write: ErasedValue);
    fn changed(&self, name: &str, value: FieldValue<&ErasedDisk>) -> Option<ErasedDisk>;
    fn write_unsynced(&mut self, write: ErasedValue);
    fn copy(&self) -> Arc<dyn AnyDisk>;
}

impl<D: Disk> AnyDisk for D {
    fn write(&mut self, write: ErasedValue) {
        self.apply(write.take());
    }

    fn changed(&self, name: &str, value: FieldValue<&ErasedDisk>) -> Option<ErasedDisk> {
        Some(ErasedDisk(Arc::new(self.with_stored_field(name, value.map(|other| real(&*other.0)))?)))
    }

    fn write_unsynced(&mut self, write: ErasedValue) {
        self.apply_unsynced(write.take());
    }

    fn copy(&self) -> Arc<dyn AnyDisk> {
        Arc::new(self.clone())
    }
}

/// The operations of a node whose type is erased.
pub trait AnyNode: AnyValue {
    fn message(&mut self, ctx: &mut Ctx<Erased>, from: NodeId, msg: ErasedValue);
    fn timer(&mut self, ctx: &mut Ctx<Erased>, timer: ErasedValue);
    fn operation(&mut self, ctx: &mut Ctx<Erased>, operation: Operation);
    fn label(&self) -> Badge;
    fn phrases(&self, cluster: &Cluster) -> Vec<String>;
    fn lease_end(&self, cluster: &Cluster) -> Option<LeaseEnd>;
    fn log_end(&self) -> Option<GuessedLog>;
    fn offers(&self, me: NodeId, cluster: &Cluster) -> Vec<Move>;
    fn changed(&self, name: &str, value: FieldValue<&Erased>) -> Option<Erased>;
    fn copy(&self) -> Arc<dyn AnyNode>;
}

impl<N: Node> AnyNode for N {
    fn message(&mut self, ctx: &mut Ctx<Erased>, from: NodeId, msg: ErasedValue) {
        ctx.with(|ctx| self.on_message(ctx, from, msg.take()), adopt::<N>);
    }

    fn timer(&mut self, ctx: &mut Ctx<Erased>, timer: ErasedValue) {
        ctx.with(|ctx| self.on_timer(ctx, timer.take()), adopt::<N>);
    }

    fn operation(&mut self, ctx: &mut Ctx<Erased>, operation: Operation) {
        ctx.with(|ctx| self.on_request(ctx, operation), adopt::<N>);
    }

    fn label(&self) -> Badge {
        self.badge()
    }

    fn phrases(&self, cluster: &Cluster) -> Vec<String> {
        self.knows(cluster)
    }

    fn lease_end(&self, cluster: &Cluster) -> Option<LeaseEnd> {
        self.lease(cluster)
    }

    fn log_end(&self) -> Option<GuessedLog> {
        self.guessed_log()
    }

    fn offers(&self, me: NodeId, cluster: &Cluster) -> Vec<Move> {
        self.moves(me, cluster)
    }

    fn changed(&self, name: &str, value: FieldValue<&Erased>) -> Option<Erased> {
        Some(Erased(Arc::new(self.with_field(name, value.map(|other| real(&*other.0)))?)))
    }

    fn copy(&self) -> Arc<dyn AnyNode> {
        Arc::new(self.clone())
    }
}

/// Passes on an effect that the node behind an erased one requested.
fn adopt<N: Node>(ctx: &mut Ctx<Erased>, effect: Effect<N>) {
    ctx.effect(match effect {
        Effect::Send { to, msg } => Effect::Send { to, msg: ErasedValue::new(msg) },
        Effect::SetTimer { timer, after } => Effect::SetTimer { timer: ErasedValue::new(timer), after },
        Effect::SetTimerBetween { timer, least, most } => {
            Effect::SetTimerBetween { timer: ErasedValue::new(timer), least, most }
        }
        Effect::CancelTimer(timer) => Effect::CancelTimer(ErasedValue::new(timer)),
        Effect::Write(write) => Effect::Write(ErasedValue::new(write)),
        Effect::Sync => Effect::Sync,
        Effect::Observe(fact) => Effect::Observe(fact),
    });
}

/// Declares an erased type. It forwards every operation to the value behind it.
macro_rules! erased {
    ($($(#[$meta:meta])* $name:ident: $any:ident;)*) => { $(
        $(#[$meta])*
        #[derive(Clone)]
        pub struct $name(Arc<dyn $any>);

        impl PartialEq for $name {
            fn eq(&self, other: &Self) -> bool {
                Arc::ptr_eq(&self.0, &other.0) || self.0.equals(&*other.0)
            }
        }

        impl Eq for $name {}

        impl PartialOrd for $name {
            fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
                Some(self.cmp(other))
            }
        }

        impl Ord for $name {
            fn cmp(&self, other: &Self) -> Ordering {
                self.0.compare(&*other.0)
            }
        }

        impl Hash for $name {
            fn hash<H: Hasher>(&self, hasher: &mut H) {
                self.0.feed(hasher);
            }
        }

        impl Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                Debug::fmt(&self.0, f)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                erased_serde::serialize(self.0.written(), serializer)
            }
        }
    )* };
}

erased! {
    /// A message, a timer or a write of any protocol.
    ErasedValue: AnyValue;
    /// A disk of any protocol.
    ErasedDisk: AnyDisk;
    /// A node of any protocol.
    Erased: AnyNode;
}

impl ErasedValue {
    fn new<T: Value>(value: T) -> Self {
        ErasedValue(Arc::new(value))
    }

    fn take<T: Value>(self) -> T {
        let value = self.0.into_any().downcast::<T>().expect("all nodes of a run have the same protocol");
        Arc::unwrap_or_clone(value)
    }
}

/// An erased value does not know its variants: a scenario is checked before its protocol is erased.
impl Kinds for ErasedValue {
    const NAME: &'static str = "-";

    fn variants() -> Vec<&'static str> {
        Vec::new()
    }

    fn kind(&self) -> &'static str {
        self.0.kind()
    }
}

/// A placeholder that no node boots with: [`Node::blank_disk`] returns the protocol's own blank disk.
impl Default for ErasedDisk {
    fn default() -> Self {
        ErasedDisk(Arc::new(()))
    }
}

/// Returns a value for a change, and copies it first if it is shared: `Arc::make_mut` for a value of unknown type.
fn unshared<T: ?Sized>(shared: &mut Arc<T>, copy: fn(&T) -> Arc<T>) -> &mut T {
    // There are no weak pointers, so the count decides. It costs less than a second `get_mut`.
    if Arc::strong_count(shared) > 1 {
        *shared = copy(shared);
    }
    Arc::get_mut(shared).expect("a new copy is not shared")
}

impl Disk for ErasedDisk {
    type Write = ErasedValue;

    fn apply(&mut self, write: ErasedValue) {
        unshared(&mut self.0, |disk| disk.copy()).write(write);
    }

    fn with_stored_field(&self, name: &str, value: FieldValue<&Self>) -> Option<Self> {
        self.0.changed(name, value)
    }

    fn apply_unsynced(&mut self, write: ErasedValue) {
        unshared(&mut self.0, |disk| disk.copy()).write_unsynced(write);
    }
}

impl Erased {
    fn own(&mut self) -> &mut dyn AnyNode {
        unshared(&mut self.0, |node| node.copy())
    }
}

/// A protocol with its settings.
trait Protocol: Any + Send + Sync {
    fn boot(&self, ctx: &mut Ctx<Erased>, disk: &ErasedDisk) -> Erased;
    fn blank_disk(&self) -> ErasedDisk;
    fn starts_processes(&self) -> bool;
    fn prints_notes(&self) -> bool;
    fn conditions(&self) -> Vec<ConditionFunction<Erased>>;
    fn says(&self, msg: &ErasedValue, cluster: &Cluster) -> Vec<String>;
    fn written(&self) -> &dyn erased_serde::Serialize;
}

struct Settings<N: Node>(N::Config);

impl<N: Node> Protocol for Settings<N> {
    fn boot(&self, ctx: &mut Ctx<Erased>, disk: &ErasedDisk) -> Erased {
        Erased(ctx.with(|ctx| Arc::new(N::boot(ctx, &self.0, real(&*disk.0))), adopt::<N>))
    }

    fn blank_disk(&self) -> ErasedDisk {
        ErasedDisk(Arc::new(N::blank_disk(&self.0)))
    }

    fn starts_processes(&self) -> bool {
        N::starts_processes(&self.0)
    }

    fn prints_notes(&self) -> bool {
        N::prints_notes(&self.0)
    }

    fn conditions(&self) -> Vec<ConditionFunction<Erased>> {
        N::conditions(&self.0).into_iter().map(erased_condition).collect()
    }

    fn says(&self, msg: &ErasedValue, cluster: &Cluster) -> Vec<String> {
        N::says(&self.0, real(&*msg.0), cluster)
    }

    fn written(&self) -> &dyn erased_serde::Serialize {
        &self.0
    }
}

fn erased_condition<N: Node>(condition: ConditionFunction<N>) -> ConditionFunction<Erased> {
    let ConditionFunction { name, reads_messages, words, function } = condition;
    let erased = ConditionFunction::<Erased>::from_function(name, move |state| {
        let mut original = GlobalState { cluster: state.cluster, nodes: Default::default(), in_flight: Vec::new() };
        for (name, node) in state.nodes.iter() {
            original.nodes.insert(*name, real(&*node.0));
        }
        for &MessageInFlight { from, to, message } in &state.in_flight {
            original.in_flight.push(MessageInFlight { from, to, message: real(&*message.0) });
        }
        function(&original)
    });
    ConditionFunction { reads_messages, words, ..erased }
}

/// The protocol to run and its settings.
#[derive(Clone)]
pub struct ErasedConfig(Arc<dyn Protocol>);

impl ErasedConfig {
    /// Erases the type of a protocol's settings.
    pub fn new<N: Node>(config: N::Config) -> Self {
        ErasedConfig(Arc::new(Settings::<N>(config)))
    }

    /// Returns the settings as their original type. Panics if they belong to another protocol.
    pub fn of_protocol<N: Node>(&self) -> &N::Config {
        let settings: &dyn Any = &*self.0;
        &settings.downcast_ref::<Settings<N>>().expect("the settings belong to this protocol").0
    }
}

impl Serialize for ErasedConfig {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        erased_serde::serialize(self.0.written(), serializer)
    }
}

/// This is never called, because a protocol reads its settings before it is erased.
impl<'de> Deserialize<'de> for ErasedConfig {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        Err(serde::de::Error::custom("cannot read these settings: their protocol is unknown"))
    }
}

impl Node for Erased {
    type Config = ErasedConfig;
    type Msg = ErasedValue;
    type Timer = ErasedValue;
    type Disk = ErasedDisk;

    fn blank_disk(config: &ErasedConfig) -> ErasedDisk {
        config.0.blank_disk()
    }

    fn starts_processes(config: &ErasedConfig) -> bool {
        config.0.starts_processes()
    }

    fn prints_notes(config: &ErasedConfig) -> bool {
        config.0.prints_notes()
    }

    fn conditions(config: &ErasedConfig) -> Vec<ConditionFunction<Self>> {
        config.0.conditions()
    }

    fn boot(ctx: &mut Ctx<Self>, config: &ErasedConfig, disk: &ErasedDisk) -> Self {
        config.0.boot(ctx, disk)
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: ErasedValue) {
        self.own().message(ctx, from, msg);
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, timer: ErasedValue) {
        self.own().timer(ctx, timer);
    }

    fn on_request(&mut self, ctx: &mut Ctx<Self>, operation: Operation) {
        self.own().operation(ctx, operation);
    }

    fn badge(&self) -> Badge {
        self.0.label()
    }

    fn knows(&self, cluster: &Cluster) -> Vec<String> {
        self.0.phrases(cluster)
    }

    fn says(config: &ErasedConfig, msg: &ErasedValue, cluster: &Cluster) -> Vec<String> {
        config.0.says(msg, cluster)
    }

    fn lease(&self, cluster: &Cluster) -> Option<LeaseEnd> {
        self.0.lease_end(cluster)
    }

    fn guessed_log(&self) -> Option<GuessedLog> {
        self.0.log_end()
    }

    fn with_field(&self, name: &str, value: FieldValue<&Self>) -> Option<Self> {
        self.0.changed(name, value)
    }

    fn moves(&self, me: NodeId, cluster: &Cluster) -> Vec<Move> {
        self.0.offers(me, cluster)
    }
}
