"""Typical mistakes of students, planted in the solution."""

from __future__ import annotations

from typing import Any

from planting import plant
from solution import Gossip, Rumour


class SendsOnce(Gossip):
    def when_Round(self) -> None:
        super().when_Round()
        self.acknowledged = {other: len(self.known) for other in self.others}


class NeverRests(Gossip):
    def on_Heard(self, sender: str, count: int) -> None:
        pass


class DeliversAgain(Gossip):
    def hear(self, rumour: Rumour) -> None:
        if rumour in self.known:
            self.fact("Delivered", from_=rumour[0], value=rumour[2])
        super().hear(rumour)


class TakesOneForAll(Gossip):
    def on_Heard(self, sender: str, count: int) -> None:
        super().on_Heard(sender, len(self.known))


class TellsOnlyItsOwn(Gossip):
    def send(self, to: str, kind: str, /, **fields: Any) -> None:
        if kind == "Tell":
            fields["rumours"] = [rumour for rumour in fields["rumours"] if rumour[0] == self.me]
        super().send(to, kind, **fields)


plant(
    {
        "sends each rumour only once": SendsOnce,
        "ignores acknowledgements, and never stops sending": NeverRests,
        "delivers repeated rumours again": DeliversAgain,
        "takes the acknowledgement of one rumour for all": TakesOneForAll,
        "does not pass on what it has heard": TellsOnlyItsOwn,
    },
    Gossip,
)
