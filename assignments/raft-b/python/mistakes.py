"""Typical mistakes of students, planted in the solution."""

from __future__ import annotations

import sys
from typing import Any

from planting import plant
from solution import Entry, Server


class CountsOldTerms(Server):
    def advance_commit_index(self) -> None:
        self.commit(self.stored_by_majority())


class VotesWithoutLooking(Server):
    def on_RequestVote(self, candidate: str, term: int, last_log_index: int, last_log_term: int) -> None:
        super().on_RequestVote(candidate, term, sys.maxsize, sys.maxsize)


class TakesAnything(Server):
    def on_AppendEntries(
        self, leader: str, term: int, prev_log_index: int, prev_log_term: int, entries: list[Entry], leader_commit: int
    ) -> None:
        # It checks only that the log is long enough, not its entries.
        super().on_AppendEntries(leader, term, prev_log_index, self.term_at(prev_log_index) or prev_log_term, entries, leader_commit)


class CommitsBeyond(Server):
    def on_AppendEntries(
        self, leader: str, term: int, prev_log_index: int, prev_log_term: int, entries: list[Entry], leader_commit: int
    ) -> None:
        super().on_AppendEntries(leader, term, prev_log_index, prev_log_term, entries, leader_commit)
        self.commit(min(leader_commit, len(self.log)))


class AnswersTooEarly(Server):
    def on_Put(self, client: str, op: int, key: str, value: Any) -> None:
        super().on_Put(client, op, key, value)
        if self.role == "leader":
            self.reply(client, op)


class NeverGoesBack(Server):
    def on_AppendReply(self, follower: str, term: int, success: bool, index: int) -> None:
        self.adopt(term)
        if success:
            super().on_AppendReply(follower, term, success, index)


class DropsTheTail(Server):
    def merge(self, first: int, entries: list[Entry]) -> None:
        super().merge(first, entries)
        self.append(first + len(entries), [])


plant(
    {
        "commits entries of older terms by counting copies": CountsOldTerms,
        "votes without checking the candidate's log": VotesWithoutLooking,
        "does not check the term of the previous entry": TakesAnything,
        "commits entries that the leader has not confirmed": CommitsBeyond,
        "answers before a majority has the entry": AnswersTooEarly,
        "does not go back after a rejection": NeverGoesBack,
        "removes correct entries after an old message": DropsTheTail,
    },
    Server,
    protocol="Replicated",
)
