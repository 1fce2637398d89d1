//! A node that runs the program. It passes messages to the process and from it, and checks what the process prints.
//!
//! After each start, also after a crash, the process first gets `init`, and in `broadcast` then `topology`.

use crate::bin::Obstacle;
use crate::go::{Delay, DelayPlan, RaftReport, RaftState, Remark, Stall, raft_request};
use crate::history::{History, Input};
use crate::message::Message;
use crate::node::{Context, Timer};
use crate::services::SERVICES;
use crate::settings::{Config, SERVER_GROUP, SERVICE_GROUP, SETUP_CLIENT, SNAPSHOT_EVERY};
use crate::workload::Workload;
use pessimist_kernel::CLIENTS;
use pessimist_node::{Badge, Cluster, Fact, GuessedLog, LocalSpan, Operation, SourceLine, locator_of, node_value};
use pessimist_program::{Read, cut};
use serde_json::{Map, Value as Json, json};

/// Minimum distance between two message ids of one server. Traces depend on it.
const LEAST_ID_STEP: usize = 256;

/// The time in which a process must answer `init`, as in Maelstrom.
pub const SETUP_TIME: LocalSpan = LocalSpan::millis(10_000);

/// Maximum number of messages that a node may send in one second. Our choice: ten times what a broadcast to 25 nodes needs.
pub const MOST_PER_SECOND: usize = 20_000;

/// The reading of a process's monotonic clock when its server boots. It leaves room for the largest [`head_start`].
const FIRST_UPTIME: LocalSpan = LocalSpan::millis(1000);

node_value! {
    pub struct Server {
        /// The request that the process must answer before it gets messages of clients.
        setup: Option<Message>,
        /// The messages that wait for the end of the setup.
        held: Vec<Message>,
        received: u64,
        sent: u64,
        last_sent: Option<Message>,
        /// In exact time: all that the process has read.
        #[serde(skip)]
        history: History,
        /// In exact time: the uptime for which the timer `Wake` is set.
        #[serde(skip)]
        wake: Option<LocalSpan>,
        /// In exact time: the nanoseconds by which the process still lives in the past, because of its [`head_start`].
        #[serde(skip)]
        behind: u64,
        /// Whether the disk has a history, because the process has files.
        #[serde(skip)]
        has_files: bool,
        /// The current second of uptime, and the number of messages sent in it.
        #[serde(skip)]
        recently_sent: (u64, usize),
        /// The state of a Raft for the course 6.5840.
        #[serde(skip_serializing_if = "Option::is_none")]
        raft: Option<RaftState>,
    }
}

impl Server {
    pub fn new(disk: &History) -> Server {
        Server {
            setup: None,
            held: Vec::new(),
            received: 0,
            sent: 0,
            last_sent: None,
            history: disk.clone(),
            wake: None,
            behind: 0,
            has_files: !disk.is_empty(),
            recently_sent: (0, 0),
            raft: None,
        }
    }

    fn is_starting(&self) -> bool {
        self.setup.is_some()
    }

    pub fn badge(&self) -> Badge {
        self.raft.as_ref().map_or(Badge::role(if self.is_starting() { "starting" } else { "node" }), RaftState::badge)
    }

    pub fn guessed_log(&self) -> Option<GuessedLog> {
        self.raft.as_ref()?.log()
    }

    pub fn knows(&self, cluster: &Cluster) -> Vec<String> {
        if let Some(raft) = &self.raft {
            return raft.knows(&Vec::from_iter(cluster.group(SERVER_GROUP).iter().map(|node| cluster.name(*node))));
        }
        let last = self.last_sent.iter().map(|last| format!("last sent {} to {}", last.name(), last.dest()));
        [format!("{} in, {} out", self.received, self.sent)].into_iter().chain(last).collect()
    }

    pub fn start(&mut self, ctx: &mut Context<'_>, config: &Config) -> Read<()> {
        let cluster = ctx.cluster();
        let (name, seed) = (cluster.name(ctx.me()), ctx.choose(u32::MAX));
        self.behind = head_start(ctx, seed);
        let started = match &config.real_time {
            Some(real_time) => real_time.start(ctx.me(), name),
            None => match DelayPlan::new(&config.settings, name, ctx.now() - LocalSpan(self.behind), seed) {
                Some(plan) => self.step(ctx, config, Input::StartWithDelays(seed, plan)),
                None => self.step(ctx, config, Input::Start(seed)),
            },
        };
        started.map_err(|why| format!("{name} starts\n{why}"))?;
        let names: Vec<&str> = ctx.peers().iter().map(|node| cluster.name(*node)).collect();
        let mut init = json!({"type": "init", "node_id": name, "node_ids": names, "msg_id": 1});
        if config.bin.is_raft() {
            init["snapshot_every"] = json!(config.settings.snapshot_every.unwrap_or(SNAPSHOT_EVERY));
        }
        self.set_up(ctx, config, &init)
    }

    /// Gives the server of a Raft an operation.
    pub fn on_operation(&mut self, ctx: &mut Context<'_>, config: &Config, operation: &Operation) -> Read<()> {
        if let Some(timeout) = operation.timeout {
            ctx.set_timer(Timer::GiveUp { operation: operation.id }, timeout);
        }
        let name = ctx.cluster().name(ctx.me());
        let request = Input::Message(Message::new(name, name, &raft_request(operation)?), 0);
        self.step(ctx, config, request).map_err(|why| format!("{name} gets the operation {}\n{why}", operation.op))
    }

    pub fn on_message(&mut self, ctx: &mut Context<'_>, config: &Config, message: Message) -> Read<()> {
        let cluster = ctx.cluster();
        let is_from =
            |group: &str| cluster.find(message.src()).is_some_and(|src| cluster.group(group).contains(&src));
        // A process may need other nodes to answer `init`. But in Maelstrom no broadcast arrives before the topology.
        let waits = is_from(CLIENTS) || config.settings.workload == Workload::Broadcast && !is_from(SERVICE_GROUP);
        if self.is_starting() && waits {
            self.held.push(message);
            return Ok(());
        }
        self.feed(ctx, config, &message)
    }

    pub fn on_timer(&mut self, ctx: &mut Context<'_>, config: &Config, timer: Timer) -> Read<()> {
        let name = ctx.cluster().name(ctx.me());
        match (timer, &config.real_time, &self.setup) {
            (Timer::Setup, _, Some(request)) => {
                let hint = match request.name() {
                    "init" if config.bin.go_version().is_some() => {
                        "Does your program end each message with a line feed? Does main wait for ever, as in a deadlock?"
                    }
                    "init" => "Does your program end each message with a line feed, and flush its standard output?",
                    _ => "A node must answer this request, even if it does not use the topology.",
                };
                let expected = format!("the reply {}_ok within {SETUP_TIME}", request.name());
                Err(format!("{name} gets {}\nexpected {expected}, found none\n{hint}", request.in_short()))
            }
            (Timer::Print, Some(real_time), _) => {
                let printed = real_time.take_printed(ctx.me());
                let sent = printed.into_iter().try_for_each(|message| self.send(ctx, config, message?));
                sent.map_err(|why| format!("{name} {}\n{why}", real_time.last_input(ctx.me())))
            }
            (Timer::GiveUp { operation }, ..) => {
                ctx.observe(Fact::TimedOut { operation });
                self.feed(
                    ctx,
                    config,
                    &Message::new(name, name, &json!({"type": "give_up", "operation": operation.0})),
                )
            }
            (Timer::Wake, None, _) => {
                self.wake = None;
                self.step(ctx, config, Input::Time).map_err(|why| format!("a timer of {name} fires\n{why}"))
            }
            _ => Ok(()),
        }
    }

    fn set_up(&mut self, ctx: &mut Context<'_>, config: &Config, body: &Json) -> Read<()> {
        let request = Message::new(SETUP_CLIENT, ctx.cluster().name(ctx.me()), body);
        self.setup = Some(request.clone());
        ctx.set_timer(Timer::Setup, SETUP_TIME);
        self.feed(ctx, config, &request)
    }

    /// Gives the process a message.
    fn feed(&mut self, ctx: &mut Context<'_>, config: &Config, message: &Message) -> Read<()> {
        // Maelstrom numbers all messages of a run. These numbers are unique too, as long as no node crashes.
        let id = self.received * ctx.cluster().len().max(LEAST_ID_STEP) as u64 + ctx.me().index() as u64;
        self.received += 1;
        match &config.real_time {
            Some(real_time) => {
                real_time.write(ctx.me(), message, id);
                Ok(())
            }
            None => self.step(ctx, config, Input::Message(message.clone(), id)).map_err(|why| {
                format!("{} gets {} from {}\n{why}", message.dest(), message.in_short(), message.src())
            }),
        }
    }

    /// Lets the process run in exact time until it waits again.
    fn step(&mut self, ctx: &mut Context<'_>, config: &Config, input: Input) -> Read<()> {
        let name = ctx.cluster().name(ctx.me());
        let uptime = ctx.uptime() + FIRST_UPTIME;
        // The process catches up with its timers, which may be due before the boot, and at the latest with the first real message.
        self.behind = match &input {
            Input::Message(message, _) if message.src() != SETUP_CLIENT => 0,
            Input::Time if self.behind > 0 => {
                let wake = self.history.last_reaction().wake.unwrap_or(uptime);
                self.behind.min(uptime.0.saturating_sub(wake.0))
            }
            _ => self.behind,
        };
        let clocks = (LocalSpan(uptime.0 - self.behind), ctx.now() - LocalSpan(self.behind));
        locate(ctx, config, None);
        self.history = config.bin.exact().step(&config.bin, name, &self.history, input, clocks, ctx.now())?;
        let reaction = self.history.last_reaction();
        if !reaction.keeps_files && (reaction.has_files || self.has_files) {
            self.has_files = reaction.has_files;
            ctx.write(if reaction.has_files { self.history.clone() } else { History::default() });
            ctx.sync();
        }
        // An unchanged timer is not set again, so that it keeps the event that has set it as its cause.
        match std::mem::replace(&mut self.wake, reaction.wake) {
            before if before == reaction.wake => {}
            _ => match reaction.wake {
                Some(wake) => ctx.set_timer(Timer::Wake, LocalSpan(wake.0.saturating_sub(uptime.0).max(1))),
                None => ctx.cancel_timer(Timer::Wake),
            },
        }
        let mut remarks = reaction.remarks.into_iter().peekable();
        let mut sent = reaction.sent.into_iter().enumerate().peekable();
        let mut place = None;
        loop {
            match remarks.next_if(|(before, _)| sent.peek().is_none_or(|(index, _)| index == before)) {
                Some((_, Remark::Raft(RaftReport::At(line)))) => {
                    place = Some(line);
                    continue;
                }
                Some((_, Remark::Raft(report))) => self.on_report(ctx, config, report, place.take()),
                Some((_, Remark::Stall(stall))) => on_stall(ctx, config, stall),
                None => match sent.next() {
                    Some((_, message)) => self.send(ctx, config, message)?,
                    None => break,
                },
            }
            locate(ctx, config, place.take());
        }
        locate(ctx, config, None);
        Ok(())
    }

    fn on_report(&mut self, ctx: &mut Context<'_>, config: &Config, report: RaftReport, line: Option<SourceLine>) {
        if let RaftReport::Returned(operation, _) = report {
            ctx.cancel_timer(Timer::GiveUp { operation });
        }
        let raft = self.raft.get_or_insert_default();
        let answer = raft.answer(&report);
        raft.update(report).into_iter().for_each(|fact| ctx.observe(fact));
        locate(ctx, config, line);
        answer.into_iter().for_each(|answer| self.on_report(ctx, config, answer, None));
    }

    /// Sends a message that the process has printed.
    fn send(&mut self, ctx: &mut Context<'_>, config: &Config, mut message: Message) -> Read<()> {
        let (cluster, second) = (ctx.cluster(), ctx.uptime().0 / 1_000_000_000);
        self.recently_sent = (second, if self.recently_sent.0 == second { self.recently_sent.1 + 1 } else { 1 });
        if self.recently_sent.1 > MOST_PER_SECOND {
            return Err(flood(&message));
        }
        if message.dest() == SETUP_CLIENT {
            return self.on_setup_reply(ctx, config, &message);
        }
        let find = |field: &str, name: &str| {
            cluster.find(name).ok_or_else(|| match SERVICES.into_iter().find(|service| *service == name) {
                Some(service) => {
                    config.bin.report(Obstacle::Service(service));
                    format!("it uses {service}; add that to the group {SERVICE_GROUP:?} of the scenario's cluster")
                }
                None => format!(
                    "expected a node, a client or a service as {field}, found {:?} in the message {}\naccepted: {} {}",
                    cut(name, 40),
                    message.in_short(),
                    cluster.names().iter().filter(|it| !SERVICES.contains(&it.as_str())).cloned().collect::<Vec<_>>().join(" "),
                    SERVICES.join(" ")
                ),
            })
        };
        let (src, dest) = (find("src", message.src())?, find("dest", message.dest())?);
        message.is_forwarded = src != ctx.me();
        self.sent += 1;
        self.last_sent = Some(message.clone());
        ctx.send(dest, message);
        Ok(())
    }

    fn on_setup_reply(&mut self, ctx: &mut Context<'_>, config: &Config, reply: &Message) -> Read<()> {
        let Some(request) = self.setup.clone() else { return Ok(()) };
        let (is_init, id) = if request.name() == "init" { (true, 1) } else { (false, 2) };
        if !is_init && reply.reply_to() == Some(1) {
            return Ok(());
        }
        if reply.name() != format!("{}_ok", request.name()) || reply.reply_to() != Some(id) {
            let expected = format!("a reply with the type {}_ok and in_reply_to {id}", request.name());
            return Err(format!("expected {expected}, found {}", reply.in_short()));
        }
        if is_init && config.settings.workload == Workload::Broadcast {
            return self.set_up(
                ctx,
                config,
                &json!({"type": "topology", "topology": topology(ctx, config), "msg_id": 2}),
            );
        }
        self.setup = None;
        ctx.cancel_timer(Timer::Setup);
        std::mem::take(&mut self.held).iter().try_for_each(|message| self.feed(ctx, config, message))
    }
}

fn on_stall(ctx: &mut Context<'_>, config: &Config, stall: Stall) {
    ctx.observe(Fact::Note(stall.note().into()));
    if let Stall::Begins { line, from, lasting } = stall {
        config.bin.report_delay(Delay { node: ctx.cluster().name(ctx.me()).to_owned(), line, from, lasting });
    }
}

/// Gives the last effect its line in a Raft, if the places of this step are asked for. A step has no handler, because several goroutines run.
fn locate(ctx: &mut Context<'_>, config: &Config, line: Option<SourceLine>) {
    let Some((locator, folder)) = locator_of(ctx).zip(config.bin.raft_folder()) else { return };
    let places = locator.answer_so_far();
    let Some((line, effect)) = line.zip(places.effects.last_mut()) else { return };
    if places.files.iter().all(|(file, _)| *file != line.file) {
        let text = std::fs::read_to_string(folder.join(&line.file)).map_err(|error| error.to_string());
        places.files.push((line.file.clone(), text));
    }
    effect.push(line);
}

/// Returns the nanoseconds by which a process starts, and gets `init`, before its server boots.
///
/// Real processes never start at the same time, and nodes rely on that for ids and seeds. So each gets a millisecond of its own. An
/// earlier start keeps the clocks of all nodes equal, as on Maelstrom's one machine, and delays no request.
fn head_start(ctx: &Context<'_>, seed: u32) -> u64 {
    let nanos = ctx.me().index() as u64 * 1_000_000 + 500_000 + u64::from(seed % 500_000);
    // After a crash it is much shorter, so that the new process does not start before the old one has ended.
    if pessimist_node::has_started_later(ctx) { nanos / 100 } else { nanos }
}

fn topology(ctx: &Context<'_>, config: &Config) -> Map<String, Json> {
    let names: Vec<&str> = ctx.peers().iter().map(|node| ctx.cluster().name(*node)).collect();
    let neighbours = |index| config.settings.topology.neighbours(index, names.len()).into_iter().map(|it| names[it]);
    names.iter().enumerate().map(|(index, name)| ((*name).to_owned(), neighbours(index).collect())).collect()
}

/// Describes the message with which a node exceeds [`MOST_PER_SECOND`].
pub fn flood(last: &Message) -> String {
    format!(
        "expected at most {MOST_PER_SECOND} messages in a second, found more, such as {} to {}\n\
         Does your program send in a loop without waiting, or pass on messages that it has already seen?",
        last.in_short(),
        last.dest()
    )
}
