"""Pushes each change at once, and answers a Fetch with several changes. The database stores who has the work."""

from __future__ import annotations

from typing import Any

from client import BaseClient, Change
from pessimist import Node, run

PATIENCE = "20ms"  # time after which the index or a consumer asks again
SESSION = "200ms"  # time without a message from the consumer at work after which another one replaces it


class Client(BaseClient):
    def send_change(self, change: Change) -> None:
        """Sends a change to everybody who stores it. The client calls this again until the database has answered."""
        self.send("database", "Write", change=change)


class Store(Node):
    """The part that the database and the index have in common. It is complete."""

    def boot(self) -> None:
        self.data: dict[str, Any] = self.disk.get("data", {})  # the value of each key; Append makes a tuple
        for key in self.data:
            self.report(key)

    def on_Read(self, client: str, op: int, key: str) -> None:
        self.send(client, "Reply", op=op, value=self.data.get(key))

    def execute(self, change: Change) -> None:
        """Changes self.data, and reports the new value. It does not write to the disk."""
        old = self.data.get(change.key)
        if change.kind == "Put":
            self.data[change.key] = change.value
        elif old is None or isinstance(old, tuple):
            self.data[change.key] = (*(old or ()), change.value)
        self.report(change.key)

    def report(self, key: str) -> None:
        value = self.data[key]
        self.fact("Stored", key=key, values=[] if value is None else [value])


class Database(Store):
    """Puts all changes in one order, and decides which consumer has the work."""

    def boot(self) -> None:
        """Starts the database, for the first time or after a crash. Only self.disk has survived."""
        super().boot()
        self.changes: list[Change] = self.disk.get("changes", [])
        self.worker: str | None = self.disk.get("worker", None)
        self.epoch: int = self.disk.get("epoch", 0)
        self.paid: int = self.disk.get("paid", 0)
        self.set_timer("Silent", SESSION)

    def on_Write(self, client: str, change: Change) -> None:
        """Handles a change that a client wants."""
        if change not in self.changes:
            self.changes.append(change)
            self.execute(change)
            self.write(data=self.data, changes=self.changes)
            self.sync()
            for index in self.others:
                self.send_next(index, len(self.changes) - 1)
        self.send(client, "Reply", op=change.op, value=None)

    def on_Fetch(self, index: str, position: int) -> None:
        if position < len(self.changes):
            self.send(index, "Batch", position=position, changes=self.changes[position : position + 8])

    def send_next(self, to: str, position: int) -> None:
        """Sends the change at this position of the log, if there is one."""
        if position < len(self.changes):
            self.send(to, "Next", position=position, change=self.changes[position])

    def on_Commit(self, consumer: str, generation: int | None, position: int) -> None:
        """Handles the progress of a consumer, and sends it the next order."""
        if self.worker is None:
            self.worker, self.epoch = consumer, self.epoch + 1
            self.write(worker=self.worker, epoch=self.epoch)
            self.sync()
        if consumer != self.worker:
            return
        self.set_timer("Silent", SESSION)
        if generation != self.epoch:
            self.send(consumer, "Assign", generation=self.epoch, position=self.paid)
            return
        if position > self.paid:
            self.paid = position
            self.write(paid=self.paid)
            self.sync()
        self.send_next(consumer, self.paid)

    def when_Silent(self) -> None:
        self.worker = None


class Index(Store):
    """A copy of the data in which customers search."""

    def boot(self) -> None:
        """Starts the index, for the first time or after a crash. Only self.disk has survived."""
        super().boot()
        self.at: int = self.disk.get("at", 0)
        self.ask()

    def ask(self) -> None:
        """Asks the database for the next change, now and again after PATIENCE."""
        self.send("database", "Fetch", position=self.at)
        self.set_timer("Ask", PATIENCE)

    def when_Ask(self) -> None:
        self.ask()

    def on_Next(self, database: str, position: int, change: Change) -> None:
        """Handles a change from the log."""
        self.on_Batch(database, position, [change])

    def on_Batch(self, database: str, position: int, changes: list[Change]) -> None:
        if position <= self.at < position + len(changes):
            for change in changes[self.at - position :]:
                self.execute(change)
            self.at = position + len(changes)
            self.write(data=self.data, at=self.at)
            self.sync()


class Consumer(Node):
    """Asks the bank to charge the card for each order in the log."""

    def boot(self) -> None:
        self.position = 0
        self.epoch = 0
        self.order: int | None = None
        self.ask()

    def ask(self) -> None:
        """Asks the database for the next order, now and again after PATIENCE."""
        self.send("database", "Commit", generation=self.epoch, position=self.position)
        if self.order is not None:
            self.send("bank", "Charge", order=self.order)
        self.set_timer("Ask", PATIENCE)

    def when_Ask(self) -> None:
        self.ask()

    def on_Assign(self, database: str, generation: int, position: int) -> None:
        """Handles the work that the database gives to this consumer."""
        if generation > self.epoch:
            self.epoch, self.position, self.order = generation, position, None
            self.ask()

    def on_Next(self, database: str, position: int, change: Change) -> None:
        """Handles an order from the log."""
        if self.epoch and position >= self.position and self.order is None:
            self.position, self.order = position, change.op
            self.fact("Consumed", log="orders", offset=position, operation=change.op)
            self.send("bank", "Charge", order=change.op)

    def on_Charged(self, bank: str, order: int) -> None:
        """Handles the answer of the bank: the order is paid."""
        if order == self.order:
            self.position, self.order = self.position + 1, None
            self.ask()


class Bank(Node):
    """Charges the customers' cards."""

    def boot(self) -> None:
        """Starts the bank, for the first time or after a crash. Only self.disk has survived."""
        self.charged: set[int] = self.disk.get("charged", set())

    def on_Charge(self, consumer: str, order: int) -> None:
        """Charges the customer's card for an order."""
        if order not in self.charged:
            self.charged.add(order)
            self.write(charged=self.charged)
            self.sync()
            self.fact("Effect", operation=order)
        self.send(consumer, "Charged", order=order)


if __name__ == "__main__":
    # In the group "store", the node "database" is the database, and each other node is an index.
    run(store=Index, database=Database, consumer=Consumer, bank=Bank, client=Client, protocol="EventLog")
