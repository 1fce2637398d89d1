//! A protocol in which impossible states lead to parts that no run has. The textbook protocols have no such parts at these sizes.
//!
//! Each of two nodes sends one `Up`, which lifts the other by a level. No run gets above level 1. At level 3 a node would send an `Alarm`.

use super::brute_force::{Letter, Model, Outcome};
use pessimist::node::{Ctx, LocalSpan, Node, NodeId, node_value};

pub const SCENARIO: &str = r#"Scenario(
  title: "A ladder", protocol: Ladder, cluster: {"node": ["n1", "n2"]}, explore: (drops: Any),
  prove: [
    "never Alarm m",
    "never a: a.level = 3",
    "never Up m: m.to.level > 0",
    "never Up m, Up n: m.to = n.to",
    "each Up m: m.from.fired = true",
    "each a, b: if a.level > 0 then b.fired = true",
    "never Up m: m.to.level > 1",
  ],
)"#;

node_value! {
    pub struct Ladder {
        fired: bool,
        level: u8,
    }

    #[derive(Copy)]
    pub enum Msg {
        Up,
        Alarm,
    }

    pub struct Fire;
}

impl Node for Ladder {
    type Config = ();
    type Msg = Msg;
    type Timer = Fire;
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        ctx.set_timer(Fire, LocalSpan::millis(1));
        Ladder { fired: false, level: 0 }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, Fire: Fire) {
        self.fired = true;
        ctx.others().for_each(|other| ctx.send(other, Msg::Up));
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: Msg) {
        if msg == Msg::Up && self.level < 3 {
            self.level += 1;
            if self.level == 3 {
                ctx.send(from, Msg::Alarm);
            }
        }
    }
}

pub struct ByHand;

impl Model for ByHand {
    /// Whether it has fired, and its level.
    type Node = (bool, u8);
    type Msg = Msg;
    const COPIES: usize = 4;

    fn start(&self) -> Vec<(bool, u8)> {
        vec![(false, 0); 2]
    }

    fn act(&self, me: usize, (fired, level): (bool, u8)) -> Vec<Outcome<Self>> {
        if fired { vec![] } else { vec![((true, level), vec![(1 - me, Msg::Up)])] }
    }

    fn receive(&self, (fired, level): (bool, u8), letter: Letter<Msg>) -> Option<Outcome<Self>> {
        Some(match (letter.msg, level) {
            (Msg::Up, 0 | 1) => ((fired, level + 1), vec![]),
            (Msg::Up, 2) => ((fired, 3), vec![(letter.from, Msg::Alarm)]),
            _ => ((fired, level), vec![]),
        })
    }

    fn conditions(&self, nodes: &[(bool, u8)], letters: &[Letter<Msg>]) -> Vec<bool> {
        let ups = || letters.iter().filter(|letter| letter.msg == Msg::Up);
        vec![
            ups().count() == letters.len(),
            nodes.iter().all(|node| node.1 != 3),
            ups().all(|up| nodes[up.to].1 == 0),
            (0..2).all(|to| ups().filter(|up| up.to == to).count() < 2),
            ups().all(|up| nodes[up.from].0),
            (0..2).all(|me| nodes[me].1 == 0 || nodes[1 - me].0),
            ups().all(|up| nodes[up.to].1 < 2),
        ]
    }
}
