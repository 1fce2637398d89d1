"""Typical mistakes of students, planted in the solution."""

from __future__ import annotations

from typing import Any

from planting import plant
from solution import Causal, Lamport, Told, Vector


def only(name: str, numbers: list[int], peers: list[str]) -> list[int]:
    """Returns a vector with the number of one process, and 0 for the others."""
    return [number if peer == name else 0 for number, peer in zip(numbers, peers)]


class TakesNoMaximum(Lamport):
    def on_Message(self, sender: str, stamp: int) -> None:
        self.step()


class ReceiptIsNoStep(Lamport):
    def on_Message(self, sender: str, stamp: int) -> None:
        super().on_Message(sender, stamp - 1)


class TakesTheVectorWhole(Vector):
    def on_Message(self, sender: str, stamp: list[int]) -> None:
        self.known = only(self.me, self.known, self.peers)
        super().on_Message(sender, stamp)


class CountsOnlyTheSender(Vector):
    def on_Message(self, sender: str, stamp: list[int]) -> None:
        super().on_Message(sender, only(sender, stamp, self.peers))


class HoldsNothingBack(Causal):
    def on_Told(self, sender: str, after: list[int], value: Any) -> None:
        self.deliver(sender, value)


class InOrderOfSendersOnly(Causal):
    def on_Told(self, sender: str, after: list[int], value: Any) -> None:
        super().on_Told(sender, only(sender, after, self.peers), value)


class LooksOnce(Causal):
    def on_Told(self, sender: str, after: list[int], value: Any) -> None:
        self.held_back.append((sender, after, value))
        while told := self.next_due():
            self.held_back.remove(told)
            if self.is_new(told):
                self.deliver(told[0], told[2])
                return


class DeliversTwice(Causal):
    def is_new(self, told: Told) -> bool:
        if not super().is_new(told):
            self.fact("Delivered", from_=told[0], value=told[2])
        return super().is_new(told)


class WaitsForWhatItHolds(Causal):
    def send(self, to: str, kind: str, /, **fields: Any) -> None:
        heard = list(self.delivered)
        for sender, after, _ in self.held_back:
            index = self.peers.index(sender)
            heard[index] = max(heard[index], after[index] + 1)
        super().send(to, kind, after=heard, value=fields["value"])


plant(
    {
        "does not take the maximum of the two clocks": TakesNoMaximum,
        "does not count a receipt as a step": ReceiptIsNoStep,
        "replaces its vector by the received one": TakesTheVectorWhole,
        "takes over only the sender's own number": CountsOnlyTheSender,
        "delivers every message at once": HoldsNothingBack,
        "keeps only the order of each sender's messages": InOrderOfSendersOnly,
        "checks its queue only once per message": LooksOnce,
        "delivers duplicated messages twice": DeliversTwice,
        "counts waiting messages as delivered": WaitsForWhatItHolds,
    },
    Lamport,
    Vector,
    Causal,
)
