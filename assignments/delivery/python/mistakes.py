"""Typical mistakes of students, planted in the solution."""

from __future__ import annotations

from typing import Any

from planting import plant
from solution import Call, Client, Server


class AsksOnce(Client):
    def ask(self) -> None:
        super().ask()
        self.stop_timer("AskAgain")


class RemembersNothing(Server):
    def on_Request(self, client: str, number: int, call: Call) -> None:
        self.answers.clear()
        super().on_Request(client, number, call)


class RemembersUntilItCrashes(Server):
    def keep(self) -> None:
        self.write(lists=self.lists)
        self.sync()


class WritesTheNumberLater(Server):
    def keep(self) -> None:
        self.write(lists=self.lists)
        self.sync()
        self.write(answers=self.answers)
        self.sync()


class SpeaksBeforeItWrites(Server):
    def keep(self) -> None:
        self.write(lists=self.lists, answers=self.answers)

    def on_Request(self, client: str, number: int, call: Call) -> None:
        before = self.answers.get(client)
        super().on_Request(client, number, call)
        if self.answers.get(client) != before:
            self.sync()


class CountsAnewAfterACrash(Client):
    def boot(self) -> None:
        super().boot()
        self.number = 0


class OneMemoryForAll(Server):
    def on_Request(self, client: str, number: int, call: Call) -> None:
        super().on_Request(client, number, call)
        self.answers = dict.fromkeys(self.nodes["client"], self.answers[client])


class AsksFiveTimes(Client):
    def send(self, to: str, kind: str, /, **fields: Any) -> None:
        for _ in range(5):
            super().send(to, kind, **fields)


plant(
    {
        "never repeats a request": AsksOnce,
        "executes repeated requests again": RemembersNothing,
        "remembers answers only in memory": RemembersUntilItCrashes,
        "writes the effect first and the call's number later": WritesTheNumberLater,
        "answers before the data is on its disk": SpeaksBeforeItWrites,
        "numbers its calls from the beginning after a crash": CountsAnewAfterACrash,
        "remembers only one call for all clients": OneMemoryForAll,
        "sends each request five times": AsksFiveTimes,
    },
    server=Server,
    client=Client,
    protocol="Calls",
)
