"""A correct design: the origin of a search asks each node in turn, as in figure 4 of the paper."""

from __future__ import annotations

from dataclasses import dataclass

from pessimist import run

from ring import BITS, PATIENCE, PERIOD, SIZE, Member, ident


def distance(start: int, end: int) -> int:
    """Returns the number of places from start to end, clockwise: from 1 to SIZE."""
    return (end - start - 1) % int(SIZE) + 1


@dataclass
class Search:
    key: int
    kind: str  # "lookup", "join" or "finger"
    number: int  # the operation, or the finger's index
    path: list[str]  # the nodes that it has asked; the last one has not answered yet


class Chord(Member):
    def boot(self) -> None:
        super().boot()
        self.fingers: dict[int, str] = {}
        self.searches: dict[int, Search] = {}
        self.dead: set[str] = set()
        self.started = self.rounds = 0
        self.set_timer("Stabilize", ("1ms", PERIOD))

    def join(self, contact: str) -> None:
        if not self.successor:
            self.start(Search(self.place, "join", 0, [contact]))
            self.set_timer("Join", "500ms", contact=contact)

    def when_Join(self, contact: str) -> None:
        self.join(contact)

    def lookup(self, op: int, key: int) -> None:
        self.start(Search(key, "lookup", op, [self.me]))

    def start(self, search: Search) -> None:
        self.started += 1
        self.searches[self.started] = search
        self.ask(self.started)

    def ask(self, tag: int) -> None:
        search = self.searches[tag]
        self.set_timer("Lost", PATIENCE, tag=tag)
        if search.path[-1] == self.me:
            self.on_Route(self.me, tag, *self.route(search.key))
        else:
            self.send(search.path[-1], "Ask", tag=tag, key=search.key, dead=self.dead)

    def route(self, key: int) -> tuple[str, bool]:
        """Returns the next node on the way to a key, and whether it is the owner."""
        known = [node for node in [*self.successors, *self.fingers.values()] if node not in self.dead]
        before = [node for node in known if distance(self.place, ident(node)) < distance(self.place, key)]
        if before:
            return min(before, key=lambda node: distance(ident(node), key)), False
        return known[0], True

    def on_Ask(self, sender: str, tag: int, key: int, dead: set[str]) -> None:
        self.dead |= dead
        node, owns = self.route(key)
        self.send(sender, "Route", tag=tag, node=node, owns=owns)

    def on_Route(self, sender: str, tag: int, node: str, owns: bool) -> None:
        search = self.searches[tag]
        if not owns:
            search.path.append(node)
            self.ask(tag)
            return
        self.stop_timer("Lost", tag=tag)
        del self.searches[tag]
        if search.kind == "lookup":
            self.done(search.number, node)
        elif search.kind == "finger":
            self.fingers[search.number] = node
        else:
            self.probe(node)

    def when_Lost(self, tag: int) -> None:
        self.dead.add(self.searches[tag].path.pop())
        self.ask(tag)

    def when_Stabilize(self) -> None:
        self.set_timer("Stabilize", PERIOD)
        if self.successor:
            self.probe(self.successor)
            if self.predecessor:
                self.probe(self.predecessor)
            self.rounds += 1
            index = self.rounds % BITS
            self.start(Search((self.place + 2**index) % SIZE, "finger", index, [self.me]))

    def probe(self, node: str) -> None:
        self.send(node, "Probe")
        self.set_timer("Dead", PATIENCE, node=node)

    def on_Probe(self, sender: str) -> None:
        self.send(sender, "Neighbours", before=self.predecessor, after=self.successors)

    def is_closer(self, node: str) -> bool:
        return not self.successor or distance(self.place, ident(node)) < distance(self.place, ident(self.successor))

    def on_Neighbours(self, sender: str, before: str | None, after: list[str]) -> None:
        self.stop_timer("Dead", node=sender)
        if sender == self.successor or self.is_closer(sender):
            self.set_successors([sender, *after])
            self.send(sender, "Notify")
            if before and self.is_closer(before):
                self.probe(before)

    def when_Dead(self, node: str) -> None:
        self.dead.add(node)
        if node == self.predecessor:
            self.predecessor = None
        if node == self.successor:
            self.set_successors(self.successors[1:])

    def on_Notify(self, sender: str) -> None:
        if not self.predecessor or distance(ident(sender), self.place) < distance(ident(self.predecessor), self.place):
            self.predecessor = sender


if __name__ == "__main__":
    run(Chord)
