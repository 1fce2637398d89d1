//! The node type of all programs: its handlers ask the program, or run the built-in client.

use crate::answer::{Answer, Fault, Step, badge_of};
use crate::client::Client;
use crate::data::Data;
use crate::inquiry::AnsweredStep;
use crate::json::Line;
use crate::live::{LiveStep, Pace};
use crate::original::Original;
use crate::origins::places_of;
use crate::owned_question::OwnedQuestion;
use crate::question::{Input, Question, write_fields};
use crate::record::Record;
use crate::settings::Config;
use crate::shared::Shared;
use crate::state::{Place, ProgramState};
use crate::text::printable;
use pessimist_node::{
    Badge, ClockReading, Cluster, ConditionFunction, Ctx, FieldValue, Node, NodeId, Operation, ProgramFailure,
    StepPlaces, checks_copies, fingerprint, locator_of, reserve_effects, step_keeper,
};
use serde::{Serialize, Serializer};
use std::sync::{Arc, OnceLock};

/// Maximum number of random choices in one step: our choice. Each of them costs a round trip.
const MOST_CHOICES: usize = 1000;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProgramNode {
    state: State,
    context: Shared<Context>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum State {
    Program(ProgramState, Badge),
    Client(Client),
}

/// The part of each question that is the same for all nodes of a run.
pub struct Context {
    pub config: Config,
    /// The fields `protocol`, `nodes` and `settings` as JSON, and their fingerprint.
    pub fields: String,
    pub print: u128,
}

impl Context {
    pub fn new(config: &Config, cluster: &Cluster) -> Context {
        let mut line = Line { text: String::from("\"protocol\":"), cluster };
        line.quoted(config.protocol().name).field("nodes").raw("{");
        for group in cluster.groups() {
            let members: Vec<Data> = group.members.iter().copied().map(Data::Node).collect();
            line.field(&group.name).list(&mut members.iter());
        }
        write_fields(line.raw("}").field("settings"), config.settings.fields());
        Context { config: config.clone(), print: fingerprint(&line.text), fields: line.text }
    }

    fn question<'a, 'c: 'a>(
        self: &'a Arc<Self>,
        ctx: &Ctx<'c, ProgramNode>,
        state: Option<&'a Record>,
        input: Input<'a>,
    ) -> Question<'a> {
        Question {
            context: self,
            cluster: ctx.cluster(),
            me: ctx.me(),
            state,
            input,
            chosen: Vec::new(),
            clock: None,
            lane: 0,
            object: None,
        }
    }

    /// Carries out a step, requests its effects, and returns the new state. A boot has no state before it.
    fn step(self: &Arc<Self>, ctx: &mut Ctx<ProgramNode>, before: Option<&ProgramState>, input: Input<'_>) -> State {
        let (step, state) = match before {
            Some(before) if before.pace.is_live() => self.step_in_process(ctx, before, input),
            _ => self.step_on_copy(ctx, before, input),
        };
        reserve_effects(ctx, step.effects.len());
        step.effects.iter().for_each(|effect| ctx.effect(effect.clone()));
        State::Program(state, step.badge.clone())
    }

    fn step_on_copy(
        self: &Arc<Self>,
        ctx: &mut Ctx<ProgramNode>,
        before: Option<&ProgramState>,
        input: Input<'_>,
    ) -> (Arc<Step>, ProgramState) {
        let steps = &self.config.program.0;
        let mut question = self.question(ctx, before.map(ProgramState::record), input);
        let answer = complete(ctx, &mut question, &mut |question| steps.answer(question));
        self.show_step(ctx, &question, &answer);
        let step = self.result(&question, answer);

        let mut state = ProgramState::from_record(step.state.clone());
        if steps.declaration.has_objects {
            state.pace = before.map_or(Pace::default(), |it| it.pace).after_step(question.state, &step.state);
            let at_boot = (before.is_none() && checks_copies(ctx)).then(Original::default);
            if let Some(original) = before.map_or(&at_boot, |it| &it.original) {
                state.original = original.follow(&question, &step).unwrap_or_else(|it| self.fail(&question, &it));
            }
        }
        (step, state)
    }

    fn step_in_process(
        self: &Arc<Self>,
        ctx: &mut Ctx<ProgramNode>,
        before: &ProgramState,
        input: Input<'_>,
    ) -> (Arc<Step>, ProgramState) {
        let steps = &self.config.program.0;
        let (pickle, history) = match &before.place {
            Place::Simulator(pickle) => (Some(pickle), None),
            Place::Process(history, _) => (None, Some(history)),
        };
        let mut question = self.question(ctx, pickle, input);
        let mut live = LiveStep::new(steps, history);
        let mut answer = complete(ctx, &mut question, &mut |question| live.answer(question));

        // Only a step on a copy can be followed, or saved for a debugger.
        let has_failed = matches!(answer, Answer::Failed(_)) && !live.is_lost;
        if has_failed || locator_of(ctx).is_some() || step_keeper(ctx).is_some() {
            question.state = Some(before.record());
            let on_copy = steps.answer(&question);
            self.show_step(ctx, &question, &on_copy);
            if matches!(on_copy, Answer::Failed(_)) {
                answer = on_copy;
            }
        }

        let step = self.result(&question, answer);
        let place = Place::Process(live.after.expect("the step has reached its end"), OnceLock::new());
        (step, ProgramState { place, pace: before.pace.after_live_step(), original: None })
    }

    /// Hands a step to the locator, if the run is repeated to look into its steps.
    fn show_step(&self, ctx: &mut Ctx<ProgramNode>, question: &Question<'_>, answer: &Answer) {
        if let Some(locator) = locator_of(ctx) {
            locator.answer(places_of(&self.config.program, question));
        } else if let Some(keeper) = step_keeper(ctx) {
            keeper.keep(Arc::new(AnsweredStep { question: OwnedQuestion::new(question, 0), answer: answer.clone() }));
        }
    }

    /// Returns the result in a [complete] answer, or ends the run.
    fn result(&self, question: &Question<'_>, answer: Answer) -> Arc<Step> {
        match answer {
            Answer::Done(step) => step,
            Answer::Failed(fault) => self.fail(question, self.with_line(question, &fault).as_ref().unwrap_or(&fault)),
            Answer::Choose(_) | Answer::Clock => unreachable!("all requests were served"),
        }
    }

    /// Returns the fault of a refused effect with the line that has requested it, if the program names that.
    fn with_line(&self, question: &Question<'_>, fault: &Fault) -> Option<Fault> {
        let (position, quote) = fault.effect.as_ref()?;
        let places = places_of(&self.config.program, question);
        let line = places.effects.get(*position)?.first()?;

        let file = places.files.iter().find(|(file, _)| *file == line.file).and_then(|(_, text)| text.as_ref().ok());
        let code = file.and_then(|text| text.lines().nth(line.line as usize - 1)).map_or(quote.as_str(), str::trim);
        let text = fault.text.replacen(quote, &format!("{line}  {code}"), 1);
        Some(Fault { text, place: Some(line.to_string()), effect: None })
    }

    /// Ends the run, as a panic of a protocol in Rust does.
    pub fn fail(&self, question: &Question<'_>, fault: &Fault) -> ! {
        let text = format!("{}\n  {}", question.describe(), printable(&fault.text));
        ProgramFailure { program: self.config.program.name().to_owned(), text, place: fault.place.clone() }.raise()
    }
}

/// Asks until the program has all the choices and the clock that it needs, and adds these to the question.
fn complete(
    ctx: &mut Ctx<ProgramNode>,
    question: &mut Question<'_>,
    ask: &mut impl FnMut(&Question<'_>) -> Answer,
) -> Answer {
    loop {
        match ask(question) {
            Answer::Choose(_) if question.chosen.len() == MOST_CHOICES => {
                return Answer::failed(format!(
                    "expected at most {MOST_CHOICES} random choices in one step, found more"
                ));
            }
            Answer::Choose(bound) => question.chosen.push(ctx.choose(bound)),
            Answer::Clock => {
                let (wall, (_, latest)) = (ctx.now(), ctx.now_interval());
                let (error, uptime) = (latest.since(wall), ctx.uptime());
                question.clock = Some(ClockReading { wall, error, uptime, ..ClockReading::default() });
            }
            answer => return answer,
        }
    }
}

/// Says that a step has no place in the program, if that is asked.
fn locate_client(ctx: &mut Ctx<ProgramNode>) {
    if let Some(locator) = locator_of(ctx) {
        locator.answer(StepPlaces { missing: Some("this client is built in".to_owned()), ..StepPlaces::default() });
    }
}

impl ProgramNode {
    /// Returns the state, unless this is a built-in client.
    pub fn record(&self) -> Option<&Record> {
        if let State::Program(state, _) = &self.state { Some(state.record()) } else { None }
    }

    pub fn context(&self) -> &Arc<Context> {
        &self.context.0
    }
}

impl Node for ProgramNode {
    type Config = Config;
    type Msg = Record;
    type Timer = Record;
    type Disk = Record;

    fn boot(ctx: &mut Ctx<Self>, config: &Config, disk: &Record) -> Self {
        let context = Arc::new(Context::new(config, ctx.cluster()));
        let state = match config.protocol().runs_in(&ctx.cluster().group_of(ctx.me()).name) {
            true => context.step(ctx, None, Input::Boot(disk)),
            false => {
                locate_client(ctx);
                State::Client(Client::default())
            }
        };
        ProgramNode { state, context: Shared(context) }
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, message: Record) {
        let (context, input) = (&self.context.0, Input::Message(from, &message));
        match &mut self.state {
            State::Program(state, _) => self.state = context.step(ctx, Some(state), input),
            State::Client(client) => {
                locate_client(ctx);
                if let Err(text) = client.on_message(ctx, &context.config, from, &message) {
                    context.fail(&context.question(ctx, None, input), &Fault::new(text));
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, timer: Record) {
        match &mut self.state {
            State::Program(state, _) => self.state = self.context.0.step(ctx, Some(state), Input::Timer(&timer)),
            State::Client(client) => {
                locate_client(ctx);
                client.on_timer(ctx, &self.context.0.config, &timer)
            }
        }
    }

    fn on_request(&mut self, ctx: &mut Ctx<Self>, operation: Operation) {
        match &mut self.state {
            State::Program(state, _) => {
                self.state = self.context.0.step(ctx, Some(state), Input::Operation(&operation))
            }
            State::Client(client) => {
                locate_client(ctx);
                client.on_operation(ctx, &self.context.0.config, &operation)
            }
        }
    }

    fn conditions(config: &Config) -> Vec<ConditionFunction<Self>> {
        config.program.0.declaration.conditions.iter().map(|declared| declared.function(config)).collect()
    }

    fn prints_notes(_: &Config) -> bool {
        true
    }

    fn contacts<'a>(config: &Config, cluster: &'a Cluster) -> Result<&'a [NodeId], &'static str> {
        let protocol = config.protocol();
        let has_clients = cluster.groups().iter().any(|group| !protocol.runs_in(&group.name));
        if has_clients { Ok(protocol.servers(cluster)) } else { Err("it has no built-in clients") }
    }

    fn with_field(&self, name: &str, value: FieldValue<&Self>) -> Option<Self> {
        let (value, has_role) = match value {
            FieldValue::AsIn(other) => (FieldValue::AsIn(other.record()?), if name == "role" { other } else { self }),
            FieldValue::Number(number) => (FieldValue::Number(number), self),
        };
        let state = self.record()?.with_field(name, value)?;
        let badge = badge_of(has_role.badge().role, state.field("term"));
        Some(ProgramNode {
            state: State::Program(ProgramState::from_record(state), badge),
            context: self.context.clone(),
        })
    }

    fn badge(&self) -> Badge {
        match &self.state {
            State::Program(_, badge) => badge.clone(),
            State::Client(_) => Badge::role("client"),
        }
    }
}

impl Serialize for ProgramNode {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.state {
            State::Program(state, _) => state.record().serialize(serializer),
            State::Client(client) => client.serialize(serializer),
        }
    }
}
