//! The context of a handler: it reads the node's clock and requests effects.

use super::{Cluster, Disk, Fact, LocalSpan, LocalTime, Locator, Node, NodeId, Rule, RuleLog, RuleUse, digest};
use std::any::TypeId;
use std::cell::Cell;
use std::hash::{Hash, Hasher};
use std::mem::discriminant;
use std::ops::RangeInclusive;
use std::panic::Location;

/// An effect that a handler has requested. Effects take place in the order in which the handler requested them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Effect<N: Node> {
    /// Send a message.
    Send {
        /// The receiver. A node may send to itself.
        to: NodeId,
        /// The message.
        msg: N::Msg,
    },
    /// Set or move a timer.
    SetTimer {
        /// The timer.
        timer: N::Timer,
        /// The span from now until it fires, by this node's monotonic clock.
        after: LocalSpan,
    },
    /// Set or move a timer to a random span from `least` to `most`.
    SetTimerBetween {
        /// The timer.
        timer: N::Timer,
        /// The shortest possible span.
        least: LocalSpan,
        /// The longest possible span.
        most: LocalSpan,
    },
    /// Stop a timer, if it is set.
    CancelTimer(N::Timer),
    /// Write to the disk's cache.
    Write(<N::Disk as Disk>::Write),
    /// Make the disk's cache durable, and hold all later effects until that is done.
    Sync,
    /// Declare a fact.
    Observe(Fact),
}

impl<N: Node> Effect<N> {
    /// Converts the effect to that of a wrapper node, which has the same types of messages, timers and disk.
    pub fn retyped<M: Node<Msg = N::Msg, Timer = N::Timer, Disk = N::Disk>>(self) -> Effect<M> {
        match self {
            Effect::Send { to, msg } => Effect::Send { to, msg },
            Effect::SetTimer { timer, after } => Effect::SetTimer { timer, after },
            Effect::SetTimerBetween { timer, least, most } => Effect::SetTimerBetween { timer, least, most },
            Effect::CancelTimer(timer) => Effect::CancelTimer(timer),
            Effect::Write(write) => Effect::Write(write),
            Effect::Sync => Effect::Sync,
            Effect::Observe(fact) => Effect::Observe(fact),
        }
    }
}

/// The reading of a node's own clock, and the history of its machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockReading {
    /// The time of day. It may be wrong.
    pub wall: LocalTime,
    /// The largest error that the clock admits. Its true error may be larger.
    pub error: LocalSpan,
    /// The time since this machine started, by its monotonic clock.
    pub uptime: LocalSpan,
    /// Whether this machine has started after the beginning of the run. Protocols cannot read this.
    pub has_started_later: bool,
    /// Whether this machine's disk has been wiped. Protocols cannot read this.
    pub was_wiped: bool,
    /// Whether a program must check in this run that the copies of its states behave like originals. Protocols cannot read this.
    pub checks_copies: bool,
}

/// The connection between a handler and the world around its node.
///
/// Every handler of a [`Node`] receives a `Ctx`. With it a handler can:
///
/// - find other nodes: [`me`](Ctx::me), [`peers`](Ctx::peers), [`others`](Ctx::others), [`cluster`](Ctx::cluster),
///   [`contact`](Ctx::contact);
/// - send messages: [`send`](Ctx::send);
/// - set and stop timers: [`set_timer`](Ctx::set_timer), [`set_timer_between`](Ctx::set_timer_between),
///   [`cancel_timer`](Ctx::cancel_timer);
/// - store data that survives a crash: [`write`](Ctx::write), then [`sync`](Ctx::sync);
/// - read its node's clock: [`now`](Ctx::now), [`uptime`](Ctx::uptime);
/// - make a random choice: [`choose`](Ctx::choose);
/// - sign a value: [`sign`](Ctx::sign);
/// - declare a [`Fact`] such as "I lead term 3", which checks and stories use: [`observe`](Ctx::observe).
///
/// Messages, timers, writes and facts are *effects*. They take place after the handler has returned, in the order in which it
/// requested them. The debugger shows the line that has requested each.
pub struct Ctx<'a, N: Node> {
    me: NodeId,
    cluster: &'a Cluster,
    clock: ClockReading,
    effects: &'a mut Vec<Effect<N>>,
    choose: &'a mut dyn FnMut(u32) -> u32,
    asked_time: Cell<bool>,
    /// Whether the kernel has created it for a run or a search.
    in_run: bool,
    /// Notes the line of each request, or the rules that the handler declares, if the step is repeated for that.
    locator: Option<&'a mut Locator>,
}

impl<'a, N: Node> Ctx<'a, N> {
    /// Creates a context. A protocol does not need this; the kernel and tests of single handlers do.
    ///
    /// Requested effects are added to `effects`. [`Ctx::choose`] calls `choose`, which must return a number below its argument.
    pub fn new(
        me: NodeId,
        cluster: &'a Cluster,
        clock: ClockReading,
        effects: &'a mut Vec<Effect<N>>,
        choose: &'a mut dyn FnMut(u32) -> u32,
    ) -> Self {
        Ctx { me, cluster, clock, effects, choose, asked_time: Cell::new(false), in_run: false, locator: None }
    }

    pub(super) const fn is_in_run(&self) -> bool {
        self.in_run
    }

    /// Calls `body` with a context for another node type on the same machine, and passes each effect that it requests to `adopt`.
    ///
    /// Use it for clusters with several types of nodes, and for wrappers that change the behaviour of a node.
    pub fn with<M: Node, R>(
        &mut self,
        body: impl FnOnce(&mut Ctx<M>) -> R,
        adopt: impl FnMut(&mut Ctx<N>, Effect<M>),
    ) -> R {
        let mut effects = Vec::new();
        let mut inner = Ctx::new(self.me, self.cluster, self.clock, &mut effects, &mut *self.choose);
        inner.in_run = self.in_run;
        if let Some(locator) = &mut self.locator {
            locator.enter();
            inner.locator = Some(&mut **locator);
        }
        let result = body(&mut inner);
        let asked_time = inner.asked_time();
        self.asked_time.set(asked_time || self.asked_time());
        self.adopt_all(effects, adopt);
        result
    }

    /// Passes each effect to `adopt`. It is a function of its own, so that it is not compiled again for each `body` of [`Ctx::with`].
    fn adopt_all<M: Node>(&mut self, effects: Vec<Effect<M>>, mut adopt: impl FnMut(&mut Ctx<N>, Effect<M>)) {
        if let Some(locator) = &mut self.locator {
            locator.leave();
        }
        self.effects.reserve(effects.len());
        for effect in effects {
            let before = self.effects.len();
            adopt(self, effect);
            if let Some(locator) = &mut self.locator {
                locator.adopted(self.effects.len() - before);
            }
        }
    }

    /// Returns the id of this node.
    pub fn me(&self) -> NodeId {
        self.me
    }

    /// Returns all nodes and their groups. They stay the same during a run, and every node knows them.
    pub fn cluster(&self) -> &'a Cluster {
        self.cluster
    }

    /// Returns the nodes of this node's group, including itself, in the order of the scenario.
    pub fn peers(&self) -> &'a [NodeId] {
        &self.cluster.group_of(self.me).members
    }

    /// Returns the other nodes of this node's group, in the order of the scenario.
    pub fn others(&self) -> impl Iterator<Item = NodeId> + use<'a, N> {
        let me = self.me;
        self.peers().iter().copied().filter(move |&peer| peer != me)
    }

    /// Returns the one of these servers that this client asks first; `None` if there are none. A scenario can choose it with the field
    /// `contacts`, if the protocol implements [`Node::contacts`]. Otherwise it is the server at the client's own position in its group, so
    /// that clients use different servers.
    pub fn contact(&self, servers: &[NodeId]) -> Option<NodeId> {
        crate::first_contact(self.cluster(), self.me, servers)
    }

    /// Returns the time of day by this node's own clock. It may run too fast or too slow, and it may jump, also backwards. To measure
    /// how long something takes, use [`Ctx::uptime`].
    pub fn now(&self) -> LocalTime {
        self.asked_time.set(true);
        self.clock.wall
    }

    /// Returns the earliest and the latest time of day that it can be now, by the clock and the error that it admits. True time lies
    /// between the two, unless the clock's error is larger than it admits.
    pub fn now_interval(&self) -> (LocalTime, LocalTime) {
        self.asked_time.set(true);
        (self.clock.wall - self.clock.error, self.clock.wall + self.clock.error)
    }

    /// Returns the time since this machine started, by its monotonic clock. That clock may run too fast or too slow, but it never jumps.
    ///
    /// After a crash it starts again at 0. So a reading from before a restart, on the disk or in a late answer, can be smaller or larger
    /// than the present one, and cannot be compared with it.
    pub fn uptime(&self) -> LocalSpan {
        self.asked_time.set(true);
        self.clock.uptime
    }

    /// Returns whether the handler has read a clock. A search, in which time stands still, uses this to warn about it.
    pub fn asked_time(&self) -> bool {
        self.asked_time.get()
    }

    /// Sets a timer that fires once, after this span by the node's monotonic clock.
    ///
    /// If the timer is already set, the old one never fires. If a sync is in progress, the span begins when the sync ends.
    #[track_caller]
    pub fn set_timer(&mut self, timer: N::Timer, after: LocalSpan) {
        self.effects.push(Effect::SetTimer { timer, after });
        self.locate();
    }

    /// Sets a timer as [`Ctx::set_timer`] does, with a random span from this range. In an exhaustive search the timer may fire at any
    /// moment.
    #[track_caller]
    pub fn set_timer_between(&mut self, timer: N::Timer, span: RangeInclusive<LocalSpan>) {
        let (least, most) = span.into_inner();
        self.effects.push(Effect::SetTimerBetween { timer, least, most });
        self.locate();
    }

    /// Stops a timer, if it is set. It never fires, even if a sync is in progress.
    #[track_caller]
    pub fn cancel_timer(&mut self, timer: N::Timer) {
        self.effects.push(Effect::CancelTimer(timer));
        self.locate();
    }

    /// Sends a message. The network may lose it, delay it for any time, deliver it twice, or deliver a later message first.
    #[track_caller]
    pub fn send(&mut self, to: NodeId, msg: N::Msg) {
        self.effects.push(Effect::Send { to, msg });
        self.locate();
    }

    /// Writes to the disk's cache. A crash may lose the write until the next [`Ctx::sync`] is done.
    #[track_caller]
    pub fn write(&mut self, write: <N::Disk as Disk>::Write) {
        self.effects.push(Effect::Write(write));
        self.locate();
    }

    /// Makes all earlier writes durable. All later effects of this node, also those of later handlers, wait until that is done, so a
    /// message sent after `sync` leaves after the data is safe. The node's state does not wait: handlers keep running.
    #[track_caller]
    pub fn sync(&mut self) {
        self.effects.push(Effect::Sync);
        self.locate();
    }

    /// Declares a fact, for the checks and for people who read the story of the run. Other nodes do not see it.
    #[track_caller]
    pub fn observe(&mut self, fact: Fact) {
        self.effects.push(Effect::Observe(fact));
        self.locate();
    }

    /// Requests an effect that is given as a value. Wrappers that change the behaviour of a node use this.
    #[track_caller]
    pub fn effect(&mut self, effect: Effect<N>) {
        self.effects.push(effect);
        self.locate();
    }

    /// Notes the caller's line for the last effect, if the step is repeated for that.
    #[track_caller]
    #[inline(always)]
    fn locate(&mut self) {
        if self.locator.is_some() {
            self.note_last(Location::caller());
        }
    }

    #[cold]
    #[inline(never)]
    fn note_last(&mut self, at: &'static Location<'static>) {
        let (Some(locator), Some(effect)) = (&mut self.locator, self.effects.last()) else { return };
        if let Some(log) = locator.rule_log() {
            return match effect {
                Effect::Observe(fact) => log.note_fact(fact),
                Effect::Send { .. } => log.end_rule(),
                _ => (),
            };
        }

        // A message counts only with its variant, because the hash of its content would be compiled again for each protocol.
        let describe = |mut hasher: &mut dyn Hasher| match effect {
            Effect::Send { to, msg } => (to, TypeId::of::<N::Msg>(), discriminant(msg)).hash(&mut hasher),
            Effect::Observe(fact) => hasher.write_u64(digest_of(fact)),
            other => discriminant(other).hash(&mut hasher),
        };
        locator.note(at, matches!(effect, Effect::Send { .. } | Effect::Observe(_)), &describe);
    }

    /// Returns a random number from 0 to `bound - 1`. In a run the seed determines it; an exhaustive search tries every number. Use it
    /// for choices of the protocol, such as which node to ask; for the random span of a timer, use [`Ctx::set_timer_between`].
    ///
    /// # Panics
    ///
    /// If `bound` is zero.
    pub fn choose(&mut self, bound: u32) -> u32 {
        assert!(bound > 0, "expected a bound of at least 1, found choose(0): there is nothing to choose from");
        (self.choose)(bound)
    }
}

/// Marks a context as that of a run, so that its signatures are genuine: see [`Signed`](super::Signed).
pub fn in_run<N: Node>(ctx: Ctx<'_, N>) -> Ctx<'_, N> {
    Ctx { in_run: true, ..ctx }
}

/// Returns whether a node's machine has started after the beginning of the run. This is for hosts of processes: a protocol learns of a
/// restart only from its disk.
pub fn has_started_later<N: Node>(ctx: &Ctx<'_, N>) -> bool {
    ctx.clock.has_started_later
}

/// Returns whether a node's disk has been wiped. This is only for settings that say what a disk has at the start of a run, such as a given
/// log. A node writes that to its empty disk when it boots, and must not do so if the disk is empty because it was wiped.
pub fn was_wiped<N: Node>(ctx: &Ctx<'_, N>) -> bool {
    ctx.clock.was_wiped
}

/// Returns whether a program must check the copies of its states in this run.
pub fn checks_copies<N: Node>(ctx: &Ctx<'_, N>) -> bool {
    ctx.clock.checks_copies
}

/// Makes a context note the line of each request.
pub fn with_locator<'a, N: Node>(ctx: Ctx<'a, N>, locator: Option<&'a mut Locator>) -> Ctx<'a, N> {
    Ctx { locator, ..ctx }
}

/// Returns the locator of a context, if the step is repeated to find its places in the source.
pub fn locator_of<'c, N: Node>(ctx: &'c mut Ctx<'_, N>) -> Option<&'c mut Locator> {
    ctx.locator.as_deref_mut().filter(|locator| locator.is_for_places())
}

/// Returns the locator of a context, if the run is repeated to keep the steps of a program.
pub fn step_keeper<'c, N: Node>(ctx: &'c mut Ctx<'_, N>) -> Option<&'c mut Locator> {
    ctx.locator.as_deref_mut().filter(|locator| locator.is_for_steps())
}

/// Returns the log of a context, if the step is repeated to find its rules.
#[inline(always)]
pub fn rule_log<'c, N: Node>(ctx: &'c mut Ctx<'_, N>) -> Option<&'c mut RuleLog> {
    ctx.locator.as_deref_mut()?.rule_log()
}

/// Begins a declaration of [`rule!`](crate::rule), and returns whether somebody reads its reason.
#[inline(always)]
pub fn asks_for_rule<N: Node>(ctx: &mut Ctx<'_, N>, rule: Rule, usage: RuleUse) -> bool {
    rule_log(ctx).is_some_and(|log| log.announce(rule, usage))
}

/// Completes a declaration of [`rule!`](crate::rule).
#[cold]
#[inline(never)]
pub fn note_rule<N: Node>(ctx: &mut Ctx<'_, N>, rule: Rule, usage: RuleUse, reason: String) {
    if let Some(log) = rule_log(ctx) {
        log.note(rule, usage, reason);
    }
}

/// Makes room for this number of further effects.
pub fn reserve_effects<N: Node>(ctx: &mut Ctx<'_, N>, count: usize) {
    ctx.effects.reserve(count);
}

/// Returns the hash of a fact. It is a function of its own, so that it is compiled only in this crate.
#[inline(never)]
fn digest_of(fact: &Fact) -> u64 {
    digest(fact)
}
