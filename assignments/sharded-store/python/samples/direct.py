"""A sharded store whose groups hand shards directly to each other. The controller never sees data."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from client import FIRST_GROUP, SHARDS, Client, Command, execute, shard_of
from pessimist import Node, run
from replica import Replica


@dataclass
class Shard:
    """Values, and the number and result of each client's last command."""

    values: dict[str, Any] = field(default_factory=dict)
    latest: dict[str, tuple[int, Any]] = field(default_factory=dict)


def rebalanced(old: list[str], task: str, group: str) -> list[str]:
    """Returns the owner of each shard after a change."""
    new, others = list(old), sorted(set(old) - {group})
    while task == "join" and new.count(group) < SHARDS // (len(others) + 1):
        new[new.index(max(others, key=new.count))] = group
    while task == "leave" and group in new:
        new[new.index(group)] = min(others, key=new.count)
    return new


class Controller(Node):
    """Publishes one configuration after another, each until its donors have finished."""

    def boot(self) -> None:
        """Gives everything to the first group."""
        self.owners = [FIRST_GROUP] * SHARDS
        self.epoch = 0
        self.changes: list[tuple[int, str, str]] = []
        self.donors: set[str] = set()

    def do_Do(self, op: int, task: str, value: str) -> None:
        """Queues a change."""
        self.changes.append((op, task, value))
        self.begin()

    def begin(self) -> None:
        """Starts the next change, unless one is in progress."""
        while self.changes and not self.donors:
            new = rebalanced(self.owners, *self.changes[0][1:])
            self.donors = {before for before, after in zip(self.owners, new) if before != after}
            self.owners, self.epoch = new, self.epoch + 1
            self.when_Publish()
            if not self.donors:
                self.done(self.changes.pop(0)[0])

    def when_Publish(self) -> None:
        """Repeats the configuration, which drives all other repetitions."""
        for group in sorted(self.donors):
            for server in self.nodes[group]:
                self.send(server, "Config", epoch=self.epoch, owners=self.owners)
            self.set_timer("Publish", "150ms")

    def on_Finished(self, sender: str, epoch: int, group: str) -> None:
        """Ends a change with its last donor."""
        if epoch == self.epoch and group in self.donors:
            self.donors.remove(group)
            if not self.donors:
                self.done(self.changes.pop(0)[0])
                self.begin()


class Server(Replica):
    """Serves the shards that it has. All its state changes through the log."""

    def boot(self) -> None:
        """Starts with all shards or none."""
        super().boot()
        self.shards = {index: Shard() for index in range(SHARDS) if self.group == FIRST_GROUP}
        self.epoch = 0
        self.outbox: dict[str, dict[int, Shard]] = {}
        self.received: dict[str, int] = {}  # the epoch of each donor's last parcel

    def on_Request(self, client: str, number: int, command: Command) -> None:
        """Proposes a command for a key of this group."""
        if shard_of(command[1]) in self.shards:
            self.propose(("serve", client, number, command))

    def on_Config(self, sender: str, epoch: int, owners: list[str]) -> None:
        """Proposes a new configuration, or repeats the work of the current one."""
        if epoch > self.epoch:
            self.propose(("freeze", epoch, owners))
        else:
            self.push()

    def on_Parcel(self, sender: str, epoch: int, group: str, shards: dict[int, Shard]) -> None:
        """Proposes to install shards."""
        self.propose(("install", epoch, group, shards))

    def on_Receipt(self, sender: str, epoch: int, group: str) -> None:
        """Proposes to delete shards that have arrived."""
        if epoch == self.epoch and group in self.outbox:
            self.propose(("discard", epoch, group))

    def apply(self, entry: Any) -> None:
        """Calls the method that the entry names."""
        getattr(self, entry[0])(*entry[1:])

    def serve(self, client: str, number: int, command: Command) -> None:
        """Executes a command once, if its shard is still here."""
        if shard := self.shards.get(shard_of(command[1])):
            if client not in shard.latest or number > shard.latest[client][0]:
                shard.latest[client] = (number, execute(shard.values, command))
            if self.leads() and number == shard.latest[client][0]:
                self.send(client, "Reply", number=number, result=shard.latest[client][1])

    def freeze(self, epoch: int, owners: list[str]) -> None:
        """Stops serving the shards that leave."""
        if epoch > self.epoch:
            self.epoch = epoch
            for index in sorted(self.shards):
                if owners[index] != self.group:
                    self.outbox.setdefault(owners[index], {})[index] = self.shards.pop(index)
            self.push()

    def install(self, epoch: int, group: str, shards: dict[int, Shard]) -> None:
        """Takes a parcel once, and confirms it each time."""
        if epoch > self.received.get(group, 0):
            self.received[group] = epoch
            self.shards.update(shards)
        self.tell(group, "Receipt", epoch=epoch)

    def discard(self, epoch: int, group: str) -> None:
        """Deletes a confirmed parcel."""
        if epoch == self.epoch and group in self.outbox:
            del self.outbox[group]
            if not self.outbox:
                self.push()

    def push(self) -> None:
        """Sends the open parcels, or reports that there are none."""
        for group, shards in sorted(self.outbox.items()):
            self.tell(group, "Parcel", epoch=self.epoch, shards=shards)
        if not self.outbox:
            self.tell("controller", "Finished", epoch=self.epoch)

    def tell(self, group: str, kind: str, **fields: Any) -> None:
        """Sends from this group to all nodes of another."""
        if self.leads():
            for node in self.nodes[group]:
                self.send(node, kind, group=self.group, **fields)


if __name__ == "__main__":
    run(controller=Controller, g1=Server, g2=Server, g3=Server, client=Client, protocol="ShardedStore")
