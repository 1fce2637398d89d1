//! Tests of single handlers, and of the thresholds in the paper.

use super::{Config, Fill, Kept, Msg, Next, Request, Service, Timer, Write};
use crate::bench::Solo;
use pessimist_node::{Cluster, Disk, Fact, LocalSpan, Op, OperationId, Outcome};

fn cluster() -> Cluster {
    Cluster::new([("server", vec!["shop"]), ("cache", vec!["cache"]), ("client", vec!["app"])]).unwrap()
}

fn start(name: &str, config: Config) -> Solo<Service> {
    Solo::new(cluster(), name, config)
}

impl Solo<Service> {
    /// Sends the server a request of the client.
    fn is_asked(&mut self, id: u32) {
        self.hear("app", Msg::Request(menu(id)));
    }

    /// Gives the client an order.
    fn wants(&mut self, id: u32) {
        self.ask(OperationId(id), Op::Do("order".into(), Default::default()));
    }

    /// Lets the server work until its queue is empty, and returns the operations in the order of their answers.
    fn answers(&mut self) -> Vec<u32> {
        let mut answers = Vec::new();
        loop {
            self.clock.uptime = self.clock.uptime + LocalSpan::millis(100);
            self.fire(Timer::Work);
            match self.sent().as_slice() {
                [Msg::Answer(id, _)] => answers.push(id.0),
                _ => return answers,
            }
        }
    }
}

/// The first attempt to get the menu. The client waits for a second.
fn menu(id: u32) -> Request {
    let patience = Some(LocalSpan::seconds(1));
    Request { id: OperationId(id), attempt: 1, op: Op::Get("menu".into()), patience }
}

#[test]
fn a_server_takes_the_oldest_or_the_newest_request_first() {
    for (next, order) in [(Next::Oldest, [1, 2, 3, 4]), (Next::Newest, [1, 4, 3, 2])] {
        let mut shop = start("shop", Config { next, ..Config::default() });
        (1..=4).for_each(|id| shop.is_asked(id));
        assert_eq!(shop.knows(), ["3 in the queue", "works on get menu (attempt 1)"]);
        assert_eq!(shop.answers(), order);
    }
}

#[test]
fn a_full_queue_refuses_requests_but_a_free_server_does_not() {
    let mut shop = start("shop", Config { queue: Some(1), ..Config::default() });
    shop.is_asked(1);
    shop.is_asked(2);
    assert!(shop.sent().is_empty());
    shop.is_asked(3);
    assert_eq!(shop.sent(), [Msg::Refused(OperationId(3), 1)]);
    assert_eq!(shop.answers(), [1, 2]);
    let mut no_queue = start("shop", Config { queue: Some(0), ..Config::default() });
    no_queue.is_asked(1);
    assert_eq!(no_queue.answers(), [1]);
}

#[test]
fn a_server_with_deadlines_drops_what_it_cannot_finish_in_time() {
    let config = Config { work: LocalSpan::millis(100), deadlines: true, ..Config::default() };
    let mut shop = start("shop", config);
    (1..=12).for_each(|id| shop.is_asked(id));
    // The answer to the tenth arrives just in time.
    assert_eq!(shop.answers(), (1..=10).collect::<Vec<_>>());
}

#[test]
fn a_server_without_requests_is_stopped_and_the_next_request_starts_it() {
    let config = Config { idle: Some(LocalSpan::seconds(1)), ..Config::default() };
    let mut shop = start("shop", config);
    shop.is_asked(1);
    assert_eq!(shop.knows(), ["1 in the queue", "starts"]);
    shop.fire(Timer::Warm);
    shop.fire(Timer::Idle);
    assert_eq!(shop.knows(), ["0 in the queue", "works on get menu (attempt 1)"]);
    assert_eq!(shop.answers(), [1]);
    shop.fire(Timer::Idle);
    assert_eq!(shop.knows(), ["0 in the queue", "is stopped"]);
}

#[test]
fn a_late_answer_has_no_reader() {
    let mut app = start("app", Config::default());
    app.wants(1);
    app.fire(Timer::Patience(OperationId(1)));
    assert!(matches!(app.sent().as_slice(), [Msg::Request(Request { attempt: 2, .. })]));
    let done = Fact::Returned { operation: OperationId(1), outcome: Outcome::Ok(Default::default()) };
    app.hear("shop", Msg::Answer(OperationId(1), 1));
    assert!(!app.declares(&done));
    app.hear("shop", Msg::Answer(OperationId(1), 2));
    assert!(app.declares(&done));
}

#[test]
fn an_order_has_failed_only_if_every_attempt_was_refused() {
    let id = OperationId(1);
    let mut app = start("app", Config::default());
    app.wants(1);
    app.hear("shop", Msg::Refused(id, 1));
    app.hear("shop", Msg::Refused(id, 2));
    assert!(app.declares(&Fact::refused(id)));
    // The first attempt may still be in the queue.
    let mut app = start("app", Config::default());
    app.wants(1);
    app.fire(Timer::Patience(id));
    app.hear("shop", Msg::Refused(id, 2));
    assert!(app.declares(&Fact::TimedOut { operation: id }));
}

#[test]
fn ten_requests_pay_for_one_retry() {
    let mut app = start("app", Config { budget: Some(10), ..Config::default() });
    (1..=10).for_each(|id| app.wants(id));
    app.fire(Timer::Patience(OperationId(1)));
    assert_eq!(app.sent().len(), 1);
    app.fire(Timer::Patience(OperationId(2)));
    assert!(app.sent().is_empty() && app.declares(&Fact::TimedOut { operation: OperationId(2) }));
}

#[test]
fn a_cache_keeps_an_answer_that_is_too_late_only_if_it_asks_for_itself() {
    let mut disk = Kept::default();
    disk.apply(Write::Runs);
    let answer = |id| Msg::Answer(OperationId(id), 1);
    let mut cache = Solo::<Service>::with_disk(
        cluster(),
        "cache",
        Config { fill: Fill::ByCache, ..Config::default() },
        disk.clone(),
    );
    cache.hear("app", Msg::Look(menu(1)));
    assert_eq!(cache.sent(), [Msg::Request(Request { patience: None, ..menu(1) })]);
    // The cache waits for this page already.
    cache.hear("app", Msg::Look(menu(2)));
    assert!(cache.sent().is_empty());
    cache.clock.uptime = LocalSpan::seconds(5);
    assert_eq!(cache.hear("shop", answer(1)), [answer(1), answer(2)]);
    assert_eq!(cache.hear("app", Msg::Look(menu(3))), [answer(3)]);

    let mut cache = Solo::<Service>::with_disk(cluster(), "cache", Config::default(), disk);
    for id in 1..=2 {
        assert_eq!(cache.hear("app", Msg::Look(menu(id))), [Msg::Miss(OperationId(id), 1)]);
    }
    cache.hear("app", Msg::Fill("menu".into()));
    assert_eq!(cache.hear("app", Msg::Look(menu(3))), [answer(3)]);
}
