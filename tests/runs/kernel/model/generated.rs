//! Random scenarios whose faults often overlap, as data for the model and as text for the simulator.

use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

pub const MS: u64 = 1_000_000;
pub const END: u64 = 400 * MS;
pub const DELAY: u64 = 10 * MS;
pub const SYNC: u64 = 4 * MS;

/// Three servers and a client.
pub const NODES: [&str; 4] = ["n1", "n2", "n3", "c1"];
pub const CLIENT: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Mode {
    Loses,
    Keeps,
    Tears,
    Lies,
    Slow(u64),
    Full,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Effect {
    Crash,
    Restart,
    Pause,
    Resume,
    Slow(u64),
    Expire,
    Disk(Mode),
    Wipe,
    Step(i64),
    /// In parts per million.
    Rate(i64),
    Freeze,
    Thaw,
    Cut,
    Heal,
    Hold,
    Release,
    /// Whether all messages are lost, or none.
    Loss(bool),
    Lag(u64),
    Drop,
    Delay(u64),
    Arrive(u64),
    Duplicate,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Who {
    Node(usize),
    Leader,
    Random,
    Itself,
}

/// A node, or links of a node.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Target {
    Node(Who),
    Around(Who),
    Into(Who),
    All,
}

#[derive(Clone, Copy, Debug)]
pub enum When {
    At(u64),
    Every {
        gap: u64,
        from: u64,
        times: u64,
    },
    /// This long after each time that a node becomes the leader.
    AfterElection(u64),
    /// At some of the messages from n1 to n2.
    Message {
        nth: usize,
        times: usize,
    },
}

#[derive(Clone, Debug)]
pub struct Entry {
    pub when: When,
    pub lasting: Option<u64>,
    /// With several choices, the entry is a `OneOf`.
    pub choices: Vec<(Effect, Target)>,
}

#[derive(Clone, Debug)]
pub struct Generated {
    seed: u64,
    /// With round times, many events coincide. Otherwise no two faults do.
    pub has_round_times: bool,
    pub is_fifo: bool,
    pub cuts_hold: bool,
    pub duplicates: bool,
    pub mode: Mode,
    /// The service time of n2.
    pub service: u64,
    /// The time and the node of each operation. A server becomes the leader by it.
    pub operations: Vec<(u64, usize)>,
    pub faults: Vec<Entry>,
}

struct Dice {
    random: ChaCha8Rng,
    has_round_times: bool,
}

impl Dice {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        *choices.choose(&mut self.random).unwrap()
    }

    fn time(&mut self, most_ms: u64) -> u64 {
        let time = self.random.random_range(MS..most_ms * MS);
        if self.has_round_times { time.next_multiple_of(10 * MS) } else { time }
    }

    fn effect(&mut self, family: usize) -> Effect {
        use Effect::*;
        let span = if self.has_round_times { self.time(30) } else { self.time(8) * self.pick(&[1, 4]) };
        let mode = self.pick(&[Mode::Loses, Mode::Keeps, Mode::Tears, Mode::Lies, Mode::Slow(span), Mode::Full]);
        let (step, rate) = (self.pick(&[1, -1]) * span as i64, self.pick(&[-400_000, 250_000, 700_000]));

        let links = [Cut, Cut, Heal, Hold, Hold, Release, Loss(true), Loss(true), Loss(false), Lag(span)];
        let messages = [Drop, Delay(span), Arrive(span), Duplicate, Duplicate, Hold, Lag(span), Loss(true)];
        let nodes = [Crash, Crash, Restart, Pause, Pause, Pause, Resume, Slow(span), Slow(span), Expire];
        let disks = [Disk(mode), Disk(mode), Disk(mode), Wipe, Crash, Crash, Pause];
        let clocks = [Step(step), Rate(rate), Rate(rate), Freeze, Freeze, Thaw, Pause, Expire];
        let waiting = [Pause, Pause, Hold, Hold, Cut, Slow(span), Delay(span)];
        let families: [&[Effect]; 6] = [&links, &messages, &nodes, &disks, &clocks, &waiting];

        // Higher numbers mix the families.
        let family = families.get(family).copied().unwrap_or_else(|| self.pick(&families));
        self.pick(family)
    }

    fn target(&mut self, effect: Effect, who: Who) -> Target {
        match effect.is_on_links() {
            // The model reads the node of a random choice from the event, which has none for links.
            true if who == Who::Random => Target::All,
            true => self.pick(&[Target::Around(who), Target::Into(who), Target::All]),
            false => Target::Node(who),
        }
    }

    fn entry(&mut self, family: usize) -> Entry {
        let effect = self.effect(family);
        if effect.is_on_message() {
            let when = When::Message { nth: self.random.random_range(1..8), times: self.random.random_range(1..5) };
            return Entry { when, lasting: None, choices: vec![(effect, Target::All)] };
        }

        let every = When::Every { gap: self.time(60), from: self.time(100), times: 4 };
        let (at, elected) = (When::At(self.time(200)), When::AfterElection(self.time(90)));
        let when = self.pick(&[at, at, at, every, elected]);

        let n2 = Who::Node(1);
        let who = match when {
            When::AfterElection(_) => Who::Itself,
            _ => self.pick(&[n2, n2, n2, n2, Who::Node(0), Who::Node(CLIENT), Who::Leader, Who::Random]),
        };
        // A fault with `at` would wait for a leader, which `roles.rs` models.
        let when = match (when, who) {
            (When::At(gap @ 1..), Who::Leader) => When::Every { gap, from: 0, times: 1 },
            _ => when,
        };
        let mut choices = vec![(effect, self.target(effect, who))];

        let other = self.effect(family);
        if who == Who::Random && effect.can_last() && other.can_last() {
            choices.push((other, self.target(other, who)));
        }

        let lasting = (effect.can_last() && self.random.random_ratio(5, 6)).then(|| self.time(150));
        Entry { when, lasting, choices }
    }
}

impl Effect {
    fn is_on_links(self) -> bool {
        use Effect::*;
        matches!(self, Cut | Heal | Hold | Release | Loss(_) | Lag(_))
    }

    pub fn is_on_message(self) -> bool {
        matches!(self, Effect::Drop | Effect::Delay(_) | Effect::Arrive(_) | Effect::Duplicate)
    }

    fn can_last(self) -> bool {
        use Effect::*;
        !self.is_on_message() && !matches!(self, Restart | Resume | Thaw | Heal | Release | Wipe | Expire)
    }

    fn text(self, target: Target) -> String {
        use Effect::*;
        let target = target.text();
        match self {
            Slow(span) => format!("Slow({target}, \"{span}ns\")"),
            Lag(span) => format!("Lag({target}, \"{span}ns\")"),
            Expire => format!("Expire({target}, \"Tick\")"),
            Disk(Mode::Slow(span)) => format!("Disk({target}, Slow(\"{span}ns\"))"),
            Disk(mode) => format!("Disk({target}, {mode:?})"),
            Step(span) => format!("Clock({target}, Step(\"{span}ns\"))"),
            Rate(_) | Freeze | Thaw => format!("Clock({target}, {self:?})"),
            Loss(all) => format!("Loss({target}, {}.0)", u8::from(all)),
            Delay(span) => format!("Delay(\"{span}ns\")"),
            Arrive(span) => format!("Arrive(\"{span}ns\")"),
            Drop | Duplicate => format!("{self:?}"),
            _ => format!("{self:?}({target})"),
        }
    }
}

impl Target {
    fn text(self) -> String {
        let name = |who: Who| match who {
            Who::Node(node) => format!("{:?}", NODES[node]),
            _ => format!("{who:?}"),
        };
        match self {
            Target::Node(who) => name(who),
            Target::Around(who) => format!("Around({})", name(who)),
            Target::Into(who) => format!("Into({})", name(who)),
            Target::All => "All".to_owned(),
        }
    }
}

impl Entry {
    fn text(&self, label: &str) -> String {
        let when = match self.when {
            When::At(time) => format!("at: \"{time}ns\""),
            When::Every { gap, from, times } => format!("every: \"{gap}ns\", from: \"{from}ns\", times: {times}"),
            When::AfterElection(after) => format!("on: Fact(kind: BecameLeader), times: 9, after: \"{after}ns\""),
            When::Message { nth, times } => {
                format!(r#"on: Message(from: "n1", to: "n2"), nth: {nth}, times: {times}"#)
            }
        };
        let lasting = self.lasting.map_or(String::new(), |span| format!("lasting: \"{span}ns\", "));

        let action = match self.choices[..] {
            [(effect, target)] => effect.text(target),
            _ => {
                let menu = self.choices.iter().map(|(effect, target)| format!("(1, {})", effect.text(*target)));
                format!("OneOf([{}])", Vec::from_iter(menu).join(", "))
            }
        };
        format!("\n    (label: {label:?}, {when}, {lasting}do: {action}),")
    }
}

/// Returns the label of the fault at this position.
pub fn label(position: usize) -> String {
    format!("f{position}")
}

impl Generated {
    pub fn new(seed: u64) -> Self {
        let has_round_times = seed % 5 == 4;
        let mut dice = Dice { random: ChaCha8Rng::seed_from_u64(seed), has_round_times };
        let family = if has_round_times { 5 } else { dice.random.random_range(0..9) };

        let mut operations = Vec::from_iter([0, 1, 1, 2, CLIENT, CLIENT].map(|node| (dice.time(250), node)));
        operations.sort();
        Generated {
            seed,
            has_round_times,
            is_fifo: has_round_times || dice.pick(&[true, false]),
            cuts_hold: dice.pick(&[true, false, false]),
            duplicates: dice.pick(&[true, false, false, false]),
            mode: dice.pick(&[Mode::Loses, Mode::Keeps, Mode::Tears]),
            service: dice.pick(&[0, 0, 0, MS]),
            operations,
            faults: (0..dice.random.random_range(1..=7)).map(|_| dice.entry(family)).collect(),
        }
    }

    pub fn text(&self) -> String {
        let order = if self.is_fifo { "Fifo" } else { "Any" };
        let on_cut = if self.cuts_hold { "Hold" } else { "Drop" };
        let duplicate = u8::from(self.duplicates);
        let service =
            if self.service > 0 { format!(r#"service: {{"n2": "{}ns"}},"#, self.service) } else { String::new() };

        let operation = |&(time, node): &(u64, usize)| {
            let op = if node == CLIENT { r#"Get("x")"# } else { r#"Put("term", 1)"# };
            format!("\n    (at: \"{time}ns\", by: {:?}, op: {op}),", NODES[node])
        };
        let workload: String = self.operations.iter().map(operation).collect();
        let faults: String = self.faults.iter().enumerate().map(|(index, entry)| entry.text(&label(index))).collect();

        format!(
            r#"Scenario(title: "Model", protocol: Probe(), cluster: {{"replica": ["n1", "n2", "n3"], "client": ["c1"]}},
  network: (delay: "{DELAY}ns", duplicate: {duplicate}.0, order: {order}, on_cut: {on_cut}), {service}
  disk: (sync: "{SYNC}ns", mode: {:?}), sync_holds: Handler, until: "{END}ns", seed: {},
  workload: [{workload}],
  faults: [{faults}])"#,
            self.mode, self.seed
        )
    }
}
