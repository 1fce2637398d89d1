"""Multi-Paxos in which every server learns from broadcast votes, and a server that is behind gets a whole store."""

from __future__ import annotations

from typing import Optional

from client import Client
from pessimist import Node, run
from store import Command, Store

Ballot = tuple[int, str]
Entry = Optional[tuple[str, int, Command]]  # None fills a hole
Votes = dict[int, tuple[Ballot, Entry]]
TICK = "100ms"
SUSPICION = ("400ms", "800ms")


class Server(Node):
    """Proposer, acceptor and learner. It forgets a slot as soon as it has executed it."""

    def boot(self) -> None:
        """Starts as a follower."""
        self.store = Store()
        self.executed = 0
        self.ballot: Ballot = (0, "")
        self.role = "follower"
        self.accepted: Votes = {}
        self.chosen: dict[int, Entry] = {}
        self.proposed: dict[int, Entry] = {}
        self.promises: dict[str, Votes] = {}
        self.voters: dict[tuple[int, Ballot], set[str]] = {}
        self.set_timer("Suspect", SUSPICION)

    def tell_all(self, kind: str, **fields: object) -> None:
        """Sends to all servers, also to this one."""
        for server in self.peers:
            self.send(server, kind, **fields)

    def follows(self, ballot: Ballot) -> bool:
        """Adopts a higher ballot, and returns whether this ballot is current."""
        if ballot > self.ballot:
            self.ballot, self.role, self.proposed, self.promises = ballot, "follower", {}, {}
        if ballot == self.ballot and ballot[1] != self.me:
            self.set_timer("Suspect", SUSPICION)
        return ballot == self.ballot

    def when_Suspect(self) -> None:
        """Starts phase 1."""
        if self.role != "leader":
            self.follows((self.ballot[0] + 1, self.me))
            self.role = "candidate"
            self.when_Tick()
            self.set_timer("Suspect", SUSPICION)

    def when_Tick(self) -> None:
        """Repeats whatever is open."""
        if self.role == "follower":
            return
        self.set_timer("Tick", TICK)
        if self.role == "candidate":
            self.tell_all("Prepare", ballot=self.ballot)
            return
        for server in self.others:
            self.send(server, "Beat", ballot=self.ballot, executed=self.executed)
        for slot, entry in self.proposed.items():
            self.tell_all("Accept", ballot=self.ballot, slot=slot, entry=entry)

    def on_Prepare(self, sender: str, ballot: Ballot) -> None:
        """Promises; the store stands for the forgotten slots."""
        if self.follows(ballot):
            self.send(sender, "Promise", ballot=ballot, votes=self.accepted, executed=self.executed, store=self.store)

    def on_Promise(self, sender: str, ballot: Ballot, votes: Votes, executed: int, store: Store) -> None:
        """Leads with a majority, and proposes again what may have been chosen."""
        self.on_State(sender, executed, store)
        if ballot != self.ballot or self.role != "candidate":
            return
        self.promises[sender] = votes
        if 2 * len(self.promises) > len(self.peers):
            last = max((slot for known in self.promises.values() for slot in known), default=0)
            for slot in range(self.executed + 1, last + 1):
                found = [known[slot] for known in self.promises.values() if slot in known]
                self.proposed[slot] = max(found, key=lambda vote: vote[0])[1] if found else None
            self.role, self.promises = "leader", {}
            self.when_Tick()

    def on_Request(self, client: str, number: int, command: Command) -> None:
        """Answers an old command, or proposes a new one."""
        entry = (client, number, command)
        if self.store.has_executed(client, number):
            self.send(client, "Reply", number=number, result=self.store.execute(*entry))
        elif self.role == "leader" and entry not in self.proposed.values():
            slot = max(self.proposed, default=self.executed) + 1
            self.proposed[slot] = entry
            self.tell_all("Accept", ballot=self.ballot, slot=slot, entry=entry)

    def on_Accept(self, sender: str, ballot: Ballot, slot: int, entry: Entry) -> None:
        """Votes, in front of everybody."""
        if slot <= self.executed:
            self.on_Behind(sender)
        elif self.follows(ballot):
            self.accepted[slot] = (ballot, entry)
            self.tell_all("Vote", ballot=ballot, slot=slot, entry=entry)

    def on_Vote(self, sender: str, ballot: Ballot, slot: int, entry: Entry) -> None:
        """Learns a value from a majority of one ballot."""
        if slot > self.executed:
            self.voters.setdefault((slot, ballot), set()).add(sender)
            if 2 * len(self.voters[slot, ballot]) > len(self.peers):
                self.chosen[slot] = entry
                self.advance()

    def on_Beat(self, sender: str, ballot: Ballot, executed: int) -> None:
        """Notices that the leader lives, and whether it is ahead."""
        self.follows(ballot)
        if executed > self.executed:
            self.send(sender, "Behind")

    def on_Behind(self, sender: str) -> None:
        """Sends the store."""
        self.send(sender, "State", executed=self.executed, store=self.store)

    def on_State(self, sender: str, executed: int, store: Store) -> None:
        """Takes a newer store."""
        if executed > self.executed:
            self.executed, self.store = executed, store
            self.advance()

    def advance(self) -> None:
        """Executes chosen slots in order, and forgets them."""
        while self.executed + 1 in self.chosen:
            self.executed += 1
            if entry := self.chosen[self.executed]:
                self.send(entry[0], "Reply", number=entry[1], result=self.store.execute(*entry))
        for table in (self.accepted, self.chosen, self.proposed):
            for slot in [slot for slot in table if slot <= self.executed]:
                del table[slot]
        self.voters = {key: names for key, names in self.voters.items() if key[0] > self.executed}


if __name__ == "__main__":
    run(server=Server, client=Client, protocol="MultiPaxos")
