"""A complete client, and the meaning of its commands. Do not change this file; your part is main.py."""

from __future__ import annotations

from typing import Any
from zlib import crc32

from pessimist import Node

SHARDS = 12
FIRST_GROUP = "g1"  # owns all keys at the beginning
PATIENCE = "200ms"

Command = tuple[str, str, Any]  # "Get" or "Append"; a key; a value


def shard_of(key: str) -> int:
    return crc32(key.encode()) % SHARDS


def execute(values: dict[str, Any], command: Command) -> Any:
    """Executes a command on these keys and values, and returns its result."""
    kind, key, value = command
    if kind == "Get":
        return values.get(key)
    values[key] = (*values.get(key, ()), value)
    return None


class Client(Node):
    """Sends one command after another to all servers of all groups, each until one answers. A real client would remember the owners."""

    def boot(self) -> None:
        self.waiting: dict[int, Command] = {}  # the one with the lowest number is in progress

    def do_Get(self, op: int, key: str) -> None:
        self.add(op, ("Get", key, None))

    def do_Append(self, op: int, key: str, value: Any) -> None:
        self.add(op, ("Append", key, value))

    def add(self, number: int, command: Command) -> None:
        self.waiting[number] = command
        if len(self.waiting) == 1:
            self.when_Ask()

    def when_Ask(self) -> None:
        if self.waiting:
            number = min(self.waiting)
            for group in sorted(self.nodes.keys() - {"client", "controller"}):
                for server in self.nodes[group]:
                    self.send(server, "Request", number=number, command=self.waiting[number])
            self.set_timer("Ask", PATIENCE)

    def on_Reply(self, server: str, number: int, result: Any) -> None:
        if self.waiting.pop(number, None):
            self.done(number, result)
            self.when_Ask()
