"""Repeats Prepare, and aborts only after 400 ms. Servers ask with back-off, and sync each decision."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from client import Client
from parts import Data, Part, Reads, result
from pessimist import Node, run


@dataclass
class Ballot:
    """The votes on a transaction."""

    client: str
    servers: list[str]
    missing: set[str]  # the servers that have not voted yet
    reads: Reads  # the values that the others have read


class Party(Node):
    """The reports of the coordinator and the servers. This class is complete."""

    def report_prepared(self, txn: int) -> None:
        """Reports that this server has promised to commit its part if the coordinator says so."""
        self.fact("Prepared", about=f"T{txn}")

    def report_settled(self, txn: int, commit: bool) -> None:
        """Reports that this node has made the decision, or has learned it."""
        self.fact("Settled", about=f"T{txn}", value="commit" if commit else "abort")


class Coordinator(Party):
    """Collects the votes, and decides."""

    def boot(self) -> None:
        """Starts the coordinator, for the first time or after a crash. Only self.disk has survived."""
        self.ballots: dict[int, Ballot] = {}  # the transactions that the servers vote on
        self.ended: dict[int, tuple[bool, tuple[Any, ...]]] = self.disk.get("ended", {})

    def on_Request(self, client: str, txn: int, parts: dict[str, Part]) -> None:
        """Handles a client's request: sends each server its part."""
        if txn in self.ended:
            commit, values = self.ended[txn]
            self.send(client, "Reply", txn=txn, commit=commit, values=values)
            return
        if txn not in self.ballots:
            self.ballots[txn] = Ballot(client, sorted(parts), missing=set(parts), reads={})
            self.set_timer("Deadline", "400ms", txn=txn)
        for server in sorted(self.ballots[txn].missing):
            self.send(server, "Prepare", txn=txn, part=parts[server])

    def on_Vote(self, server: str, txn: int, yes: bool, reads: Reads) -> None:
        """Handles a vote. A yes comes with the values that the server has read."""
        ballot = self.ballots.get(txn)
        if ballot is None:
            return
        if not yes:
            self.decide(txn, commit=False)
            return
        ballot.missing.discard(server)
        ballot.reads.update(reads)
        if not ballot.missing:
            self.decide(txn, commit=True, values=result(ballot.reads))

    def decide(self, txn: int, commit: bool, values: tuple[Any, ...] = ()) -> None:
        """Ends a transaction."""
        self.stop_timer("Deadline", txn=txn)
        self.ended[txn] = (commit, values)
        self.write(ended=self.ended)
        self.sync()
        self.report_settled(txn, commit)
        if ballot := self.ballots.pop(txn, None):
            self.send(ballot.client, "Reply", txn=txn, commit=commit, values=values)
            for server in ballot.servers:
                self.send(server, "Decision", txn=txn, commit=commit)

    def on_WhatAbout(self, server: str, txn: int) -> None:
        """Handles the question of a server that waits for a decision."""
        if txn in self.ballots:
            return
        if txn not in self.ended:
            self.decide(txn, commit=False)
        self.send(server, "Decision", txn=txn, commit=self.ended[txn][0])

    def when_Deadline(self, txn: int) -> None:
        if txn in self.ballots:
            self.decide(txn, commit=False)


class Server(Party):
    """Keeps the accounts of one bank."""

    def boot(self) -> None:
        """Starts the server, for the first time or after a crash. Only self.disk has survived."""
        self.data: Data = self.disk.get("data", {})  # the accounts
        self.open: dict[int, Part] = self.disk.get("open", {})
        self.closed: set[int] = self.disk.get("closed", set())
        for txn in self.open:
            self.when_Inquire(txn, 50)

    def on_Prepare(self, coordinator: str, txn: int, part: Part) -> None:
        """Handles the question whether this server can commit its part."""
        if txn in self.closed:
            return
        if txn not in self.open:
            if not part.is_possible(self.data) or any(part.accounts() & other.accounts() for other in self.open.values()):
                self.send(coordinator, "Vote", txn=txn, yes=False, reads={})
                return
            self.open[txn] = part
            self.write(open=self.open)
            self.sync()
            self.report_prepared(txn)
            self.set_timer("Inquire", "100ms", txn=txn, pause=100)
        self.send(coordinator, "Vote", txn=txn, yes=True, reads=part.execute(self.data)[1])

    def on_Decision(self, coordinator: str, txn: int, commit: bool) -> None:
        """Handles the coordinator's decision."""
        if txn in self.closed:
            return
        self.closed.add(txn)
        part = self.open.pop(txn, None)
        if part is not None and commit:
            self.data = part.execute(self.data)[0]
        self.write(data=self.data, open=self.open, closed=self.closed)
        self.sync()
        self.report_settled(txn, commit)

    def when_Inquire(self, txn: int, pause: int) -> None:
        if txn in self.open:
            self.send(self.nodes["coordinator"][0], "WhatAbout", txn=txn)
            pause = min(2 * pause, 300)
            self.set_timer("Inquire", f"{pause}ms", txn=txn, pause=pause)


if __name__ == "__main__":
    run(coordinator=Coordinator, server=Server, client=Client, protocol="TwoPhaseCommit")
