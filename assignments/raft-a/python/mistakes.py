"""Typical mistakes of students, planted in the solution."""

from __future__ import annotations

from typing import Any

from planting import plant
from solution import ELECTION, Server


class VotesTwice(Server):
    def send(self, to: str, kind: str, /, **fields: Any) -> None:
        if kind == "Vote":
            fields["granted"] = True
        super().send(to, kind, **fields)


class ForgetsItsVote(Server):
    def write(self, /, **values: Any) -> None:
        super().write(term=values["term"])


class SpeaksBeforeItWrites(Server):
    def sync(self) -> None:
        pass  # The two handlers that vote wait for the disk only at their end.

    def when_Election(self) -> None:
        super().when_Election()
        super().sync()

    def on_RequestVote(self, candidate: str, term: int) -> None:
        super().on_RequestVote(candidate, term)
        super().sync()


class NeverStepsDown(Server):
    def adopt(self, term: int) -> None:
        if self.role != "leader":
            super().adopt(term)


class LeadsInSilence(Server):
    def when_Heartbeat(self) -> None:
        pass


class WaitsNoLonger(Server):
    def reset_election_timer(self) -> None:
        self.set_timer("Election", ELECTION[0])


class CountsRefusals(Server):
    def on_Vote(self, voter: str, term: int, granted: bool) -> None:
        super().on_Vote(voter, term, True)


plant(
    {
        "votes for every candidate": VotesTwice,
        "does not write its vote to the disk": ForgetsItsVote,
        "answers before its vote is on the disk": SpeaksBeforeItWrites,
        "does not step down for a higher term": NeverStepsDown,
        "sends no heartbeats as leader": LeadsInSilence,
        "always uses the same timeout": WaitsNoLonger,
        "counts rejections as votes": CountsRefusals,
    },
    Server,
    protocol="Elections",
)
