//! The requests that the page can send.

use pessimist::check::{self, Ruling};
use pessimist::node::{EventId, Fact, SimTime};
use pessimist::program::Program;
use pessimist::report::{Film, Filmed, unfinished_run};
use pessimist::scenario::{RecordedRun, Registry, Runner, Scenario};
use pessimist::trace::{DiagramPart, Digest, Exported, Lines, MOST_DRAWN, describe};
use serde::Deserialize;
use serde_json::{Value, json};

/// Maximum number of runs that are kept, so that they can be explained and continued.
const KEPT: usize = 8;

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
    /// Explains why an event of a run happened.
    Why { run: usize, event: u32 },
    /// Answers a question about many runs.
    Judge { run: usize, question: usize },
    /// Draws the space-time diagram of a run.
    Diagram { run: usize },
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
    /// The faults that the user has injected so far, as entries of the scenario's faults.
    #[serde(default)]
    deeds: Vec<String>,
    /// The fault to inject now: the run, the time in microseconds, and the fault in the notation of scenarios.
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
    /// The worker's code, after the first run has started it. A worker never changes its code.
    program: Option<Program>,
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
            Question::Why { run, event } => {
                let session = &mut self.at(run)?.opened.session;
                let steps =
                    if (event as usize) < session.trace().len() { session.why(EventId(event)) } else { Vec::new() };
                let trace = session.trace();
                let told = |step: &pessimist::explain::CausalStep| {
                    json!([step.event.0, trace.record(step.event).time().0 / 1000, step.words, step.note])
                };
                Ok(steps.iter().map(told).collect())
            }
            Question::Judge { run, question } => {
                let run = self.at(run)?;
                let moment = run.opened.session.moments().get(question).ok_or("there is no such question")?;
                let question = &run.scenario.questions[moment.question];
                let check::Question::Judge { seeds, .. } = question else { return Ok(Value::Null) };
                let judge = |seed| {
                    // A worker has one thread, so the seeds run in order.
                    counted(seed as u32, *seeds);
                    run.runner.judge(seed).ok()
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
                let part = DiagramPart::new(&Exported {
                    trace,
                    name: scenario.name.clone(),
                    title: scenario.title.clone(),
                    caption: Vec::new(),
                    from: SimTime::ZERO,
                    end: opened.session.end(),
                });
                Ok(json!({ "markup": part.markup, "data": part.data }))
            }
        }
    }

    fn at(&mut self, run: usize) -> Result<&mut Run, String> {
        self.runs.get_mut(run).and_then(Option::as_mut).ok_or_else(|| "this run is not available any more".to_owned())
    }

    /// Returns the built-in protocols, or only those of the program: a misspelt class must not run a built-in protocol.
    fn registry(&mut self, program: Option<&str>) -> Result<Registry, String> {
        let Some(name) = program else { return Ok(Registry::standard()) };
        let program = match &self.program {
            Some(program) => program,
            None => self.program.insert(crate::program::start(name)?),
        };
        Ok(Registry::empty().with_program(program))
    }

    fn run(&mut self, wanted: Wanted) -> Result<Value, String> {
        let scenario = Scenario::parse(&wanted.name, &wanted.text, wanted.variant.as_deref());
        let mut scenario = scenario.map_err(|mistake| mistake.render(false))?;
        if let Some(seed) = wanted.seed {
            scenario.set_seed(seed);
        }
        let (mut deeds, mut done) = (wanted.deeds, None);
        if let Some((run, time, does)) = &wanted.now {
            let trace = self.at(*run)?.opened.session.trace();
            let after = trace.at_time(SimTime(time * 1000 + 999)).unwrap_or(EventId(0));
            let expect = describe(trace, after);
            done = trace.get(after).map(|record| record.time().0 / 1000);
            deeds.push(format!("(after: (event: {}, expect: {expect:?}), do: {does})", after.0));
        }
        if !deeds.is_empty() {
            scenario = scenario.with_faults(&deeds).map_err(|mistake| mistake.render(false))?;
        }
        let registry = self.registry(wanted.program.as_deref())?;
        let runner = registry.prepare(&scenario).map_err(|mistake| mistake.render(false))?;
        let opened = runner.open(scenario.plan.seed, Lines::Digest(Digest::default()), &mut |_, _| true);
        let mut opened = opened.map_err(|failure| failure.to_string())?;
        if let Some(why) = unfinished_run(&scenario, Some(&*runner), &opened) {
            return Err(why);
        }
        let end = opened.session.end();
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
        let answer = json!({
            "run": self.runs.len(),
            "film": film,
            "text": wanted.text,
            "written": scenario.written(),
            "variants": scenario.variants,
            "deeds": deeds,
            "done": done,
            "effects": effects,
        });
        if let Some(old) = self.runs.len().checked_sub(KEPT) {
            self.runs[old] = None;
        }
        self.runs.push(Some(Run { scenario, runner, opened }));
        Ok(answer)
    }
}
