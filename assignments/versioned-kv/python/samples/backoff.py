"""Repeats requests with back-off, and reads the key again after a refusal."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from pessimist import Node, run


class Server(Node):
    """Stores a value and a version for each key. It remembers nothing about clients."""

    def boot(self) -> None:
        self.store: dict[str, tuple[Any, int]] = {}  # the value and the version of each key

    def on_Get(self, client: str, number: int, key: str) -> None:
        """Answers with the key's value and version. A key that nobody has written has the value None and the version 0."""
        value, version = self.store.get(key, (None, 0))
        self.send(client, "Value", number=number, value=value, version=version)

    def on_Put(self, client: str, number: int, key: str, value: Any, version: int) -> None:
        """Stores the value if the key still has this version, and answers whether it did."""
        stored = version == self.store.get(key, (None, 0))[1]
        if stored:
            self.store[key] = (value, version + 1)
        self.send(client, "Stored", number=number, version=version, stored=stored)


@dataclass
class Call:
    """A client's open call and its progress."""

    op: int  # the number by which the judge knows it
    kind: str  # "Get", "Cas", "Acquire" or "Release"
    key: str
    expected: Any = None  # for "Cas": the value that the key must have
    value: Any = None  # the value to store
    request: str = "Get"  # the current request to the server: "Get" or "Put"
    version: int = 0  # the version that the request "Put" names
    pause: int = 60
    puts: int = 0  # number of times that the client has sent "Put"


class Client(Node):
    """Reads a key, and then changes it if the call requires that."""

    def boot(self) -> None:
        self.calls = 0  # number of its calls so far
        self.pending: dict[int, Call] = {}  # its open calls, by number

    def do_Get(self, op: int, key: str) -> None:
        self.start(Call(op, "Get", key))

    def do_Cas(self, op: int, key: str, expected: Any, value: Any) -> None:
        self.start(Call(op, "Cas", key, expected, value))

    def do_Acquire(self, op: int, key: str) -> None:
        self.start(Call(op, "Acquire", key))

    def do_Release(self, op: int, key: str) -> None:
        self.start(Call(op, "Release", key))

    def start(self, call: Call) -> None:
        """Starts a call. Every call first reads its key."""
        self.calls += 1
        self.pending[self.calls] = call
        self.get(self.calls)

    def get(self, number: int) -> None:
        """Asks the server for the value and the version of the call's key."""
        self.pending[number].request = "Get"
        self.ask(number)

    def put(self, number: int, value: Any, version: int) -> None:
        """Asks the server to store a value if the call's key still has this version."""
        call = self.pending[number]
        call.request, call.value, call.version = "Put", value, version
        self.ask(number)

    def ask(self, number: int) -> None:
        """Sends the call's current request."""
        call, server = self.pending[number], self.nodes["server"][0]
        self.fact("Asked", operation=call.op, server=server)
        self.set_timer("AskAgain", f"{call.pause}ms", number=number)
        if call.request == "Get":
            self.send(server, "Get", number=number, key=call.key)
        else:
            call.puts += 1
            self.send(server, "Put", number=number, key=call.key, value=call.value, version=call.version)

    def when_AskAgain(self, number: int) -> None:
        """Repeats a request, and waits longer for its answer."""
        self.pending[number].pause = min(2 * self.pending[number].pause, 240)
        self.ask(number)

    def on_Value(self, server: str, number: int, value: Any, version: int) -> None:
        """Handles the key's current value and version."""
        call = self.pending.get(number)
        if call is None or call.request != "Get" or version < call.version:
            return
        print(f"{call.key} has the value {value} and the version {version}")
        if call.kind == "Get":
            self.done(self.close(number), value)
        elif call.kind == "Cas":
            if value == call.expected:
                self.put(number, call.value, version)
            else:
                self.fail(self.close(number))
        else:
            self.continue_lock(number, value, version)

    def on_Stored(self, server: str, number: int, version: int, stored: bool) -> None:
        call = self.pending.get(number)
        if call is None or call.request != "Put" or version != call.version:
            return
        if stored:
            self.done(self.close(number))
        elif call.kind == "Cas" and call.puts > 1:
            self.give_up(self.close(number))
        else:
            call.version += 1
            if call.kind == "Cas":
                call.puts = 0
            self.get(number)

    def continue_lock(self, number: int, holder: str | None, version: int) -> None:
        """Part two: continues "Acquire" or "Release". A lock is a key that contains its holder's name, such as self.me."""
        call = self.pending[number]
        call.pause = 60
        if (holder == self.me) == (call.kind == "Acquire"):
            (self.done if call.puts else self.fail)(self.close(number))
        elif call.kind == "Release":
            self.put(number, None, version)
        elif holder is None:
            self.put(number, self.me, version)
        else:
            self.set_timer("AskAgain", ("50ms", "150ms"), number=number)

    def close(self, number: int) -> int:
        """Forgets a call, stops its timer, and returns its op: self.done(self.close(number), value) ends a call."""
        self.stop_timer("AskAgain", number=number)
        return self.pending.pop(number).op


if __name__ == "__main__":
    run(server=Server, client=Client, protocol="Versions")
