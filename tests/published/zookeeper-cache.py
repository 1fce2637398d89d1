"""ZooKeeper's synchronization of followers from the leader's cache of committed transactions (committedLog).

The model simplifies: three servers elect and replicate much as in Raft, a zxid is a log index, and the data tree is a list of zxids.

Source: ZOOKEEPER-4925, https://github.com/apache/zookeeper/pull/2254.
Bug: a follower applies the transactions of a DIFF without caching them. As leader, it sends a DIFF with this gap. The fix caches them.
Needs: a follower that catches up by a DIFF and leads before its next restart, and another follower that lacks the same transactions.
"""

from pessimist import Node, run


def rank_of(log):
    return (log[-1][0] if log else 0, len(log))


class ZooKeeper(Node):
    defaults = {"bug": True}

    def boot(self):
        self.term, self.voted = self.disk.get("term", 0), self.disk.get("voted")
        self.log = self.disk.get("log", [])  # term, op (None for a no-op)
        self.tree = self.disk.get("tree", [])
        self.last = self.disk.get("last", 0)  # the highest committed zxid
        self.cache = list(self.tree)
        self.role, self.synced = "follower", False
        self.acks, self.waiting = {}, {}
        self.wait()

    def wait(self):
        self.set_timer("election", ("150ms", "300ms"))

    def save(self):
        self.write(term=self.term, voted=self.voted, log=self.log, tree=self.tree, last=self.last)
        self.sync()

    def adopt(self, term):
        """Moves to the term if it is newer. Returns whether it is now the current term."""
        if term > self.term:
            self.term, self.voted = term, None
            self.role, self.synced = "follower", False
            self.save()
        return term == self.term

    def when_election(self):
        self.wait()
        if self.role == "leader":
            return

        self.adopt(self.term + 1)
        self.role, self.voted = "candidate", self.me
        self.save()
        for peer in self.others:
            self.send(peer, "Ask", term=self.term, rank=rank_of(self.log))

    def on_Ask(self, candidate, term, rank):
        if self.adopt(term) and self.voted in (None, candidate) and rank >= rank_of(self.log):
            self.voted = candidate
            self.save()
            self.wait()
            self.send(candidate, "Vote", term=term)

    def on_Vote(self, voter, term):
        # The candidate and one voter are a majority of three.
        if term == self.term and self.role == "candidate":
            self.role = "leader"
            self.fact("BecameLeader", term=term)
            self.propose(None)

    def propose(self, op):
        self.log.append((self.term, op))
        self.save()
        self.when_beat()

    def when_beat(self):
        if self.role != "leader":
            return

        for follower in self.others:
            self.send(follower, "Propose", term=self.term, log=self.log, commit=self.last)
        self.set_timer("beat", "50ms")

    def on_Put(self, client, op, key, value):
        if self.role != "leader":
            return

        self.waiting[op] = client
        if all(logged != op for _, logged in self.log):
            self.propose(op)

    def commit(self, length):
        for zxid in range(self.last + 1, length + 1):
            if self.log[zxid - 1][1] is not None:
                self.tree.append(zxid)
                self.cache.append(zxid)

        self.last = max(length, self.last)
        self.save()

    def on_Propose(self, leader, term, log, commit):
        if not self.adopt(term):
            return

        self.role = "follower"
        self.wait()
        if not self.synced:
            return self.send(leader, "Sync", term=term, last=self.last)

        if rank_of(log) > rank_of(self.log):
            self.log = log
        self.commit(commit)
        self.send(leader, "Ack", term=term, length=len(log))

    def on_Ack(self, follower, term, length):
        if term == self.term and self.role == "leader":
            self.commit(length)
            for _, op in self.log[: self.last]:
                if op in self.waiting:
                    self.reply(self.waiting.pop(op), op)

    def on_Sync(self, follower, term, last):
        if term == self.term and self.role == "leader":
            is_snapshot = not self.cache or not self.cache[0] <= last <= self.cache[-1]
            zxids = self.tree if is_snapshot else [zxid for zxid in self.cache if zxid > last]
            self.send(follower, "Diff", term=term, is_snapshot=is_snapshot, zxids=zxids, last=self.last, log=self.log)

    def on_Diff(self, leader, term, is_snapshot, zxids, last, log):
        if term != self.term or self.synced:
            return

        self.synced = True
        if rank_of(log) > rank_of(self.log):
            self.log = log

        if last > self.last:
            if is_snapshot:
                self.tree, self.cache = zxids, []
            else:
                missing = [zxid for zxid in zxids if zxid > self.last]
                self.tree += missing
                if not self.settings["bug"]:
                    self.cache += missing
            self.last = last
        self.save()


run(ZooKeeper)
