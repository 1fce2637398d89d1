"""Typical mistakes of students, planted in the solution."""

from __future__ import annotations

from typing import Any

from planting import plant
from solution import Call, Client, Replica, Version


class ReadsAndNoMore(Client):
    def store(self, number: int) -> None:
        call = self.pending[number]
        if call["writes"]:
            super().store(number)
        else:
            self.done(self.close(number), call["value"])


class AnswersFirst(Client):
    def store(self, number: int) -> None:
        super().store(number)
        call = self.pending[number]
        if not call["writes"]:
            self.done(self.close(number), call["value"])


class TakesGivenUpForFailed(Client):
    def when_GiveUp(self, number: int) -> None:
        self.fail(self.close(number))


class GivesANumberTwice(Client):
    def on_Fetched(self, replica: str, number: int, version: Version, value: Any) -> None:
        self.counter = 0
        super().on_Fetched(replica, number, version, value)


class CountsAnswers(Client):
    def completes_majority(self, call: Call, replica: str) -> bool:
        if replica in call["answered"]:
            replica = next(other for other in self.nodes["replica"] if other not in call["answered"])
        return super().completes_majority(call, replica)


class KeepsWhatComesLast(Replica):
    def on_Store(self, client: str, number: int, key: str, version: Version, value: Any) -> None:
        self.held.pop(key, None)
        super().on_Store(client, number, key, version, value)


class LooksAtNoName(Replica):
    def keep(self, key: str, version: Version, value: Any) -> None:
        # Of two values with the same counter, the first one stays.
        if key not in self.held or self.held[key][0][0] != version[0]:
            super().keep(key, version, value)


class AsksOnce(Client):
    def ask(self, number: int) -> None:
        super().ask(number)
        self.stop_timer("AskAgain", number=number)


class TellsNobody(Replica):
    def when_Round(self) -> None:
        pass


plant(
    {
        "reads without writing the value back": ReadsAndNoMore,
        "answers a read before the value is stored": AnswersFirst,
        "reports an abandoned write as failed": TakesGivenUpForFailed,
        "gives two of its writes the same version": GivesANumberTwice,
        "counts answers instead of replicas": CountsAnswers,
        "keeps the last value that arrives": KeepsWhatComesLast,
        "ignores the writer when it compares versions": LooksAtNoName,
        "never repeats a request": AsksOnce,
        "never sends missed writes to other replicas": TellsNobody,
    },
    replica=Replica,
    client=Client,
    protocol="Quorums",
)
