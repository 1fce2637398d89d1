//! A protocol whose handlers are a random table. It has messages, timers, a disk and choices, and it can compare the names of nodes.

use pessimist::node::{Ctx, Datum, Disk, Fact, LocalSpan, Node, NodeId, node_value};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde::{Deserialize, Serialize};

/// A node's value is below this number.
pub const VALUES: u8 = 3;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Settings {
    /// The seed of the table.
    pub table: u64,
    /// The number of times that a node can send or set a timer after a boot. It keeps the states finite.
    pub fuel: u8,
    pub compares_names: bool,
}

node_value! {
    pub struct Random {
        pub value: u8,
        fuel: u8,
        table: u64,
        compares_names: bool,
    }

    #[derive(Copy)]
    pub struct Note {
        colour: u8,
    }

    #[derive(Copy)]
    pub struct Alarm;

    #[derive(Copy, Default)]
    pub struct Stored(u8);
}

impl Disk for Stored {
    type Write = u8;

    fn apply(&mut self, value: u8) {
        self.0 = value;
    }
}

#[derive(Clone, Copy)]
enum Event {
    Boot,
    Timer,
    Message(NodeId, Note),
}

impl Node for Random {
    type Config = Settings;
    type Msg = Note;
    type Timer = Alarm;
    type Disk = Stored;

    fn boot(ctx: &mut Ctx<Self>, settings: &Settings, stored: &Stored) -> Self {
        let Settings { table, fuel, compares_names } = *settings;
        let mut node = Random { value: stored.0, fuel, table, compares_names };
        node.handle(ctx, Event::Boot);
        node
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, note: Note) {
        self.handle(ctx, Event::Message(from, note));
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, Alarm: Alarm) {
        self.handle(ctx, Event::Timer);
    }
}

impl Random {
    fn handle(&mut self, ctx: &mut Ctx<Self>, event: Event) {
        let mut row = self.row(ctx.me(), event);

        // Each boot starts something, and a third of the other events are ignored.
        let actions = match event {
            Event::Boot => {
                self.send_or_wait(ctx, &mut row, event);
                2
            }
            _ if row.random_range(0..3) == 0 => 0,
            _ => 3,
        };

        for _ in 0..actions {
            match row.random_range(0..12) {
                0..=3 => self.send_or_wait(ctx, &mut row, event),
                4..=6 => self.value = row.random_range(0..VALUES),
                7 => self.value = (row.random_range(0..VALUES) + ctx.choose(2) as u8) % VALUES,
                8 => ctx.write(self.value),
                9 => ctx.sync(),
                10 => ctx.observe(Fact::Decided { value: Datum::Int(self.value.into()) }),
                _ => ctx.observe(Fact::BecameLeader { term: 1 }),
            }
        }
    }

    /// Returns the random numbers that are the table's row for this event and this value.
    fn row(&self, me: NodeId, event: Event) -> ChaCha8Rng {
        let kind = match event {
            Event::Boot => 0,
            Event::Timer => 1,
            Event::Message(from, note) if self.compares_names && from < me => 2 + note.colour,
            Event::Message(_, note) => 4 + note.colour,
        };

        let mut row = ChaCha8Rng::seed_from_u64(self.table);
        row.set_stream(u64::from(kind * VALUES + self.value));
        row
    }

    fn send_or_wait(&mut self, ctx: &mut Ctx<Self>, row: &mut ChaCha8Rng, event: Event) {
        let (way, note) = (row.random_range(0..6), Note { colour: row.random_range(0..2) });
        let Some(fuel) = self.fuel.checked_sub(1) else { return };
        self.fuel = fuel;

        let others: Vec<NodeId> = ctx.others().collect();
        match (way, event) {
            (0, _) => ctx.set_timer_between(Alarm, LocalSpan::millis(1)..=LocalSpan::millis(30)),
            (1, _) => ctx.send(ctx.me(), note),
            (2, _) => others.iter().for_each(|other| ctx.send(*other, note)),
            (3 | 4, Event::Message(from, _)) => ctx.send(from, note),
            _ => {
                let chosen = ctx.choose(others.len() as u32);
                ctx.send(others[chosen as usize], note);
            }
        }
    }
}
