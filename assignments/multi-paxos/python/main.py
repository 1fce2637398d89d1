# = """Assignment 19: Multi-Paxos. See HANDOUT.md."""
"""Assignment 19, solution: Multi-Paxos (Lamport, "Paxos made simple", 2001, sections 2.2 and 3)."""

from __future__ import annotations

from client import Client
from pessimist import Node, run
from store import Command, Store

# <solution>
HEARTBEAT = "100ms"
SILENCE = ("300ms", "600ms")  # time without a leader after which a server tries to lead

Ballot = tuple[int, str]
Entry = tuple[str, int, Command]  # a client, and its command with its number
NOTHING: Entry = ("", 0, ("Get", "", None))  # fills a hole
# </solution>


class Server(Node):
    # = """A server. So far, the first one does all the work, and the others none."""
    """A proposer, an acceptor and a learner in one."""

    def boot(self) -> None:
        self.store = Store()
        # > # Your part: ballots, the log, and timers.
        # <solution>
        self.role = "follower"
        self.ballot: Ballot = (0, "")  # the highest that it has seen
        self.accepted: dict[int, tuple[Ballot, Entry]] = {}
        self.chosen: dict[int, Entry] = {}
        self.executed = 0  # the number of slots, which begin at 0
        self.promises: dict[str, dict[int, tuple[Ballot, Entry]]] = {}
        self.proposals: dict[int, tuple[Entry, set[str]]] = {}  # the leader's open slots, each with those who have accepted it
        self.next_slot = 0
        self.progress = dict.fromkeys(self.others, 0)  # the number of slots that each has executed at least
        self.set_timer("Campaign", SILENCE)
        # </solution>

    def on_Request(self, client: str, number: int, command: Command) -> None:
        # > # Your part: execute a command only when a majority has accepted it for its slot.
        # > if self.me == self.peers[0]:
        # >     self.send(client, "Reply", number=number, result=self.store.execute(client, number, command))
        # <solution>
        entry = (client, number, command)
        if self.role != "leader":
            return
        if self.store.has_executed(client, number):
            self.execute(entry)
        elif all(entry != other for other, _ in self.proposals.values()):
            self.propose(entry)

    def is_majority(self, count: int) -> bool:
        return 2 * count > len(self.peers)

    def follows(self, ballot: Ballot) -> bool:
        """Returns whether no higher ballot is known. If so, the server promises to ignore lower ones."""
        if ballot < self.ballot:
            return False
        self.ballot = ballot
        if ballot[1] != self.me:
            self.role, self.promises, self.proposals = "follower", {}, {}
            self.set_timer("Campaign", SILENCE)
        return True

    # Phase 1, once for all slots.

    def when_Campaign(self) -> None:
        self.role, self.ballot, self.promises = "candidate", (self.ballot[0] + 1, self.me), {}
        self.set_timer("Campaign", SILENCE)
        for server in self.peers:
            self.send(server, "Prepare", ballot=self.ballot, first=self.executed)

    def on_Prepare(self, proposer: str, ballot: Ballot, first: int) -> None:
        if self.follows(ballot):
            self.send(proposer, "Promise", ballot=ballot, accepted={slot: it for slot, it in self.accepted.items() if slot >= first})

    def on_Promise(self, acceptor: str, ballot: Ballot, accepted: dict[int, tuple[Ballot, Entry]]) -> None:
        if self.role == "candidate" and ballot == self.ballot:
            self.promises[acceptor] = accepted
            if self.is_majority(len(self.promises)):
                self.lead()

    def lead(self) -> None:
        """Proposes again whatever may have been chosen, and fills the holes between."""
        logs, self.promises = list(self.promises.values()), {}
        self.role, self.next_slot = "leader", self.executed
        self.stop_timer("Campaign")
        self.when_Heartbeat()
        for slot in range(self.executed, max(max(log, default=-1) for log in logs) + 1):
            found = [log[slot] for log in logs if slot in log]
            self.propose(max(found)[1] if found else NOTHING)

    # Phase 2, for each slot.

    def propose(self, entry: Entry) -> None:
        self.proposals[self.next_slot] = (entry, set())
        self.ask_to_accept(self.next_slot)
        self.next_slot += 1

    def ask_to_accept(self, slot: int) -> None:
        entry, acceptors = self.proposals[slot]
        for server in self.peers:
            if server not in acceptors:
                self.send(server, "Accept", ballot=self.ballot, slot=slot, entry=entry)

    def on_Accept(self, leader: str, ballot: Ballot, slot: int, entry: Entry) -> None:
        if self.follows(ballot):
            self.accepted[slot] = (ballot, entry)
            self.send(leader, "Accepted", ballot=ballot, slot=slot)

    def on_Accepted(self, acceptor: str, ballot: Ballot, slot: int) -> None:
        if ballot == self.ballot and slot in self.proposals:
            entry, acceptors = self.proposals[slot]
            acceptors.add(acceptor)
            if self.is_majority(len(acceptors)):
                del self.proposals[slot]
                self.on_Chosen(self.me, {slot: entry})

    # Learning and forgetting.

    def on_Chosen(self, sender: str, entries: dict[int, Entry]) -> None:
        self.chosen.update(entries)
        while self.executed in self.chosen:
            self.execute(self.chosen[self.executed])
            self.executed += 1

    def execute(self, entry: Entry) -> None:
        if entry != NOTHING:
            result = self.store.execute(*entry)
            if self.role == "leader":
                self.send(entry[0], "Reply", number=entry[1], result=result)

    def when_Heartbeat(self) -> None:
        if self.role != "leader":
            return
        done = min([self.executed, *self.progress.values()])
        self.forget(done)
        for server in self.others:
            self.send(server, "Heartbeat", ballot=self.ballot, done=done)
        for slot in self.proposals:
            self.ask_to_accept(slot)
        self.set_timer("Heartbeat", HEARTBEAT)

    def on_Heartbeat(self, leader: str, ballot: Ballot, done: int) -> None:
        self.follows(ballot)
        self.forget(done)
        self.send(leader, "Progress", executed=self.executed)

    def on_Progress(self, server: str, executed: int) -> None:
        self.progress[server] = max(self.progress[server], executed)
        if missing := {slot: entry for slot, entry in self.chosen.items() if slot >= executed}:
            self.send(server, "Chosen", entries=missing)

    def forget(self, done: int) -> None:
        """Drops the slots that all servers have executed."""
        self.accepted = {slot: it for slot, it in self.accepted.items() if slot >= done}
        self.chosen = {slot: it for slot, it in self.chosen.items() if slot >= done}
        # </solution>


if __name__ == "__main__":
    run(server=Server, client=Client, protocol="MultiPaxos")
