"""Changes a long list at random places, and checks it against its sum, which is kept apart. lists.mjs does the same."""

from pessimist import Node, run


class Lists(Node):
    def boot(self):
        self.log, self.total = self.disk.get("log", [{"n": 0} for _ in range(20)]), self.disk.get("total", 0)
        self.set_timer("tick", "1ms")

    def when_tick(self):
        assert sum(entry["n"] for entry in self.log) == self.total
        self.log[self.choose(range(len(self.log)))]["n"] += 1
        self.log.append({"n": 2})
        self.total += 3
        if self.choose(range(4)) == 0:
            self.total -= self.log.pop(self.choose(range(len(self.log))))["n"]
        self.write(log=self.log, total=self.total)
        self.sync()
        print("total", self.total)
        self.set_timer("tick", "1ms")


run(Lists)
