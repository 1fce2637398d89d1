//! The digest of a run: equal for equal events, on every platform.
//!
//! It is computed from the events and not from their JSON text, which takes ten times as long as the run. A trace stores this digest and
//! one of its lines. If the first is equal, a replay need not compare the lines.

use super::record::EventKind;
use pessimist_node::{Event, Node, SimTime, What, Wire};

/// Number of bytes to collect before hashing them, because one large block takes less time than many small ones.
const AT_ONCE: usize = 16 * 1024;

/// A Blake3 hash of events, each in the wire format of [`wire_size`](pessimist_node::wire_size), or of lines of text.
///
/// An event adds its kind, times, cause, node and content. Times and causes are written as distances, which mostly fit in one or
/// two bytes. A delivery or loss adds no message, because its cause identifies the send. Labels are not part of the digest, because
/// they only serve readers.
#[derive(Clone, Debug, Default)]
pub struct Digest {
    hasher: blake3::Hasher,
    /// Bytes that are not hashed yet.
    rest: Wire<'static>,
    last: SimTime,
    /// Total size of the messages that were sent.
    sent: u64,
}

impl Digest {
    /// Adds a line of text, given without its line feed.
    pub fn add(&mut self, line: &str) {
        self.rest.bytes.extend_from_slice(line.as_bytes());
        self.rest.bytes.push(b'\n');
        self.hash_much();
    }

    pub(super) fn add_event<N: Node>(&mut self, event: &Event<'_, N>) {
        let out = &mut self.rest;
        out.bytes.push(EventKind::from_event(&event.what) as u8);
        out.number(event.time.0.wrapping_sub(self.last.0));
        out.signed(event.local.0.wrapping_sub(event.time.0 as i64));
        out.number(event.cause.map_or(0, |cause| u64::from(event.id.0.wrapping_sub(cause.0))));
        out.number(event.node.map_or(0, |node| node.index() as u64 + 1));
        self.last = event.time;
        match &event.what {
            What::Boot { incarnation, disk } => out.feed(incarnation).feed_value(*disk),
            What::Deliver { .. } | What::SyncDone => {}
            What::TimerFired { timer } => out.feed_value(*timer),
            What::Operation { operation, .. } => _ = out.feed(operation),
            What::Send { to, msg, due } => {
                out.feed(&(to, due));
                let before = out.bytes.len();
                out.feed_value(*msg);
                self.sent += (out.bytes.len() - before) as u64;
            }
            What::Lost { reason, .. } => _ = out.feed(reason),
            What::Fact(fact) => _ = out.feed(fact),
            What::Fault { fault, ends, .. } => _ = out.feed(&(fault, ends)),
        }
        self.hash_much();
    }

    #[inline]
    fn hash_much(&mut self) {
        if self.rest.bytes.len() >= AT_ONCE {
            // Blake3 hashes several parts side by side only if they are aligned, so the remainder waits.
            let whole = self.rest.bytes.len() / AT_ONCE * AT_ONCE;
            self.hasher.update(&self.rest.bytes[..whole]);
            self.rest.bytes.drain(..whole);
        }
    }

    /// Returns the digest as sixteen hexadecimal digits.
    pub fn shown(&self) -> String {
        self.hasher.clone().update(&self.rest.bytes).finalize().to_hex()[..16].to_owned()
    }

    /// Returns the total size of the messages that were sent.
    pub(super) fn message_bytes(&self) -> u64 {
        self.sent
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_node::{Cluster, Ctx, EventId, Fact, Fault, LocalTime, LossReason, NodeId, node_value};

    node_value! {
        struct Silent;
        struct Word(u32);
    }

    impl Node for Silent {
        type Config = ();
        type Msg = Word;
        type Timer = ();
        type Disk = ();

        fn boot(_: &mut Ctx<Self>, _: &(), _: &()) -> Self {
            Silent
        }

        fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, _: Word) {}
    }

    /// Known answers. If one changes, the digest of every trace's lines changes.
    #[test]
    fn digests_never_change() {
        let mut digest = Digest::default();
        assert_eq!(digest.shown(), "af1349b9f5f9a1a6");
        digest.add("a line");
        assert_eq!(digest.shown(), blake3::hash(b"a line\n").to_hex()[..16]);
    }

    /// Every part of an event changes the digest, except a label.
    #[test]
    fn every_part_of_an_event_changes_the_digest() {
        let cluster = Cluster::new([("replica", vec!["n1", "n2"])]).unwrap();
        let (n1, n2) = (cluster.id(0), cluster.id(1));
        type What<'a> = pessimist_node::What<'a, Silent>;
        let of = |time, local, cause: Option<u32>, node, what: What<'_>| {
            let (time, local, cause) = (SimTime(time), LocalTime(local), cause.map(EventId));
            let mut digest = Digest::default();
            digest.add_event(&Event::<Silent> { id: EventId(9), time, local, cause, node, what });
            digest.shown()
        };
        let (fact, other) = (Fact::BecameLeader { term: 1 }, Fact::BecameLeader { term: 2 });
        let (crash, pause) = (Fault::Crash(n1), Fault::Pause(n1));
        let fault = |fault, label, ends| of(5, 0, None, None, What::Fault { fault, label, ends });
        let lost = |reason| of(5, 0, Some(3), None, What::Lost { from: n1, to: n2, reason, msg: &Word(1) });
        let sent = |word, due| of(5, 6, Some(3), Some(n1), What::Send { to: n2, msg: &Word(word), due });
        let all = [
            of(5, 6, Some(3), Some(n1), What::Fact(&fact)),
            of(6, 6, Some(3), Some(n1), What::Fact(&fact)),
            of(5, 7, Some(3), Some(n1), What::Fact(&fact)),
            of(5, 6, Some(4), Some(n1), What::Fact(&fact)),
            of(5, 6, None, Some(n1), What::Fact(&fact)),
            of(5, 6, Some(3), Some(n2), What::Fact(&fact)),
            of(5, 6, Some(3), None, What::Fact(&fact)),
            of(5, 6, Some(3), Some(n1), What::Fact(&other)),
            of(5, 6, Some(3), Some(n1), What::SyncDone),
            fault(&crash, None, false),
            fault(&crash, None, true),
            fault(&pause, None, false),
            lost(LossReason::Cut),
            lost(LossReason::Down),
            sent(1, None),
            sent(2, None),
            sent(1, Some(SimTime(0))),
        ];
        for (index, digest) in all.iter().enumerate() {
            assert!(!all[..index].contains(digest), "{index}");
        }
        assert_eq!(fault(&crash, Some("why"), false), fault(&crash, None, false));
    }
}
