//! Answers the requests of a script, and continues its run.

use pessimist_check::Ending;
use pessimist_explore::first_violation;
use pessimist_node::{Datum, Fact, NodeId, OperationId, SimSpan, SimTime, SortedMap};
use pessimist_scenario::{Additions, CheckedRun, Failure, LiveRun, Scenario};
use pessimist_trace::{Tree, grouped, tree_of};
use serde::Deserialize;
use serde_json::{Value as Json, json};

/// Maximum number of requests in one run, and of the messages and facts in their answers. Our choice: some seconds each.
const MOST_REQUESTS: u64 = 200_000;
const MOST_ITEMS: u64 = 2_000_000;

/// Entries begin at multiples of this time, in nanoseconds.
const TICK: u64 = 1000;

/// A line of a script is a list of its time and a request.
/// Times are in nanoseconds, and `fields` are those of an entry of a scenario. Calls are numbered from 0.
#[derive(Deserialize)]
enum Request {
    Start { fields: String, within: Option<u64> },
    Fault { fields: String },
    Wait { nanoseconds: u64, until: Option<Vec<usize>> },
    Sent { since: u64 },
    Facts { since: u64 },
    Size { node: String },
    End { outcome: Outcome, prints: Vec<String> },
}

/// The way in which a script has ended. Each line is a place and its code, from the innermost on.
#[derive(Deserialize)]
pub enum Outcome {
    Passed,
    /// An assertion is false. It can be about a call that must succeed. If it has no sentence, it has the `values` of its parts.
    Failed {
        text: String,
        lines: Vec<(String, String)>,
        values: Vec<String>,
        call: Option<usize>,
    },
    /// The script has a mistake.
    Error {
        text: String,
        lines: Vec<(String, String)>,
    },
    /// The run has failed by itself.
    #[serde(skip)]
    Stopped,
}

/// The reason why a request has no answer.
enum Refusal {
    Mistake(String),
    RunHasFailed,
}

pub struct Driver<'a> {
    base: &'a Scenario,
    run: Box<dyn LiveRun>,
    additions: Additions<'a>,
    now: SimTime,
    /// The latest time of the run. It is the scenario's `until`, unless the script is waiting for an answer at that time.
    limit: SimTime,
    /// The operation of each call.
    calls: Vec<OperationId>,
    /// The calls whose ends the script has not been told.
    open: SortedMap<OperationId, usize>,
    /// The number of facts that were searched for such ends.
    facts_seen: usize,
    requests: u64,
    items: u64,
    refusal: Option<Refusal>,
    outcome: Option<Outcome>,
    prints: Vec<String>,
}

/// A run whose script has ended.
pub struct Driven<'a> {
    pub outcome: Outcome,
    /// The verdicts, if the script has passed.
    pub judged: Option<Result<CheckedRun, Failure>>,
    /// The operation for which the script has waited in vain.
    pub unanswered: Option<OperationId>,
    /// The script's oldest call that has not ended.
    pub oldest_open: Option<OperationId>,
    /// The last lines that the script has printed.
    pub prints: Vec<String>,
    /// The number of events when the script ended.
    pub events: u32,
    pub additions: Additions<'a>,
    pub end: SimTime,
}

impl<'a> Driver<'a> {
    /// Creates a driver. The run must be able to continue after the scenario's `until`, because the driver enforces that limit.
    pub fn new(base: &'a Scenario, run: Box<dyn LiveRun>) -> Self {
        Driver {
            base,
            run,
            additions: Additions::new(base),
            now: SimTime::ZERO,
            limit: base.plan.until,
            calls: Vec::new(),
            open: SortedMap::new(),
            facts_seen: 0,
            requests: 0,
            items: 0,
            refusal: None,
            outcome: None,
            prints: Vec::new(),
        }
    }

    /// Returns the reply to a line of the script; `None` at its end, and if it ignores a refusal.
    pub fn serve(&mut self, line: &str) -> Option<String> {
        let answer = match serde_json::from_str(line) {
            Ok((now, Request::End { outcome, prints })) => {
                self.refusal = self.refusal.take().or_else(|| self.advance(self.now.max(SimTime(now))).err());
                self.outcome = Some(outcome);
                self.prints = prints;
                return None;
            }
            _ if self.refusal.is_some() => return None,
            Ok((now, request)) => self.advance(self.now.max(SimTime(now))).and_then(|()| self.answer(request)),
            Err(error) => Err(Refusal::Mistake(format!("this call has a wrong argument: {error}"))),
        };
        let reply = match answer.map_err(|refusal| self.refusal.insert(refusal)) {
            Ok(value) => json!({"now": self.now.0, "ended": self.newly_ended(), "value": value}),
            Err(Refusal::Mistake(text)) => json!({"stop": text}),
            Err(Refusal::RunHasFailed) => json!({"stop": "the run has failed"}),
        };
        Some(reply.to_string())
    }

    /// Ends the run. `trouble` is the error of the script's interpreter, if it had one.
    pub fn finish(mut self, trouble: Option<String>) -> Driven<'a> {
        let events = self.run.events();
        let mut outcome = match (self.refusal.take(), self.outcome.take()) {
            (Some(Refusal::RunHasFailed), _) => Outcome::Stopped,
            (_, Some(outcome @ Outcome::Error { .. })) | (None, Some(outcome)) => outcome,
            (Some(Refusal::Mistake(text)), _) => Outcome::Error { text, lines: Vec::new() },
            (None, None) => Outcome::Error { text: trouble.unwrap_or_default(), lines: Vec::new() },
        };
        if matches!(outcome, Outcome::Passed) && self.advance(self.now.max(self.additions.earliest_end())).is_err() {
            outcome = Outcome::Stopped;
        }

        // A node that is down does not get its operation.
        let has_begun = |id: &OperationId| self.run.judge().history().operation(*id).is_some();
        let oldest_open = self.open.keys().copied().find(has_begun);
        let mut unanswered = None;
        if let Outcome::Failed { call: Some(call), .. } = outcome {
            unanswered = self.calls.get(call).copied().filter(has_begun);
            self.additions.expect_success(call, self.now);
        }

        let judged = matches!(outcome, Outcome::Passed).then(|| self.run.finish(self.now));
        Driven {
            outcome,
            judged,
            unanswered,
            oldest_open,
            prints: self.prints,
            events,
            additions: self.additions,
            end: self.now,
        }
    }

    fn answer(&mut self, request: Request) -> Result<Json, Refusal> {
        self.requests += 1;
        for (count, most, what) in [
            (self.requests, MOST_REQUESTS, "calls of run"),
            (self.items, MOST_ITEMS, "messages and facts to be read"),
        ] {
            if count > most {
                let most = grouped(most);
                return Err(Refusal::Mistake(format!(
                    "expected at most {most} {what}, found more: does it loop for ever?"
                )));
            }
        }
        let cluster = &self.base.plan.cluster;
        let items: Vec<Json> = match request {
            Request::Start { fields, within } => return self.start(&fields, within).map(|time| json!(time.0)),
            Request::Fault { fields } => return self.cause_fault(&fields).map(|()| Json::Null),
            Request::Wait { nanoseconds, until } => return self.wait(nanoseconds, until).map(|()| Json::Null),
            Request::Size { node } => {
                let unknown = || format!("there is no node {node:?}\naccepted: {}", cluster.names().join(" "));
                return Ok(json!(self.run.size(cluster.find(&node).ok_or_else(unknown).map_err(Refusal::Mistake)?)));
            }
            Request::Sent { since } => {
                let sent = self.run.sent(SimTime(since)).into_iter();
                let name = |node| cluster.name(node);
                sent.map(|it| json!([it.time.0, name(it.from), name(it.to), it.kind, it.bytes, fields(&it.content)]))
                    .collect()
            }
            Request::Facts { since } => {
                let all = self.run.facts();
                let describe = |(time, node, fact): &(SimTime, NodeId, Fact)| {
                    json!([time.0, cluster.name(*node), fact.kind().name(), fields(&tree_of(fact, cluster))])
                };
                all[all.partition_point(|(time, ..)| time.0 < since)..].iter().map(describe).collect()
            }
            Request::End { .. } => Vec::new(),
        };
        self.items += items.len() as u64;
        Ok(items.into())
    }

    /// Starts a call, waits for it if it has a time limit, and returns the time of its start.
    fn start(&mut self, fields: &str, within: Option<u64>) -> Result<SimTime, Refusal> {
        let operation = self.add("workload", fields)?;
        let started = self.now;
        let call = self.calls.len();
        self.calls.push(operation);
        self.open.insert(operation, call);
        within.map_or(Ok(()), |within| self.wait(within, Some(vec![call])))?;
        Ok(started)
    }

    /// Adds a fault, and waits until it has happened: one that aims at a role needs a leader.
    fn cause_fault(&mut self, fields: &str) -> Result<(), Refusal> {
        self.add("faults", fields)?;

        while self.run.is_waiting_for_role() {
            // The protocol has had the rest of the scenario's time, so this is its failure, and no mistake of the script.
            if self.now >= self.limit {
                return Err(Refusal::RunHasFailed);
            }
            self.advance(self.run.next_time().min(self.limit))?;
        }
        Ok(())
    }

    /// Adds an entry and lets it happen. Returns its number, if it is an operation.
    fn add(&mut self, list: &'static str, fields: &str) -> Result<OperationId, Refusal> {
        // Each entry has a time of its own. Otherwise the saved scenario could give the events of that time another order.
        let time = loop {
            let time = SimTime((self.now.0 / TICK + 1) * TICK);
            self.advance(SimTime(time.0 - 1))?;
            if self.run.next_time() != time {
                break time;
            }
            self.advance(time)?;
        };
        let rule = self.additions.add(list, time, fields).map_err(Refusal::Mistake)?;
        let operation = self.run.add(rule);
        self.advance(time).map(|()| operation)
    }

    fn wait(&mut self, nanoseconds: u64, until: Option<Vec<usize>>) -> Result<(), Refusal> {
        let end = SimTime(self.now.0.saturating_add(nanoseconds));
        let Some(calls) = until else { return self.advance(end) };
        // This wait may end after `until`. Otherwise a missing answer would count as an error of the script, and the student would get no mark.
        let until = self.base.plan.until;
        if self.now <= until {
            self.limit = until.max(end);
        }
        for call in calls {
            let operation = self.calls.get(call).copied();
            while self.now < end && operation.and_then(|id| self.run.judge().history().operation(id)?.ended).is_none()
            {
                self.advance(self.run.next_time().min(end))?;
            }
        }
        self.limit = until.max(self.now);
        Ok(())
    }

    fn advance(&mut self, time: SimTime) -> Result<(), Refusal> {
        self.now = time.min(self.limit);
        if !matches!(self.run.advance(self.now), Ok(None)) || first_violation(self.base, self.run.judge()).is_some() {
            return Err(Refusal::RunHasFailed);
        }
        if time > self.limit {
            return Err(Refusal::Mistake(format!(
                "it still waits after {}, where {} ends\nGive each loop a limit and an assert, or raise `until` in that scenario.",
                SimSpan(self.base.plan.until.0),
                self.base.name
            )));
        }
        Ok(())
    }

    /// Returns the number, the time, the outcome and the answer of each call that has ended since the last reply.
    fn newly_ended(&mut self) -> Vec<Json> {
        let facts = &self.run.facts()[self.facts_seen..];
        self.facts_seen += facts.len();
        let describe = |(time, _, fact): &(SimTime, NodeId, Fact)| {
            let (Fact::Returned { operation, .. } | Fact::TimedOut { operation }) = fact else { return None };
            let (outcome, value) = match &self.run.judge().history().operation(*operation)?.ending {
                Ending::Pending => return None,
                Ending::Ok(value) => ("ok", answer(value)),
                Ending::Failed => ("failed", Json::Null),
                Ending::Unknown => ("unknown", Json::Null),
            };
            Some(json!([self.open.remove(operation)?, time.0, outcome, value]))
        };
        facts.iter().filter_map(describe).collect()
    }
}

fn answer(value: &Datum) -> Json {
    match value {
        Datum::Absent => Json::Null,
        Datum::Int(number) => json!(number),
        Datum::Text(text) => json!(**text),
        Datum::List(items) => items.iter().map(answer).collect(),
    }
}

/// Returns the fields of a message or a fact. A single value without a name is the field `value`.
fn fields(tree: &Tree) -> Json {
    match plain(tree) {
        _ if matches!(tree, Tree::Word(_)) => json!({}),
        fields @ Json::Object(_) => fields,
        value => json!({"value": value}),
    }
}

/// Converts a value as traces do, but without the names of its types.
fn plain(tree: &Tree) -> Json {
    let key = |key: &Tree| if let Tree::Text(text) = key { text.clone() } else { key.to_string() };
    match tree {
        Tree::Word(word) if word == "none" || word == "Absent" => Json::Null,
        Tree::Sequence(items) => items.iter().map(plain).collect(),
        Tree::Map(entries) => entries.iter().map(|(name, value)| (key(name), plain(value))).collect(),
        Tree::Struct(_, fields) => fields.iter().map(|(name, value)| (*name, plain(value))).collect(),
        Tree::Named(_, content) => plain(content),
        other => other.to_json(),
    }
}
