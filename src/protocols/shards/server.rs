//! A server: answers for the shards that it has, gives them away, and takes others.

use super::config::{Config, Keys, Name, first_value, map_service};
use super::memory::{Memory, Request};
use super::says::shards_of;
use super::storage::{Entry, Kept, Plan, Shard, Write};
use super::{Ctx, MOVE, Msg, Place, Timer};
use crate::words;
use pessimist_node::{Cluster, Fact, Key, LocalSpan, NodeId, SortedMap, node_value, rule};
use std::sync::Arc;

/// Maximum number of keys whose values people see next to a server. Of more keys they see the number.
const NAMED_KEYS: usize = 3;

node_value! {
    pub struct Server {
        #[serde(skip)]
        config: Arc<Config>,
        /// The state of each shard. The disk has the same.
        entries: SortedMap<Name, Entry>,
        /// The shards that are being copied for a new owner, by the number of the change.
        copying: SortedMap<u64, (Vec<Name>, Place)>,
        /// The pages in memory, if the memory is limited.
        memory: Option<Memory>,
    }
}

impl Server {
    /// A server that has never run has the shards that the first map gives it. A wiped one has none, because they may have moved since.
    pub fn boot(ctx: &mut Ctx, config: &Config, disk: &Kept) -> Self {
        let config_copy = Arc::new(config.clone());
        let entries = disk.entries.clone();
        let mut server = Server { config: config_copy, entries, copying: SortedMap::new(), memory: None };
        if disk.entries.is_empty() && !pessimist_node::was_wiped(ctx) {
            let first = first_entries(ctx, config);
            server.save(ctx, first);
            ctx.sync();
        }
        let here = server.entries.values().filter_map(Entry::shard);
        let keys: Vec<Key> = here.clone().flat_map(|shard| shard.values.keys()).cloned().collect();
        server.memory = config.memory.map(|pages| Memory::new(pages, &keys));
        here.for_each(|shard| declare(ctx, shard));
        server
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        match msg {
            Msg::Request { id, op, version } => {
                let request = Request { from, id, op, version };
                match &mut self.memory {
                    None => self.serve(ctx, request),
                    Some(memory) => {
                        memory.add_request(request);
                        self.serve_waiting(ctx);
                    }
                }
            }
            Msg::Give { shards, to } => self.on_order(ctx, shards, to),
            Msg::HandOver { shards, version } => self.on_hand_over(ctx, from, shards, version),
            Msg::Installed { shards, version } => self.on_installed(ctx, &shards, Place::new(from, version)),
            _ => {}
        }
    }

    /// Goes on with the requests that waited for the disk.
    pub fn on_page_read(&mut self, ctx: &mut Ctx) {
        if let Some(request) = self.memory.as_mut().and_then(Memory::on_read) {
            self.serve(ctx, request);
        }
        self.serve_waiting(ctx);
    }

    fn serve_waiting(&mut self, ctx: &mut Ctx) {
        while let Some(request) = self.memory.as_mut().and_then(|memory| memory.next_request(ctx)) {
            self.serve(ctx, request);
        }
    }

    // Requests of clients.

    /// Answers, if the shard is here. Otherwise the client gets its new place, as with `MOVED` in Redis Cluster.
    fn serve(&mut self, ctx: &mut Ctx, request: Request) {
        let Some(key) = request.op.key() else { return };
        let Some((name, entry)) = self.config.keys.find(&self.entries, key) else { return };
        match entry {
            // After a split, this server may know only the first part of a range.
            Entry::Here { shard, .. } if shard.end.as_ref().is_none_or(|end| key < end) => {
                let name = name.clone();
                self.execute(ctx, name, request);
            }
            Entry::Gone { to, .. } if !self.config.owner_check => {
                rule!(ctx, MOVE "5. Redirect" Breaks:
                    "by executing a request for {key}, although it does not have the shard", key);
                let (name, version) = (name.clone(), to.version);
                self.save(ctx, SortedMap::from([(name.clone(), Entry::Here { version, shard: Shard::default() })]));
                self.execute(ctx, name, request);
            }
            Entry::Leaving { to, .. } | Entry::Gone { to, .. } if request.version < to.version => {
                rule!(ctx, MOVE "5. Redirect" Refuses:
                    "redirects {client} to {owner}, because it has given the shard away in change {version}",
                    client = request.from, owner = to.server, version = to.version);
                ctx.send(request.from, Msg::Moved { id: request.id, shard: name.clone(), to: *to });
            }
            // The client knows more than this server: the shard is on its way here. The client will ask again.
            _ => rule!(ctx, MOVE "5. Redirect" Refuses:
                "ignores a request for {key}, because it does not answer for the shard", key),
        }
    }

    fn execute(&mut self, ctx: &mut Ctx, name: Name, Request { from, id, op, .. }: Request) {
        let Some(Entry::Here { shard, .. }) = self.entries.get_mut(&name) else { return };
        let is_repeated = !op.is_read() && shard.answers.contains_key(&id);
        let outcome = shard.execute(id, &op);
        if is_repeated {
            rule!(ctx, MOVE "5. Redirect": "gives the stored answer, because it has executed this write before");
            return ctx.send(from, Msg::Answer(id, outcome));
        }

        if let Some(key) = op.key().filter(|_| !op.is_read()) {
            let stored = shard.values.stored(key);
            if let Some(memory) = &mut self.memory {
                memory.add_record(ctx, key);
            }
            // The answer must not leave before the change is safe.
            ctx.write(Write::Execute { shard: name, id, op });
            ctx.sync();
            ctx.observe(stored);
        }

        rule!(ctx, MOVE "5. Redirect": "executes the request, because it answers for the shard");
        ctx.send(from, Msg::Answer(id, outcome));
    }

    // A move.

    /// Copies the shards that are still here, and goes on answering for them. After a crash, it begins again when the order is repeated.
    fn on_order(&mut self, ctx: &mut Ctx, shards: Vec<Name>, to: Place) {
        // A late copy of an old order finds shards that have returned since. A part of a range has no entry yet.
        let is_here = |name: &Name| match self.entries.get(name) {
            Some(Entry::Here { version, .. }) => *version < to.version,
            Some(_) => false,
            None => true,
        };
        if self.config.copy == LocalSpan::ZERO || !shards.iter().any(is_here) {
            return self.on_give(ctx, &shards, to);
        }

        rule!(ctx, MOVE "2. Stop" Waits: "copies {shards} for {owner}, and stops answering only after that",
            shards = shards_of(shards.len()), owner = to.server);
        if !self.copying.contains_key(&to.version) {
            self.copying.insert(to.version, (shards, to));
            ctx.observe(Fact::note(format!("copies a shard for {}", ctx.cluster().name(to.server))));
            ctx.set_timer(Timer::Copied(to.version), self.config.copy);
        }
    }

    /// Gives the copied shards away.
    pub fn on_copied(&mut self, ctx: &mut Ctx, version: u64) {
        if let Some((shards, to)) = self.copying.remove(&version) {
            self.on_give(ctx, &shards, to);
        }
    }

    /// Stops to answer for these shards. Only when that is on the disk, the data leaves: after a crash, this server must not answer again.
    fn on_give(&mut self, ctx: &mut Ctx, shards: &[Name], to: Place) {
        let has_stopped = self.stop(ctx, shards, to);
        let is_leaving =
            |name: &&Name| matches!(self.entries.get(*name), Some(Entry::Leaving { to: place, .. }) if *place == to);
        let leaving = shards.iter().filter(is_leaving);
        let parcel: SortedMap<Name, Shard> =
            leaving.filter_map(|name| Some((name.clone(), self.copy(name)?))).collect();

        let Place { server: owner, version } = to;
        if parcel.is_empty() {
            rule!(ctx, MOVE "2. Stop" Refuses: "sends no shard, because it has none to give in change {version}");
            return self.confirm(ctx, shards, to);
        }

        self.explain_hand_over(ctx, &parcel, owner, has_stopped);
        ctx.send(owner, Msg::HandOver { shards: parcel, version });
    }

    /// Notes on the disk that these shards are leaving, unless they have come by a later change. Returns whether it has changed a shard.
    fn stop(&mut self, ctx: &mut Ctx, shards: &[Name], to: Place) -> bool {
        let mut changed = SortedMap::new();
        for name in shards {
            changed.extend(self.split_at(name));
            let entry = changed.get(name).or_else(|| self.entries.get(name));
            if let Some(Entry::Here { version, shard }) = entry
                && *version < to.version
            {
                let shard = shard.clone();
                changed.insert(name.clone(), Entry::Leaving { to, shard });
            }
        }
        if changed.is_empty() {
            return false;
        }

        self.save(ctx, changed);
        ctx.sync();
        true
    }

    /// Returns a shard as it goes to its new owner.
    fn copy(&self, name: &Name) -> Option<Shard> {
        let mut shard = self.entries.get(name)?.shard()?.clone();
        if !self.config.moving_answers {
            shard.answers.clear();
        }
        Some(shard)
    }

    /// Returns the two parts of a range that ends at this key from now on, if the key is not the first one of a shard anyway.
    fn split_at(&self, first: &Name) -> SortedMap<Name, Entry> {
        let is_range = matches!(self.config.keys, Keys::Ranges(_));
        let whole = self.config.keys.find(&self.entries, first).filter(|(name, _)| is_range && *name != first);
        let Some((name, Entry::Here { version, shard })) = whole else { return SortedMap::new() };
        let (version, mut shard) = (*version, shard.clone());
        let rest = shard.split_off(first);
        SortedMap::from([
            (name.clone(), Entry::Here { version, shard }),
            (first.clone(), Entry::Here { version, shard: rest }),
        ])
    }

    /// Takes shards, unless this server has had them already: a late copy must not replace newer data.
    fn on_hand_over(&mut self, ctx: &mut Ctx, from: NodeId, shards: SortedMap<Name, Shard>, version: u64) {
        let names = shards.keys().cloned().collect();
        let is_new = |name: &Name| self.entries.get(name).is_none_or(|entry| entry.version() < version);
        let new: SortedMap<Name, Shard> = shards.into_iter().filter(|(name, _)| is_new(name)).collect();

        if new.is_empty() {
            rule!(ctx, MOVE "3. Start" Routine:
                "only acknowledges, because it knows change {version} or a later one");
        } else {
            let keys: Vec<&Key> = new.values().flat_map(|shard| shard.values.keys()).collect();
            if let Some(memory) = &mut self.memory {
                memory.add_keys(&keys);
            }
            let what =
                if keys.is_empty() { "no keys yet".to_owned() } else { words::first_few_in_note(keys.into_iter()) };
            let here = |(name, shard): (&Name, &Shard)| (name.clone(), Entry::Here { version, shard: shard.clone() });
            self.save(ctx, new.iter().map(here).collect());
            ctx.sync();
            ctx.observe(Fact::note(format!("takes over from {}: {what}", ctx.cluster().name(from))));
            new.values().for_each(|shard| declare(ctx, shard));
            rule!(ctx, MOVE "3. Start": "syncs {shards} from {from}, begins to answer, and acknowledges",
                shards = shards_of(new.len()), from);
        }
        ctx.send(from, Msg::Installed { shards: names, version });
    }

    /// Deletes shards that their new owner has on its disk.
    fn on_installed(&mut self, ctx: &mut Ctx, shards: &[Name], to: Place) {
        let mut gone = SortedMap::new();
        for name in shards {
            let Some(Entry::Leaving { to: place, shard }) = self.entries.get(name) else { continue };
            if *place == to {
                let keys = shard.values.keys();
                gone.insert(name.clone(), Entry::Gone { to, keys: keys.len() as u64 });
                if let Some(memory) = &mut self.memory {
                    memory.remove_keys(keys.clone());
                }
                let written = shard.values.iter().filter(|(_, value)| *value != first_value());
                written.for_each(|(key, _)| ctx.observe(Fact::Stored { key: key.clone(), values: [].into() }));
            }
        }

        let Place { server: owner, version } = to;
        if gone.is_empty() {
            rule!(ctx, MOVE "4. Delete" Routine:
                "deletes nothing, because it has no copy left for {owner} in change {version}", owner);
        } else {
            rule!(ctx, MOVE "4. Delete": "deletes {shards}, because {owner} has acknowledged change {version}",
                shards = shards_of(gone.len()), owner);
            self.save(ctx, gone);
            ctx.sync();
        }
        self.confirm(ctx, shards, to);
    }

    /// Reports to the map service that all of these shards have gone to their new owner, if that is true.
    fn confirm(&self, ctx: &mut Ctx, shards: &[Name], to: Place) {
        let gone = shards.iter().map(|name| match self.entries.get(name) {
            Some(Entry::Gone { to: place, keys }) if *place == to => Some(*keys),
            _ => None,
        });
        if let Some(keys) = gone.sum::<Option<u64>>() {
            rule!(ctx, MOVE "4. Delete" Routine: "confirms the order of change {version}", version = to.version);
            ctx.send(map_service(ctx.cluster()), Msg::Given { to, keys });
        }
    }

    fn save(&mut self, ctx: &mut Ctx, entries: SortedMap<Name, Entry>) {
        self.entries.extend(entries.clone());
        ctx.write(Write::Entries(entries));
    }

    // For people, and for planted bugs.

    /// Declares that shards go to their new owner. If this server has not stopped answering just now, the order is a repeated one.
    fn explain_hand_over(&self, ctx: &mut Ctx, parcel: &SortedMap<Name, Shard>, owner: NodeId, has_stopped: bool) {
        if !self.config.moving_answers && parcel.keys().any(|name| self.has_answers(name)) {
            rule!(ctx, MOVE "2. Stop" Breaks: "by sending {shards} to {owner} without the answers of the writes",
                shards = shards_of(parcel.len()), owner);
        } else if has_stopped {
            rule!(ctx, MOVE "2. Stop": "stops answering for {shards}, syncs that, and sends the data to {owner}",
                shards = shards_of(parcel.len()), owner);
        } else {
            rule!(ctx, MOVE "2. Stop" Retries: "sends {shards} to {owner} again, because the order is repeated",
                shards = shards_of(parcel.len()), owner);
        }
    }

    fn has_answers(&self, name: &Name) -> bool {
        self.entries.get(name).and_then(Entry::shard).is_some_and(|shard| !shard.answers.is_empty())
    }

    /// Describes the keys that this server answers for, and those that are leaving.
    /// Describes the shards of this server: their ranges of keys, or their number if they are hashes.
    fn shards_in_words(&self) -> String {
        let own = self.entries.iter().filter(|(_, entry)| matches!(entry, Entry::Here { .. }));
        let own: Vec<&Name> = own.map(|(name, _)| name).collect();
        let Keys::Ranges(bounds) = &self.config.keys else {
            return format!("owns {} of the shards", own.len());
        };
        let range = |first: &&Name| {
            let starts = bounds.iter().map(String::as_str).chain(self.entries.keys().map(|name| &**name));
            format!("{first}..{}", starts.filter(|start| **start > ***first).min().unwrap_or_default())
        };
        if own.is_empty() {
            "owns no keys".to_owned()
        } else {
            format!("owns keys {}", words::first_few(own.iter().map(range)))
        }
    }

    pub fn knows(&self, cluster: &Cluster) -> Vec<String> {
        let here = self.entries.values().filter_map(|entry| match entry {
            Entry::Here { shard, .. } => Some(shard),
            _ => None,
        });
        let keys: Vec<(&Key, &Shard)> =
            here.flat_map(|shard| shard.values.keys().map(move |key| (key, shard))).collect();
        let value = |(key, shard): &(&Key, &Shard)| format!("{key}={}", words::value(&shard.values.get(key)));
        let content = if keys.len() > NAMED_KEYS {
            format!("{} keys", keys.len())
        } else {
            words::held(keys.iter().map(value))
        };
        let mut phrases = vec![content];
        phrases.extend(self.memory.as_ref().map(Memory::knows));
        phrases.push(self.shards_in_words());
        let leaving = self.entries.values().find_map(|entry| match entry {
            Entry::Leaving { to, .. } => Some(format!("sends a shard to {}", cluster.name(to.server))),
            _ => None,
        });
        phrases.extend(leaving);
        phrases
    }

    /// Returns the new owner of a key, if its shard is leaving.
    pub(super) fn new_owner(&self, key: &Key) -> Option<NodeId> {
        match self.config.keys.find(&self.entries, key)? {
            (_, Entry::Leaving { to, .. }) => Some(to.server),
            _ => None,
        }
    }

    /// Runs a handler as if this server still answered for the shards that are leaving.
    pub(super) fn as_owner(&mut self, handler: impl FnOnce(&mut Server)) {
        let mut leaving = Vec::new();
        for (name, entry) in &mut self.entries {
            if let Entry::Leaving { to, shard } = entry {
                leaving.push((name.clone(), *to));
                *entry = Entry::Here { version: 0, shard: std::mem::take(shard) };
            }
        }
        handler(self);
        for (name, to) in leaving {
            if let Some(entry) = self.entries.get_mut(&name)
                && let Entry::Here { shard, .. } = entry
            {
                *entry = Entry::Leaving { to, shard: std::mem::take(shard) };
            }
        }
    }
}

/// Returns what a server knows about the shards of the first map.
fn first_entries(ctx: &Ctx, config: &Config) -> SortedMap<Name, Entry> {
    let places = Plan::first(config, ctx.cluster()).places;
    let ends = places.keys().skip(1).cloned().map(Some).chain([None]);
    let is_range = matches!(config.keys, Keys::Ranges(_));
    let entry = |((name, place), end): ((&Name, &Place), Option<Name>)| {
        let here = Entry::Here { version: 1, shard: Shard { end: end.filter(|_| is_range), ..Shard::default() } };
        (name.clone(), if place.server == ctx.me() { here } else { Entry::Gone { to: *place, keys: 0 } })
    };
    let mut entries: SortedMap<Name, Entry> = places.iter().zip(ends).map(entry).collect();
    for key in config.stored_keys() {
        let Some((name, _)) = config.keys.find(&entries, &key) else { continue };
        let name = name.clone();
        if let Some(Entry::Here { shard, .. }) = entries.get_mut(&name) {
            shard.values.put(&key, first_value());
        }
    }
    entries
}

/// Declares the values that clients have written. Those from the start cannot be lost writes.
fn declare(ctx: &mut Ctx, shard: &Shard) {
    let written = shard.values.iter().filter(|(_, value)| *value != first_value());
    written.for_each(|(key, _)| ctx.observe(shard.values.stored(key)));
}
