//! A run as data for a player that draws the nodes and the messages between them.
//!
//! A film contains what a viewer can see, not the whole run. Around each turning point of the story, when a viewer
//! can follow single messages, it contains every message and every change of a node. The quiet stretches between them
//! pass within a second or two, so for these it contains only some messages and each change of role. So the size of a
//! film depends on the story and not on the length of the run.
//!
//! The format is private to the player in `page/` and changes together with it.
//!
//! A paused player stops only at moments for which the film has the state of each node.

mod broken;
mod clocks;
mod gauges;
mod messages;
mod pace;
mod reasons;
mod rules;
mod statuses;

pub use reasons::PageChart;
#[cfg(test)]
mod tests;

use crate::gauges::Gauges;
use crate::moments::booted;
use crate::story::questions::{comes_up, frequency};
use crate::story::verdicts::{
    caveats, is_allowed, judgements, lesson, remarks, shown_violations, unjudged_without_plot,
};
use crate::story::{setting, story_input};
use broken::{Alarm, Broken};
use clocks::ClockSetting;
use gauges::Series;
use messages::Message;
use pace::{Pace, SAMPLES};
use pessimist_check::{self as check, Ruling, Verdict};
use pessimist_explain::{History, Posed, RunIndex, Scene, Standing, Story};
use pessimist_explore::leader_note;
use pessimist_node::{EventId, SimTime, SortedMap};
use pessimist_scenario::{CheckedRun, RecordedRun, Scenario, skip_notes};
use pessimist_trace::Trace;
use rules::FilmRule;
use serde::Serialize;
use statuses::StatusChange;

pub struct Filmed<'a> {
    pub scenario: &'a Scenario,
    pub opened: &'a mut RecordedRun,
    pub rulings: &'a [(Ruling, Verdict)],
    /// Runs another seed, for questions about many runs. Without it, these stay unanswered.
    pub judge: Option<&'a (dyn Fn(u64) -> Option<CheckedRun> + Sync)>,
    /// Whether the film contains explanations of why events happened. They need some additional runs, so a player
    /// that can request them later does without. In a long run, only the main scenes get one.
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
    /// The scenario's own introduction.
    intro: Option<String>,
    look: Option<String>,
    seed: u64,
    /// The command that opens the run, with all its options. The live page has none, because it offers its run as a file.
    #[serde(skip_serializing_if = "Option::is_none")]
    command: Option<String>,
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
    /// The timestamps that messages carry: the event of the sending, and the index of a text.
    stamps: Vec<(u32, usize)>,
    /// Texts to which statuses, rules and gauges refer by index.
    texts: Vec<String>,
    statuses: Vec<StatusChange>,
    rules: Vec<FilmRule>,
    /// Paused nodes, each with the start and the end of the pause, if it has one.
    pauses: Vec<(usize, u64, Option<u64>)>,
    /// The wall clocks of the nodes that show theirs.
    clocks: Vec<ClockSetting>,
    gauges: Vec<Series>,
    /// The texts of the queues that are also drawn as curves.
    curves: Vec<String>,
    /// Describes each value that the scenario asks for and that no node has.
    missing: Vec<String>,
    /// From a time on, the sender and the receiver of each link that is cut.
    cuts: Vec<(u64, Vec<(usize, usize)>)>,
    scenes: Vec<NarratedScene>,
    questions: Vec<Question>,
    /// `unjudged`, `held`, `shown`, `broken` or `note`, and a description. The last one can be the `lesson`.
    verdicts: Vec<(&'static str, String)>,
    broken: Vec<Broken>,
    alarms: Vec<Alarm>,
}

#[derive(Clone, Debug, Serialize)]
struct NarratedScene {
    event: u32,
    time: u64,
    part: String,
    mark: char,
    text: String,
    more: Vec<String>,
    spoken: String,
    why: Option<PageChart>,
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

impl Film {
    pub fn new(run: Filmed<'_>) -> Self {
        let Filmed { scenario, opened, rulings, judge, explained, from } = run;
        // The player has its own entries for broken promises.
        let mut allowed = shown_violations(scenario, &opened.judge);
        allowed.retain(|violation| is_allowed(scenario, violation));
        let input = story_input(scenario, opened, rulings, &allowed, false);
        let (trace, end) = (opened.session.trace(), opened.session.end());
        let story = Story::new(&RunIndex::from_trace(trace), &input).scenes();
        let mut turns: Vec<SimTime> = story.iter().map(|scene| trace.record(scene.event).time()).collect();
        turns.extend(input.questions.iter().map(|posed| posed.asked.time));
        let broken = broken::broken(scenario, opened);
        let violated: Vec<EventId> = broken.iter().map(|broken| EventId(broken.event)).collect();
        turns.extend(violated.iter().map(|event| trace.record(*event).time()));
        turns.sort_unstable();
        let started = trace.get(booted(trace)).map_or(SimTime::ZERO, |record| record.time());
        let pace = Pace::new(trace, &turns, (from.max(started), end));
        let whys = match explained {
            true => reasons::charts(opened.session.as_ref(), &story, &violated, reasons::BUDGET),
            false => vec![None; story.len()],
        };
        let mut texts = Texts::default();
        let statuses = statuses::statuses(opened, &pace, &mut texts);
        let history = History::from_trace(opened.session.trace());
        let gauges = Gauges::new(&mut *opened.session, Some(scenario));
        let series = gauges::record(&mut *opened.session, &gauges, &history, &pace, &mut texts);
        let (messages, counts) = messages::messages(opened.session.trace(), &pace);
        let stamps = messages::stamps(&mut *opened.session, &messages, &mut texts);
        let rules = rules::rules(opened.session.as_ref(), &pace, &mut texts);
        let trace = opened.session.trace();
        let written = opened.session.moments().iter().map(|moment| &scenario.questions[moment.question]);
        let question = |(written, posed @ Posed { asked, .. }): (&check::Question, &Posed)| Question {
            many: posed.runs.is_some(),
            time: micros(asked.time),
            text: posed.text(),
            options: asked.options.clone(),
            answer: asked.answer.clone().zip(asked.answer.clone()).or_else(|| {
                let judge = judge?;
                Film::answer_from_seeds(written, &|seed| judge(seed).filter(|run| comes_up(scenario, written, run)))
            }),
            shown: asked.shown.map(|event| micros(trace.record(event).time())),
            because: asked.because.clone(),
        };
        let cluster = trace.cluster();
        let verdicts =
            judgements(scenario, rulings, opened, false).into_iter().map(|it| (word(it.standing), it.text()));
        let verdicts =
            unjudged_without_plot(scenario, rulings).into_iter().map(|text| ("unjudged", text)).chain(verdicts);

        let mut notes = remarks(scenario, rulings);
        if !scenario.is_changed() && !scenario.is_logged() && opened.session.panic().is_none() {
            notes.extend(caveats(scenario, &opened.judge));
            notes.extend(skip_notes(scenario, &opened.judge, |_| true));
            notes.extend(leader_note(scenario, &opened.judge));
        } else {
            notes.extend_from_slice(&opened.judge.hindsight().later_notes);
        }
        notes.extend(opened.session.panic().map(|panic| format!("The run ends with an error. {}", panic.failure)));
        let verdicts = verdicts.chain(notes.into_iter().map(|text| ("note", text)));
        let verdicts = verdicts.chain(lesson(scenario, opened, rulings).map(|text| ("lesson", text))).collect();
        Film {
            name: scenario.name.clone(),
            variant: scenario.variant.clone(),
            title: scenario.title.clone(),
            intro: setting::own_introduction(scenario),
            look: scenario.look.clone(),
            seed: scenario.plan.seed,
            command: scenario.source.clone().filter(|_| scenario.is_logged()),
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
            stamps,
            texts: texts.all,
            statuses,
            rules,
            pauses: statuses::pauses(trace, &history),
            clocks: clocks::clocks(trace, &scenario.plan, &pace, &gauges),
            missing: gauges.missing(&|kind, name| series.iter().any(|it| it.kind == kind && it.name == name)),
            curves: gauges.curves().iter().map(|name| name.replace('_', " ")).collect(),
            gauges: series,
            cuts: messages::cuts(trace, &history),
            scenes: story.into_iter().zip(whys).map(|(scene, why)| narrated(trace, scene, why)).collect(),
            questions: written.zip(&input.questions).map(question).collect(),
            verdicts,
            broken,
            alarms: broken::alarms(scenario, opened, &input.breaches, &pace),
        }
    }

    /// Answers a question about many runs for the player: the correct option, and the answer in full. `judge` runs a seed.
    pub fn answer_from_seeds(
        question: &check::Question,
        judge: &(dyn Fn(u64) -> Option<CheckedRun> + Sync),
    ) -> Option<(String, String)> {
        frequency(question, judge).map(|frequency| (frequency.option().to_owned(), frequency.to_string()))
    }

    /// Sets the command with which a reader continues in the terminal.
    pub fn set_command(&mut self, command: String) {
        self.command = Some(command);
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

fn narrated(trace: &Trace, scene: Scene, why: Option<PageChart>) -> NarratedScene {
    NarratedScene {
        event: scene.event.0,
        time: micros(trace.record(scene.event).time()),
        part: scene.part,
        mark: scene.mark.symbol(),
        text: scene.main.text,
        more: scene.more.into_iter().map(|sentence| sentence.text).collect(),
        spoken: scene.spoken,
        why,
    }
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
