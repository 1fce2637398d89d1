//! Clock synchronization: a client estimates a server's clock over a network with delays.
//!
//! # The problem
//!
//! A server knows the time. But when its answer arrives, that time has passed, and nobody knows how long the answer was
//! in transit. The client knows only the duration of the whole round trip.
//!
//! # The rules of Cristian's algorithm
//! <!-- protocols: Cristian -->
//!
//! 1. **Ask.** At regular intervals, the client asks the server for the time. The request carries the reading of the client's
//!    monotonic clock.
//! 2. **Answer.** The server answers at once, with the reading of its clock and the maximum error of that reading. It also
//!    repeats the client's reading, so that a late answer is not taken for the answer to a newer request.
//! 3. **Estimate.** When the answer arrives, the client measures the round trip on its monotonic clock, from the repeated
//!    reading. Its estimate of the time is the server's reading plus half of the round trip. It ignores the answer to a
//!    request from before a restart.
//! 4. **Correct.** The client steps its time to the first estimate, and to any that is far away. It slews towards an
//!    estimate that is near.
//! 5. **State the error.** The maximum error is half of the round trip, plus the server's error, plus the largest
//!    possible drift since the request, plus the part of the correction that is still to be slewed.
//!
//! *Assumes:* lossy links, and any delay in each direction. The client's monotonic clock drifts by at most a known rate.
//! The true time lies within the error that the server reports.
//!
//! *Guarantees:* from the first answer on, the client's time differs from the true time by at most the stated error.
//!
//! # Restarts
//!
//! A monotonic clock starts again at 0 when its machine restarts. A reading from before that may look like a recent one,
//! and would give a round trip that is too short. So a client draws a random number at each boot, and the server repeats
//! this number with the reading. Two boots get the same number with a chance of one in four billion. An exhaustive search
//! cannot try so many numbers, and refuses this protocol.
//!
//! # Settings
//!
//! [`Config::drift`] is the assumed rate. An estimate is far away if it differs by more than [`Config::step`], and
//! [`Config::slew`] limits the rate of slewing. Stepping a large offset is NTP's practice; Cristian's paper corrects
//! gradually.
//!
//! # Not implemented
//!
//! Repeating the request until a round trip is short enough, and using a known minimum delay; both would reduce the
//! error (Cristian). Choosing among servers and samples, and learning the clock's frequency (RFC 5905).
//!
//! # References
//!
//! Flaviu Cristian, *Probabilistic clock synchronization*, 1989. David Mills, *Internet time synchronization*, 1991.

use crate::mutant::{Mutant, Mutation};
use crate::words::{millis, reading};
use pessimist_node::{
    Badge, Cluster, Ctx, Effect, ExcludedFault, Exclusion, Fact, LocalSpan, LocalTime, Node, NodeId, RuleBox,
    node_value, retract, rule,
};
use serde::{Deserialize, Serialize};

pub(super) const CRISTIAN: RuleBox =
    RuleBox::new("Cristian's algorithm", &["Ask", "Answer", "Estimate", "Correct", "State the error"]);

/// The settings. Rates are in parts per million.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// Interval between two polls.
    pub poll: LocalSpan,
    /// Maximum drift rate of the client's clock.
    pub drift: u32,
    /// Maximum rate of gradual correction.
    pub slew: u32,
    /// Offset above which the client corrects its time at once.
    pub step: LocalSpan,
}

impl Config {
    pub(super) fn exclusions(&self) -> Vec<Exclusion> {
        vec![
            ExcludedFault::ClockRate(self.drift)
                .by("monotonic clock drifts by at most")
                .limits("its bound on the clock error"),
        ]
    }
}

impl Default for Config {
    fn default() -> Self {
        Config { poll: LocalSpan::seconds(16), drift: 200, slew: 500, step: LocalSpan::millis(128) }
    }
}

node_value! {
    /// A node. The first of the group `server` reports the time; all others ask for it.
    pub enum Cristian {
        /// Reports the time.
        Server,
        /// Asks for the time.
        Client(Client),
    }

    pub struct Client {
        /// A random number that tells this boot from the earlier ones.
        boot: u32,
        estimate: Option<Estimate>,
        #[serde(skip)]
        config: Settings,
    }

    /// The settings, as part of the client's state.
    pub struct Settings {
        poll: LocalSpan,
        drift: u32,
        slew: u32,
        step: LocalSpan,
    }

    /// A client's estimate of the time: its uptime plus an offset that moves towards a goal.
    #[derive(Copy)]
    pub struct Estimate {
        /// The uptime at the last answer.
        pub since: LocalSpan,
        /// The offset at that moment, in nanoseconds.
        pub offset: i64,
        /// The offset according to the answer.
        pub goal: i64,
        /// Maximum error of the goal.
        pub error: LocalSpan,
    }

    #[derive(Copy)]
    pub enum Msg {
        /// A client asks for the time.
        Ask {
            /// The number of the client's boot.
            boot: u32,
            /// The client's uptime.
            asked: LocalSpan,
        },
        /// The server answers.
        Tell {
            /// The number of the boot in which the client asked.
            boot: u32,
            /// The client's uptime when it asked.
            asked: LocalSpan,
            /// The reading of the server's clock.
            time: LocalTime,
            /// Maximum error of that reading.
            error: LocalSpan,
        },
    }

    /// The client's next poll is due.
    #[derive(Copy)]
    pub struct Poll;
}

/// A client's statement of the time at one moment.
struct Statement {
    time: i64,
    /// Maximum error of the time. It includes `to_slew` and `drift`.
    error: LocalSpan,
    /// The distance that the offset has yet to move.
    to_slew: LocalSpan,
    /// Maximum drift since the last answer.
    drift: LocalSpan,
}

impl Node for Cristian {
    type Config = Config;
    type Msg = Msg;
    type Timer = Poll;
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, config: &Config, (): &()) -> Self {
        if ctx.cluster().group("server").contains(&ctx.me()) {
            return Cristian::Server;
        }
        let Config { poll, drift, slew, step } = *config;
        let client =
            Client { boot: ctx.choose(u32::MAX), estimate: None, config: Settings { poll, drift, slew, step } };
        client.ask(ctx);
        Cristian::Client(client)
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: Msg) {
        match (self, msg) {
            (Cristian::Server, Msg::Ask { boot, asked }) => answer(ctx, from, boot, asked),
            (Cristian::Client(client), Msg::Tell { boot, .. }) if boot != client.boot => {
                rule!(ctx, CRISTIAN "3. Estimate" Refuses: "ignores this answer, because it asked before a restart");
            }
            (Cristian::Client(client), Msg::Tell { asked, time, error, .. }) => {
                client.on_tell(ctx, asked, time, error)
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, Poll: Poll) {
        if let Cristian::Client(client) = self {
            client.on_poll(ctx);
        }
    }

    fn badge(&self) -> Badge {
        Badge::role(match self {
            Cristian::Server => "server",
            Cristian::Client(_) => "client",
        })
    }

    fn knows(&self, _: &Cluster) -> Vec<String> {
        match self {
            Cristian::Server => vec!["tells the time".to_owned()],
            Cristian::Client(Client { estimate: None, .. }) => vec!["does not know the time".to_owned()],
            // The values are from the last answer. The error has grown since then.
            Cristian::Client(Client { estimate: Some(Estimate { since, offset, goal, error }), .. }) => {
                let (time, to_correct) = (LocalTime(*offset) + *since, LocalSpan(goal.abs_diff(*offset)));
                let error = format!("error {} ms at {} s", millis(*error + to_correct), reading(time));
                vec![error, format!("adds {} s to its uptime", reading(LocalTime(*offset)))]
            }
        }
    }

    fn says(_: &Config, msg: &Msg, _: &Cluster) -> Vec<String> {
        match *msg {
            Msg::Ask { .. } => vec!["for the time".to_owned()],
            Msg::Tell { time, error: LocalSpan::ZERO, .. } => vec![format!("time {}", reading(time))],
            Msg::Tell { time, error, .. } => {
                vec![format!("time {}", reading(time)), format!("error {} ms", millis(error))]
            }
        }
    }
}

/// Sends a client the time of the server.
fn answer(ctx: &mut Ctx<Cristian>, client: NodeId, boot: u32, asked: LocalSpan) {
    let (least, most) = ctx.now_interval();
    let (time, error) = (ctx.now(), LocalSpan(most.since(least).0.div_ceil(2)));
    rule!(ctx, CRISTIAN "2. Answer":
        "answers {time}, with an error of at most {error} ms, and repeats the reading {asked}",
        time, error = millis(error), asked = LocalTime(0) + asked);
    ctx.send(client, Msg::Tell { boot, asked, time, error });
}

impl Client {
    fn on_poll(&self, ctx: &mut Ctx<Cristian>) {
        // Record the estimate before the next correction, because its error is largest at this moment.
        if let Some(estimate) = &self.estimate {
            let statement = self.statement(estimate, ctx.uptime());
            explain_error_at_poll(ctx, estimate, &statement);
            ctx.observe(Fact::ClockEstimated { time: statement.time, error: statement.error });
        }
        self.ask(ctx);
    }

    /// Asks for the time. The answer repeats the uptime, so a late answer is matched with its own request.
    fn ask(&self, ctx: &mut Ctx<Cristian>) {
        ctx.set_timer(Poll, self.config.poll);
        let Some(&server) = ctx.cluster().group("server").first() else { return };

        let asked = ctx.uptime();
        rule!(ctx, CRISTIAN "1. Ask": "asks {server} for the time, with the reading {asked} of its monotonic clock",
            server, asked = LocalTime(0) + asked);
        ctx.send(server, Msg::Ask { boot: self.boot, asked });
    }

    fn on_tell(&mut self, ctx: &mut Ctx<Cristian>, asked: LocalSpan, time: LocalTime, server_error: LocalSpan) {
        let now = ctx.uptime();
        let round_trip = LocalSpan(now.0.saturating_sub(asked.0));

        // Cristian 1989: assume that the answer travelled for half of the round trip.
        let half = LocalSpan(round_trip.0.div_ceil(2));
        rule!(ctx, CRISTIAN "3. Estimate":
            "estimates {sum}: the round trip took {trip} ms, and it adds half to the server's {time}",
            sum = time + half, time, trip = hundredths(round_trip));
        let goal = (time + half).0.saturating_sub_unsigned(now.0);
        let error = half + server_error + self.drifted(round_trip);

        let offset = self.correct(ctx, goal, now);
        let estimate = Estimate { since: now, offset, goal, error };
        self.estimate = Some(estimate);

        let statement = self.statement(&estimate, now);
        explain_error_at_answer(ctx, &estimate, &statement, self.drifted(round_trip));
        ctx.observe(Fact::ClockEstimated { time: statement.time, error: statement.error });
    }

    /// Returns the offset from which the client goes on: the goal if it steps, and the current offset if it slews.
    fn correct(&self, ctx: &mut Ctx<Cristian>, goal: i64, now: LocalSpan) -> i64 {
        let time = LocalTime(goal) + now;
        let Some(estimate) = &self.estimate else {
            rule!(ctx, CRISTIAN "4. Correct": "steps its time to {time}, because this is its first estimate", time);
            return goal;
        };

        let offset = self.offset(estimate, now);
        let distance = LocalSpan(goal.abs_diff(offset));
        if distance > self.config.step {
            rule!(ctx, CRISTIAN "4. Correct":
                "steps its time to {time}, because that is {far} ms away, more than {limit}",
                time, far = hundredths(distance), limit = self.config.step);
            return goal;
        }

        rule!(ctx, CRISTIAN "4. Correct": "slews towards {time}, because that is only {near} ms away",
            time, near = hundredths(distance));
        offset
    }

    /// Returns the current offset. It moves towards the goal at the maximum slew rate.
    fn offset(&self, estimate: &Estimate, now: LocalSpan) -> i64 {
        let elapsed = u128::from(now.0.saturating_sub(estimate.since.0));
        let most = i64::try_from(elapsed * u128::from(self.config.slew) / 1_000_000).unwrap_or(i64::MAX);
        estimate.offset.saturating_add(estimate.goal.saturating_sub(estimate.offset).clamp(-most, most))
    }

    /// Returns the maximum drift of a clock over a time span, rounded up.
    fn drifted(&self, span: LocalSpan) -> LocalSpan {
        if self.config.drift == 0 {
            return LocalSpan::ZERO;
        }

        // The readings of a clock that drifts are rounded to whole nanoseconds, which can hide one more.
        let drift = u128::from(self.config.drift.min(500_000));
        LocalSpan((u128::from(span.0) * drift).div_ceil(1_000_000 - drift) as u64 + 1)
    }

    /// Returns the current estimate of the time, with its maximum error.
    fn statement(&self, estimate: &Estimate, now: LocalSpan) -> Statement {
        let offset = self.offset(estimate, now);
        let time = offset.saturating_add_unsigned(now.0);

        let to_slew = LocalSpan(estimate.goal.abs_diff(offset));
        let drift = self.drifted(LocalSpan(now.0.saturating_sub(estimate.since.0)));
        let error = estimate.error + to_slew + drift;
        Statement { time, error, to_slew, drift }
    }
}

/// Declares what the error consists of when an answer arrives. The error of the estimate includes the drift `during` its
/// round trip, so the two can be separated only at this moment.
fn explain_error_at_answer(ctx: &mut Ctx<Cristian>, estimate: &Estimate, statement: &Statement, during: LocalSpan) {
    let rest = LocalSpan(estimate.error.0.saturating_sub(during.0));
    rule!(ctx, CRISTIAN "5. State the error":
        "states {time} s +/- {error} ms: {rest} for round trip and server, {drift} for drift, {to_slew} to slew",
        time = LocalTime(statement.time), error = millis(statement.error), rest = hundredths(rest),
        drift = hundredths(during + statement.drift), to_slew = hundredths(statement.to_slew));
}

/// Declares what the error consists of between two answers.
fn explain_error_at_poll(ctx: &mut Ctx<Cristian>, estimate: &Estimate, statement: &Statement) {
    rule!(ctx, CRISTIAN "5. State the error":
        "states {time} s +/- {error} ms: {last} from the last answer, {drift} for drift since, {to_slew} to slew",
        time = LocalTime(statement.time), error = millis(statement.error), last = hundredths(estimate.error),
        drift = hundredths(statement.drift), to_slew = hundredths(statement.to_slew));
}

/// Formats a span in milliseconds, to the nearest hundredth: `19.86`. Parts that were each rounded up would not add up.
fn hundredths(LocalSpan(nanos): LocalSpan) -> String {
    let hundredths = nanos.saturating_add(5_000) / 10_000;
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

node_value! {
    /// A bug: the client takes the server's clock reading for the time of arrival, and ignores how long the answer was
    /// in transit.
    pub struct NoWay;
}

impl Mutation for NoWay {
    type Protocol = Cristian;
    type Config = Config;

    fn read(config: &Config) -> (Self, Config) {
        (NoWay, config.clone())
    }

    fn on_message(&mut self, node: &mut Cristian, ctx: &mut Ctx<Cristian>, from: NodeId, mut msg: Msg) {
        if let (Msg::Tell { boot, asked, time, .. }, Cristian::Client(client)) = (&mut msg, &*node)
            && *boot == client.boot
            && *asked != ctx.uptime()
        {
            rule!(ctx, CRISTIAN "3. Estimate" Breaks: "by taking the server's {time} without half of the round trip",
                time);
            rule!(ctx, CRISTIAN "5. State the error" Breaks: "by leaving half of the round trip out of its error");
            *asked = ctx.uptime();
        }
        node.on_message(ctx, from, msg);
    }

    /// The error that the client states at a poll still lacks the round trip, so it does not follow the rule either.
    fn declare_breaks(&self, ctx: &mut Ctx<Mutant<Self>>, _: &[Effect<Cristian>]) {
        retract!(ctx, CRISTIAN "5. State the error");
    }
}
