"""The replication within a group. Do not change it; your part is main.py.

It is Raft (Ongaro and Ousterhout, 2014, Figure 2) without a disk and without snapshots, because a crashed server never returns.
"""

from __future__ import annotations

from copy import deepcopy
from typing import Any

from pessimist import Node

HEARTBEAT = "150ms"
ELECTION = ("400ms", "700ms")
FIRST_ELECTION = ("1ms", "150ms")


class Replica(Node):
    """A server of a group. Use `group`, `leads` and `propose`, and write `apply`."""

    def boot(self) -> None:
        self.group = next(name for name, members in self.nodes.items() if self.me in members)
        self.role, self.term = "follower", 0
        self.raft_vote: str | None = None
        self.raft_log: list[tuple[int, Any]] = [(0, None)]
        self.raft_applied = 0
        self.raft_match: dict[str, int] = {}  # for a candidate, its voters
        self.raft_sent: dict[str, int] = {}
        self.set_timer("Raft", FIRST_ELECTION)

    def leads(self) -> bool:
        """Returns whether this server believes that it leads its group. Another one may have replaced it."""
        return self.role == "leader"

    def propose(self, entry: Any) -> None:
        """Tries to add an entry to the group's log. Nothing happens unless this server leads, and even then the entry can be lost."""
        if self.leads():
            self.raft_log.append((self.term, deepcopy(entry)))
            self.when_Raft()

    def apply(self, entry: Any) -> None:
        """Is called at each server of the group with the same entries, in the same order."""
        raise NotImplementedError

    def when_Raft(self) -> None:
        if not self.leads():
            self.role, self.term, self.raft_vote, self.raft_match = "candidate", self.term + 1, self.me, {}
        for server in self.others:
            if self.leads():
                self._replicate(server)
            else:
                self.send(server, "RaftAsk", term=self.term, last=(self.raft_log[-1][0], len(self.raft_log)))
        self.set_timer("Raft", HEARTBEAT if self.leads() else ELECTION)

    def on_RaftAsk(self, candidate: str, term: int, last: tuple[int, int]) -> None:
        if self._is_current(term) and self.raft_vote in (None, candidate) and last >= (self.raft_log[-1][0], len(self.raft_log)):
            self.raft_vote = candidate
            self.send(candidate, "RaftVote", term=term)
            self.set_timer("Raft", ELECTION)

    def on_RaftVote(self, voter: str, term: int) -> None:
        if self._is_current(term) and self.role == "candidate":
            self.raft_match[voter] = 0
            if len(self.raft_match) >= len(self.peers) // 2:
                self.role, self.raft_match = "leader", dict.fromkeys(self.others, 0)
                self.raft_sent = dict.fromkeys(self.others, len(self.raft_log) - 1)
                self.fact("BecameLeader", term=term)
                self.propose(None)  # commits the entries of earlier terms

    def on_RaftAppend(self, leader: str, term: int, after: tuple[int, int], entries: list[tuple[int, Any]], commit: int) -> None:
        index, its_term = after
        if self._is_current(term):
            self.role = "follower"
            self.set_timer("Raft", ELECTION)
        if term < self.term or index >= len(self.raft_log) or self.raft_log[index][0] != its_term:
            self.send(leader, "RaftAck", term=self.term, index=self.raft_applied, fits=False)
            return
        for position, entry in enumerate(entries, index + 1):
            if position < len(self.raft_log) and self.raft_log[position][0] != entry[0]:
                del self.raft_log[position:]
            if position == len(self.raft_log):
                self.raft_log.append(entry)
        if commit < index + len(entries):
            self.send(leader, "RaftAck", term=term, index=index + len(entries), fits=True)
        self._apply_up_to(min(commit, index + len(entries)))

    def on_RaftAck(self, follower: str, term: int, index: int, fits: bool) -> None:
        if not (self._is_current(term) and self.leads()):
            return
        self.raft_match[follower] = max(self.raft_match[follower], index)
        if not fits:
            self.raft_sent[follower] = self.raft_match[follower]
            self._replicate(follower)
        on_majority = sorted(self.raft_match.values())[-(len(self.peers) // 2)]
        if self.raft_log[on_majority][0] == term:
            self._apply_up_to(on_majority)

    def _is_current(self, term: int) -> bool:
        if term > self.term:
            if self.leads():
                self.fact("BecameFollower", term=term)
                self.set_timer("Raft", ELECTION)
            self.role, self.term, self.raft_vote = "follower", term, None
        return term == self.term

    def _replicate(self, server: str) -> None:
        index, self.raft_sent[server] = self.raft_sent[server], len(self.raft_log) - 1
        after = (index, self.raft_log[index][0])
        self.send(server, "RaftAppend", term=self.term, after=after, entries=self.raft_log[index + 1 :], commit=self.raft_applied)

    def _apply_up_to(self, index: int) -> None:
        while self.raft_applied < index:
            self.raft_applied += 1
            if (entry := self.raft_log[self.raft_applied][1]) is not None:
                self.apply(deepcopy(entry))
