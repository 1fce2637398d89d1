//! The lines of an event, and the pane with the code.

use super::{frame, go_to, keys, runs, sized};
use crate::code::{ReadSource, SourceFile, listing};
use crate::model::Model;
use crate::pane::Pane;
use crate::{Future, Lesson, Show};
use pessimist_node::{Ctx, Effect, EventId, Fact, Node, NodeId, SourceLine, StepPlaces, node_value};
use pessimist_scenario::{LinePart, Origin, RecordedRun, Registry, Scenario, library};
use pessimist_trace::{EventKind, Lines};
use std::path::Path;
use std::sync::Arc;

node_value! {
    /// Each message and fact contains the number of the line that makes it.
    pub struct Numbered { rounds: u32 }
    pub enum Msg { Early(u32), Late(u32), Dropped(u32) }
    /// Puts all effects aside, drops some, and passes the others on in another order.
    pub struct Shuffling(Numbered);
}

impl Node for Numbered {
    type Config = ();
    type Msg = Msg;
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        ctx.send(ctx.me(), Msg::Early(line!()));
        Numbered { rounds: 0 }
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, _: Msg) {
        self.rounds += 1;
        if self.rounds > 6 {
            return;
        }
        ctx.send(from, Msg::Dropped(line!()));
        ctx.send(from, Msg::Early(line!()));
        ctx.sync();
        ctx.observe(Fact::note(line!().to_string()));
        ctx.send(from, Msg::Late(line!()));
        ctx.sync();
        ctx.observe(Fact::note(line!().to_string()));
        ctx.send(from, Msg::Late(line!()));
    }
}

impl Node for Shuffling {
    type Config = ();
    type Msg = Msg;
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        Shuffling(ctx.with(|ctx| Numbered::boot(ctx, &(), &()), |ctx, effect| ctx.effect(effect.retyped())))
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: Msg) {
        let mut effects = Vec::new();
        ctx.with(|ctx| self.0.on_message(ctx, from, msg), |_, effect| effects.push(effect));
        effects.retain(|effect| !matches!(effect, Effect::Send { msg: Msg::Dropped(_), .. }));
        effects.sort_by_key(|effect| matches!(effect, Effect::Observe(_)));
        ctx.observe(Fact::note(line!().to_string()));
        effects.into_iter().for_each(|effect| ctx.effect(effect.retyped()));
    }
}

fn numbered(protocol: &str) -> (Scenario, RecordedRun) {
    let text =
        format!(r#"Scenario(title: "Lines", protocol: {protocol}(), cluster: {{"replica": ["n1"]}}, until: "1s")"#);
    let scenario = Scenario::parse("lines.ron", &text, None).unwrap();
    let registry = Registry::empty().with::<Numbered>("Numbered").with::<Shuffling>("Shuffling");
    let opened = registry.prepare(&scenario).unwrap().open(0, Lines::None, &mut |_, _| true).unwrap();
    (scenario, opened)
}

fn read_checkout() -> ReadSource {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    Arc::new(move |file| std::fs::read_to_string(root.join(file)).map_err(|error| error.to_string()))
}

#[test]
fn each_message_and_fact_knows_its_line_behind_syncs_and_wrappers() {
    for protocol in ["Numbered", "Shuffling"] {
        let mut session = numbered(protocol).1.session;
        let mut held = 0;
        for event in session.trace().ids() {
            let record = *session.trace().record(event);
            let content = match (record.kind(), session.trace().fact(event)) {
                (_, Some(fact)) => format!("{fact:?}"),
                (EventKind::Send, _) => session.message(event).unwrap().to_string(),
                _ => continue,
            };
            let located = session.simulation(event).unwrap().locate(event).unwrap();
            let line = content.replace(|letter: char| !letter.is_ascii_digit(), "");
            assert_eq!(located.made_at()[0].to_string(), format!("{}:{line}", file!()), "{protocol} {event}");
            held += usize::from(record.cause() != Some(located.handled));
        }
        assert!(held >= 24, "{protocol}: {held} events have waited for a sync");
    }
}

#[test]
fn the_lines_of_built_in_protocols_send_and_declare() {
    for name in ["raft/forgotten-vote", "time/redlock"] {
        let mut session = runs::run(library::find(name).unwrap()).1.session;
        for event in session.trace().ids().take(150) {
            let call = match session.trace().record(event).kind() {
                EventKind::Send => "send(",
                EventKind::Fact => "observe(",
                _ => continue,
            };
            let SourceLine { file, line } =
                session.simulation(event).unwrap().locate(event).unwrap().made_at()[0].clone();
            let text = read_checkout()(&file).unwrap();
            assert!(text.lines().nth(line as usize - 1).unwrap().contains(call), "{name} {event}: {file}:{line}");
        }
    }
}

fn opened(read: ReadSource) -> Model<'static> {
    let (scenario, opened) = numbered("Numbered");
    let show = Future::new(&scenario, opened, None, false).into_show(&scenario);
    sized(
        Model::open(Show { lesson: show.lesson.with_code(read, Some(Origin::Crate)), ..show }, Pane::Code),
        (80, 24),
    )
}

#[test]
fn the_pane_shows_the_step_that_has_requested_a_held_fact() {
    let mut model = opened(read_checkout());
    let (fact, ..) = model.trace().facts().next().unwrap();
    go_to(&mut model, &fact.to_string());
    let shown = frame(&model);
    for part in ["in the step e2 ", "rounds: 0 → 1", "on_message, src/tui/tests/code.rs:", "self.rounds += 1;"] {
        assert!(shown.contains(part), "expected {part:?} in:\n{shown}");
    }
    assert!(shown.lines().any(|line| line.starts_with(" ▶ ") && line.contains("ctx.observe(")), "{shown}");
    keys(&mut model, "]");
    assert_ne!(frame(&model), shown);
    keys(&mut model, "d");
    assert!(frame(&model).contains(&format!("n1 after {fact}")) && !frame(&model).contains("ctx."));
    keys(&mut model, "d:e2\n");
    assert!(frame(&model).contains("sent by boot, src/tui/tests/code.rs:"), "{}", frame(&model));
}

#[test]
fn a_step_without_effects_shows_its_handler() {
    let mut model = opened(read_checkout());
    let is_delivery = |id: &EventId| model.trace().record(*id).kind() == EventKind::Deliver;
    let last = model.trace().ids().rfind(is_delivery).unwrap();
    go_to(&mut model, &last.to_string());
    assert!(frame(&model).contains("if self.rounds > 6 {"), "{}", frame(&model));
}

#[test]
fn w_on_a_field_lists_its_writes_and_enter_goes_to_one() {
    let mut model = opened(read_checkout());
    keys(&mut model, ":e2\ndw");
    assert!(frame(&model).contains("n1.rounds: 1"), "{}", frame(&model));
    keys(&mut model, "\n");
    assert!(frame(&model).contains("n1.rounds: WRITE 2 of"), "{}", frame(&model));
    keys(&mut model, "j\n");
    assert!(model.cursor > EventId(2) && frame(&model).contains("rounds: 1 → 2"), "{}", frame(&model));
}

#[test]
fn a_search_for_a_line_in_rust_says_what_is_available() {
    let mut model = opened(read_checkout());
    keys(&mut model, "/lib.rs:3\n");
    assert!(frame(&model).contains("need a program in Python"), "{}", frame(&model));
}

#[test]
fn without_a_source_the_pane_shows_the_event_and_the_reason() {
    let shown = frame(&opened(Arc::new(|file| Err(format!("{file} has changed")))));
    assert!(shown.contains("n1 after e0") && shown.contains("No code: src/tui/tests/code.rs has changed"), "{shown}");
}

#[test]
fn a_panic_is_shown_at_its_line() {
    let lesson = Lesson::default().with_code(read_checkout(), Some(Origin::Crate));
    let mut model = Model::open(Show { lesson, ..runs::failing() }, Pane::Code);
    keys(&mut model, "G");
    let shown = frame(&model);
    assert!(shown.lines().any(|line| line.starts_with(" ▶ ") && line.contains("panic!(")), "{shown}");
}

/// Returns the listing of a step with one effect, each row as its mark, its number and its text.
fn listed(file: &str, text: &str, ran: &[u32], made_at: &[u32]) -> Vec<String> {
    let lines = |numbers: &[u32]| -> Vec<_> {
        numbers.iter().map(|&line| SourceLine { file: file.to_owned(), line }).collect()
    };
    let places = StepPlaces { ran: lines(ran), effects: vec![lines(made_at)], ..StepPlaces::default() };
    let rows = listing(&[SourceFile::new(file, text)], &places, &lines(made_at));
    let mark = |part| match part {
        LinePart::Selected => '!',
        LinePart::Leads => '>',
        LinePart::Ran => '+',
        LinePart::Skipped => '-',
        LinePart::Head | LinePart::Unknown => ' ',
    };
    rows.iter()
        .map(|row| format!("{}{} {}{}", mark(row.part), row.number.unwrap(), "|".repeat(row.depth), row.text.trim()))
        .collect()
}

#[test]
fn called_functions_follow_their_calls() {
    let text = r#"class Server(Node):
    def on_Ack(
        self, sender,
    ):
        """Counts.
def not_code():
        """
        if self.is_done:
            return
        # A comment.
        self.commit(self.stored())

    def stored(self):
        return 1

    def commit(self, index):
        if index < 0:
            return
        self.fact(
            "Committed",
        )
"#;
    let expected = [
        " 2 def on_Ack(self, sender):",
        "+8 if self.is_done:",
        "-9 return",
        ">11 self.commit(self.stored())",
        "+14 |return 1",
        "+17 |if index < 0:",
        "!19 |self.fact(\"Committed\")",
    ];
    assert_eq!(listed("main.py", text, &[8, 11, 14, 17, 19, 20, 19], &[19, 11]), expected);
    // A line that the file lacks is left out.
    assert_eq!(listed("main.py", text, &[], &[900]), [""; 0]);
}

#[test]
fn functions_are_found_in_each_language() {
    for (file, head, helper) in [
        ("main.mjs", "onAck(from) {", "commit() {"),
        ("Main.java", "void onAck(String from) {", "private void commit() {"),
        ("main.go", "func (s *Server) OnAck(from string) {", "func (s *Server) commit() {"),
        ("lib.rs", "pub fn on_ack(&mut self) {", "fn commit(&mut self) {"),
    ] {
        let text = format!(
            "outer {{\n  {head}\n    if (ok) {{\n      commit();\n    }}\n  }}\n  {helper}\n    fact();\n  }}\n}}"
        );
        let (head, helper) = (format!(" 2 {head}"), format!(" 7 |{helper}"));
        assert_eq!(
            listed(file, &text, &[], &[8, 4]),
            [&head, " 3 if (ok) {", ">4 commit();", &helper, "!8 |fact();", " 5 }"]
        );
    }
}
