//! A replica: stores values, answers clients, and exchanges repairs with other replicas.

use super::config::owned_positions;
use super::merkle::Part;
use super::says::{content, full_version, version_suffix};
use super::{ABD, ANTI_ENTROPY, QUORUMS, SIBLINGS, SLOPPY, fetch_rule};
use super::{Config, Held, Leaderless, Msg, REPLICAS, Timer, Versions};
use crate::words;
use crate::words::counted;
use pessimist_node::{Cluster, Ctx, Datum, Disk, Fact, Key, NodeId, OperationId, digest, node_value, rule};
use std::collections::BTreeMap;

node_value! {
    /// A replica. Its whole state is also on its disk.
    pub struct Replica {
        pub(super) kept: Kept,
        #[serde(skip)]
        config: Config,
    }

    /// The state that survives a crash.
    #[derive(Default)]
    pub struct Kept {
        /// The values of a replica. With siblings, a client keeps its last write of each key here.
        pub held: BTreeMap<Key, Held>,
        /// Values that it keeps for other replicas until they are back (§4.6), separate from its own.
        pub hints: BTreeMap<NodeId, BTreeMap<Key, Held>>,
    }

    /// One atomic write to the disk.
    pub struct Write {
        /// The owner for which the value is kept, if it is a hint.
        pub hint: Option<NodeId>,
        pub key: Key,
        /// The new value; `None` deletes the entry.
        pub held: Option<Held>,
    }
}

/// The result of merging received values into the stored ones. It is not stored yet.
struct Merge<'a> {
    /// The owner for which the values are kept, if they are a hint.
    hint: Option<NodeId>,
    key: &'a Key,
    /// The received values.
    heard: &'a Held,
    /// The merged values.
    held: Held,
    /// Whether the merged values differ from the stored ones.
    is_news: bool,
}

impl Disk for Kept {
    type Write = Write;

    fn apply(&mut self, Write { hint, key, held }: Write) {
        let slots = match hint {
            None => &mut self.held,
            Some(owner) => self.hints.entry(owner).or_default(),
        };
        match held {
            Some(held) => slots.insert(key, held),
            None => slots.remove(&key),
        };
        self.hints.retain(|_, hints| !hints.is_empty());
    }
}

impl Kept {
    /// Returns the values of a key: its own, or those that it keeps for an owner.
    fn slot(&self, hint: Option<NodeId>, key: &Key) -> Option<&Held> {
        match hint {
            None => self.held.get(key),
            Some(owner) => self.hints.get(&owner)?.get(key),
        }
    }
}

impl Replica {
    pub(super) fn boot(ctx: &mut Ctx<Leaderless>, config: &Config, disk: &Kept) -> Self {
        let replica = Replica { kept: disk.clone(), config: config.clone() };
        for key in disk.held.keys().chain(disk.hints.values().flat_map(BTreeMap::keys)) {
            ctx.observe(Fact::Stored { key: key.clone(), values: replica.all_of(key).values().into() });
        }
        if !disk.hints.is_empty() {
            ctx.set_timer(Timer::HandOff, config.hand_off);
        }
        if let Some(period) = config.anti_entropy {
            ctx.set_timer(Timer::AntiEntropy, period);
        }
        replica
    }

    pub(super) fn on_message(&mut self, ctx: &mut Ctx<Leaderless>, from: NodeId, msg: Msg) {
        match msg {
            Msg::Store { operation, key, held, hint } => {
                self.on_store(ctx, hint, &key, &held);
                ctx.send(from, Msg::Stored { operation });
            }
            Msg::Fetch { operation, key } => self.on_fetch(ctx, from, operation, &key),
            Msg::Repair { key, held } => self.on_repair(ctx, &key, &held),
            Msg::HandOff { key, held } => {
                self.on_store(ctx, None, &key, &held);
                ctx.send(from, Msg::HandedOff { key, digest: digest(&held) });
            }
            Msg::HandedOff { key, digest } => self.on_handed_off(ctx, from, key, digest),
            Msg::Hashes(hashes) => self.on_hashes(ctx, from, hashes),
            Msg::Items { part, items, asks } => self.on_items(ctx, from, part, &items, asks),
            Msg::Stored { .. } | Msg::Fetched { .. } => {}
        }
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Ctx<Leaderless>, timer: Timer) {
        match timer {
            Timer::HandOff => self.hand_off(ctx),
            Timer::AntiEntropy => self.begin_anti_entropy(ctx),
            Timer::Patience(_) | Timer::GiveUp(_) => {}
        }
    }

    /// Describes its own values, those that it keeps for others, and counted versions. If it has no values of its own, the
    /// others come first.
    pub(super) fn knows(&self, cluster: &Cluster) -> Vec<String> {
        let values = |held: &BTreeMap<Key, Held>| {
            words::held(held.iter().map(|(key, held)| words::side_by_side(key, held.values().iter())))
        };
        let hints = self.kept.hints.iter().take(3);
        let mut phrases: Vec<String> =
            hints.map(|(owner, held)| format!("keeps {} for {}", values(held), cluster.name(*owner))).collect();
        let index = if self.kept.held.is_empty() { phrases.len() } else { 0 };
        phrases.insert(index, values(&self.kept.held));

        if self.config.versions == Versions::Counted {
            let written = self.kept.held.iter().filter(|(_, held)| !held.is_unwritten()).take(3);
            phrases.extend(
                written.map(|(key, held)| format!("{key} has {}", full_version(&self.config, cluster, held))),
            );
        }
        phrases
    }

    /// Returns everything that it knows about a key, including the values that it keeps for others.
    fn all_of(&self, key: &Key) -> Held {
        let mut all = self.kept.held.get(key).cloned().unwrap_or(Held::nothing(self.config.versions));
        self.kept.hints.values().filter_map(|hints| hints.get(key)).for_each(|held| all.merge(held));
        all
    }

    fn on_fetch(&self, ctx: &mut Ctx<Leaderless>, from: NodeId, operation: OperationId, key: &Key) {
        let held = self.all_of(key);
        fetch_rule!(ctx, self.config, false, Acts: "reports {value}{version}",
            value = content(ctx.cluster(), key, &held), version = version_suffix(&self.config, ctx.cluster(), &held));
        ctx.send(from, Msg::Fetched { operation, held });
    }

    /// Stores the values of a write or a hand-off, whose sender waits for a confirmation.
    fn on_store(&mut self, ctx: &mut Ctx<Leaderless>, hint: Option<NodeId>, key: &Key, heard: &Held) {
        let merge = self.merge(hint, key, heard);
        self.explain_merge(ctx, &merge, ", but confirms");
        self.store(ctx, merge);
    }

    /// Stores the values of a read repair, which nobody confirms.
    fn on_repair(&mut self, ctx: &mut Ctx<Leaderless>, key: &Key, heard: &Held) {
        let merge = self.merge(None, key, heard);
        self.explain_merge(ctx, &merge, "");
        self.store(ctx, merge);
    }

    /// Returns the stored values of a key, merged with received ones.
    fn merge<'a>(&self, hint: Option<NodeId>, key: &'a Key, heard: &'a Held) -> Merge<'a> {
        let stored = self.kept.slot(hint, key);
        let mut held = stored.cloned().unwrap_or(Held::nothing(self.config.versions));
        held.merge(heard);

        let is_news = stored.map_or(!held.is_unwritten(), |stored| *stored != held);
        Merge { hint, key, heard, held, is_news }
    }

    /// Stores merged values. Messages that are sent after this wait until the result is on disk.
    fn store(&mut self, ctx: &mut Ctx<Leaderless>, Merge { hint, key, held, .. }: Merge) {
        // Without a tombstone, nothing remains that could reject a deleted value when another replica sends it again.
        let is_kept = self.config.tombstones || !held.values().is_empty();
        self.replace(ctx, Write { hint, key: key.clone(), held: is_kept.then_some(held) });
    }

    /// Replaces a stored value, and records the change if the visible values differ.
    fn replace(&mut self, ctx: &mut Ctx<Leaderless>, write: Write) {
        if self.kept.slot(write.hint, &write.key) == write.held.as_ref() {
            return;
        }
        if write.hint.is_some() && self.kept.hints.is_empty() {
            ctx.set_timer(Timer::HandOff, self.config.hand_off);
        }
        let (key, before) = (write.key.clone(), self.all_of(&write.key).values());
        ctx.write(write.clone());
        ctx.sync();
        self.kept.apply(write);
        let values: Vec<Datum> = self.all_of(&key).values();
        if values != before {
            ctx.observe(Fact::Stored { key, values: values.into() });
        }
    }

    /// §4.6: sends each owner the values that are kept for it. This repeats until the owner has confirmed them.
    fn hand_off(&mut self, ctx: &mut Ctx<Leaderless>) {
        for (&owner, hints) in &self.kept.hints {
            rule!(ctx, SLOPPY "3. Hand off" Retries:
                "sends {writes} to {owner}, and will repeat that until it is confirmed",
                writes = counted(hints.len(), "write"), owner);
            for (key, held) in hints {
                ctx.send(owner, Msg::HandOff { key: key.clone(), held: held.clone() });
            }
        }

        if self.kept.hints.is_empty() {
            rule!(ctx, SLOPPY "3. Hand off" Routine: "sends nothing, because it has no hint left");
        } else {
            ctx.set_timer(Timer::HandOff, self.config.hand_off);
        }
    }

    fn on_handed_off(&mut self, ctx: &mut Ctx<Leaderless>, owner: NodeId, key: Key, handed: u64) {
        let Some(copy) = self.kept.slot(Some(owner), &key).filter(|held| digest(held) == handed).cloned() else {
            return rule!(ctx, SLOPPY "3. Hand off" Routine:
                "deletes nothing, because it no longer has the confirmed copy");
        };
        rule!(ctx, SLOPPY "3. Hand off": "deletes its copy of {key}, because {owner} has confirmed it", key, owner);

        // It may also keep an older value of the key, for another owner or from a read repair. Without this merge, readers
        // would get that value again.
        let slots: Vec<Option<NodeId>> = self.kept.hints.keys().copied().map(Some).chain([None]).collect();
        for hint in slots {
            if self.kept.slot(hint, &key).is_some() {
                let merge = self.merge(hint, &key, &copy);
                self.store(ctx, merge);
            }
        }
        self.replace(ctx, Write { hint: Some(owner), key, held: None });
    }

    /// §4.7: sends a randomly chosen replica the root hashes of the trees that both share.
    fn begin_anti_entropy(&mut self, ctx: &mut Ctx<Leaderless>) {
        if let Some(period) = self.config.anti_entropy {
            ctx.set_timer(Timer::AntiEntropy, period);
        }
        let replicas = ctx.cluster().group(REPLICAS);
        let positions_of = |replica| owned_positions(replicas, self.config.n, replica);
        let mine = positions_of(ctx.me());
        let shared = |other| positions_of(other).into_iter().filter(|index| mine.contains(index)).collect::<Vec<_>>();
        let peers: Vec<NodeId> = ctx.others().filter(|other| !shared(*other).is_empty()).collect();
        if peers.is_empty() {
            return;
        }

        let peer = peers[ctx.choose(peers.len() as u32) as usize];
        rule!(ctx, ANTI_ENTROPY "1. Choose" Routine:
            "chooses {peer}, and sends hashes of the data that both should hold", peer);
        let roots = shared(peer).into_iter().map(Part::root);
        let hashes = roots.map(|root| (root, root.hash(&self.kept.held, replicas.len()))).collect();
        ctx.send(peer, Msg::Hashes(hashes));
    }

    /// Narrows the differences down: answers with the hashes of the halves, or for a leaf with its data.
    fn on_hashes(&self, ctx: &mut Ctx<Leaderless>, from: NodeId, hashes: Vec<(Part, u64)>) {
        let (held, replicas) = (&self.kept.held, ctx.peers().len());
        let differ = hashes.into_iter().filter(|(part, hash)| part.hash(held, replicas) != *hash);
        let (leaves, inner): (Vec<Part>, Vec<Part>) = differ.map(|(part, _)| part).partition(|part| part.is_leaf());
        if leaves.is_empty() && inner.is_empty() {
            return rule!(ctx, ANTI_ENTROPY "2. Narrow down" Routine:
                "answers nothing, because no hash differs from its own");
        }

        if !leaves.is_empty() {
            rule!(ctx, ANTI_ENTROPY "3. Exchange": "sends {from} its data of {parts}, where their hashes differ",
                from, parts = counted(leaves.len(), "small part"));
        }
        for part in leaves {
            ctx.send(from, Msg::Items { part, items: part.items(held, replicas), asks: true });
        }

        if !inner.is_empty() {
            rule!(ctx, ANTI_ENTROPY "2. Narrow down":
                "sends the hashes of {halves} halves, because it differs from {from} in {parts}",
                halves = 2 * inner.len(), from, parts = counted(inner.len(), "part"));
            let halves = inner.into_iter().flat_map(Part::children);
            ctx.send(from, Msg::Hashes(halves.map(|half| (half, half.hash(held, replicas))).collect()));
        }
    }

    /// Merges another replica's data, and sends back what that replica lacks.
    fn on_items(&mut self, ctx: &mut Ctx<Leaderless>, from: NodeId, part: Part, items: &[(Key, Held)], asks: bool) {
        let mut has_news = false;
        for (key, heard) in items {
            let merge = self.merge(None, key, heard);
            self.explain_item(ctx, from, &merge);
            has_news |= merge.is_news;
            self.store(ctx, merge);
        }

        let mut mine = part.items(&self.kept.held, ctx.peers().len());
        mine.retain(|item| !items.contains(item));
        if asks && !mine.is_empty() {
            rule!(ctx, ANTI_ENTROPY "3. Exchange":
                "sends {keys} back, for which it has a version that {from} did not send",
                keys = counted(mine.len(), "key"), from);
            ctx.send(from, Msg::Items { part, items: mine, asks: false });
        } else if !has_news {
            rule!(ctx, ANTI_ENTROPY "3. Exchange" Routine: "changes nothing, because {from} has sent nothing newer",
                from);
        }
    }
}

/// The reasons for storing or ignoring received values. These functions request no effect.
impl Replica {
    /// Declares the result of a merge. If it changes nothing, the sentence ends with `but`.
    fn explain_merge(&self, ctx: &mut Ctx<Leaderless>, merge: &Merge, but: &str) {
        let (cluster, Merge { key, heard, held, .. }) = (ctx.cluster(), merge);
        let (value, version) = (|| content(cluster, key, held), || full_version(&self.config, cluster, held));

        match (merge.is_news, merge.hint, held) {
            (true, ..) if self.is_about_tombstones(held) => self.explain_deletion(ctx, key, held),
            (true, None, _) if let Some(reason) = self.replacement(cluster, key, held) => {
                rule!(ctx, QUORUMS "4. Keep": "{reason}", reason = reason())
            }
            (true, Some(owner), _) => rule!(ctx, SLOPPY "2. Hint":
                "stores {value}, with the hint that it is meant for {owner}", value = value(), owner),
            (true, None, Held::Newest(_)) => rule!(ctx, QUORUMS "4. Keep":
                "stores {value}, because it has nothing newer than {version}", value = value(), version = version()),
            (true, None, Held::Siblings(_)) => rule!(ctx, SIBLINGS "2. Keep":
                "stores {value}, and drops only values whose dot a context covers", value = value()),
            (false, _, Held::Newest(_)) if held != *heard && !heard.is_unwritten() => {
                rule!(ctx, QUORUMS "4. Keep" Refuses:
                    "keeps {value}, because its {version} is higher than that of {old}{but}",
                    value = value(), old = content(cluster, key, heard), version = version())
            }
            (false, _, Held::Newest(_)) => rule!(ctx, QUORUMS "4. Keep" Routine:
                "changes nothing, because the message has no newer version{but}"),
            (false, _, Held::Siblings(_)) => rule!(ctx, SIBLINGS "2. Keep" Routine:
                "changes nothing, because each dot in the message is known or covered{but}"),
        }
    }

    /// Declares the result of merging one key in anti-entropy, if that changes the key.
    fn explain_item(&self, ctx: &mut Ctx<Leaderless>, from: NodeId, Merge { key, held, is_news, .. }: &Merge) {
        if *is_news && self.is_about_tombstones(held) {
            self.explain_deletion(ctx, key, held);
        } else if let Some(reason) = self.replacement(ctx.cluster(), key, held).filter(|_| *is_news) {
            rule!(ctx, ANTI_ENTROPY "3. Exchange": "{reason}", reason = reason());
        } else if *is_news {
            rule!(ctx, ANTI_ENTROPY "3. Exchange":
                "stores {value}, because it has nothing newer than what {from} has sent",
                value = content(ctx.cluster(), key, held), from);
        }
    }

    /// If the node has a single value for a key, returns a function that says why `new` replaces it.
    fn replacement(&self, cluster: &Cluster, key: &Key, new: &Held) -> Option<impl Fn() -> String> {
        let old = self.kept.slot(None, key).filter(|old| matches!(old, Held::Newest(Some(_))))?;
        Some(move || {
            let [old_value, new_value] = [old, new].map(|held| content(cluster, key, held));
            let [lower, higher] = [old, new].map(|held| full_version(&self.config, cluster, held));
            format!("replaces {old_value} with {new_value}, because {higher} is higher than {lower}")
        })
    }

    /// Returns whether these values are a deletion, and the settings make the rules of anti-entropy matter for it.
    fn is_about_tombstones(&self, held: &Held) -> bool {
        (self.config.anti_entropy.is_some() || !self.config.tombstones) && held.values().is_empty()
    }

    fn explain_deletion(&self, ctx: &mut Ctx<Leaderless>, key: &Key, held: &Held) {
        if self.config.tombstones {
            rule!(ctx, ANTI_ENTROPY "4. Delete": "stores the deletion of {key}, like a write, with {version}",
                key, version = full_version(&self.config, ctx.cluster(), held));
        } else {
            rule!(ctx, ANTI_ENTROPY "4. Delete" Breaks: "by forgetting {key}, instead of storing its deletion", key);
        }
    }
}
