"""One Riak key with version vectors, hinted handoff and the reaping of tombstones.

The model simplifies: there are three primaries and one fallback, a timer starts read repair, and each reaping starts an epoch.

Source: riak_kv issue 679 (the "doomstone"), https://github.com/basho/riak_kv/pull/1094.
Bug: a reaped key restarts its version vector, so an old tombstone supersedes a new value. The fix uses a new actor in each epoch.
Needs: a write after the reaping, and a surviving copy of the tombstone: on a fallback as in the source, on a primary, or in flight.
"""

from pessimist import Node, run


def has_seen(vector, dot):
    actor, counter, _ = dot
    return counter <= vector.get(actor, 0)


class Primary(Node):
    defaults = {"bug": True}

    def boot(self):
        # A dot is (actor, counter, value). A tombstone has a version vector and no dots.
        self.vector, self.dots, self.epoch = self.disk.get("state", ({}, [], 0))
        self.agreeing = set()  # the peers that have the same tombstone
        self.awaited = {}  # for each write, the peers that have not acknowledged it
        self.save()
        self.set_timer("repair", ("100ms", "200ms"))

    def values(self):
        return [value for _, _, value in self.dots]

    def save(self):
        self.write(state=(self.vector, self.dots, self.epoch))
        self.sync()
        self.fact("Stored", key="x", values=self.values())

    def do_Delete(self, op, key):
        self.do_Put(op, key, None)

    def do_Put(self, op, key, value):
        self.fact("Replaces", operation=op, overwrites=False, values=self.values())
        actor = self.me if self.settings["bug"] else f"{self.me}.{self.epoch}"
        self.vector[actor] = self.vector.get(actor, 0) + 1
        self.dots = [] if value is None else [(actor, self.vector[actor], value)]
        self.agreeing = set()
        self.save()

        self.awaited[op] = list(self.others)
        for peer in self.others:
            self.send(peer, "Store", vector=self.vector, dots=self.dots, op=op)
        self.set_timer("late", "50ms", op=op)

    def when_late(self, op):
        missing = self.awaited.pop(op)
        for peer in missing:
            self.send("f", "Hint", owner=peer, vector=self.vector, dots=self.dots, op=op)
        if len(missing) == 2:
            self.give_up(op)

    def merge(self, vector, dots):
        kept = {dot for dot in self.dots if dot in dots or not has_seen(vector, dot)}
        added = {dot for dot in dots if not has_seen(self.vector, dot)}
        merged_dots = sorted(kept | added)

        actors = sorted({*vector, *self.vector})
        merged_vector = {actor: max(vector.get(actor, 0), self.vector.get(actor, 0)) for actor in actors}

        if (merged_vector, merged_dots) != (self.vector, self.dots):
            self.vector, self.dots, self.agreeing = merged_vector, merged_dots, set()
            self.save()

    def on_Store(self, sender, vector, dots, op):
        self.merge(vector, dots)
        self.send(sender, "Ack", op=op)

    def on_Ack(self, peer, op):
        if peer in self.awaited.get(op, []):
            self.awaited[op].remove(peer)
            if len(self.awaited[op]) == 1:
                self.done(op)

    def when_repair(self):
        if self.vector:
            for peer in self.others:
                self.send(peer, "Read")
        self.set_timer("repair", ("100ms", "200ms"))

    def on_Read(self, peer):
        self.send(peer, "Have", vector=self.vector, dots=self.dots)

    def on_Have(self, peer, vector, dots):
        if not self.vector:
            return

        self.merge(vector, dots)
        if vector != self.vector:
            self.send(peer, "Store", vector=self.vector, dots=self.dots, op=None)
        elif not self.dots:
            self.agreeing.add(peer)
            if len(self.agreeing) == 2:
                for primary in self.peers:
                    self.send(primary, "Reap", vector=vector)

    def on_Reap(self, peer, vector):
        if vector == self.vector and not self.dots:
            self.vector, self.agreeing = {}, set()
            self.epoch += 1
            self.save()


class Fallback(Node):
    def boot(self):
        self.hints = self.disk.get("hints", {})
        self.when_handoff()

    def save(self):
        self.write(hints=self.hints)
        self.sync()

    def on_Hint(self, coordinator, owner, vector, dots, op):
        self.hints[owner] = (vector, dots, op)
        self.save()

    def when_handoff(self):
        for owner, (vector, dots, op) in self.hints.items():
            self.send(owner, "Store", vector=vector, dots=dots, op=op)
        self.set_timer("handoff", "200ms")

    def on_Ack(self, owner, op):
        if owner in self.hints and self.hints[owner][2] == op:
            del self.hints[owner]
            self.save()


run(replica=Primary, fallback=Fallback, protocol="Riak")
