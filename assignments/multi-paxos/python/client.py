"""A complete client. Do not change it; your part is main.py."""

from __future__ import annotations

from typing import Any

from pessimist import Node
from store import Command

PATIENCE = "150ms"  # time without an answer after which a client asks again


class Client(Node):
    """Sends one command after another to all servers, each until some server answers it. Later commands have higher numbers."""

    def boot(self) -> None:
        self.queue: list[tuple[int, Command]] = []

    def do_Get(self, op: int, key: str) -> None:
        self.enqueue(op, ("Get", key, None))

    def do_Put(self, op: int, key: str, value: Any) -> None:
        self.enqueue(op, ("Put", key, value))

    def do_Append(self, op: int, key: str, value: Any) -> None:
        self.enqueue(op, ("Append", key, value))

    def enqueue(self, number: int, command: Command) -> None:
        self.queue.append((number, command))
        if len(self.queue) == 1:
            self.when_Ask()

    def when_Ask(self) -> None:
        number, command = self.queue[0]
        for server in self.nodes["server"]:
            self.send(server, "Request", number=number, command=command)
        self.set_timer("Ask", PATIENCE)

    def on_Reply(self, server: str, number: int, result: Any) -> None:
        if self.queue and self.queue[0][0] == number:
            self.done(self.queue.pop(0)[0], result)
            if self.queue:
                self.when_Ask()
            else:
                self.stop_timer("Ask")
