"""A server that sends each entry once, compacts its log in the background, and sends its current store as the snapshot."""

from __future__ import annotations

from client import Client
from pessimist import Node, run
from store import Command, Store, execute

Entry = tuple[int, str, int, Command]  # the term of the leader that created it, the client, its op, and the command
SNAPSHOT_PAUSE = 0.2  # seconds between two snapshots for the same follower


class Server(Node):
    """A server (Figure 2). `term` is the paper's currentTerm."""

    defaults = {"heartbeat": "50ms", "election": ("150ms", "300ms"), "snapshot_every": 20}

    def boot(self) -> None:
        self.term: int = self.disk.get("term", 0)
        self.voted_for: str | None = self.disk.get("voted_for")
        self.log: list[Entry] = self.disk.get("log", [])
        self.base: int = self.disk.get("base", 0)
        self.base_term: int = self.disk.get("base_term", 0)
        self.snapshot: Store = self.disk.get("snapshot", {})
        self.store: Store = dict(self.snapshot)
        self.commit_index = self.base
        self.last_applied = self.base
        self.role = "follower"
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.retry_at: dict[str, float] = {}  # on a leader: the uptime from which a follower may get another snapshot
        self.compacting = False  # whether the timer "Compact" is set
        if self.disk:
            if self.base:
                self.fact("Installed", index=self.base, term=self.base_term)
            for index, (term, _, op, command) in enumerate(self.log, self.base + 1):
                self.fact("Restored", index=index, term=term, entry=(op, command), operation=op)
            self.fact("Recovered", index=self.last_index(), term=self.term)
        self.reset_election_timer()

    # Elections.

    def reset_election_timer(self) -> None:
        self.set_timer("Election", self.settings["election"])

    def when_Election(self) -> None:
        if self.role == "leader":
            return
        self.reset_election_timer()
        self.role, self.votes = "candidate", set()
        self.save_vote(self.term + 1, self.me)
        self.fact("BecameCandidate", term=self.term)
        self.fact("Voted", term=self.term, candidate=self.me)
        last = self.last_index()
        for peer in self.others:
            self.send(peer, "RequestVote", term=self.term, last_log_index=last, last_log_term=self.term_at(last))
        self.on_Vote(self.me, self.term, True)

    def save_vote(self, term: int, candidate: str | None) -> None:
        self.term, self.voted_for = term, candidate
        self.write(term=term, voted_for=candidate)
        self.sync()

    def observe(self, term: int) -> None:
        if term > self.term:
            self.save_vote(term, None)
            self.step_down()

    def step_down(self) -> None:
        if self.role == "leader":
            self.reset_election_timer()
        if self.role != "follower":
            self.role = "follower"
            self.fact("BecameFollower", term=self.term)

    def follows(self, leader: str, term: int) -> bool:
        if term < self.term:
            self.send(leader, "AppendReply", term=self.term, success=False, index=0)
            return False
        self.reset_election_timer()
        self.observe(term)
        self.step_down()
        return True

    def on_RequestVote(self, candidate: str, term: int, last_log_index: int, last_log_term: int) -> None:
        self.observe(term)
        mine = (self.term_at(self.last_index()) or 0, self.last_index())
        granted = term == self.term and self.voted_for in (None, candidate) and (last_log_term, last_log_index) >= mine
        if granted:
            self.reset_election_timer()
            self.save_vote(term, candidate)
            self.fact("Voted", term=term, candidate=candidate)
        self.send(candidate, "Vote", term=self.term, granted=granted)

    def on_Vote(self, voter: str, term: int, granted: bool) -> None:
        self.observe(term)
        if self.role != "candidate" or term != self.term or not granted:
            return
        self.votes.add(voter)
        if 2 * len(self.votes) > len(self.peers):
            self.role = "leader"
            self.fact("BecameLeader", term=self.term)
            self.stop_timer("Election")
            self.next_index = dict.fromkeys(self.others, self.last_index() + 1)
            self.match_index = dict.fromkeys(self.others, 0)
            self.retry_at = {}
            self.when_Heartbeat()

    # Replication.

    def on_Request(self, client: str, op: int, command: Command) -> None:
        if self.role != "leader":
            self.send(client, "NotLeader", op=op)
            return
        self.append(self.last_index() + 1, [(self.term, client, op, command)])
        for follower in self.others:
            self.replicate(follower)
        self.advance()

    def when_Heartbeat(self) -> None:
        if self.role != "leader":
            return
        self.set_timer("Heartbeat", self.settings["heartbeat"])
        for follower in self.others:
            self.replicate(follower)

    def replicate(self, follower: str) -> None:
        prev = self.next_index[follower] - 1
        if prev >= self.base:
            self.send_entries(follower, prev, self.entries_from(prev + 1))
            self.next_index[follower] = self.last_index() + 1
        elif self.uptime() >= self.retry_at.get(follower, 0.0):
            self.send(
                follower,
                "InstallSnapshot",
                term=self.term,
                last_index=self.last_applied,
                last_term=self.term_at(self.last_applied),
                snapshot=self.store,
            )
            self.retry_at[follower] = self.uptime() + SNAPSHOT_PAUSE
            self.next_index[follower] = self.last_applied + 1
        else:
            self.send_entries(follower, self.base, [])  # Only a heartbeat: a snapshot may be on its way.

    def send_entries(self, follower: str, prev: int, entries: list[Entry]) -> None:
        self.send(
            follower,
            "AppendEntries",
            term=self.term,
            prev_log_index=prev,
            prev_log_term=self.term_at(prev),
            entries=entries,
            leader_commit=self.commit_index,
        )

    def on_AppendEntries(
        self, leader: str, term: int, prev_log_index: int, prev_log_term: int, entries: list[Entry], leader_commit: int
    ) -> None:
        if not self.follows(leader, term):
            return
        if prev_log_index > self.commit_index and self.term_at(prev_log_index) != prev_log_term:
            # After a conflict, ask for everything that is not known to be committed.
            keep = self.last_index() if prev_log_index > self.last_index() else self.commit_index
            self.send(leader, "AppendReply", term=term, success=False, index=prev_log_index, conflict_index=keep + 1)
            return
        for index, entry in enumerate(entries, prev_log_index + 1):
            if index > self.base and self.term_at(index) != entry[0]:
                self.append(index, entries[index - prev_log_index - 1 :])
                break
        matched = max(prev_log_index + len(entries), self.commit_index)  # Committed entries always match.
        self.send(leader, "AppendReply", term=term, success=True, index=matched)
        self.commit(min(leader_commit, matched))

    def on_AppendReply(
        self, follower: str, term: int, success: bool, index: int, conflict_term: int | None = None, conflict_index: int = 0
    ) -> None:
        self.observe(term)
        if self.role != "leader" or term != self.term or index <= self.match_index[follower]:
            return
        if success:
            self.match_index[follower] = index
            self.next_index[follower] = max(self.next_index[follower], index + 1)
            self.advance()
        elif conflict_index < self.next_index[follower]:
            self.next_index[follower] = max(conflict_index, self.match_index[follower] + 1)
            self.replicate(follower)

    def advance(self) -> None:
        index = sorted([self.last_index(), *self.match_index.values()])[(len(self.peers) - 1) // 2]
        if self.term_at(index) == self.term:
            self.commit(index)

    def commit(self, index: int) -> None:
        if index <= self.commit_index:
            return
        self.commit_index = index
        self.fact("Committed", index=index, term=self.term)
        while self.last_applied < index:
            self.apply(self.log[self.last_applied - self.base])
        if self.snapshot_due() and not self.compacting:
            self.compacting = True
            self.set_timer("Compact", "10ms")

    def apply(self, entry: Entry) -> None:
        _, client, op, command = entry
        outcome = execute(self.store, command)
        self.last_applied += 1
        self.fact("Applied", index=self.last_applied, entry=(op, command), operation=op)
        if self.role == "leader":
            self.send(client, "Response", op=op, outcome=outcome)

    # Snapshots.

    def on_InstallSnapshot(self, leader: str, term: int, last_index: int, last_term: int, snapshot: Store) -> None:
        if not self.follows(leader, term):
            return
        if self.term_at(last_index) == last_term:
            self.commit(last_index)  # The log has all these entries, so it gives the same state.
        elif last_index > self.last_applied:
            self.save_snapshot(last_index, last_term, snapshot)
            self.store = dict(snapshot)
            self.commit_index = self.last_applied = last_index
            self.fact("Installed", index=last_index, term=last_term)
        self.send(leader, "AppendReply", term=term, success=True, index=self.commit_index)

    def snapshot_due(self) -> bool:
        return bool(self.last_applied - self.base >= self.settings["snapshot_every"])

    def when_Compact(self) -> None:
        self.compacting = False
        if not self.snapshot_due():
            return
        self.save_snapshot(self.last_applied, self.term_at(self.last_applied) or 0, self.store)
        self.fact("Compacted", index=self.base, term=self.base_term)

    def save_snapshot(self, index: int, term: int, store: Store) -> None:
        self.log = self.entries_from(index + 1) if self.term_at(index) == term else []
        self.base, self.base_term, self.snapshot = index, term, dict(store)
        self.write(log=self.log, base=index, base_term=term, snapshot=self.snapshot)
        self.sync()

    # A log whose first entry has the index base + 1.

    def last_index(self) -> int:
        return self.base + len(self.log)

    def term_at(self, index: int) -> int | None:
        if not self.base <= index <= self.last_index():
            return None
        return self.log[index - self.base - 1][0] if index > self.base else self.base_term

    def entries_from(self, index: int) -> list[Entry]:
        assert index > self.base, "the snapshot has replaced this entry"
        return self.log[index - self.base - 1 :]

    def append(self, first: int, entries: list[Entry]) -> None:
        assert self.base < first <= self.last_index() + 1, "a log starts after its snapshot, and has no gaps"
        replaces = first <= self.last_index()
        self.log = self.log[: first - self.base - 1] + entries
        self.write(log=self.log)
        self.sync()
        if replaces:
            self.fact("Truncated", index=first)
        for index, (term, _, op, command) in enumerate(entries, first):
            self.fact("Appended", index=index, term=term, entry=(op, command), operation=op)


if __name__ == "__main__":
    run(replica=Server, client=Client, protocol="Replicated")
