//! Checks that the diagrams of `run` and `why` show the events that decide a violation.
//!
//! The test reads only the events of their rows. For each promise it states, from the promise's definition and with
//! its own search of the trace, which events a reader needs. It uses none of the code that explains.

use super::{MUTANTS, all, is_mutant, open, read, text_of};
use crate::why::pictures::story;
use pessimist::check::{Property, Violation};
use pessimist::node::{Datum, EventId, Fact, Fault, NodeId, Op, OperationId, Outcome, Rights};
use pessimist_explain::{ChartRequest, sorted_distinct};
use pessimist_report::diagram::{Drawing, Medium, REASON_LINES, Told};
use pessimist_report::{questions, shown_violations};
use pessimist_scenario::RecordedRun;
use pessimist_trace::{EventKind, Trace};
use rayon::prelude::*;

/// A violation, and the events of its explanation.
struct Chain<'a> {
    trace: &'a Trace,
    violation: &'a Violation,
    events: Vec<EventId>,
}

/// An error names the event that is missing.
type Found = Result<(), &'static str>;

fn require(is_there: bool, what: &'static str) -> Found {
    if is_there { Ok(()) } else { Err(what) }
}

impl Chain<'_> {
    fn has(&self, event: EventId) -> bool {
        self.events.contains(&event)
    }

    fn kind(&self, event: EventId) -> EventKind {
        self.trace.record(event).kind()
    }

    fn facts(&self) -> Vec<(EventId, NodeId, &Fact)> {
        self.trace.facts().filter(|(id, ..)| self.has(*id)).collect()
    }

    /// Requires one of these events, if the run has any.
    fn one_of(&self, events: impl Iterator<Item = EventId>, what: &'static str) -> Found {
        let events: Vec<EventId> = events.collect();
        require(events.is_empty() || events.iter().any(|event| self.has(*event)), what)
    }

    fn check(&self) -> Found {
        use Property::*;
        let Violation { promise, event, culprits, picture, .. } = self.violation;
        require(self.has(*event), "the violation itself")?;
        require(!picture.is_empty() || culprits.iter().all(|it| self.has(*it)), "an event that the checker blames")?;
        match promise {
            CausalDelivery | FifoDelivery => self.dependency(),
            TotalOrder => self.two_orders(),
            ReliableDelivery | BroadcastValidity | UniformAgreement => self.missed_copy(),
            ElectionSafety => self.lost_vote(),
            LeaderCompleteness => self.copy_at_a_voter(),
            LogMatching | StateMachineSafety if culprits.len() > 1 => self.two_entries(),
            MutualExclusion => self.end_of_lease(),
            EffectOnce => self.retry_or_last_trace(),
            Linearizable | SequentiallyConsistent => self.answers().and(self.doubled_append()),
            ReadUncommitted | ReadCommitted | SnapshotIsolated | Serializable | StrictlySerializable => {
                self.answers()
            }
            ReadYourWrites | MonotonicReads | CausallyConsistent => self.answer_to(*event),
            Echoed | UniqueIds | ElementsKept | SumKept | RecordsKept => self.answer_to(*event),
            AcksDurable | WritesKept => self.loss(),
            Convergence => self.last_values(),
            Authorised | NoBackdating | SameVerdict => self.news_of_removal(),
            ConsistentCut | MoneyConserved => self.crossing(),
            ExternalConsistency => self.earlier_end(),
            SinglePrimary | RaftSafety => Ok(()),
            _ => self.trigger(),
        }
    }

    /// The message on which the node acted.
    fn trigger(&self) -> Found {
        let handler = self.trace.handler_of(self.violation.event);
        require(self.kind(handler) != EventKind::Deliver || self.has(handler), "the message that caused it")
    }

    fn dependency(&self) -> Found {
        let Violation { event, node, .. } = *self.violation;
        let Some(Fact::Delivered { from: sender, value }) = self.trace.fact(event) else { return Err("a delivery") };
        let lacks = |from: NodeId, value: &Datum| {
            let delivery = Fact::Delivered { from, value: value.clone() };
            !self.trace.facts().any(|(id, who, fact)| id <= event && who == node && *fact == delivery)
        };
        let at_sender = self.facts().into_iter().filter(|(_, who, _)| who == sender).map(|(.., fact)| fact);
        let mut before = at_sender.take_while(|fact| **fact != Fact::Broadcast { value: value.clone() });
        let links = before.any(|fact| match fact {
            Fact::Broadcast { value } => lacks(*sender, value),
            Fact::Delivered { from, value } => lacks(*from, value),
            _ => false,
        });
        require(links, "the sender's delivery of the earlier message")
    }

    fn two_orders(&self) -> Found {
        let facts = self.facts();
        let pairs = || {
            facts.iter().flat_map(|a| facts.iter().filter(move |b| a.0 < b.0 && a.1 == b.1).map(move |b| (a.2, b.2)))
        };
        let is_delivery = |fact: &Fact| matches!(fact, Fact::Delivered { .. });
        let crossed = pairs().any(|(a, b)| is_delivery(a) && is_delivery(b) && pairs().any(|other| other == (b, a)));
        require(crossed, "both orders")
    }

    fn missed_copy(&self) -> Found {
        let (trace, Violation { event, node, .. }) = (self.trace, self.violation);
        let Some(Fact::Broadcast { value }) = trace.fact(*event) else { return Err("a broadcast") };
        let delivery = Fact::Delivered { from: *node, value: value.clone() };
        let misses = |to: NodeId| {
            !trace.facts().any(|(_, who, fact)| who == to && *fact == delivery)
                && trace.faults().iter().all(|record| record.fault != Fault::Crash(to))
        };
        let sends = trace
            .ids()
            .filter(|id| self.kind(*id) == EventKind::Send && trace.handler_of(*id) == trace.handler_of(*event));
        let missed = sends.filter(|send| trace.peer(*send).is_some_and(misses));
        self.one_of(
            missed.flat_map(|send| [Some(send), trace.end_of(send)]).flatten(),
            "a copy that is never delivered",
        )
    }

    fn lost_vote(&self) -> Found {
        let (trace, at) = (self.trace, self.violation.event);
        let term = trace.fact(at).and_then(Fact::term);
        let is_vote = |fact: &Fact| matches!(fact, Fact::Voted { .. }) && fact.term() == term;
        let votes: Vec<_> = trace.facts().filter(|(id, _, fact)| *id < at && is_vote(fact)).collect();
        let double = votes.iter().find_map(|a| Some((a, votes.iter().find(|b| a.1 == b.1 && a.2 != b.2)?)));
        let Some((first, second)) = double else { return self.trigger() };
        require(self.has(first.0) && self.has(second.0), "both votes")?;
        let crashes = trace.faults().iter().filter(|it| it.fault == Fault::Crash(first.1)).map(|it| it.event);
        self.one_of(crashes.filter(|crash| (first.0..second.0).contains(crash)), "the crash between the votes")
    }

    fn copy_at_a_voter(&self) -> Found {
        let trace = self.trace;
        let blamed = || trace.facts().filter(|(id, ..)| self.violation.culprits.contains(id));
        let (commit, committer, fact) =
            blamed().find(|it| matches!(it.2, Fact::Committed { .. })).ok_or("a commit")?;
        let (won, leader, victory) =
            blamed().find(|it| matches!(it.2, Fact::BecameLeader { .. })).ok_or("a leader")?;
        let is_entry = |it: &Fact| matches!(it, Fact::Appended { .. }) && it.index() == fact.index();
        let entry =
            trace.facts().filter(|it| it.0 < commit && it.1 == committer && is_entry(it.2)).last().map(|it| it.2);
        let vote = Fact::Voted { term: victory.term().unwrap(), candidate: leader };
        let votes_later = |copy: EventId, node: NodeId| {
            (node == leader && copy < won)
                || trace.facts().any(|it| it.0 > copy && it.1 == node && *it.2 == vote && trace.before(it.0, won))
        };
        let copies = trace.facts().filter(|(id, node, it)| Some(*it) == entry && votes_later(*id, *node));
        self.one_of(copies.map(|it| it.0), "the copy at a voter of the new leader")
    }

    fn two_entries(&self) -> Found {
        let facts = self.facts();
        let logged = || facts.iter().filter(|it| matches!(it.2, Fact::Appended { .. } | Fact::Restored { .. }));
        let differ = logged().any(|a| logged().any(|b| a.1 != b.1 && a.2.index() == b.2.index() && a.2 != b.2));
        let logs = self.trace.facts().any(|it| matches!(it.2, Fact::Appended { .. }));
        require(differ || !logs, "two different entries at one index")
    }

    /// The event at a lock server after which it no longer counts the first holder.
    fn end_of_lease(&self) -> Found {
        let (trace, Violation { culprits, event, .. }) = (self.trace, self.violation);
        let is_holder = |id: &EventId| culprits.iter().any(|it| trace.node(*it) == trace.node(*id));
        let is_end = |id: &EventId| {
            matches!(self.kind(*id), EventKind::TimerFired | EventKind::Fault | EventKind::Boot)
                || matches!(trace.fact(*id), Some(Fact::Note(_)))
        };
        let between = (culprits[0].0..event.0).map(EventId).filter(|id| trace.node(*id).is_some() && !is_holder(id));
        self.one_of(between.filter(is_end), "the end of the first lease")
    }

    fn retry_or_last_trace(&self) -> Found {
        let (trace, Violation { culprits, event, node, .. }) = (self.trace, self.violation);
        let operation = trace.fact(*event).and_then(Fact::operation);
        let about_it = || trace.facts().filter(|it| it.2.operation() == operation);
        if !matches!(trace.fact(*event), Some(Fact::Effect { .. })) {
            let last = about_it().filter(|it| it.1 != *node).last().map(|it| it.0);
            return self.one_of(last.into_iter(), "the last step of the operation");
        }
        let first = culprits[culprits.len() - 2];
        let is_attempt = |fact: &Fact| matches!(fact, Fact::Asked { .. });
        let retries = about_it().filter(|it| is_attempt(it.2) && it.0 < *event).skip(1).map(|it| it.0);
        let taken = about_it().filter(|it| matches!(it.2, Fact::Consumed { .. }) && it.0 < *event).skip(1);
        self.one_of(retries.chain(taken.map(|it| it.0)), "the retry")?;
        let crashes = trace.faults().iter().filter(|it| it.fault == Fault::Crash(*node)).map(|it| it.event);
        let has_requests = about_it().filter(|it| is_attempt(it.2)).count() > 1;
        self.one_of(
            crashes.filter(|it| has_requests && (first..*event).contains(it)),
            "the crash that lost the first time",
        )
    }

    /// A step of a server between the beginning and the end of a call.
    fn answer_to(&self, end: EventId) -> Found {
        let trace = self.trace;
        let Some(Fact::Returned { operation, .. }) = trace.fact(end) else { return Ok(()) };
        let begun = trace.operation_by_id(*operation).unwrap().event;
        let at_server = (begun.0..end.0).map(EventId).filter(|id| trace.node(*id) != trace.node(end));
        self.one_of(
            at_server.filter(|id| trace.before(begun, *id) && trace.before(*id, end)),
            "a server's part in a call",
        )
    }

    fn answers(&self) -> Found {
        let ends = self.violation.culprits.iter().filter(|id| self.trace.fact(**id).is_some());
        ends.rev().take(2).try_for_each(|end| self.answer_to(*end))
    }

    /// If a blamed read shows an item twice that was appended once: the request, and the client's retry.
    fn doubled_append(&self) -> Found {
        let trace = self.trace;
        let doubled = self.violation.culprits.iter().find_map(|end| {
            let Fact::Returned { operation, outcome: Outcome::Ok(Datum::List(items)) } = trace.fact(*end)? else {
                return None;
            };
            let key = trace.operation_by_id(*operation)?.operation.op.key()?;
            let item = items.iter().find(|item| items.iter().filter(|it| it == item).count() > 1)?;
            trace.operations().iter().find(|it| it.operation.op == Op::Append(key.clone(), item.clone()))
        });
        let Some(append) = doubled else { return Ok(()) };
        let is_attempt =
            |fact: &Fact| matches!(fact, Fact::Asked { operation, .. } if *operation == append.operation.id);
        let retries = trace.facts().filter(|it| is_attempt(it.2)).skip(1).map(|it| it.0);
        self.one_of(retries, "the retry")?;
        require(self.has(append.event), "the append that is there twice")
    }

    /// A reason why a write is gone: a node drops it or crashes, or a message does not arrive in time.
    fn loss(&self) -> Found {
        let (trace, at) = (self.trace, self.violation.event);
        let write: OperationId = trace.fact(at).and_then(Fact::operation).ok_or("an acknowledgement")?;
        let begun = trace.operation_by_id(write).unwrap().event;
        let last = self.violation.culprits.iter().copied().rfind(|it| *it != at).unwrap_or(at);
        if let Some(Fact::Stored { key, values }) = trace.fact(last) {
            let is_winner = |op: &Op| matches!(op, Op::Put(it, value) if it == key && values.contains(value));
            let winners = trace.operations().iter().filter(|it| it.event < last && is_winner(&it.operation.op));
            return self.one_of(winners.map(|it| it.event), "the write that replaces it");
        }
        let is_reason = |id: &EventId| match self.kind(*id) {
            EventKind::Lost | EventKind::Boot => true,
            EventKind::Send => trace.end_of(*id).is_none_or(|end| end > last),
            _ => {
                matches!(trace.fact(*id), Some(Fact::Truncated { .. }))
                    || trace.fault(*id).is_some_and(|it| matches!(it.fault, Fault::Crash(_)))
            }
        };
        require(self.events.iter().filter(|id| **id > begun).any(is_reason), "the loss of the write")
    }

    fn last_values(&self) -> Found {
        let trace = self.trace;
        let Some(Fact::Stored { key, values }) = trace.fact(self.violation.event) else { return Ok(()) };
        let stored = |id: EventId| match trace.fact(id)? {
            Fact::Stored { key: it, values } if it == key => Some((id, values)),
            _ => None,
        };
        let last = trace.cluster().ids().filter_map(|node| trace.events_of(node).rev().find_map(stored));
        self.one_of(last.filter(|it| it.1 != values).map(|it| it.0), "the last value of the other replica")
    }

    fn news_of_removal(&self) -> Found {
        let (trace, facts) = (self.trace, self.facts());
        let blamed = facts.iter().filter(|it| self.violation.culprits.contains(&it.0));
        let author = blamed.filter(|it| matches!(it.2, Fact::Changed { .. })).map(|it| it.1).next_back();
        let removals: Vec<u64> = (trace.facts().filter(|it| it.0 < self.violation.event))
            .filter_map(|it| match it.2 {
                Fact::Changed { change, rights: Some(Rights::Revoked(who)), .. } if Some(*who) == author => {
                    Some(*change)
                }
                _ => None,
            })
            .collect();
        let is_news = |fact: &Fact| matches!(fact, Fact::Shown { change, .. } | Fact::Hidden { change, .. } if removals.contains(change));
        let news = trace.facts().filter(|it| Some(it.1) == author && is_news(it.2));
        self.one_of(news.map(|it| it.0), "the moment at which the author learns of the removal")
    }

    fn crossing(&self) -> Found {
        let (trace, facts) = (self.trace, self.facts());
        let is_recorded = |id: EventId| {
            let part = facts.iter().find(|it| Some(it.1) == trace.node(id) && matches!(it.2, Fact::Recorded { .. }));
            part.map(|it| id < trace.handler_of(it.0))
        };
        let crosses = |id: &EventId| {
            let sides = trace.record(*id).cause().and_then(is_recorded).zip(is_recorded(*id));
            self.kind(*id) == EventKind::Deliver && sides.is_some_and(|(sent, received)| sent != received)
        };
        self.one_of(trace.ids().filter(crosses), "a message that crosses the cut")
    }

    fn earlier_end(&self) -> Found {
        let earlier = self.trace.fact(self.violation.culprits[0]).and_then(Fact::operation);
        let ends = |fact: &Fact| matches!(fact, Fact::Returned { .. }) && fact.operation() == earlier;
        require(self.facts().iter().any(|it| ends(it.2)), "the end of the earlier operation")
    }
}

/// Draws the reason for a violation, as `why` does.
fn reason(run: &RecordedRun, violation: &Violation) -> Told {
    let mut session = run.session.fork(&Default::default()).unwrap();
    let chart = session.chart(ChartRequest::new(violation.event));
    Drawing::from_session(session.as_mut(), "").tell_reason(&chart, REASON_LINES, Medium::default())
}

/// Returns a description of the problem if a diagram lacks a deciding event.
fn problem(context: &str, told: &Told, trace: &Trace, violation: &Violation) -> Option<String> {
    let events = sorted_distinct(told.rows.iter().flat_map(|row| row.events.iter().copied()));
    let missing = Chain { trace, violation, events }.check().err()?;
    Some(format!("{context}, {}: lacks {missing}\n{}", violation.promise, told.lines.join("\n")))
}

/// Takes each lesson whose run breaks a promise, and reads the report of `run` and the answer of `why`. A debug build takes a
/// quarter of them.
#[test]
fn the_chain_of_every_lesson_has_the_deciding_event() {
    let is_lesson = |(name, variant): &(&str, Option<String>)| {
        !is_mutant(name, variant.as_deref()) && !name.contains("nemesis") && text_of(name).contains("Violated(")
    };
    let check = |(name, variant): (&str, Option<String>)| {
        let (scenario, runner) = read(name, variant.as_deref());
        if runner.judge(scenario.plan.seed).ok()?.events > most_events() {
            return None;
        }
        let opened = open(&scenario, runner.as_ref());
        let shown = shown_violations(&scenario, &opened.judge);
        let violation = shown.iter().find(|it| it.promise != Property::SinglePrimary)?;
        let told = story(&scenario, &opened, Some(runner.as_ref()), &questions(&scenario, &opened)).1;
        let diagrams = [("run", told), ("why", reason(&opened, violation))];
        Some(diagrams.map(|(command, told)| {
            problem(&format!("{command} {name} {variant:?}"), &told, opened.session.trace(), violation)
        }))
    };
    let stride = if pessimist_testing::all_cases() { 1 } else { 15 };
    let lessons: Vec<_> = all().into_iter().filter(is_lesson).step_by(stride).collect();
    let results: Vec<_> = lessons.into_par_iter().filter_map(check).flatten_iter().collect();
    let problems: Vec<&str> = results.iter().flatten().map(String::as_str).collect();
    assert!(results.len() >= 150 / stride, "only {} chains", results.len());
    assert!(problems.is_empty(), "{} of {} chains:\n{}", problems.len(), results.len(), problems.join("\n"));
}

/// Returns the maximum number of events of a lesson's run.
fn most_events() -> u32 {
    if pessimist_testing::all_cases() { 20_000 } else { 500 }
}

#[test]
#[ignore = "slow"]
fn the_chain_of_every_planted_mistake_has_the_deciding_event() {
    let check = |&(name, variant, seed, property): &(&str, &str, u64, Property)| {
        let (mut scenario, runner) = read(name, Some(variant));
        scenario.set_seed(seed);
        let opened = open(&scenario, runner.as_ref());
        let violation =
            opened.judge.violation(property).unwrap_or_else(|| panic!("{name} {variant} keeps {property}"));
        problem(&format!("{name} {variant}"), &reason(&opened, &violation), opened.session.trace(), &violation)
    };
    let problems: Vec<String> = MUTANTS.par_iter().filter_map(check).collect();
    assert!(problems.is_empty(), "{} of {} chains:\n{}", problems.len(), MUTANTS.len(), problems.join("\n"));
}
