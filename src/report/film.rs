//! A run as data for a player that draws the nodes and the messages between them.
//!
//! A film contains what a viewer can see, not the whole run. Around each turning point of the story, when a viewer
//! can follow single messages, it contains every message and every change of a node. The quiet stretches between them
//! pass within a second or two, so for these it contains only some messages and each change of role. So the size of a
//! film depends on the story and not on the length of the run.
//!
//! The format is private to the player in `page/` and changes together with it.

#[cfg(test)]
mod tests;

use super::pace::Pace;
use super::questions::{frequency, posed};
use super::verdicts::breaches;
use super::{setting, shown_violations, standings};
use pessimist_check::internal::is_momentary;
use pessimist_check::{self as check, Ruling, Verdict};
use pessimist_explain::internal::{CutLinks, Findings, History, Posed, RunIndex, Story};
use pessimist_explain::{CausalStep, Scene, Standing, StoryInput};
use pessimist_node::{Badge, EventId, LossReason, NodeId, SimTime, SortedMap, SortedSet};
use pessimist_scenario::{CheckedRun, RecordedRun, Scenario};
use pessimist_trace::{EventKind, Trace};
use serde::Serialize;

/// Approximate number of messages that are shown in a quiet stretch. With more, a viewer could not distinguish them.
const SHOWN_IN_SILENCE: usize = 150;

/// Number of instants in a quiet stretch at which the film knows the state of each node. The player stops at no
/// others.
const SAMPLES: u64 = 16;

pub struct Filmed<'a> {
    pub scenario: &'a Scenario,
    pub opened: &'a mut RecordedRun,
    pub rulings: &'a [(Ruling, Verdict)],
    /// Runs another seed, for questions about many runs. Without it, these stay unanswered.
    pub judge: Option<&'a (dyn Fn(u64) -> Option<CheckedRun> + Sync)>,
    /// Whether the film contains explanations of why events happened. They need some additional runs, so a player
    /// that can request them later does without.
    pub explained: bool,
    pub from: SimTime,
}

/// A run as the player receives it. Times are in microseconds from the start of the run. Nodes and kinds are indices
/// into lists.
#[derive(Clone, Debug, Serialize)]
pub struct Film {
    name: String,
    variant: Option<String>,
    title: String,
    look: Option<String>,
    seed: u64,
    digest: Option<String>,
    events: usize,
    setting: String,
    /// The name and the group of each node.
    nodes: Vec<(String, String)>,
    /// The time, the milliseconds on the screen until then, whether the piece that ends here is slow, and the number
    /// of messages sent in it.
    pace: Vec<(u64, u64, bool, usize)>,
    samples: u64,
    kinds: Vec<&'static str>,
    /// Maximum time in flight of nearly all messages.
    flight: u64,
    messages: Vec<Message>,
    /// Texts to which statuses refer by index.
    texts: Vec<String>,
    statuses: Vec<StatusChange>,
    /// Paused nodes, each with the start and the end of the pause.
    pauses: Vec<(usize, u64, u64)>,
    /// The error of a node's wall clock in words, from a time on. Empty if all clocks are right.
    clocks: Vec<(u64, usize, String)>,
    /// From a time on, the pairs of nodes of which at least one cannot reach the other.
    cuts: Vec<(u64, Vec<(usize, usize)>)>,
    scenes: Vec<NarratedScene>,
    questions: Vec<Question>,
    /// `held`, `shown` or `broken`, and a description.
    verdicts: Vec<(&'static str, String)>,
    broken: Vec<Broken>,
}

/// The event of the sending, its time, the time of the end, sender, receiver, kind, and the index of the outcome in
/// [`OUTCOMES`].
type Message = (u32, u64, u64, usize, usize, usize, usize);

/// The outcomes of messages. Refused messages were lost at their receiver, and lost ones on the way.
const OUTCOMES: [&str; 4] = ["arrived", "lost", "refused", "under way"];

/// The time and the node; if the node is up, also its role, its term, whether it leads, and its knowledge.
type StatusChange = (u64, usize, Option<(usize, Option<u64>, bool, Vec<usize>)>);

#[derive(Clone, Debug, Serialize)]
struct NarratedScene {
    event: u32,
    time: u64,
    part: String,
    mark: char,
    text: String,
    more: Vec<String>,
    spoken: String,
    /// The steps that led to it: event, time, description, and the meaning of each step for the rest.
    why: Vec<(u32, u64, String, Option<String>)>,
}

#[derive(Clone, Debug, Serialize)]
struct Question {
    time: u64,
    text: String,
    options: Vec<String>,
    /// The correct option, and the answer in full.
    answer: Option<(String, String)>,
    /// The time at which the run shows the answer; `None` if it does so only at its end.
    shown: Option<u64>,
    because: String,
    /// Whether it is about many runs, so that this run does not answer it.
    many: bool,
}

#[derive(Clone, Debug, Serialize)]
struct Broken {
    event: u32,
    /// The time at which the run shows it: that of the event, or the end.
    time: u64,
    name: String,
    headline: String,
    promised: String,
    seen: Vec<String>,
    picture: Vec<String>,
    insight: Option<String>,
}

impl Film {
    pub fn new(run: Filmed<'_>) -> Self {
        let Filmed { scenario, opened, rulings, judge, explained, from } = run;
        // The player has its own entries for broken promises.
        let breaches = breaches(rulings, &opened.judge, &[]);
        let findings = Findings { questions: posed(scenario, opened), breaches, ..Findings::default() };
        let (trace, end) = (opened.session.trace(), opened.session.end());
        let telling = StoryInput {
            end,
            from_start: setting::from_start(&scenario.plan),
            lost: opened.judge.lost_operations(),
            ..StoryInput::default()
        };
        let story: Vec<Scene> = Story::new(&RunIndex::from_trace(trace), &telling, &findings).scenes();
        let mut turns: Vec<SimTime> = story.iter().map(|scene| trace.record(scene.event).time()).collect();
        turns.extend(findings.questions.iter().map(|posed| posed.asked.time));
        let broken = broken(scenario, opened);
        turns.extend(broken.iter().map(|broken| trace.record(EventId(broken.event)).time()));
        turns.sort_unstable();
        let pace = Pace::new(trace, &turns, (from, end));
        let mut why = |scene: &Scene| if explained { opened.session.why(scene.event) } else { Vec::new() };
        let whys: Vec<Vec<CausalStep>> = story.iter().map(&mut why).collect();
        let (texts, statuses) = statuses(opened, &pace);
        let trace = opened.session.trace();
        let (messages, counts) = messages(trace, &pace);
        let written = opened.session.moments().iter().map(|moment| &scenario.questions[moment.question]);
        let question = |(written, posed @ Posed { asked, .. }): (&check::Question, &Posed)| Question {
            many: posed.runs.is_some(),
            time: micros(asked.time),
            text: posed.text(),
            options: asked.options.clone(),
            answer: asked
                .answer
                .clone()
                .zip(asked.answer.clone())
                .or_else(|| Film::answer_from_seeds(written, judge?)),
            shown: asked.shown.map(|event| micros(trace.record(event).time())),
            because: asked.because.clone(),
        };
        let (cluster, history) = (trace.cluster(), History::from_trace(trace));
        Film {
            name: scenario.name.clone(),
            variant: scenario.variant.clone(),
            title: scenario.title.clone(),
            look: scenario.look.clone(),
            seed: scenario.plan.seed,
            digest: opened.session.digest().map(str::to_owned),
            events: trace.len(),
            setting: setting::in_words(scenario),
            nodes: cluster.ids().map(|id| (cluster.name(id).to_owned(), cluster.group_of(id).name.clone())).collect(),
            pace: counts
                .into_iter()
                .zip(pace.corners())
                .map(|(count, (time, shown, slow))| (micros(*time), shown.as_millis() as u64, *slow, count))
                .collect(),
            samples: SAMPLES,
            kinds: trace.names().to_vec(),
            flight: pace.flight().0 / 1000,
            messages,
            texts,
            statuses,
            pauses: pauses(trace, &history, end),
            clocks: clocks(trace),
            cuts: cuts(trace, &history),
            scenes: story.into_iter().zip(whys).map(|(scene, why)| narrated(trace, scene, why)).collect(),
            questions: written.zip(&findings.questions).map(question).collect(),
            verdicts: standings(rulings, opened, false).into_iter().map(|(how, text)| (word(how), text)).collect(),
            broken,
        }
    }

    /// Answers a question about many runs for the player: the correct option, and the answer in full. `judge` runs a seed.
    pub fn answer_from_seeds(
        question: &check::Question,
        judge: &(dyn Fn(u64) -> Option<CheckedRun> + Sync),
    ) -> Option<(String, String)> {
        frequency(question, judge).map(|frequency| (frequency.option().to_owned(), frequency.to_string()))
    }

    pub fn title(&self) -> &str {
        if self.title.is_empty() { &self.name } else { &self.title }
    }

    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a film is plain data")
    }
}

fn micros(time: SimTime) -> u64 {
    time.0 / 1000
}

fn word(standing: Standing) -> &'static str {
    match standing {
        Standing::Held => "held",
        Standing::Shown => "shown",
        Standing::Broken => "broken",
    }
}

fn narrated(trace: &Trace, scene: Scene, why: Vec<CausalStep>) -> NarratedScene {
    let step = |step: CausalStep| (step.event.0, micros(trace.record(step.event).time()), step.words, step.note);
    NarratedScene {
        event: scene.event.0,
        time: micros(trace.record(scene.event).time()),
        part: scene.part,
        mark: scene.mark,
        text: scene.text,
        more: scene.more,
        spoken: scene.spoken,
        why: why.into_iter().map(step).collect(),
    }
}

fn broken(scenario: &Scenario, opened: &RecordedRun) -> Vec<Broken> {
    let violations = shown_violations(scenario, &opened.judge).into_iter();
    let reports = violations.map(|violation| Broken {
        event: violation.event.0,
        time: micros(if is_momentary(&opened.judge, &violation) { violation.time } else { opened.session.end() }),
        name: violation.name(),
        promised: violation.promise.promise().to_owned(),
        headline: violation.headline,
        seen: violation.seen,
        picture: violation.picture,
        insight: violation.insight,
    });
    reports.collect()
}

/// Returns the messages to show, and for each corner of the pace the number of messages sent in the piece that ends
/// there.
fn messages(trace: &Trace, pace: &Pace) -> (Vec<Message>, Vec<usize>) {
    let corners = pace.corners();
    let (begin, last) = (corners[0].0, corners[corners.len() - 1].0);
    let mut counts = vec![0_usize; corners.len()];
    for id in trace.ids().filter(|id| trace.record(*id).kind() == EventKind::Send) {
        counts[pace.piece_at(trace.record(id).time())] += 1;
    }
    let mut passed = vec![0_usize; corners.len()];
    let mut messages = Vec::new();
    for id in trace.ids() {
        let (send, ended) = match trace.record(id).kind() {
            EventKind::Send => (id, trace.end_of(id)),
            // The second copy of a duplicated message.
            EventKind::Deliver => match trace.record(id).cause() {
                Some(send) if trace.end_of(send) != Some(id) => (send, Some(id)),
                _ => continue,
            },
            _ => continue,
        };
        let (Some(from), Some(to)) = (trace.node(send), trace.peer(send)) else { continue };
        let sent = trace.record(send).time();
        let end = ended.map_or(last, |end| trace.record(end).time());
        if end < begin {
            continue;
        }
        let piece = pace.piece_at(sent);
        passed[piece] += 1;
        let reaches_the_next = end > corners[piece].0 && piece + 1 < corners.len();
        let is_sampled = passed[piece].is_multiple_of(counts[piece] / SHOWN_IN_SILENCE + 1);
        if !corners[piece].2 && !reaches_the_next && !is_sampled {
            continue;
        }
        let outcome = match ended.map(|end| trace.loss(end)) {
            None => "under way",
            Some(None) => "arrived",
            Some(Some(LossReason::Down | LossReason::Full)) => "refused",
            Some(Some(LossReason::Chance | LossReason::Dropped | LossReason::Cut)) => "lost",
        };
        let outcome = OUTCOMES.iter().position(|name| *name == outcome).unwrap_or(0);
        let kind = trace.names().iter().position(|name| *name == trace.name(send)).unwrap_or(0);
        messages.push((send.0, micros(sent), micros(end), from.index(), to.index(), kind, outcome));
    }
    messages.sort_by_key(|message| message.1);
    (messages, counts)
}

/// Returns the changes of each node: all of them while the run is played slowly. In quiet stretches, only changes of
/// role and the final state of each node.
fn statuses(opened: &mut RecordedRun, pace: &Pace) -> (Vec<String>, Vec<StatusChange>) {
    let trace = opened.session.trace();
    let times: Vec<SimTime> = trace.ids().map(|id| trace.record(id).time()).collect();
    let sampled = sampled(trace, pace);
    let mut shown: Vec<Option<(Option<Badge>, Vec<String>)>> = vec![None; trace.cluster().len()];
    let mut texts = Texts::default();
    let mut changes: Vec<StatusChange> = Vec::new();
    opened.session.follow(&mut |id, node, status| {
        let (time, node) = (times[id.0 as usize], node.index());
        let badge = status.map(|status| status.badge());
        let is_shown = pace.corners()[pace.piece_at(time)].2 || sampled.contains(&id);
        if !is_shown && shown[node].as_ref().is_some_and(|before| before.0 == badge) {
            return;
        }
        let now = (badge, status.map_or_else(Vec::new, |status| status.knows()));
        if shown[node].as_ref() == Some(&now) {
            return;
        }
        let shown_status = now.0.as_ref().map(|badge| {
            let knows = now.1.iter().map(|text| texts.index_of(text)).collect();
            (texts.index_of(badge.role), badge.term, badge.leads, knows)
        });
        changes.push((micros(time), node, shown_status));
        shown[node] = Some(now);
    });
    (texts.all, changes)
}

/// Returns the last handler of each node before each sampled instant and before each corner of the pace.
fn sampled(trace: &Trace, pace: &Pace) -> SortedSet<EventId> {
    let corners = pace.corners();
    let mut instants = vec![micros(corners[0].0)];
    for (from, (until, _, slow)) in corners.iter().map(|corner| micros(corner.0)).zip(&corners[1..]) {
        let (passes, parts) = (micros(*until) - from, if *slow { 1 } else { SAMPLES });
        instants.extend((1..=parts).map(|part| from + passes * part / parts));
    }
    let mut last = SortedSet::new();
    for node in trace.cluster().ids() {
        let mut events = trace.events_of(node).peekable();
        // A completed disk write may run no handler, so the event before the instant counts as well.
        let (mut handler, mut synced) = (None, None);
        for instant in &instants {
            while let Some(event) = events.next_if(|event| micros(trace.record(*event).time()) <= *instant) {
                match trace.record(event).kind() {
                    EventKind::Send | EventKind::Fact | EventKind::Lost => {}
                    EventKind::SyncDone => synced = Some(event),
                    _ => handler = Some(event),
                }
            }
            last.extend(handler.into_iter().chain(synced));
        }
    }
    last
}

/// A list of frequent texts, each stored once.
#[derive(Default)]
struct Texts {
    all: Vec<String>,
    indexes: SortedMap<String, usize>,
}

impl Texts {
    fn index_of(&mut self, text: &str) -> usize {
        if let Some(index) = self.indexes.get(text) {
            return *index;
        }
        self.all.push(text.to_owned());
        self.indexes.insert(text.to_owned(), self.all.len() - 1);
        self.all.len() - 1
    }
}

/// Returns all pauses in the order of their ends. A pause that is never lifted lasts until `end`.
fn pauses(trace: &Trace, history: &History, end: SimTime) -> Vec<(usize, u64, u64)> {
    let time = |event: EventId| micros(trace.record(event).time());
    let of_node = |node: NodeId| history.pauses(node).map(move |(from, until)| (node.index(), from, until));
    let mut pauses: Vec<_> = trace.cluster().ids().flat_map(of_node).collect();
    pauses.sort_by_key(|(.., until)| (until.is_none(), *until));
    pauses.into_iter().map(|(node, from, until)| (node, time(from), until.map_or(micros(end), time))).collect()
}

/// Returns the error of each node's wall clock, whenever its description changes.
fn clocks(trace: &Trace) -> Vec<(u64, usize, String)> {
    let mut last = vec![String::new(); trace.cluster().len()];
    let mut clocks = Vec::new();
    for id in trace.ids() {
        let (Some(node), record) = (trace.node(id), trace.record(id)) else { continue };
        let words = off(record.local().0.saturating_sub_unsigned(record.time().0));
        if last[node.index()] != words {
            clocks.push((micros(record.time()), node.index(), words.clone()));
            last[node.index()] = words;
        }
    }
    clocks
}

/// Formats a clock error: `+15 ms`, `-5.0 s`; empty below a millisecond.
fn off(nanos: i64) -> String {
    let (sign, millis) = (if nanos < 0 { '-' } else { '+' }, nanos.unsigned_abs() / 1_000_000);
    match millis {
        0 => String::new(),
        1..1000 => format!("{sign}{millis} ms"),
        _ => format!("{sign}{}.{} s", millis / 1000, millis / 100 % 10),
    }
}

/// Returns the pairs of nodes between which a link is cut, after each fault that changes them.
fn cuts(trace: &Trace, history: &History) -> Vec<(u64, Vec<(usize, usize)>)> {
    let pairs = |(event, cut): &(EventId, CutLinks)| {
        let pairs: SortedSet<_> = cut.iter().map(|&(from, to)| (from.min(to), from.max(to))).collect();
        (micros(trace.record(*event).time()), pairs.into_iter().collect())
    };
    history.cuts().iter().map(pairs).collect()
}
