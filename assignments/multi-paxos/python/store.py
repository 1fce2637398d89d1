"""The state machine that the servers replicate. Do not change it; your part is main.py."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

Command = tuple[str, str, Any]  # "Get", "Put" or "Append"; a key; a value


@dataclass
class Store:
    """Keys with their values. It executes each command once, however often it gets it."""

    values: dict[str, Any] = field(default_factory=dict)
    latest: dict[str, tuple[int, Any]] = field(default_factory=dict)  # the number and the result of each client's last command

    def has_executed(self, client: str, number: int) -> bool:
        return client in self.latest and number <= self.latest[client][0]

    def execute(self, client: str, number: int, command: Command) -> Any:
        """Returns the result of a command. That of an older command than the client's last one has no meaning, and nobody waits for it."""
        if not self.has_executed(client, number):
            kind, key, value = command
            if kind == "Put":
                self.values[key] = value
            elif kind == "Append":
                self.values[key] = (*self.values.get(key, ()), value)
            self.latest[client] = (number, self.values.get(key) if kind == "Get" else None)
        return self.latest[client][1]
