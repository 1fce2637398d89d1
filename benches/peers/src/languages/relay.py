"""Two nodes pass a growing number to each other, and each adds it to its log."""

from pessimist import Node, run


class Relay(Node):
    def boot(self) -> None:
        self.log: list[tuple[int, str]] = []
        if self.me == "n1":
            self.send("n2", "Number", number=0)

    def on_Number(self, sender: str, number: int) -> None:
        self.log.append((number, sender))
        self.send(sender, "Number", number=number + 1)


run(Relay)
