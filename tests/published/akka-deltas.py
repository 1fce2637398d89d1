"""An observed-remove set (ORSet) that sends deltas and gossips its full state.

The model simplifies: Put adds an element, no operation removes one, and nothing is stored on disk.

Source: Akka issue 22188, https://github.com/akka/akka-core/issues/22188. The bug was in a draft of the ORSet's deltas.
Bug: a delta that is merged out of order leaves a gap, which later merges treat as a removal. The model's fix ignores such a delta.
Needs: two additions at one replica, a lost or overtaken first delta, and gossip from the replica with the gap.
"""

from pessimist import Node, run


def has_seen(vector, dot):
    origin, counter, _ = dot
    return counter <= vector[origin]


class ORSet(Node):
    defaults = {"bug": True}

    def boot(self):
        self.vector = {peer: 0 for peer in self.peers}
        self.dots = []  # origin, counter, value
        self.set_timer("gossip", ("100ms", "200ms"))

    def report(self):
        self.fact("Stored", key="x", values=sorted(value for _, _, value in self.dots))

    def do_Put(self, op, key, value):
        self.fact("Replaces", operation=op, overwrites=False, values=[])
        self.on_Delta(self.me, self.vector[self.me] + 1, value)

        for peer in self.others:
            self.send(peer, "Delta", counter=self.vector[self.me], value=value)
        self.done(op)

    def on_Delta(self, origin, counter, value):
        expected = self.vector[origin] + 1
        if counter == expected or (self.settings["bug"] and counter > expected):
            self.vector[origin] = counter
            self.dots.append((origin, counter, value))
            self.report()

    def when_gossip(self):
        self.send(self.choose(self.others), "Full", vector=self.vector, dots=self.dots)
        self.set_timer("gossip", ("100ms", "200ms"))

    def on_Full(self, peer, vector, dots):
        # If a replica has seen a dot and does not have it, the dot counts as removed.
        kept = [dot for dot in self.dots if dot in dots or not has_seen(vector, dot)]
        added = [dot for dot in dots if not has_seen(self.vector, dot)]

        self.dots = sorted(kept + added)
        self.vector = {origin: max(vector[origin], self.vector[origin]) for origin in vector}
        self.report()


run(ORSet)
