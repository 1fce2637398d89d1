//! The report of a test: how time has passed, Maelstrom's figures, and whether the test is valid. The modules make the files of its store.

mod exceptions;
pub mod latency;
pub mod log;
pub mod page;
mod requests;
pub mod store;

pub use requests::Requests;
pub use store::Store;

use crate::settings::SERVER_GROUP;
use crate::{NodeLogs, Results, Test, Timing, is_success_note};
use exceptions::first_exception;
use pessimist_check::{Claim, Ruling, Verdict};
use pessimist_explain::headed;
use pessimist_node::{Fact, HandlerFailure, SimSpan};
use pessimist_scenario::RecordedRun;
use pessimist_trace::{COLUMNS, count_of, grouped, wrap};

/// The delay of an event in real time from which on the figures get a warning. Our choice.
const TOO_LATE: SimSpan = SimSpan::millis(100);

/// A test that has run.
pub struct TestRun {
    pub opened: RecordedRun,
    pub logs: NodeLogs,
    /// The failure of the program that has ended the run, if there was one.
    pub failure: Option<HandlerFailure>,
    /// In real time: the longest time by which an event was late.
    pub most_late: SimSpan,
}

pub struct Report<'a> {
    test: &'a Test,
    run: &'a TestRun,
    rulings: Vec<(Ruling, Verdict)>,
    results: Results,
    /// The reasons why the test is not valid.
    reasons: Vec<String>,
    is_undecided: bool,
}

impl<'a> Report<'a> {
    /// Judges a test. `rulings` has one for each expectation of its scenario.
    pub fn new(test: &'a Test, run: &'a TestRun, rulings: Vec<(Ruling, Verdict)>) -> Self {
        let results = Results::new(test, run.opened.session.trace(), run.opened.judge.history());
        let mut reasons = Vec::new();
        let mut undecided = 0;
        for (ruling, verdict) in &rulings {
            match (ruling, &verdict.claim) {
                (Ruling::Held, _) => {}
                (Ruling::Broken, Claim::Holds(property)) => reasons.push(format!("{property} is broken")),
                (_, Claim::Holds(property)) => {
                    reasons.push(format!("{property}: {}", verdict.text));
                    undecided += 1;
                }
                // The claims about availability and successes follow below, with their exact figures.
                _ => {}
            }
        }
        if let Some(share) = test.availability.filter(|share| results.all.ok_fraction() < *share) {
            let (ok, count) = (results.all.ok, results.all.count);
            reasons
                .push(format!("{ok} of {count} requests succeeded, and --availability asks for {} %", share * 100.0));
        }
        reasons.extend(results.unserved.iter().cloned());
        // If the test was too short for some type of request, that is not the node's fault.
        if let Some(request) = results.untried.first().filter(|_| results.unserved.is_empty()) {
            reasons.push(format!("no client has sent any {request}: raise --rate or --time-limit"));
            undecided += 1;
        }
        let is_undecided = undecided > 0 && undecided == reasons.len() && run.failure.is_none();
        Report { test, run, rulings, results, reasons, is_undecided }
    }

    pub fn is_valid(&self) -> bool {
        self.reasons.is_empty() && self.run.failure.is_none()
    }

    /// Returns `Undecided` if the test is not valid only because some checks have no verdict.
    pub fn ruling(&self) -> Ruling {
        match self.is_valid() {
            true => Ruling::Held,
            false if self.is_undecided => Ruling::Undecided,
            false => Ruling::Broken,
        }
    }

    /// Returns Maelstrom's figures, as `results.edn` has them.
    pub fn figures(&self) -> String {
        self.results.edn(self.is_valid())
    }

    /// Returns the lines that describe the test of the program `name`.
    pub fn head(&self, name: &str, timing: &Timing, store: &Store) -> Vec<String> {
        let test = self.test;
        let session = &self.run.opened.session;
        let faults = session.trace().faults().iter().filter(|record| !record.ends).count();
        let [nodes, clients, faults] = [(test.nodes.len(), "node"), (test.clients, "client"), (faults, "fault")]
            .map(|(count, what)| count_of(count, what));
        let services = test.services.iter().map(|service| format!("{service}, ")).collect::<String>();
        let timing = match timing {
            Timing::Exact(language) => {
                format!(
                    "virtual time for {language}; the same seed gives digest {}",
                    session.digest().unwrap_or_default()
                )
            }
            Timing::Real(why) => format!("real time, because {why}. The run is recorded, and cannot be repeated"),
        };
        let files = format!(
            "FILES  {}: {}, node-logs, history.txt, results.edn and more",
            store.folder.display(),
            store::PAGE
        );
        let test =
            format!("{} of {name}: {nodes}, {services}{clients}, {faults}, seed {}", test.workload.name(), test.seed);
        [paragraph("TEST   ", &test), paragraph("TIME   ", &timing), vec![files]].concat()
    }

    /// Returns the figures, the latencies, and the promises that have held.
    pub fn body(&self, requests: &Requests) -> Vec<String> {
        let mut lines = vec![String::new(), self.figures(), String::new()];
        lines.extend(latency::table(requests));
        for (_, verdict) in &self.rulings {
            if let (true, Claim::Holds(property)) = (verdict.holds, &verdict.claim) {
                lines.extend(paragraph("held  ", &format!("{property}: {}", verdict.text)));
            }
        }
        lines
    }

    /// Describes an exception of a node, the messages that clients and services have ignored, and a machine that was too slow.
    pub fn warnings(&self) -> Vec<String> {
        let trace = self.run.opened.session.trace();
        let servers = trace.cluster().group(SERVER_GROUP);
        let mut notes = trace.facts().filter_map(|(event, client, fact)| match fact {
            Fact::Note(_) if servers.contains(&client) => None,
            Fact::Note(text) if !is_success_note(self.test.workload, text) => Some((event, client, text)),
            _ => None,
        });
        let ignored = notes.next().map(|(event, client, text)| {
            let client = trace.cluster().name(client);
            format!(
                "{text}. {client} ignores it ({event}); the run has {} like that",
                count_of(notes.count() + 1, "message")
            )
        });
        let late = (self.run.most_late > TOO_LATE).then(|| {
            let millis = self.run.most_late.0 / 1_000_000;
            format!("this machine was up to {millis} ms behind the clock, which adds to all latencies")
        });
        let exception = self.test.nodes.iter().find_map(|node| {
            let log = self.run.logs.file(node);
            first_exception(&log)
                .map(|(line, text)| format!("{node} has had an exception, see {}:{line}: {text}", log.display()))
        });
        exception.into_iter().chain(ignored).chain(late).flat_map(|text| paragraph("WARNING  ", &text)).collect()
    }

    /// Returns the last paragraph. `seeds` is the number of seeds that the user has asked for.
    pub fn conclusion(&self, seeds: u64) -> Vec<String> {
        if !self.is_valid() {
            return paragraph(if self.is_undecided { "UNDECIDED  " } else { "INVALID  " }, &self.reasons.join("; "));
        }
        let ok = grouped(self.results.all.ok);
        let count = count_of(self.results.all.count as usize, "request");
        let seeds = match seeds {
            1 => "; ".to_owned(),
            count => format!(" with all {count} seeds; with the last, "),
        };
        paragraph("VALID  ", &format!("every check holds{seeds}{ok} of {count} succeeded"))
    }
}

fn paragraph(head: &str, text: &str) -> Vec<String> {
    headed(head, wrap(text, COLUMNS - head.len(), COLUMNS - head.len()))
}
