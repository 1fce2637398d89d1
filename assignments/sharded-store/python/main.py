# = """Assignment 20: a sharded store. See HANDOUT.md."""
"""Assignment 20, solution: the controller moves shards, one numbered move after another."""

from __future__ import annotations

from typing import Any

# = from client import FIRST_GROUP, SHARDS, Client, Command, execute, shard_of  # noqa: F401
from client import FIRST_GROUP, SHARDS, Client, Command, execute, shard_of
from pessimist import Node, run
from replica import Replica

# <solution>
RETRY = "150ms"

# The values of a shard, and the number and the result of each client's last command for it.
Shard = tuple[dict[str, Any], dict[str, tuple[int, Any]]]


def balanced(owners: list[str], groups: list[str]) -> list[str]:
    """Returns an owner for each shard. The groups get equal numbers, and as few shards as possible move."""
    owners = list(owners)
    while True:
        poorest, richest = min(groups, key=owners.count), max(groups, key=owners.count)
        giver = next((owner for owner in owners if owner not in groups), richest)
        if giver in groups and owners.count(richest) <= owners.count(poorest) + 1:
            return owners
        owners[owners.index(giver)] = poorest


# </solution>
class Controller(Node):
    """Decides which group owns which keys."""

    def boot(self) -> None:
        self.groups = [FIRST_GROUP]
        # <solution>
        self.owners = [FIRST_GROUP] * SHARDS
        self.changes: list[tuple[int, list[str]]] = []  # each open operation, with the owners after it
        self.move = 1
        self.cargo: dict[int, Shard] | None = None  # the shards of this move, once their old owner has released them
        # </solution>

    def do_Do(self, op: int, task: str, value: str) -> None:
        """Lets the group `value` join or leave."""
        self.groups = [group for group in self.groups if group != value] + ([value] if task == "join" else [])
        # > self.done(op)  # Your part: first move the keys.
        # <solution>
        self.changes.append((op, balanced(self.changes[-1][1] if self.changes else self.owners, self.groups)))
        self.when_Push()

    def next_move(self) -> tuple[str, str, list[int]]:
        """Returns an old owner, a new one, and all shards that go this way in the current change."""
        ways = list(zip(self.owners, self.changes[0][1]))
        old, new = next(way for way in ways if way[0] != way[1])
        return old, new, [shard for shard, way in enumerate(ways) if way == (old, new)]

    def when_Push(self) -> None:
        while self.changes and self.changes[0][1] == self.owners:
            self.done(self.changes.pop(0)[0])
        if not self.changes:
            return
        old, new, shards = self.next_move()
        group, order = (old, ("Release", shards)) if self.cargo is None else (new, ("Install", self.cargo))
        for server in self.nodes[group]:
            self.send(server, order[0], move=self.move, shards=order[1])
        self.set_timer("Push", RETRY)

    def on_Released(self, server: str, move: int, shards: dict[int, Shard]) -> None:
        if move == self.move and self.cargo is None:
            self.cargo = shards
            self.when_Push()

    def on_Installed(self, server: str, move: int) -> None:
        if move == self.move:
            _, new, shards = self.next_move()
            self.owners = [new if shard in shards else owner for shard, owner in enumerate(self.owners)]
            self.move, self.cargo = move + 1, None
            self.when_Push()
        # </solution>


class Server(Replica):
    # = """A server of a group. So far, the first group keeps all keys for ever, and executes a repeated command again."""
    """A server of a group. Only `apply` changes its state, so all servers of the group go through the same states."""

    def boot(self) -> None:
        super().boot()
        # > self.values: dict[str, Any] = {}
        # <solution>
        self.shards: dict[int, Shard] = {shard: ({}, {}) for shard in range(SHARDS) if self.group == FIRST_GROUP}
        self.move = 0  # the last one in which this group has taken part
        self.released: dict[int, Shard] = {}  # the shards of that move, in case the answer is lost
        # </solution>

    def on_Request(self, client: str, number: int, command: Command) -> None:
        # = if self.group == FIRST_GROUP:
        if shard_of(command[1]) in self.shards:
            self.propose(("Command", client, number, command))

    # <solution>
    def on_Release(self, controller: str, move: int, shards: list[int]) -> None:
        self.propose(("Release", controller, move, shards))

    def on_Install(self, controller: str, move: int, shards: dict[int, Shard]) -> None:
        self.propose(("Install", controller, move, shards))

    # </solution>
    def apply(self, entry: Any) -> None:
        # > _, client, number, command = entry  # Your part: other kinds of entries.
        # > self.tell(client, "Reply", number=number, result=execute(self.values, command))
        # <solution>
        kind, sender, number, content = entry
        if kind == "Command":
            self.serve(sender, number, content)
        elif kind == "Release":
            if number > self.move:
                self.move, self.released = number, {shard: self.shards.pop(shard) for shard in content}
            self.tell(sender, "Released", move=number, shards=self.released)
        else:
            if number > self.move:
                self.move, self.released, self.shards = number, {}, self.shards | content
            self.tell(sender, "Installed", move=number)

    def serve(self, client: str, number: int, command: Command) -> None:
        # The shard can have left since the request arrived.
        if shard := self.shards.get(shard_of(command[1])):
            values, latest = shard
            if client not in latest or number > latest[client][0]:
                latest[client] = (number, execute(values, command))
            self.tell(client, "Reply", number=number, result=latest[client][1])
        # </solution>

    def tell(self, node: str, kind: str, **fields: Any) -> None:
        """Sends a message for the whole group."""
        if self.leads():
            self.send(node, kind, **fields)


if __name__ == "__main__":
    run(controller=Controller, g1=Server, g2=Server, g3=Server, client=Client, protocol="ShardedStore")
