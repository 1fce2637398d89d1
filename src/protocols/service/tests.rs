//! Tests of single handlers, and of the thresholds in the paper.

use super::{Config, Fill, Kept, Msg, Next, Request, Service, Timer, Write};
use pessimist_node::{
    ClockReading, Cluster, Ctx, Disk, Effect, Fact, LocalSpan, Node, Op, Operation, OperationId, Outcome, Retry,
};

/// A node that runs alone, with the effects of its last handler.
struct Lab {
    cluster: Cluster,
    name: &'static str,
    now: LocalSpan,
    node: Service,
    effects: Vec<Effect<Service>>,
}

impl Lab {
    fn new(name: &'static str, config: &Config) -> Self {
        Self::with_disk(name, config, &Kept::default())
    }

    fn with_disk(name: &'static str, config: &Config, disk: &Kept) -> Self {
        let groups = [("server", vec!["shop"]), ("cache", vec!["cache"]), ("client", vec!["app"])];
        let cluster = Cluster::new(groups).unwrap();
        let (mut effects, mut choose) = (Vec::new(), |_: u32| 0);
        let me = cluster.find(name).unwrap();
        let mut ctx = Ctx::new(me, &cluster, ClockReading::default(), &mut effects, &mut choose);
        let node = Service::boot(&mut ctx, config, disk);
        Lab { name, now: LocalSpan::ZERO, node, effects, cluster }
    }

    fn handle(&mut self, handler: impl FnOnce(&mut Service, &mut Ctx<Service>)) {
        self.effects.clear();
        let clock = ClockReading { uptime: self.now, ..ClockReading::default() };
        let (me, mut choose) = (self.cluster.find(self.name).unwrap(), |_: u32| 0);
        handler(&mut self.node, &mut Ctx::new(me, &self.cluster, clock, &mut self.effects, &mut choose));
    }

    fn hears(&mut self, from: &str, msg: Msg) {
        let from = self.cluster.find(from).unwrap();
        self.handle(|node, ctx| node.on_message(ctx, from, msg));
    }

    fn timer(&mut self, timer: Timer) {
        self.handle(|node, ctx| node.on_timer(ctx, timer));
    }

    /// Sends the server a request of the client.
    fn is_asked(&mut self, id: u32) {
        self.hears("app", Msg::Request(menu(id)));
    }

    /// Gives the client an order.
    fn wants(&mut self, id: u32) {
        let op = Op::Do("order".into(), Default::default());
        let operation = Operation { id: OperationId(id), op, timeout: None, retry: Retry::UntilTimeout };
        self.handle(|node, ctx| node.on_operation(ctx, operation));
    }

    fn sent(&self) -> Vec<&Msg> {
        let sent = self.effects.iter().filter_map(|effect| match effect {
            Effect::Send { msg, .. } => Some(msg),
            _ => None,
        });
        sent.collect()
    }

    /// Lets the server work until its queue is empty, and returns the operations in the order of their answers.
    fn answers(&mut self) -> Vec<u32> {
        let mut answers = Vec::new();
        loop {
            self.now = self.now + LocalSpan::millis(100);
            self.timer(Timer::Work);
            match self.sent().as_slice() {
                [Msg::Answer(id, _)] => answers.push(id.0),
                _ => return answers,
            }
        }
    }

    fn declares(&self, fact: &Fact) -> bool {
        self.effects.iter().any(|effect| matches!(effect, Effect::Observe(it) if it == fact))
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
        let mut shop = Lab::new("shop", &Config { next, ..Config::default() });
        (1..=4).for_each(|id| shop.is_asked(id));
        assert_eq!(shop.node.knows(&shop.cluster), ["3 in the queue", "works on get menu (attempt 1)"]);
        assert_eq!(shop.answers(), order);
    }
}

#[test]
fn a_full_queue_refuses_requests_but_a_free_server_does_not() {
    let mut shop = Lab::new("shop", &Config { queue: Some(1), ..Config::default() });
    shop.is_asked(1);
    shop.is_asked(2);
    assert!(shop.sent().is_empty());
    shop.is_asked(3);
    assert_eq!(shop.sent(), [&Msg::Refused(OperationId(3), 1)]);
    assert_eq!(shop.answers(), [1, 2]);
    let mut no_queue = Lab::new("shop", &Config { queue: Some(0), ..Config::default() });
    no_queue.is_asked(1);
    assert_eq!(no_queue.answers(), [1]);
}

#[test]
fn a_server_with_deadlines_drops_what_it_cannot_finish_in_time() {
    let config = Config { work: LocalSpan::millis(100), deadlines: true, ..Config::default() };
    let mut shop = Lab::new("shop", &config);
    (1..=12).for_each(|id| shop.is_asked(id));
    // The answer to the tenth arrives just in time.
    assert_eq!(shop.answers(), (1..=10).collect::<Vec<_>>());
}

#[test]
fn a_server_without_requests_is_stopped_and_the_next_request_starts_it() {
    let config = Config { idle: Some(LocalSpan::seconds(1)), ..Config::default() };
    let mut shop = Lab::new("shop", &config);
    shop.is_asked(1);
    assert_eq!(shop.node.knows(&shop.cluster), ["1 in the queue", "starts"]);
    shop.timer(Timer::Warm);
    shop.timer(Timer::Idle);
    assert_eq!(shop.node.knows(&shop.cluster), ["0 in the queue", "works on get menu (attempt 1)"]);
    assert_eq!(shop.answers(), [1]);
    shop.timer(Timer::Idle);
    assert_eq!(shop.node.knows(&shop.cluster), ["0 in the queue", "is stopped"]);
}

#[test]
fn a_late_answer_has_no_reader() {
    let mut app = Lab::new("app", &Config::default());
    app.wants(1);
    app.timer(Timer::Patience(OperationId(1)));
    assert!(matches!(app.sent().as_slice(), [Msg::Request(Request { attempt: 2, .. })]));
    let done = Fact::Returned { operation: OperationId(1), outcome: Outcome::Ok(Default::default()) };
    app.hears("shop", Msg::Answer(OperationId(1), 1));
    assert!(!app.declares(&done));
    app.hears("shop", Msg::Answer(OperationId(1), 2));
    assert!(app.declares(&done));
}

#[test]
fn an_order_has_failed_only_if_every_attempt_was_refused() {
    let id = OperationId(1);
    let mut app = Lab::new("app", &Config::default());
    app.wants(1);
    app.hears("shop", Msg::Refused(id, 1));
    app.hears("shop", Msg::Refused(id, 2));
    assert!(app.declares(&Fact::refused(id)));
    // The first attempt may still be in the queue.
    let mut app = Lab::new("app", &Config::default());
    app.wants(1);
    app.timer(Timer::Patience(id));
    app.hears("shop", Msg::Refused(id, 2));
    assert!(app.declares(&Fact::TimedOut { operation: id }));
}

#[test]
fn ten_requests_pay_for_one_retry() {
    let mut app = Lab::new("app", &Config { budget: Some(10), ..Config::default() });
    (1..=10).for_each(|id| app.wants(id));
    app.timer(Timer::Patience(OperationId(1)));
    assert_eq!(app.sent().len(), 1);
    app.timer(Timer::Patience(OperationId(2)));
    assert!(app.sent().is_empty() && app.declares(&Fact::TimedOut { operation: OperationId(2) }));
}

#[test]
fn a_cache_keeps_an_answer_that_is_too_late_only_if_it_asks_for_itself() {
    let mut disk = Kept::default();
    disk.apply(Write::Runs);
    let answer = |id| Msg::Answer(OperationId(id), 1);
    let mut cache = Lab::with_disk("cache", &Config { fill: Fill::ByCache, ..Config::default() }, &disk);
    cache.hears("app", Msg::Look(menu(1)));
    assert_eq!(cache.sent(), [&Msg::Request(Request { patience: None, ..menu(1) })]);
    // The cache waits for this page already.
    cache.hears("app", Msg::Look(menu(2)));
    assert!(cache.sent().is_empty());
    cache.now = LocalSpan::seconds(5);
    cache.hears("shop", answer(1));
    assert_eq!(cache.sent(), [&answer(1), &answer(2)]);
    cache.hears("app", Msg::Look(menu(3)));
    assert_eq!(cache.sent(), [&answer(3)]);

    let mut cache = Lab::with_disk("cache", &Config::default(), &disk);
    for id in 1..=2 {
        cache.hears("app", Msg::Look(menu(id)));
        assert_eq!(cache.sent(), [&Msg::Miss(OperationId(id), 1)]);
    }
    cache.hears("app", Msg::Fill("menu".into()));
    cache.hears("app", Msg::Look(menu(3)));
    assert_eq!(cache.sent(), [&answer(3)]);
}
