"""The election and the relay as processes of anysystem, which has no disks and no facts."""

from __future__ import annotations

import random
from typing import Any

from anysystem import Message, Process  # type: ignore[import-not-found]


class Election(Process):  # type: ignore[misc]
    def __init__(self, me: str, nodes: list[str], seed: int) -> None:
        self.me, self.others = me, [node for node in nodes if node != me]
        self.random = random.Random(f"{me} {seed}")
        self.term, self.role = 0, "follower"
        self.voted: str | None = None
        self.votes: set[str] = set()

    def on_start(self, ctx: Any) -> None:
        self.wait(ctx)

    def wait(self, ctx: Any) -> None:
        ctx.set_timer("election", self.random.uniform(0.15, 0.3))

    def on_local_message(self, msg: Any, ctx: Any) -> None:
        """There are no clients."""

    def on_timer(self, timer_name: str, ctx: Any) -> None:
        if timer_name == "election":
            self.term, self.role, self.voted, self.votes = self.term + 1, "candidate", self.me, {self.me}
            self.wait(ctx)
        else:
            ctx.set_timer("heartbeat", 0.05)
        for node in self.others:
            ctx.send(Message("RequestVote" if timer_name == "election" else "Heartbeat", {"term": self.term}), node)

    def on_message(self, msg: Any, sender: str, ctx: Any) -> None:
        term = msg["term"]
        if term > self.term:
            if self.role == "leader":
                ctx.cancel_timer("heartbeat")
                self.wait(ctx)
            self.term, self.voted, self.role, self.votes = term, None, "follower", set()
        if term != self.term:
            return
        if msg.type == "RequestVote" and self.voted in (None, sender):
            self.voted = sender
            self.wait(ctx)
            ctx.send(Message("Vote", {"term": term}), sender)
        elif msg.type == "Vote" and self.role == "candidate":
            self.votes.add(sender)
            if 2 * len(self.votes) > len(self.others) + 1:
                self.role = "leader"
                ctx.cancel_timer("election")
                self.on_timer("heartbeat", ctx)
        elif msg.type == "Heartbeat" and self.role != "leader":
            self.role = "follower"
            self.wait(ctx)


class Relay(Process):  # type: ignore[misc]
    def __init__(self, me: str) -> None:
        self.me = me
        self.log: list[tuple[int, str]] = []

    def on_start(self, ctx: Any) -> None:
        if self.me == "n1":
            ctx.send(Message("Number", {"number": 0}), "n2")

    def on_local_message(self, msg: Any, ctx: Any) -> None:
        """There are no clients."""

    def on_timer(self, timer_name: str, ctx: Any) -> None:
        """There are no timers."""

    def on_message(self, msg: Any, sender: str, ctx: Any) -> None:
        self.log.append((msg["number"], sender))
        ctx.send(Message("Number", {"number": msg["number"] + 1}), sender)
