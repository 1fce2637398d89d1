//! Verdicts: whether a claim is true of a run, and why; and the run's answers to questions.
//!
//! A property without evidence is neither kept nor violated. Its row in the table says what counts as one observation, and which facts a
//! protocol must declare for there to be any.

mod code_failure;
mod defaults;
mod end;
mod held_up;
mod miss;
mod omissions;
mod operations;
mod outages;
mod states;

pub use code_failure::tells_of_code_failure;
pub use defaults::Applicable;
pub use end::{TRUE_FROM_START, can_be_lost};
pub use miss::Miss;

use crate::claim::{Answer, Claim, Measure};
use crate::history::{Ending, OperationHistory};
use crate::judge::Judge;
use crate::judge::consistency::Ordered;
use crate::measures::short;
use crate::measures::table::Unmeasured;
use crate::property::{Observations, Property, declaration, missing_progress};
use pessimist_condition::Demand;
use pessimist_node::{Datum, EventId, FactKind, SimTime};

/// The judge's verdict on a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// The claim.
    pub claim: Claim,
    /// Whether it is true. Also false if it cannot be judged; then the text says so.
    pub holds: bool,
    /// The reason in a few words: `one leader per term (n3 in 1, n5 in 2)`.
    pub text: String,
    /// The event that decided it, if there is one.
    pub event: Option<EventId>,
}

/// The outcome of judging a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ruling {
    /// It is true.
    Held,
    /// It is false.
    Broken,
    /// The run gave it nothing to judge: no node declared the facts that it needs, or nothing of the kind happened.
    NothingToJudge,
    /// There was something to judge, but no answer: the search reached its limit, or two writes stored the same value and
    /// cannot be distinguished.
    Undecided,
}

pub(super) struct Finding {
    ruling: Ruling,
    text: String,
    event: Option<EventId>,
    /// `None` if the claim is true.
    miss: Option<Miss>,
    /// The text for a reader who knows already that there was nothing to judge, if it differs.
    lack: Option<String>,
    /// Whether it is false only because nothing of the kind happened. Then the opposite claim is not true either: it has
    /// nothing to judge.
    is_absent: bool,
    /// Whether it has nothing to judge although its goal was reached. Then the opposite claim is false.
    is_reached: bool,
}

impl Finding {
    fn new(miss: Option<Miss>, text: String, event: Option<EventId>) -> Self {
        let ruling = if miss.is_none() { Ruling::Held } else { Ruling::Broken };
        Finding { ruling, text, event, miss, lack: None, is_absent: false, is_reached: false }
    }

    pub fn held(text: String, event: Option<EventId>) -> Self {
        Finding::new(None, text, event)
    }

    pub fn missed(miss: Miss, text: String, event: Option<EventId>) -> Self {
        Finding::new(Some(miss), text, event)
    }

    /// Creates the result for a claim that is false because nothing of the kind happened.
    fn absent(miss: Miss, text: String) -> Self {
        Finding { is_absent: true, ..Finding::missed(miss, text, None) }
    }

    /// Creates the result for a label without an operation or moment. A scenario may expect that something never happens,
    /// so the opposite claim is true.
    pub fn never(label: &str) -> Self {
        Finding::missed(Miss::NeverHappened, format!("{label} never happened"), None)
    }

    /// Creates the result for a run that gave nothing to judge. `head` is the start of the text.
    pub fn nothing(head: &str, lack: &str) -> Self {
        let finding = Finding::missed(Miss::Unjudged, format!("{head}nothing to judge: {lack}"), None);
        Finding { ruling: Ruling::NothingToJudge, lack: Some(format!("{head}{lack}")), ..finding }
    }

    pub fn undecided(text: String) -> Self {
        Finding { ruling: Ruling::Undecided, ..Finding::missed(Miss::Unjudged, text, None) }
    }

    /// Returns whether the values of the claim's condition have led to it, and not something else, such as a label that never happened.
    pub fn is_about_values(&self) -> bool {
        let is_never_known = self.ruling == Ruling::NothingToJudge && self.miss == Some(Miss::Unjudged);
        is_never_known || matches!(self.miss, None | Some(Miss::False(_) | Miss::NotReached(_) | Miss::Late(_)))
    }

    /// Returns the result for a condition that has lacked a value. A violation stays one, but nothing passes.
    pub fn lacking(self, claim: &Claim, name: &str, lack: &str, demand: Demand) -> Self {
        match self.miss {
            Some(Miss::NotReached(_)) => {
                Finding { is_absent: demand == Demand::ForAnyPass, text: format!("{}; {lack}", self.text), ..self }
            }
            Some(Miss::False(_) | Miss::Late(_)) => self,
            _ => {
                let nothing = Finding::nothing(&format!("{name}: "), lack);
                Finding {
                    miss: Some(Miss::NoEvidence),
                    is_reached: matches!(claim, Claim::Eventually { .. }),
                    ..nothing
                }
            }
        }
    }

    pub fn is_broken(&self) -> bool {
        self.ruling == Ruling::Broken
    }

    pub fn with_remark(self, remark: &str) -> Self {
        if self.ruling != Ruling::Held {
            return self;
        }
        Finding { text: format!("{}, but note: {remark}", self.text), ..self }
    }

    fn negated(self) -> Self {
        let (ruling, miss) = match self.ruling {
            Ruling::Held => (Ruling::Broken, Some(Miss::Opposite)),
            Ruling::Broken if self.is_absent => (Ruling::NothingToJudge, self.miss),
            Ruling::Broken => (Ruling::Held, None),
            Ruling::NothingToJudge if self.is_reached => (Ruling::Broken, Some(Miss::Opposite)),
            open => (open, self.miss),
        };
        Finding { ruling, miss, is_absent: false, is_reached: false, ..self }
    }
}

impl Judge {
    /// Judges whether a claim is true of the run, which ended at `end`.
    ///
    /// If a label names several operations, the claim must be true of all that had time to be answered; a
    /// [`State`](crate::State) says itself how many it needs. If a label names several moments, the expected state must follow each
    /// of them.
    pub fn verdict(&self, claim: &Claim, end: SimTime) -> Verdict {
        self.ruling(claim, end).1
    }

    /// Returns the ruling on a claim about the run, which ended at `end`, with its [`verdict`](Judge::verdict).
    pub fn ruling(&self, claim: &Claim, end: SimTime) -> (Ruling, Verdict) {
        let Finding { ruling, text, event, .. } = self.find(claim, end);
        (ruling, Verdict { claim: claim.clone(), holds: ruling == Ruling::Held, text, event })
    }

    /// Returns whether a claim is true of the run so far; `None` if it cannot be judged.
    pub(super) fn is_true(&self, claim: &Claim) -> Option<bool> {
        match self.find(claim, self.history.now().time).ruling {
            Ruling::Held => Some(true),
            Ruling::Broken => Some(false),
            Ruling::NothingToJudge | Ruling::Undecided => None,
        }
    }

    fn find(&self, claim: &Claim, end: SimTime) -> Finding {
        if let Some(reason) = self.hindsight().excuse(claim) {
            return Finding::undecided(reason);
        }

        let finding =
            self.find_livelock(claim).unwrap_or_else(|| self.unless_held_up(claim, self.find_claim(claim, end)));
        self.unless_code_failed(claim, finding)
    }

    fn find_claim(&self, claim: &Claim, end: SimTime) -> Finding {
        match claim {
            Claim::Holds(property) => self.find_property(*property),
            Claim::Violated(property) => self.find_property(*property).negated(),
            Claim::Eventually { that, after, within } => {
                self.unless_without_evidence(claim, self.find_state(that, after.as_ref(), *within, end), end)
            }
            Claim::Always(invariant) => self.unless_without_evidence(claim, self.find_always(invariant, end), end),
            Claim::Durable(label) => self.find_durable(label, end),
            Claim::Got(label, value) => self.find_result(label, value, end),
            Claim::Ok(label) => self.find_endings(label, "ok", end),
            Claim::Failed(label) => self.find_endings(label, "failed", end),
            Claim::Unknown(label) => self.find_endings(label, "unknown", end),
            Claim::Noted(words) => match self.history.notes.iter().find(|(_, note)| note.contains(words)) {
                Some((moment, note)) => Finding::held(format!("noted: {note}"), Some(moment.event)),
                None => Finding::missed(Miss::NotNoted, format!("no node noted {words:?}"), None),
            },
            Claim::AtLeast(measure, least) => {
                self.find_count(*measure, end, |count| count >= *least as f64, &format!("at least {least}"))
            }
            Claim::AtMost(measure, most) => {
                let limit = if *most == 0 { "none".to_owned() } else { format!("at most {most}") };
                self.find_count(*measure, end, |count| count <= *most as f64, &limit)
            }
            Claim::Not(claim) => {
                let finding = self.find(claim, end);
                let how = match finding.ruling {
                    Ruling::Held => ", which was not expected",
                    Ruling::NothingToJudge if finding.is_reached => "; but it is true, which was not expected",
                    Ruling::Broken if finding.is_absent => ": nothing to judge",
                    Ruling::Broken => ", as expected",
                    Ruling::NothingToJudge | Ruling::Undecided => "",
                };
                let finding = finding.negated();
                Finding { text: finding.text + how, lack: finding.lack.map(|lack| lack + how), ..finding }
            }
        }
    }

    /// Compares a measure with its limit. A zero that meets the limit only because there was nothing to count proves
    /// nothing.
    fn find_count(&self, measure: Measure, end: SimTime, is_met: impl Fn(f64) -> bool, limit: &str) -> Finding {
        let labelled = |what: &str| format!("{}: {what}", measure.words());
        let count = match self.measured(measure, end) {
            Ok(count) => count,
            Err(Unmeasured::Undecided(why)) => return Finding::undecided(labelled(&why)),
            Err(Unmeasured::Nothing(why)) if is_met(0.0) => return Finding::nothing(&labelled(""), &why),
            Err(Unmeasured::Nothing(why)) => {
                let finding = Finding::nothing(&labelled(""), &format!("{why}, {limit} expected"));
                return Finding { ruling: Ruling::Broken, is_absent: true, ..finding };
            }
        };
        Finding::new(
            (!is_met(count)).then_some(Miss::BeyondLimit),
            labelled(&format!("{}, {limit} expected", short(count))),
            None,
        )
    }

    fn find_property(&self, property: Property) -> Finding {
        let violation = match self.check(property) {
            Ok(violation) => violation,
            Err(reason) => return Finding::undecided(reason),
        };
        if let Some(violation) = violation {
            let part = if violation.promise == property { String::new() } else { format!("{}: ", violation.promise) };
            let about = violation.about.as_ref().map(|about| format!("{about}: ")).unwrap_or_default();
            // The event of a lost write is its acknowledgement; the loss shows only at the end of the run.
            let is_judged_at_end = matches!(violation.promise, Property::AcksDurable | Property::WritesKept);
            let at = if is_judged_at_end { "; see" } else { " at" };
            let text = self.with_doubts(format!("{part}{about}{}{at} {}", violation.headline, violation.event), None);
            return Finding::missed(Miss::Violated(violation.promise, violation.event), text, Some(violation.event));
        }
        if self.judged(property) == 0 {
            return Finding::nothing("", &self.lacking(property));
        }
        match self.consistency(property) {
            Some(Ordered::Unknown(text)) => Finding::undecided(text.clone()),
            Some(Ordered::Kept(text)) => Finding::held(self.with_limits(property, text.clone()), None),
            _ => Finding::held(self.with_limits(property, (property.definition().kept)(self)), None),
        }
    }
}

/// The name of the group of clients, which never lead.
const CLIENTS: &str = "client";

/// Returns [`Judge::answer`] as a value. `next` is the first event after the question. A measure is rounded to a whole number.
pub fn result_of_question(judge: &Judge, answer: &Answer, next: EventId) -> Option<Datum> {
    let word = |word: &str| Datum::Text(word.into());
    match answer {
        Answer::NextLeader => {
            let elected = judge.history.leaderships().find(|span| span.from.event >= next)?;
            Some(word(judge.cluster.name(elected.node)))
        }
        Answer::Result(label) => match &judge.meant(label, next)?.ending {
            Ending::Ok(value) => Some(value.clone()),
            _ => None,
        },
        Answer::Outcome(label) => Some(word(judge.meant(label, next)?.ending.word())),
        Answer::Count(measure) => Some(Datum::Int(judge.number(*measure).round() as i64)),
        Answer::Whether(claim) => judge.is_true(claim).map(|holds| word(if holds { "yes" } else { "no" })),
    }
}

impl Judge {
    /// Returns the run's answer to a question that was asked at `asked_at`: a time, and the next event after it. Call it
    /// when the run is over. `None` if the run does not determine the answer.
    pub fn answer(&self, answer: &Answer, asked_at: (SimTime, EventId)) -> Option<String> {
        Some(match (answer, result_of_question(self, answer, asked_at.1)?) {
            (Answer::Count(measure), _) => short(self.number(*measure)),
            (Answer::NextLeader | Answer::Outcome(_) | Answer::Whether(_), Datum::Text(word)) => word.to_string(),
            (_, value) => value.to_string(),
        })
    }

    /// Returns the possible answers to a question; empty if it takes any text.
    pub fn options(&self, answer: &Answer, asked_at: (SimTime, EventId)) -> Vec<String> {
        let (_, next) = asked_at;
        match answer {
            Answer::NextLeader => {
                let groups = self.cluster.groups().iter().filter(|group| group.name != CLIENTS);
                let servers = groups.flat_map(|group| &group.members);
                let running = servers.filter(|node| self.history.ran_before(**node, next));
                running.map(|node| self.cluster.name(*node).to_owned()).collect()
            }
            Answer::Whether(_) => ["yes", "no"].map(str::to_owned).to_vec(),
            Answer::Outcome(_) => ["ok", "failed", "unknown"].map(str::to_owned).to_vec(),
            Answer::Result(_) | Answer::Count(_) => Vec::new(),
        }
    }

    /// Returns the operation that a question means by a label: the last one invoked before the question was asked, or
    /// otherwise the first one after it.
    fn meant(&self, label: &str, next: EventId) -> Option<&OperationHistory> {
        let before = self.history.labelled(label).rfind(|operation| operation.invoked.event < next);
        before.or_else(|| self.history.labelled(label).next())
    }
}

impl Judge {
    /// Returns the number of observations for a property so far. With none it is neither kept nor violated.
    pub fn judged(&self, property: Property) -> u64 {
        self.comparisons(property).map_or_else(|| self.observations(property), |(count, _)| count)
    }

    fn observations(&self, property: Property) -> u64 {
        match property.definition().observations {
            Observations::Reported => self.evidence.observations(property),
            Observations::Facts(kinds) => kinds.iter().map(|kind| self.evidence.count(*kind)).sum(),
            Observations::Computed(count) => count(self, property),
        }
    }

    /// Explains why a property had nothing to judge: names the event that the run lacks, or the facts or the field that no node
    /// declared.
    pub(crate) fn lacking(&self, property: Property) -> String {
        let missing: Vec<FactKind> =
            property.judged_by().iter().filter(|kind| !self.evidence.has(**kind)).copied().collect();
        if missing.contains(&FactKind::Returned) && self.history.operations().next().is_none() {
            return "no client started an operation".to_owned();
        }
        if missing.contains(&FactKind::Returned) && self.evidence.has(FactKind::TimedOut) {
            return "no operation was answered".to_owned();
        }
        if let Some((_, lack)) = self.comparisons(property).filter(|_| self.observations(property) > 0) {
            return lack.to_owned();
        }

        let Some(first) = missing.first() else { return self.lacking_despite_facts(property) };
        if let Some((kind, claim)) = property.definition().instead
            && self.evidence.has(kind)
        {
            return format!("{}; {claim}", undeclared(&missing));
        }

        // A protocol that acknowledges writes makes progress, so it has probably not declared the fact. But a command or a
        // broadcast that is acknowledged at once is no sign of a decision or a delivery.
        let is_local = |call: &OperationHistory| {
            call.op.key().is_none() && call.ended.is_some_and(|ended| ended.time == call.invoked.time)
        };
        let needs_others = matches!(first, FactKind::Decided | FactKind::Delivered);
        let has_progress = self.history.acknowledged_writes().any(|write| !needs_others || !is_local(write));
        match missing_progress(*first) {
            Some((event, facts)) if !has_progress => format!("{event} (no fact {facts})"),
            _ => undeclared(&missing),
        }
    }

    /// Explains why a property had nothing to judge, although the run has all kinds of fact that it needs.
    fn lacking_despite_facts(&self, property: Property) -> String {
        let reason = match property {
            Property::AcksDurable if self.has_acknowledged_write() => {
                self.omission_in_applied().or_else(|| Some("no fact Applied has the field operation".to_owned()))
            }
            Property::FencingOrder => self.omission_in_applied(),
            _ => None,
        };
        reason.unwrap_or_else(|| property.definition().lacks.to_owned())
    }

    /// Returns the result for a claim about writes if no node declares any. A protocol that acknowledges writes may have executed them.
    fn unseen_writes(&self, text: String) -> Finding {
        if self.has_acknowledged_write() { Finding::undecided(text) } else { Finding::absent(Miss::Unjudged, text) }
    }

    fn has_acknowledged_write(&self) -> bool {
        self.history.acknowledged_writes().next().is_some()
    }
}

/// Names missing facts: `no node declares that it holds a lock, by ctx.observe(Fact::Acquired { token })`.
pub(crate) fn undeclared(missing: &[FactKind]) -> String {
    format!("no node declares {}", describe_facts(missing))
}

fn describe_facts(kinds: &[FactKind]) -> String {
    let declared = kinds.iter().map(|kind| {
        let (what, fact) = declaration(*kind);
        format!("{what}, by the fact {fact}")
    });
    declared.collect::<Vec<_>>().join(", nor ")
}

/// Explains why a search found no evidence for this property.
pub fn unseen(property: Property) -> String {
    let last = property.judged_by().last().copied();
    if let Some((event, facts)) = last.and_then(missing_progress) {
        return format!("nothing to judge: {event} in any visited state (no fact {facts})");
    }
    format!("nothing to judge: in no visited state does a node declare {}", describe_facts(last.as_slice()))
}
