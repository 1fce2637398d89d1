//! The memory of a server that may be too small for its data.
//!
//! Records are written one after the other, and a page has the records of many keys. A key that leaves does not leave pages behind that are
//! free, but gaps in all of them (Horowitz, "Foursquare outage post mortem", 2010).

use super::config::Pages;
use super::{Ctx, Timer};
use pessimist_node::{Fact, Key, LocalSpan, NodeId, Op, OperationId, SortedMap, node_value};
use std::collections::VecDeque;

node_value! {
    pub struct Request {
        pub from: NodeId,
        pub id: OperationId,
        pub op: Op,
        /// The last change of the shard that the client knows.
        pub version: u64,
    }

    /// The pages with the data of a server, and the requests that wait for them.
    pub struct Memory {
        #[serde(skip)]
        limits: Pages,
        /// The pages with the records of each key.
        pages: SortedMap<Key, Vec<u32>>,
        /// The number of records that were written, including those that are gone.
        written: u32,
        /// The pages in memory. The one that was used last is at the end.
        cached: Vec<u32>,
        /// The requests that wait. The first one may wait for the disk.
        waiting: VecDeque<Request>,
        is_reading: bool,
    }
}

impl Memory {
    /// Creates the memory of a server with these keys. Their records are mixed, because they were written over a long time.
    pub fn new(limits: Pages, keys: &[Key]) -> Self {
        let (pages, cached, waiting) = (SortedMap::new(), Vec::new(), VecDeque::new());
        let mut memory = Memory { limits, pages, written: 0, cached, waiting, is_reading: false };
        memory.add_keys(&keys.iter().collect::<Vec<_>>());
        memory
    }

    pub fn add_keys(&mut self, keys: &[&Key]) {
        for _ in 0..self.limits.history {
            keys.iter().for_each(|key| self.write(key));
        }
    }

    pub fn remove_keys<'a>(&mut self, keys: impl Iterator<Item = &'a Key>) {
        keys.for_each(|key| _ = self.pages.remove(key));
        if self.limits.compacts {
            self.compact();
        }
    }

    /// Writes the remaining records anew, in the same order and without gaps.
    fn compact(&mut self) {
        let pages = std::mem::take(&mut self.pages);
        let mut records: Vec<(u32, &Key)> =
            pages.iter().flat_map(|(key, pages)| pages.iter().map(move |page| (*page, key))).collect();
        records.sort();
        self.written = 0;
        self.cached.clear();
        records.into_iter().for_each(|(_, key)| self.write(key));
    }

    /// Adds a record, and leaves a note when the data does not fit any more.
    pub fn add_record(&mut self, ctx: &mut Ctx, key: &Key) {
        let before = self.size();
        self.write(key);
        if before <= self.limits.fit && self.size() > self.limits.fit {
            ctx.observe(Fact::note("the data no longer fits into memory"));
        }
    }

    fn write(&mut self, key: &Key) {
        let page = self.written / self.limits.records;
        self.written += 1;
        self.pages.entry(key.clone()).or_default().push(page);
        self.touch(page);
    }

    fn size(&self) -> u32 {
        self.written.div_ceil(self.limits.records)
    }

    /// Uses a page, and returns whether it was in memory. If the memory is full, the page that was not used for longest has to go.
    fn touch(&mut self, page: u32) -> bool {
        let index = self.cached.iter().position(|cached| *cached == page);
        if let Some(index) = index {
            self.cached.remove(index);
        }
        self.cached.push(page);
        if self.cached.len() > self.limits.fit as usize {
            self.cached.remove(0);
        }
        index.is_some()
    }

    pub fn add_request(&mut self, request: Request) {
        self.waiting.push_back(request);
    }

    /// Returns the next request whose records are all in memory. If some are not, it reads them first, and everybody waits.
    pub fn next_request(&mut self, ctx: &mut Ctx) -> Option<Request> {
        let key = self.waiting.front().filter(|_| !self.is_reading)?.op.key()?;
        let pages = self.pages.get(key).cloned().unwrap_or_default();
        let missing = pages.into_iter().filter(|page| !self.touch(*page)).count() as u64;
        if missing == 0 {
            return self.waiting.pop_front();
        }
        self.is_reading = true;
        let LocalSpan(read) = self.limits.read;
        ctx.set_timer(Timer::PageRead, LocalSpan(read * missing));
        None
    }

    /// Returns the request whose records have been read.
    pub fn on_read(&mut self) -> Option<Request> {
        self.is_reading = false;
        self.waiting.pop_front()
    }

    pub fn knows(&self) -> String {
        format!("{} pages, {} fit into memory", self.size(), self.limits.fit)
    }
}
