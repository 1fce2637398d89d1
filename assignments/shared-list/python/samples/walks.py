"""Stores only the changes, and walks through them for each answer."""

from __future__ import annotations

from device import Change, Device, Items
from pessimist import run


class SharedList(Device):
    """The list on one device."""

    def start(self, owner: str | None) -> None:
        """Sets all attributes for an empty list. If there is an owner, only the owner and invited people may change it (part 2)."""
        self.owner = owner
        self.history: list[Change] = []

    def take(self, change: Change) -> None:
        """Takes a change. It never comes before the changes in its past; apart from that, the order differs between devices."""
        self.history.append(change)

    def latest(self) -> set[int]:
        """Returns the ids of the latest changes: a new change of this device names them as its past."""
        return {it.id for it in self.history}.difference(*(it.after for it in self.history))

    def items(self) -> Items:
        """Returns the items on the list, each with the numbers of its additions. An item without additions is not on it."""
        shown: Items = {}
        counting = self.counting()
        undone: dict[int, set[str]] = {it.id: set() for it in self.history}
        for it in reversed(self.history):
            if it.id in counting and it.act == "take off":
                undone[it.id].add(it.subject)
            if it.id in counting and it.act == "add" and it.subject not in undone[it.id]:
                shown.setdefault(it.subject, set()).add(it.number)
            for id in it.after:
                undone[id] |= undone[it.id]
        return shown

    def counting(self) -> set[int]:
        """Returns the ids of the changes that count."""
        past: dict[int, frozenset[int]] = {}
        for it in self.history:
            past[it.id] = it.after.union(*(past[id] for id in it.after))
        rights = [it for it in self.history if it.author == self.owner and it.act in ("invite", "remove")]
        ids = set()
        for it in self.history:
            own = [right for right in rights if right.subject == it.author and it.id not in past[right.id]]
            invited = [right.act for right in own if right.id in past[it.id]][-1:] == ["invite"]
            removed = any(right.act == "remove" and right.id not in past[it.id] for right in own)
            if self.owner in (None, it.author) or (it.act in ("add", "take off") and invited and not removed):
                ids.add(it.id)
        return ids


if __name__ == "__main__":
    run(SharedList)
