"""A server that carries out each transaction in one step. Two of them know nothing of each other."""

from pessimist import Node, run


class Store(Node):
    def boot(self):
        self.lists, self.answers = {}, {}

    def on_Txn(self, client, op, steps):
        if op not in self.answers:
            self.answers[op] = []
            for word, key, *value in steps:
                if word == "get":
                    self.answers[op].append(self.lists[key][:] if key in self.lists else None)
                else:
                    self.lists.setdefault(key, []).extend(value)
        self.reply(client, op, self.answers[op])


run(Store)
