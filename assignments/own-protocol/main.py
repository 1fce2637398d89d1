"""A protocol of your own: a server that stores values for its clients. Change it step by step, and run `pessimist test` after each."""

from __future__ import annotations

from pessimist import Node, run


class Server(Node):
    def boot(self) -> None:
        """Starts the server, for the first time or after a crash. These attributes are its state; a crash leaves only the disk."""
        self.values: dict[str, object] = self.disk.get("values", {})
        self.applied: set[int] = self.disk.get("applied", set())
        # A timer would start here: self.set_timer("tick", "100ms") calls a method when_tick(self) once.

    def on_Get(self, client: str, op: int, key: str) -> None:
        """Handles the message Get. For a message of your own, self.send(node, "Copy", key=key) calls on_Copy(self, sender, key) there."""
        self.reply(client, op, self.values.get(key))

    def on_Put(self, client: str, op: int, key: str, value: object) -> None:
        # A client that gets no answer sends its request again, with the same number `op`. It must not take effect twice.
        if op not in self.applied:
            self.values[key] = value
            self.applied.add(op)
            self.write(values=self.values, applied=self.applied)
            self.sync()  # Everything after this line waits for the disk. Remove it, and see which test fails.
            print(f"stores {value} as {key}")  # Printed lines are notes in the run. The scenarios have a promise about these.
        self.reply(client, op)


# The nodes of the group "server" run this class. The clients are built in.
run(server=Server, protocol="Register")
