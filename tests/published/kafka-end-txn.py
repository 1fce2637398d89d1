"""Kafka's transactions, with one producer.

The model simplifies: one broker is the coordinator and stores all partitions, no transaction aborts, and a read of all keys is atomic.

Source: KIP-890, "Transactions Server-Side Defense"; KAFKA-17754, from https://jepsen.io/analyses/bufstream-0.1.0.
Bug: a late EndTxn commits a part of the next transaction. The fix gives each transaction its own epoch, which EndTxn must match.
Needs: a retried EndTxn, one copy of which arrives between two records of a later transaction, and a read before that transaction ends.
"""

from pessimist import Node, run


class Broker(Node):
    defaults = {"bug": True}

    def boot(self):
        self.committed, self.pending, self.sequence, self.epoch = self.disk.get("state", ({}, [], 0, 0))

    def save(self):
        self.write(state=(self.committed, self.pending, self.sequence, self.epoch))
        self.sync()

    def on_Produce(self, producer, sequence, key, value):
        if sequence > self.sequence:
            self.sequence = sequence
            self.pending.append((key, value))
            self.save()

        self.send(producer, "Done", sequence=sequence)

    def on_EndTxn(self, producer, sequence, epoch):
        if self.settings["bug"] or epoch == self.epoch:
            for key, value in self.pending:
                self.committed.setdefault(key, []).append(value)
            self.pending = []
            self.epoch += 1
            self.save()

        self.send(producer, "Done", sequence=sequence)

    def on_Txn(self, client, op, steps):
        self.reply(client, op, [self.committed.get(step[1], []) for step in steps])


class Producer(Node):
    def boot(self):
        self.remaining = []  # the unacknowledged appends (kind, key, value), and then ("end", op)
        self.sequence, self.epoch = 1, 0

    def do_Txn(self, op, steps):
        if self.remaining:
            return self.fail(op)

        self.remaining = steps + [["end", op]]
        self.when_retry()

    def when_retry(self):
        if not self.remaining:
            return

        step = self.remaining[0]
        if step[0] == "end":
            self.send("b", "EndTxn", sequence=self.sequence, epoch=self.epoch)
        else:
            self.send("b", "Produce", sequence=self.sequence, key=step[1], value=step[2])
        self.set_timer("retry", "50ms")

    def on_Done(self, broker, sequence):
        if sequence != self.sequence:
            return

        step = self.remaining.pop(0)
        self.sequence += 1
        if step[0] == "end":
            self.epoch += 1
            self.done(step[1], [])
        self.when_retry()


run(replica=Broker, producer=Producer, protocol="KafkaTransactions")
