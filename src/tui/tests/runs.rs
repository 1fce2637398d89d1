//! Runs for the debugger's tests.

use crate::model::Model;
use crate::pane::Pane;
use crate::show::Mark;
use crate::{Edit, Future, Futures, Question, Running, Show, Task};
use pessimist_kernel::Plan;
use pessimist_node::{Cluster, Ctx, EventId, Fact, LocalSpan, Node, NodeId, SimTime, node_value};
use pessimist_scenario::{RecordedRun, Run, Scenario, library};
use pessimist_trace::{EventKind, Lines, Trace};
use std::cell::RefCell;
use std::sync::Arc;

const LEADER_CRASH: &str = include_str!("../../../tests/data/leader-crash.ron");

pub fn run(text: &str) -> (Scenario, RecordedRun) {
    let scenario = Scenario::parse("test.ron", text, None).unwrap_or_else(|error| panic!("{error}"));
    let runner = pessimist_registry::standard().prepare(&scenario).unwrap_or_else(|error| panic!("{error}"));
    let opened = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap();
    (scenario, opened)
}

/// Opens a built-in scenario as the command `view` does.
pub fn lesson(name: &str, variant: Option<&str>) -> Model<'static> {
    let text = library::find(name).unwrap();
    let scenario = Scenario::parse(name, text, variant).unwrap();
    let runner = pessimist_registry::standard().prepare(&scenario).unwrap();
    let opened = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap();
    let show = Future::new(&scenario, opened, Some(&*runner), true).into_show(&scenario);
    Model::open(Show { futures: Some(Box::new(Repeat(scenario.written()))), ..show }, Pane::Picture)
}

/// Returns the show of a scenario's run, without questions.
pub fn show(name: &str, text: &str) -> Show<'static> {
    let (scenario, opened) = run(text);
    Show {
        title: scenario.title,
        look: scenario.look.unwrap_or_default(),
        seed: Some(scenario.plan.seed),
        source: text.to_owned(),
        command_run: format!("pessimist run {name}"),
        command_view: format!("pessimist view {name} --seed {}", scenario.plan.seed),
        ..Show::from_session(opened.session, name)
    }
}

thread_local! {
    /// The names of the stored branches.
    pub static KEPT: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
    /// The change of the watched file: a new seed or an error.
    pub static CHANGED: RefCell<Option<Result<u64, String>>> = const { RefCell::new(None) };
}

/// Runs a scenario again with the user's edits.
struct Repeat(String);

impl Futures for Repeat {
    fn running(&self, edits: &[Edit]) -> Result<Running, String> {
        let mut scenario = Scenario::parse("test.ron", &self.0, None).map_err(|mistake| mistake.to_string())?;
        for entry in edits.iter().flat_map(|edit| &edit.entries) {
            let with = scenario.with_entries(entry.list, std::slice::from_ref(&entry.text));
            scenario = with.map_err(|mistake| mistake.to_string())?;
        }
        let runner = pessimist_registry::standard().prepare(&scenario).map_err(|mistake| mistake.to_string())?;
        let opened = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true);
        let future = Future::new(&scenario, opened.map_err(|failure| failure.to_string())?, None, false);
        Ok(Box::new(|_| Ok(future)))
    }

    fn saving(&self, edits: &[Edit], path: &str) -> Result<Task<Result<String, String>>, String> {
        let message = format!("saved {path} with {} edits", edits.len());
        Ok(Box::new(|_| Ok(message)))
    }

    fn keep(&self, _: &[Edit], name: &str) -> Result<String, String> {
        KEPT.with(|kept| kept.borrow_mut().push(name.to_owned()));
        Ok(name.to_owned())
    }

    fn kept_before(&self) -> Vec<(String, String)> {
        KEPT.with_borrow(|kept| kept.iter().map(|name| (name.clone(), format!("pessimist view {name}"))).collect())
    }

    fn discard(&self, file: &str) {
        KEPT.with_borrow_mut(|kept| kept.retain(|name| name != file));
    }

    fn watches(&self) -> bool {
        true
    }

    fn reloading(&mut self) -> Option<Result<Running, String>> {
        let seed = match CHANGED.with(|changed| changed.borrow_mut().take())? {
            Ok(seed) => seed,
            Err(mistake) => return Some(Err(mistake)),
        };
        self.0 = self.0.replace("seed: 42", &format!("seed: {seed}"));
        Some(self.running(&[]))
    }
}

/// Returns the show of a run that the user can change.
pub fn with_hands(name: &str, text: &str) -> Show<'static> {
    Show { futures: Some(Box::new(Repeat(text.to_owned()))), ..show(name, text) }
}

/// Returns the run in which the leader crashes; the user can change it.
pub fn at_hand() -> Show<'static> {
    with_hands("raft/leader-crash", LEADER_CRASH)
}

pub fn leader_crash() -> Show<'static> {
    show("raft/leader-crash", LEADER_CRASH)
}

/// Returns the same run, followed by a long time with only heartbeats.
pub fn long() -> Show<'static> {
    show("raft/long", &LEADER_CRASH.replace("until: \"3s\"", "until: \"60s\""))
}

/// Returns the same run with a question right after the crash, before its effects are visible.
pub fn with_question() -> Show<'static> {
    let mut show = leader_crash();
    let before = show.session.moments()[0].before;
    show.questions.push(question("Who leads next?", before));
    show
}

pub fn question(text: &str, before: EventId) -> Question {
    Question {
        topic: crate::Topic::Lesson,
        text: text.to_owned(),
        options: ["n1", "n2", "n3", "n5"].map(str::to_owned).to_vec(),
        answer: Some(crate::CorrectAnswer::ThisRun("n2".to_owned())),
        because: "The server whose random timeout expired first. No earlier event tells you which.".to_owned(),
        before,
        shown: None,
    }
}

/// Events of a run that tests use. They are found by their content, because their numbers change whenever Raft changes.
pub struct Landmarks {
    /// The first request for a vote. The next events are the requests to the other servers.
    pub asks: EventId,
    /// The first leader is elected.
    pub leads: EventId,
    /// The first fault of a node.
    pub crash: EventId,
}

pub fn landmarks(trace: &Trace) -> Landmarks {
    let find = |is: &dyn Fn(EventId) -> bool| trace.ids().find(|&id| is(id)).unwrap();
    Landmarks {
        asks: find(&|id| trace.record(id).kind() == EventKind::Send && trace.name(id) == "RequestVote"),
        leads: find(&|id| matches!(trace.fact(id), Some(Fact::BecameLeader { .. }))),
        crash: find(&|id| trace.fault(id).is_some_and(|record| record.fault.node().is_some())),
    }
}

/// Returns a run of five servers and a client with a partition, a pause and lost messages.
pub fn troubles() -> Show<'static> {
    let mut show = show("raft/troubles", TROUBLES);
    let at = |id| Mark {
        event: EventId(id),
        property: pessimist_check::Property::ElectionSafety,
        headline: "ElectionSafety".to_owned(),
        lines: vec!["property  at most one leader a term".to_owned(), "seen      n1 and n3 in term 1".to_owned()],
    };
    show.violations = vec![at(150)];
    show
}

/// Returns the same run with a partition whose sides alternate in the cluster's order.
pub fn mixed_sides() -> Show<'static> {
    let mixed = r#"[["n1", "n4"], ["n2", "n3", "n5"]]"#;
    show("raft/mixed", &TROUBLES.replace(r#"[["n1", "n2"], ["n3", "n4", "n5"]]"#, mixed))
}

const TROUBLES: &str = r#"Scenario(
  title: "Troubles",
  protocol: Raft(heartbeat: "50ms", election: ("150ms", "300ms")),
  cluster: {"replica": ["n1", "n2", "n3", "n4", "n5"], "client": ["c1"]},
  network: (delay: Uniform("1ms", "30ms"), loss: 0.05),
  workload: [(every: "20ms", by: "c1", op: Put("x", Fresh), timeout: "100ms")],
  faults: [
    (at: "500ms", lasting: "400ms", do: Partition([["n1", "n2"], ["n3", "n4", "n5"]])),
    (at: "1s", lasting: "300ms", do: Pause("n2")),
  ],
  until: "2s", seed: 3,
)"#;

/// Returns a run of three events, in which three servers start.
pub fn tiny() -> Show<'static> {
    let text = r#"Scenario(title: "Tiny", protocol: Raft(), cluster: {"replica": ["a", "b", "c"]}, until: "1ms")"#;
    show("start/tiny", text)
}

/// Returns a run of two nodes whose messages and timers have neither a name nor content.
pub fn nameless() -> Show<'static> {
    let mut plan = Plan::new(Cluster::new([("node", vec!["a", "b"])]).unwrap());
    plan.until = SimTime(1_000_000_000);
    let run = Run::<Nameless>::new(Arc::new(plan), &(), Lines::None);
    Show { session: Box::new(run.unwrap()), ..tiny() }
}

node_value! {
    pub struct Nameless {}
}

impl Node for Nameless {
    type Config = ();
    type Msg = ();
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        ctx.set_timer((), LocalSpan::millis(100));
        Nameless {}
    }

    fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, (): ()) {}

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, (): ()) {
        ctx.others().for_each(|other| ctx.send(other, ()));
    }
}

node_value! {
    pub struct Failing {}
}

impl Node for Failing {
    type Config = ();
    type Msg = ();
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        ctx.send(ctx.me(), ());
        Failing {}
    }

    fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, (): ()) {
        panic!("no such entry");
    }
}

/// Returns a run that ends at e2, because a handler panics.
pub fn failing() -> Show<'static> {
    let text = r#"Scenario(title: "Failing", protocol: Failing(), cluster: {"replica": ["n1"]}, until: "1s")"#;
    let scenario = Scenario::parse("failing.ron", text, None).unwrap();
    let runner = pessimist_scenario::Registry::empty().with::<Failing>("Failing").prepare(&scenario).unwrap();
    Show::from_session(runner.open_to_panic(0, Lines::None, &mut |_, _| true).unwrap().session, "failing.ron")
}

/// Returns a run of two nodes whose only timer is a struct without content.
pub fn two_generals() -> Show<'static> {
    show("start/two-generals", include_str!("../../../scenarios/start/two-generals.ron"))
}

/// Returns a run with more servers than lanes that fit on a screen.
pub fn crowd() -> Show<'static> {
    let names: Vec<String> = (1..=30).map(|n| format!("\"server-{n}\"")).collect();
    let text = format!(
        r#"Scenario(title: "Crowd", protocol: Raft(), cluster: {{"replica": [{}]}}, until: "600ms", seed: 5)"#,
        names.join(", ")
    );
    show("raft/crowd", &text)
}

/// Returns a run of five lock servers, one of which has a clock that jumps.
pub fn redlock() -> Show<'static> {
    show("time/redlock", include_str!("../../../scenarios/time/redlock.ron"))
}

/// Returns the log of another system.
pub fn log() -> Show<'static> {
    let text = "x\na {\"a\":1}\ny\nb {\"b\":1}\nz\nb {\"a\":1,\"b\":2}\nw\nc {\"c\":1}\nv\na {\"a\":2}\n";
    let log = pessimist_import::vector_log::ForeignLog::parse(text, None).unwrap();
    let session = Box::new(pessimist_import::vector_log::LogSession::new(&log).unwrap());
    Show { session, seed: None, name: "other.log".to_owned(), title: String::new(), look: String::new(), ..tiny() }
}
