//! The requests that the page can send.

use crate::changes::{deed, targets};
#[cfg(feature = "programs")]
use crate::folder::Folder;
use pessimist::node::{EventId, Fact, SimSpan, SimTime};
use pessimist::scenario::{Registry, Runner, Scenario};
use pessimist_check::Ruling;
use pessimist_explore::experiments::later_end;
use pessimist_explore::sweep::{Tally, Trouble, sweep_in_order};
use pessimist_explore::{Conclusion, Repeatable};
#[cfg(feature = "programs")]
use pessimist_program::Program;
use pessimist_report::diagram::Drawing;
use pessimist_report::{Film, Filmed, comes_up, unfinished_run};
use pessimist_scenario::{BRANCH_HEADING, RecordedRun, Session};
use pessimist_trace::{Digest, Lines, MOST_DRAWN, Tree, event_text};
use serde::Deserialize;
use serde_json::{Value, json};

/// Maximum number of runs that are kept, so that they can be explained and continued.
const KEPT: usize = 8;

/// Number of events before a time among which a step with a line of code is looked for: our choice.
const STEP_DISTANCE: u32 = 30;

#[link(wasm_import_module = "page")]
unsafe extern "C" {
    /// Tells the page how many seeds of a question about many runs are done.
    safe fn counted(done: u32, seeds: u32);
}

/// A request from the page.
#[derive(Deserialize)]
#[serde(tag = "ask", rename_all = "snake_case")]
enum Question {
    /// Returns the title and the variants of a scenario.
    Outline { name: String, text: String },
    /// Runs a scenario.
    Run(Wanted),
    /// Returns the messages in flight at a time, and the faults that can be switched off.
    Targets { run: usize, time: u64 },
    /// Explains why an event of a run happened.
    Why { run: usize, event: u32 },
    /// Answers a question about many runs.
    Judge { run: usize, question: usize },
    /// Draws the space-time diagram of a run.
    Diagram { run: usize },
    /// Runs the scenario of a run with the seeds from 0 on, and returns what `sweep` says.
    Seeds { run: usize, seeds: u32 },
    /// Returns the line of code of the last step at or before a time, in microseconds.
    Step { run: usize, time: u64 },
    /// Returns the state of a node at a time, a line for each field.
    State { run: usize, node: usize, time: u64 },
    /// Takes the files of a student's folder, and returns its tests. `python` is the version of the worker's interpreter, and
    /// `given` has the files as the assignment has them.
    #[cfg(feature = "programs")]
    Folder {
        files: pessimist_course::FilesInMemory,
        python: String,
        #[serde(default)]
        given: Vec<(String, String)>,
    },
    /// Runs one of these tests. A failure gets a short story only if `is_explained`.
    #[cfg(feature = "programs")]
    Test { program: String, number: usize, is_explained: bool, accepts: bool },
    /// Explains the proof that one of these tests asks for.
    #[cfg(feature = "programs")]
    Prove { program: String, number: usize, with_hint: bool },
}

/// The run that is requested.
#[derive(Deserialize)]
struct Wanted {
    name: String,
    /// The scenario's text. The simulator has no built-in scenarios, because every visitor would have to load all of them.
    text: String,
    seed: Option<u64>,
    variant: Option<String>,
    /// The name of the worker's code, if the scenario is for its protocols instead of the built-in ones.
    program: Option<String>,
    /// Whether a run in which the code fails is returned up to that step.
    #[serde(default)]
    shows_failure: bool,
    /// The faults that the user has injected so far. Each has a line for each of its changes to the scenario.
    #[serde(default)]
    deeds: Vec<String>,
    /// The fault to inject now: the run, the time in microseconds, and the words for [`deed`].
    now: Option<(usize, u64, String)>,
}

struct Run {
    scenario: Scenario,
    runner: Box<dyn Runner>,
    opened: RecordedRun,
}

/// The runs that the page has requested.
#[derive(Default)]
pub struct Desk {
    runs: Vec<Option<Run>>,
    /// The worker's code, after the first run has started it. A simulator never changes its code.
    #[cfg(feature = "programs")]
    program: Option<Program>,
    #[cfg(feature = "programs")]
    folder: Option<Folder>,
}

impl Desk {
    /// Answers a request with JSON. The field `wrong` contains the error message, if there is one.
    pub fn answer(&mut self, question: &[u8]) -> String {
        let answer = match serde_json::from_slice(question) {
            Ok(question) => self.answered(question),
            Err(mistake) => Err(mistake.to_string()),
        };
        answer.unwrap_or_else(|wrong| json!({ "wrong": wrong })).to_string()
    }

    fn answered(&mut self, question: Question) -> Result<Value, String> {
        match question {
            Question::Outline { name, text } => {
                let scenario = Scenario::parse(&name, &text, None).map_err(|mistake| mistake.render(false))?;
                Ok(json!({ "name": name, "title": scenario.title, "variants": scenario.variants }))
            }
            Question::Run(wanted) => self.run(wanted),
            Question::Targets { run, time } => {
                let Run { scenario, opened, .. } = self.at(run)?;
                Ok(targets(scenario, opened.session.as_mut(), time))
            }
            Question::Why { run, event } => {
                let session = &mut self.at(run)?.opened.session;
                Ok(json!(pessimist_report::PageChart::new(session.as_mut(), EventId(event))))
            }
            Question::Judge { run, question } => {
                let run = self.at(run)?;
                let moment = run.opened.session.moments().get(question).ok_or("there is no such question")?;
                let question = &run.scenario.questions[moment.question];
                let pessimist_check::Question::Judge { seeds, .. } = question else { return Ok(Value::Null) };
                let judge = |seed| {
                    // A worker has one thread, so the seeds run in order.
                    counted(seed as u32, *seeds);
                    run.runner.judge(seed).ok().filter(|judged| comes_up(&run.scenario, question, judged))
                };
                Ok(json!(Film::answer_from_seeds(question, &judge)))
            }
            Question::Diagram { run } => {
                let Run { scenario, opened, .. } = self.at(run)?;
                let trace = opened.session.trace();
                if trace.len() > MOST_DRAWN {
                    let text = format!("This run has {} events. A diagram shows at most {MOST_DRAWN}.", trace.len());
                    return Err(format!("{text} In the terminal, --from and --until choose a part of the run."));
                }
                let (events, end) = (0..trace.len() as u32, opened.session.end());
                let rulings: Vec<_> = scenario.expect.iter().map(|it| opened.judge.ruling(&it.claim, end)).collect();
                let part = Drawing::new(scenario, opened, &rulings).part_of_page(events);
                Ok(json!({ "markup": part.markup, "data": part.data }))
            }
            Question::Seeds { run, seeds } => {
                let Run { scenario, runner, .. } = self.at(run)?;
                swept(scenario, runner.as_ref(), seeds)
            }
            Question::Step { run, time } => {
                Ok(last_step(self.at(run)?.opened.session.as_mut(), SimTime(time * 1000 + 999)).unwrap_or_default())
            }
            Question::State { run, node, time } => {
                let session = &mut self.at(run)?.opened.session;
                let (at, node) =
                    (session.trace().at_time(SimTime(time * 1000 + 999)), session.trace().cluster().ids().nth(node));
                let state = at.zip(node).and_then(|(at, node)| session.state(at, node));
                Ok(match state.as_ref().map(Tree::content) {
                    Some(Tree::Struct(_, fields)) => {
                        fields.iter().map(|(name, value)| format!("{name}: {value}")).collect()
                    }
                    other => other.into_iter().map(Tree::to_string).collect(),
                })
            }
            #[cfg(feature = "programs")]
            Question::Prove { program, number, with_hint } => {
                let registry = self.registry(Some(&program))?;
                self.folder.as_ref().ok_or("there is no folder")?.prove(&registry, number, with_hint).map(Value::from)
            }
            #[cfg(feature = "programs")]
            Question::Folder { files, python, given } => {
                Ok(self.folder.insert(Folder::open(files)?).outline(&python, &given))
            }
            #[cfg(feature = "programs")]
            Question::Test { program, number, is_explained, accepts } => {
                let program = self.program(&program)?.clone();
                let (answer, has_failed) = self.folder.as_mut().ok_or("there is no folder")?.take(
                    &program,
                    number,
                    is_explained,
                    accepts,
                )?;
                // As in the terminal, the program then starts anew: one that has hung too often is not asked again.
                self.program.take_if(|_| has_failed);
                Ok(answer)
            }
        }
    }

    fn at(&mut self, run: usize) -> Result<&mut Run, String> {
        self.runs.get_mut(run).and_then(Option::as_mut).ok_or_else(|| "this run is not available any more".to_owned())
    }

    /// Returns the built-in protocols, or only those of the program: a misspelt class must not run a built-in protocol.
    fn registry(&mut self, program: Option<&str>) -> Result<Registry, String> {
        let Some(name) = program else { return Ok(Registry::standard()) };
        #[cfg(feature = "programs")]
        return Ok(Registry::empty().with_program(self.program(name)?));
        #[cfg(not(feature = "programs"))]
        Err(format!("this simulator cannot run {name}"))
    }

    #[cfg(feature = "programs")]
    fn program(&mut self, name: &str) -> Result<&Program, String> {
        let program = self.program.take().map_or_else(|| crate::program::start(name), Ok)?;
        Ok(self.program.insert(program))
    }

    fn run(&mut self, wanted: Wanted) -> Result<Value, String> {
        let scenario = Scenario::parse(&wanted.name, &wanted.text, wanted.variant.as_deref());
        let mut scenario = scenario.map_err(|mistake| mistake.render(false))?.without_outdated_texts();
        if let Some(seed) = wanted.seed {
            scenario.set_seed(seed);
        }
        let (mut deeds, mut done) = (wanted.deeds, None);
        if let Some((run, time, does)) = &wanted.now {
            let from = self.at(*run)?;
            let (text, at) = deed(from.opened.session.trace(), from.scenario.plan.until, *time, does)?;
            done = at;
            deeds.push(text);
        }
        let length = SimSpan(scenario.plan.until.0);
        let mut heading = String::new();
        let given_labels: Vec<_> = scenario.plan.rules.iter().map(|rule| rule.label.clone()).collect();
        if !deeds.is_empty() {
            let changes: Vec<String> = deeds.iter().flat_map(|deed| deed.lines()).map(str::to_owned).collect();
            scenario = scenario.with_faults(&changes).map_err(|mistake| mistake.render(false))?;
            heading = format!("{BRANCH_HEADING}{}\n", wanted.name.escape_debug());
        }
        let registry = self.registry(wanted.program.as_deref())?;
        let runner = registry.prepare(&scenario).map_err(|mistake| mistake.render(false))?;
        let (seed, lines) = (scenario.plan.seed, || Lines::Digest(Digest::default()));
        let opened = runner.open(seed, lines(), &mut |_, _| true);
        let failure = opened.as_ref().err().filter(|_| wanted.shows_failure).map(ToString::to_string);
        let opened = if failure.is_some() { runner.open_to_panic(seed, lines(), &mut |_, _| true) } else { opened };
        let mut opened = opened.map_err(|failure| failure.to_string())?;
        if let Some(why) = unfinished_run(&scenario, Some(&*runner), &opened) {
            return Err(why);
        }

        let end = opened.session.end();
        Repeatable { scenario: &scenario, runner: &*runner, seed }.finish_shown(&mut opened);
        let rulings: Vec<(Ruling, _)> =
            scenario.expect.iter().map(|expectation| opened.judge.ruling(&expectation.claim, end)).collect();
        let film = Film::new(Filmed {
            scenario: &scenario,
            opened: &mut opened,
            rulings: &rulings,
            judge: None,
            explained: false,
            from: SimTime::ZERO,
        });
        let effects = opened.session.trace().facts().filter(|(.., fact)| matches!(fact, Fact::Effect { .. })).count();
        let mut by_hand = scenario.plan.rules.iter().zip(0..).filter(|(rule, _)| !given_labels.contains(&rule.label));
        let has_idle_deed =
            by_hand.any(|(_, id)| opened.session.whole_simulation().is_none_or(|it| it.applied(id) == 0));
        let answer = json!({
            "hasIdleDeed": has_idle_deed,
            "run": self.runs.len(),
            "film": film,
            "text": wanted.text,
            "written": heading + &scenario.written(),
            "later": later_end(opened.session.as_mut(), length).map(|end| end.to_string()),
            "variants": scenario.variants,
            "deeds": deeds,
            "done": done,
            "effects": effects,
            "failure": failure,
            "isScheduled": scenario.plan.schedule.is_some(),
        });
        if let Some(old) = self.runs.len().checked_sub(KEPT) {
            self.runs[old] = None;
        }
        self.runs.push(Some(Run { scenario, runner, opened }));
        Ok(answer)
    }
}

/// Returns the last event up to a time that has a line of code. A fact comes first, because the story tells it.
fn last_step(session: &mut dyn Session, time: SimTime) -> Option<Value> {
    let trace = session.trace();
    let last = trace.at_time(time)?.0;
    let mut events: Vec<EventId> = (last.saturating_sub(STEP_DISTANCE)..=last).map(EventId).collect();
    events.sort_by_key(|event| (trace.record(*event).time(), trace.fact(*event).is_some()));
    events.into_iter().rev().find_map(|event| {
        let located = session.simulation(event)?.locate(event)?;
        let places = &located.places;
        let at = places.fails.as_ref().or(located.made_at().first()).or(places.begins.as_ref())?;
        let words = event_text(session.trace(), event);
        Some(json!({ "file": at.file, "line": at.line, "handler": places.handler, "words": words }))
    })
}

/// Returns the result of a sweep: see `Swept` in `web/page/seeds.js`.
fn swept(scenario: &Scenario, runner: &dyn Runner, seeds: u32) -> Result<Value, String> {
    let runner = &*runner.checking_copies(0);
    let mut tally = Tally::default();
    let swept = sweep_in_order((scenario, runner, &mut tally), 0..seeds.into(), &|seed| counted(seed as u32, seeds));
    let swept = swept.map_err(|trouble| match trouble {
        Trouble::Failed(failure) => failure.to_string(),
        Trouble::Endless(..) | Trouble::Unwritten(_) => "a run would never end".to_owned(),
    })?;

    let is_required = scenario.expect.iter().any(|it| !scenario.is_plot(&it.claim));
    let (how, lack) = match swept.scorecard().conclude() {
        Conclusion::Broken => ("broken", None),
        Conclusion::NotJudged(why) => ("unjudged", Some(format!("Not judged: {why}"))),
        Conclusion::Held => (if is_required { "held" } else { "note" }, None),
    };
    let checked = format!("Checked: {}", swept.checked((scenario, runner), 0));
    let plot = tally.missed_plot().map(|how_often| format!("The plot was {how_often}"));
    let notes: Vec<String> = lack.into_iter().chain([checked]).chain(swept.planned_failures()).chain(plot).collect();
    let failures: Vec<_> = swept.failed().chain(swept.stopped()).map(|it| (it.seed, &it.what)).collect();
    Ok(json!({ "how": how, "counts": swept.counts(), "notes": notes, "failures": failures }))
}
