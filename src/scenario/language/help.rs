//! The scenario language on two pages, by example. Tests check that every example can be parsed and that no word of
//! the language is missing.

pub use super::file::fields;
use pessimist_check::{Measure, Property};
use pessimist_node::FactKind;
use pessimist_trace::wrap_as_written;

/// A section of the help text: a heading, and rows of related examples.
pub struct Chapter {
    pub heading: &'static str,
    /// Examples, and a short explanation of them.
    pub rows: &'static [(&'static [&'static str], &'static str)],
}

/// The words of the language, section by section.
pub const CHAPTERS: &[Chapter] = &[
    Chapter {
        heading: "DISTRIBUTIONS, for random every: after: think: lasting: delay: and sync:",
        rows: &[
            (&["Constant(\"5ms\")", "Exponential(\"5ms\")", "Mixture([(9, \"1ms\"), (1, \"50ms\")])"], ""),
            (&["Uniform(\"1ms\", \"5ms\")", "Normal(mean: \"5s\", deviation: \"1s\")", "Recorded([\"1ms\"])"], ""),
            (&["LogNormal(median: \"5ms\", sigma: 0.5)", "Pareto(scale: \"1ms\", shape: 1.5)"], ""),
        ],
    },
    Chapter {
        heading: "NODES",
        rows: &[(&["\"n1\"", "Leader", "AFollower", "Random", "AnyOf(\"replica\")", "Same(\"fall\")", "Itself"], "")],
    },
    Chapter {
        heading: "LINKS",
        rows: &[
            (&["Link(\"n1\", \"n2\")", "Between(\"n1\", \"n2\")", "All"], "one way; both ways; every link"),
            (&["Around(Leader)", "Into(Leader)", "OutOf(Leader)", "Cable(\"optics\")", "Site(\"a\")"], ""),
            (&["Sides([[\"n1\"], [\"n2\", \"n3\"]])"], "between nodes of different sides"),
            (&["MinorityWith(Leader)", "MajorityWith(Leader)", "Bridge(\"n1\")", "RandomSides"], ""),
        ],
    },
    crate::faults::EXAMPLES,
    Chapter {
        heading: "OPERATIONS; see help operations; Fresh is 1, 2, 3, ...; Key is a random key",
        rows: &[
            (&["Put(\"x\", Fresh)", "Get(\"x\")", "Append(\"x\", 7)", "Delete(\"x\")", "Take(\"x\")"], ""),
            (&["Cas(key: \"x\", expected: Absent, new: 1)", "Acquire(\"lock\")", "Release(\"lock\")"], ""),
            (&["Txn([Require(sum: [\"x\"], at_least: 9), Append(\"x\", Minus(Fresh)), Get(\"y\")])"], ""),
            (&["Broadcast(\"hello\")", "Do(\"name\", \"text\")", "OneOf([(9, Get(Key)), (1, Take(Key))])"], ""),
        ],
    },
    Chapter {
        heading: "PATTERNS",
        rows: &[
            (&["Ok(\"w\")", "Failed(\"w\")", "Returned(\"w\")", "TimedOut(\"w\")", "Invoked(\"w\")"], "an operation"),
            (&["Fired(\"silence\")", "Ended(\"cut\")", "Message(kind: \"Vote\", from: \"n1\", to: \"n2\")"], ""),
            (&["BecameLeader(\"n1\")", "Fact(kind: Committed, node: \"n1\", term: 2)"], "a fact"),
        ],
    },
    Chapter {
        heading: "CLAIMS, for expect: and claim: (see help properties, measures and conditions)",
        rows: &[
            (&["Holds(RaftSafety)", "Violated(AcksDurable)"], "Plot(..): see help words"),
            (&["Eventually(that: HasLeader, after: \"silence\", within: \"1s\")", "Always(\"x >= 0\")"], ""),
            (&["Durable(\"w\")", "Got(\"w\", 1)", "Ok(\"w\")", "Failed(\"w\")", "Unknown(\"w\")"], "an operation"),
            (&["AtLeast(Elections, 2)", "AtMost(Lost, 0)", "Not(Ok(\"w\"))", "Noted(\"late\")"], "a Note"),
        ],
    },
    Chapter {
        heading: "STATES",
        rows: &[(&["HasLeader", "Ok(\"w\")", "Done(\"w\")", "Applied(\"w\")", "AllHave(\"w\")", "Converged"], "")],
    },
    Chapter {
        heading: "ANSWERS",
        rows: &[(&["NextLeader", "Result(\"w\")", "Outcome(\"w\")", "Count(Leaders)", "Whether(Ok(\"w\"))"], "")],
    },
];

/// Returns an example of how to use `word`, for error messages. Returns `None` if the language does not have the
/// word.
pub fn form(word: &str) -> Option<&'static str> {
    let forms = || CHAPTERS.iter().flat_map(|chapter| chapter.rows).flat_map(|(forms, _)| forms.iter().copied());
    let others = ["Rate(50)", "Step(\"-5s\")", "Slow(\"50ms\")"];
    forms().chain(others).find(|form| form.split('(').next() == Some(word))
}

const INTRODUCTION: &str = r#"A scenario is one RON file. Comments begin with //. A duration: "150ms".
  Scenario(title: "A crash", look: "Who notices?",     // source: simplified:
    protocol: Raft(heartbeat: "50ms"),         // its fields: help Raft
    cluster: {"replica": ["n1", "n2", "n3"], "client": ["c1"]}, // intro:
    network: (delay: Uniform("1ms", "5ms"), loss: 0.01, order: Fifo), // lesson:
    workload: [(every: "100ms", by: "c1", op: Put("x", Fresh), timeout: "1s")],
    faults: [(label: "silence", at: "1s", lasting: "1s", do: Crash(Leader))],
    ask: [Guess(on: Fired("silence"), text: "Who leads?", answer: NextLeader)],
    expect: [Holds(RaftSafety)], until: "3s", seed: 42, // words: see help words
    variants: {"lossy": (network: (loss: 0.2))})    // run: --variant lossy
WHEN: each fault, operation and question has one of these. No spaces in labels
  at: "1s"                   once; optional after: "5ms" delays it
  every: "1s"                first after 1s; optional from: until: times:
  think: "20ms"              pause after each operation of a client; the same
  on: Fired("silence")       at this event; optional nth: (first match) times:
  after: (event: 131)        a manual branch; optional expect: "n3 ..."
VARIANTS replace whole fields, or change one setting or one labelled entry:
  {"long": (protocol: (heartbeat: "1s"), faults: {"silence": (lasting: "2s")})}
OTHER FIELDS, all optional  service: {"n1": "5ms"}  inbox: 1024  events: 1000000
  network: (delay: duplicate: reorder: on_cut: Drop or Hold,
    links: [(from: "n1", to: "n2", loss: 1.0), (between: ("n1", "n2"), ...)],
    sites: {"a": ["n1"], ...}, cables: {"optics": ("a", "b", "5ms"), ...})
  clocks: {"n1": (rate: 50, offset: "-5s", error: "1ms")}   rate: millionths
    with sync: Ntp(poll: "64s", error: "5ms")   bias: slew: step:
    or   sync: TrueTime(poll: "30s", error: "1ms", drift: 200)   claims:
    wander: (every: "10s", by: 5, within: 50)
    leap: (at: "10s", how: Repeat)   or Smear("20s") or Step  boot_choices: [..]
  disk: (sync: "1ms", mode: Loses)   disks: {"n1": (...)}    sync_holds: Node
  show: [Clocks, Value("x"), Field("f"), Queue("f"), Effects("e"), Chain("f"),
    Arrows("f"), Window("1s", "2s")]   schedule: (steps: [])   regression: true
  contacts: {"client": Nearest} or {"c1": "n1"}   asked first   inherits: [..]
  workload: [( ... retry: Never (otherwise UntilTimeout), by: Each("client"),
    keys: Uniform(9) or Zipf(keys: 9, exponent: 1) or Hot(keys: 9, share: 0.5))]
  ask: [Judge(on: ..., text: ..., claim: Durable("w"), seeds: 100, because: ..),
    Guess(... choices: {"one": 1, "more": Between(2, 9), "no": OneOf([0, ""])})]
  prices: (currency: "EUR", date: "2026-10-28", source: "...", providers: {"P":
    (sites: ["a"], server: "37/month", between: "0.01/GB", out: "0.08/GB")})
  explore: (timeouts: 2, crashes: 1, drops: 0, duplicates: Any, ticks: 1,
    tick: "1s", network: Ordered or Duplicating, syncs: AtOnce, depth: 20,
    states: 100000, always: [RaftSafety], sometimes: [HasLeader], expect: [..],
    eventually: [Ok("w")])   prove: [".."]   hunt: (down: 1, delays: Bounded)
"#;

/// Explains each operation, the steps of a transaction, and the values and keys in them.
pub const OPERATIONS: &str = include_str!("operations.txt");

/// Returns the whole text, at most 80 columns wide.
pub fn text() -> String {
    let mut text = INTRODUCTION.to_owned();
    for chapter in CHAPTERS {
        let row = |(forms, meaning): &(&[&str], &str)| {
            let forms = format!("  {}", forms.join("  "));
            if meaning.is_empty() { forms } else { format!("{forms:<42}  {meaning}") }
        };
        let (heading, rows): (_, Vec<String>) = (chapter.heading, chapter.rows.iter().map(row).collect());
        // The heading of a single row is on the same line if both fit.
        text += &match rows.as_slice() {
            [row] if heading.len() + row.len() <= 80 => format!("{heading}{row}\n"),
            rows => format!("{heading}\n{}\n", rows.join("\n")),
        };
    }
    let properties: Vec<&str> = Property::ALL.iter().map(|property| property.name()).collect();
    let measures: Vec<&str> = Measure::ALL.iter().map(|measure| measure.name()).collect();
    let facts: Vec<&str> = FactKind::ALL.iter().map(|fact| fact.name()).collect();
    for (name, words) in [("PROPERTIES", properties), ("MEASURES", measures), ("FACTS", facts)] {
        let words = format!("{name}  {}", words.join(" "));
        text += &format!("{}\n", wrap_as_written(&words, 78).replace('\n', "\n  "));
    }
    text
}
