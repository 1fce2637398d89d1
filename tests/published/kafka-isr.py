"""One Kafka partition whose set of in-sync replicas (ISR) shrinks and grows.

The model simplifies: the controller drops silent brokers from the ISR, reads go through the log, and a diverged log is replaced whole.

Source: KAFKA-7128, https://github.com/apache/kafka/pull/5557.
Bug: a follower joins the ISR at a new leader's high watermark, which can lag. With the fix, it must also reach the start of the epoch.
Needs: a new leader that has not learned of the last commit, and a lagging follower that joins and then leads before it has caught up.
"""

from pessimist import Node, run


class Controller(Node):
    def boot(self):
        self.isr = list(self.nodes["replica"])
        self.leader, self.epoch, self.version = self.isr[0], 1, 1
        self.alive = set()
        self.set_timer("check", "150ms")

    def send_view(self, broker):
        self.send(broker, "View", leader=self.leader, epoch=self.epoch, version=self.version, isr=self.isr)

    def change_isr(self, isr):
        self.isr, self.version = isr, self.version + 1
        if self.leader not in isr:
            self.leader, self.epoch = isr[0], self.epoch + 1

        for broker in self.nodes["replica"]:
            self.send_view(broker)

    def on_Beat(self, broker, version):
        self.alive.add(broker)
        if version < self.version:
            self.send_view(broker)

    def when_check(self):
        survivors = [broker for broker in self.isr if broker in self.alive]
        if survivors and survivors != self.isr:
            self.change_isr(survivors)

        self.alive = set()
        self.set_timer("check", "150ms")

    def on_Expand(self, leader, version, follower):
        if version == self.version:
            self.change_isr(sorted({*self.isr, follower}))


class Broker(Node):
    defaults = {"bug": True}

    def boot(self):
        self.log = self.disk.get("log", [])  # epoch, op, value (None for a read)
        self.watermark = self.disk.get("watermark", 0)
        self.leader, self.epoch = self.disk.get("leader"), self.disk.get("epoch", 0)
        self.version, self.isr = self.disk.get("version", 0), self.disk.get("isr", [])
        self.epoch_start = self.disk.get("epoch_start", 0)
        self.fetched, self.waiting = {}, {}
        self.set_timer("tick", ("1ms", "50ms"))

    def save(self):
        self.write(
            log=self.log,
            watermark=self.watermark,
            leader=self.leader,
            epoch=self.epoch,
            version=self.version,
            isr=self.isr,
            epoch_start=self.epoch_start,
        )
        self.sync()

    def fetch(self):
        self.send(self.leader, "Fetch", epoch=self.epoch, end=len(self.log), last=self.log[-1][0] if self.log else 0)

    def when_tick(self):
        self.send("ctl", "Beat", version=self.version)
        if self.leader not in (None, self.me):
            self.fetch()
        self.set_timer("tick", "50ms")

    def on_View(self, controller, leader, epoch, version, isr):
        if version <= self.version:
            return

        if epoch > self.epoch:
            self.fetched, self.waiting = {}, {}
            self.epoch_start = len(self.log)
        self.leader, self.epoch, self.version, self.isr = leader, epoch, version, isr
        self.save()

    def on_Put(self, client, op, key, value):
        if self.leader != self.me:
            if self.leader:
                self.redirect(client, op, self.leader)
            return

        if all(entry[1] != op for entry in self.log):
            self.log.append((self.epoch, op, value))
        self.waiting[op] = client
        self.commit()

    def on_Get(self, client, op, key):
        self.on_Put(client, op, key, None)

    def commit(self):
        ends = [self.fetched.get(broker, 0) for broker in self.isr if broker != self.me]
        self.watermark = max(self.watermark, min([len(self.log), *ends]))
        self.save()

        latest = None
        for _, op, value in self.log[: self.watermark]:
            if value is not None:
                latest = value
            if op in self.waiting:
                self.reply(self.waiting.pop(op), op, latest if value is None else None)

    def on_Fetch(self, follower, epoch, end, last):
        if epoch != self.epoch:
            return
        if end > len(self.log) or (end and self.log[end - 1][0] != last):
            return self.send(follower, "Records", epoch=epoch, at=0, entries=self.log, watermark=self.watermark)

        self.fetched[follower] = max(end, self.fetched.get(follower, 0))
        has_caught_up = end >= self.watermark and (self.settings["bug"] or end >= self.epoch_start)
        joins = has_caught_up and follower not in self.isr
        if joins:
            self.isr.append(follower)
        self.commit()

        if joins:
            self.send("ctl", "Expand", version=self.version, follower=follower)
        self.send(follower, "Records", epoch=epoch, at=end, entries=self.log[end:], watermark=self.watermark)

    def on_Records(self, leader, epoch, at, entries, watermark):
        if epoch != self.epoch:
            return

        # A late message must not remove records of the current epoch.
        log = self.log[:at] + list(entries)
        has_stale_tail = len(self.log) > len(log) and self.log[len(log)][0] < epoch
        differs = self.log[: len(log)] != log or has_stale_tail
        if differs:
            self.log = log
        self.watermark = min(len(self.log), max(watermark, self.watermark))
        self.save()

        if differs:
            self.fetch()


run(replica=Broker, controller=Controller, protocol="Kafka")
