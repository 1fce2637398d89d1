//! Tests of *StrongConvergence*: with histories, and with devices that sort a chat by arrival.

use super::dsl::judge;
use crate::Judge;
use crate::Property::StrongConvergence;
use pessimist_kernel::{Plan, World};
use pessimist_node::{Cluster, Ctx, Datum, EventId, Fact, Node, NodeId, node_value};

#[test]
fn a_violation_names_the_difference() {
    let judged = judge("n1 shows 1 \n n1 holds 5 \n n2 shows 1 \n n2 holds 6 \n n2 shows 2");
    // n2's handler may not have ended, and now its changes differ.
    assert_eq!(judged.violation(StrongConvergence), None);

    let history = "n1 shows 1 \n n1 holds 5 \n n2 shows 1 \n n2 holds 6";
    for (history, count) in [(history.to_owned(), 1), (format!("{history} \n n3 shows 1 \n n3 holds 5"), 2)] {
        let judged = judge(&history);
        let violation = judged.violation(StrongConvergence).unwrap();
        assert_eq!(violation.headline, "n1 and n2 have the same change and different content");
        assert_eq!(violation.seen, ["n1 holds x: 5, since e4", "n2 holds x: 6, since e6"]);
        assert_eq!((violation.event, &violation.culprits[..]), (EventId(6), &[4, 6].map(EventId)[..]));
        assert_eq!((judged.violation_count(StrongConvergence), judged.violations().count()), (count, 1));
    }
}

node_value! {
    /// A device that shows the lines of a chat.
    struct Chat {
        lines: Vec<Line>,
        sorts: bool,
    }
    struct Line { by: NodeId }
}

impl Node for Chat {
    /// Whether it sorts the lines by their authors. Otherwise they stand in the order of their arrival.
    type Config = bool;
    type Msg = Line;
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, sorts: &bool, (): &()) -> Self {
        let mut chat = Chat { lines: Vec::new(), sorts: *sorts };
        let line = Line { by: ctx.me() };
        ctx.others().for_each(|other| ctx.send(other, line.clone()));
        chat.show(ctx, line);
        chat
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, _: NodeId, line: Line) {
        self.show(ctx, line);
    }
}

impl Chat {
    fn show(&mut self, ctx: &mut Ctx<Self>, line: Line) {
        ctx.observe(Fact::Shown { change: line.by.index() as u64, operation: None });
        self.lines.push(line);
        if self.sorts {
            self.lines.sort();
        }
        let lines = self.lines.iter().map(|line| Datum::Text(ctx.cluster().name(line.by).into())).collect();
        ctx.observe(Fact::Stored { key: "chat".into(), values: [Datum::List(lines)].into() });
    }
}

#[test]
fn devices_that_sort_by_arrival_break_it() {
    for sorts in [false, true] {
        let cluster = Cluster::new([("device", vec!["ann", "bob"])]).unwrap();
        let mut judge = Judge::new(cluster.clone());
        World::<Chat>::new(Plan::new(cluster), sorts).run(&mut judge);
        assert!(judge.judged(StrongConvergence) > 0);
        let observations = judge.violation(StrongConvergence).map(|violation| violation.seen);
        let [ann, bob] = ["ann holds chat: [\"ann\" \"bob\"]", "bob holds chat: [\"bob\" \"ann\"]"];
        match observations {
            Some(seen) => assert!(!sorts && seen[0].starts_with(ann) && seen[1].starts_with(bob), "{seen:?}"),
            None => assert!(sorts),
        }
    }
}
