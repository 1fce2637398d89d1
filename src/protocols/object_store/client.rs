//! An application. It reads and writes the bucket itself, and has no disk.

use super::commit::{self, Change, Commit};
use super::scan::{self, Scan};
use super::{Config, Ctx, Msg, RequestId, Row, Timer};
use crate::requests::{Requests, client_timer};
use pessimist_node::{Datum, Fact, Key, LocalSpan, Op, Operation, OperationId, SortedMap, node_value};

node_value! {
    /// A client. It has one commit at a time. Rows that arrive meanwhile are written together, into one file.
    pub struct Client {
        requests: Requests,
        batch: LocalSpan,
        reads: SortedMap<OperationId, (Key, Scan)>,
        /// The rows for the next commit.
        queue: Vec<(OperationId, Row)>,
        commit: Option<Commit>,
        /// The operations whose rows are in the present commit.
        committing: Vec<OperationId>,
    }
}

client_timer!(Timer);

const fn request(OperationId(number): OperationId) -> RequestId {
    RequestId(number)
}

impl Client {
    pub fn new(config: &Config) -> Self {
        Client {
            requests: Requests::new(config.patience),
            batch: config.batch,
            reads: SortedMap::new(),
            queue: Vec::new(),
            commit: None,
            committing: Vec::new(),
        }
    }

    pub fn on_operation(&mut self, ctx: &mut Ctx, operation: Operation) {
        let id = operation.id;
        match operation.op.clone() {
            Op::Get(key) => {
                self.requests.begin(ctx, operation);
                self.reads.insert(id, (key, Scan::default()));
                self.ask(ctx, id);
            }
            Op::Append(key, value) => {
                self.requests.begin(ctx, operation);
                self.queue.push((id, (key, value)));
                if self.queue.len() == 1 {
                    self.plan_commit(ctx);
                }
            }
            _ => ctx.observe(Fact::refused(id)),
        }
    }

    /// Begins the next commit, or waits for more rows, if there is no commit at the moment.
    fn plan_commit(&mut self, ctx: &mut Ctx) {
        if self.commit.is_some() || self.queue.is_empty() {
            return;
        }
        if self.batch == LocalSpan::ZERO {
            self.begin_commit(ctx);
        } else {
            ctx.set_timer(Timer::Batch, self.batch);
        }
    }

    pub fn begin_commit(&mut self, ctx: &mut Ctx) {
        let Some(&(last, _)) = self.queue.last() else { return };
        let (operations, rows): (Vec<_>, Vec<_>) = self.queue.drain(..).unzip();
        let file = format!("{}-{}", ctx.cluster().name(ctx.me()), last.0);
        self.commit = Some(Commit::new(request(last), file.into(), rows.into(), Change::Append(last)));
        self.committing = operations;
        self.go_on(ctx);
    }

    /// Sends the next request of the commit, in the name of the last operation that still waits for it.
    fn go_on(&mut self, ctx: &mut Ctx) {
        match self.committing.iter().rev().find(|id| self.requests.has(**id)) {
            Some(id) => self.ask(ctx, *id),
            // Nobody waits any more. The rows may become part of the table or not.
            None => self.end_commit(ctx),
        }
    }

    fn end_commit(&mut self, ctx: &mut Ctx) {
        self.commit = None;
        let ended = std::mem::take(&mut self.committing);
        ended.into_iter().for_each(|id| self.requests.end(ctx, id, Datum::Absent));
        self.plan_commit(ctx);
    }

    fn ask(&self, ctx: &mut Ctx, id: OperationId) {
        self.requests.ask(ctx, id, |ctx, _| match (self.reads.get(&id), &self.commit) {
            (Some((_, scan)), _) => scan.ask(ctx, request(id)),
            (None, Some(commit)) => commit.ask(ctx),
            (None, None) => {}
        });
    }

    pub fn ask_again(&mut self, ctx: &mut Ctx, id: OperationId) {
        if let Some(commit) = self.commit.as_mut().filter(|_| self.committing.contains(&id)) {
            commit.on_silence();
        }
        self.ask(ctx, id);
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, msg: Msg) {
        let Some(answered) = msg.answers() else { return };
        let id = OperationId(answered.0);
        if let Some((key, scan)) = self.reads.get_mut(&id) {
            match scan.on_answer(msg) {
                scan::Progress::Waits => {}
                scan::Progress::Asks => self.ask(ctx, id),
                scan::Progress::Done => {
                    let rows: Vec<Datum> = scan.rows().filter(|row| row.0 == *key).map(|row| row.1.clone()).collect();
                    let value = if rows.is_empty() { Datum::Absent } else { Datum::List(rows.into()) };
                    self.reads.remove(&id);
                    self.requests.end(ctx, id, value);
                }
                scan::Progress::Lost(file) => {
                    ctx.observe(Fact::note(format!("cannot read: the manifest names {file}, which is gone")));
                    self.reads.remove(&id);
                    self.requests.refuse(ctx, id);
                }
            }
        } else if let Some(commit) = self.commit.as_mut().filter(|commit| commit.request == answered) {
            match commit.on_answer(ctx, msg) {
                commit::Progress::Waits => {}
                commit::Progress::Asks => self.go_on(ctx),
                commit::Progress::Done | commit::Progress::Impossible => self.end_commit(ctx),
            }
        }
    }

    pub fn give_up(&mut self, ctx: &mut Ctx, id: OperationId) {
        self.reads.remove(&id);
        self.queue.retain(|(other, _)| *other != id);
        self.requests.give_up(ctx, id);
        if self.committing.contains(&id) {
            self.go_on(ctx);
        }
    }

    /// Returns whether an operation is a read that has not ended.
    pub(super) fn reads(&self, id: RequestId) -> bool {
        self.reads.contains_key(&OperationId(id.0))
    }

    pub(super) fn commit(&self) -> Option<&Commit> {
        self.commit.as_ref()
    }

    /// Ends the present commit, and tells the application that it has failed.
    pub(super) fn refuse_commit(&mut self, ctx: &mut Ctx) {
        self.commit = None;
        let ended = std::mem::take(&mut self.committing);
        ended.into_iter().for_each(|id| self.requests.refuse(ctx, id));
        self.plan_commit(ctx);
    }

    pub fn knows(&self) -> Vec<String> {
        let commit = self.commit.iter().map(Commit::knows);
        self.requests.knows().into_iter().chain(commit).collect()
    }
}
