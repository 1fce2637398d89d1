"""Measures what a script and a condition add to the CPU time of a test, each as a ratio to the same runs without it."""

from __future__ import annotations

import argparse
import contextlib
import tempfile
from pathlib import Path

from cpu import ROOT, build, measure

TIMES = 3
SEEDS = 4

STORE = """Scenario(
    title: "A store", protocol: Server(), cluster: {"server": ["s"], "client": ["c"]}, expect: [Holds(Linearizable)], until: "1000s",
)"""

SERVER = """
from pessimist import Node, run

class Server(Node):
    def boot(self):
        self.values = {}

    def on_Put(self, client, op, key, value):
        self.values[key] = (value, self.uptime())
        self.reply(client, op)

run(Server)
"""

# Each turn waits twice. The function `leave` fails, so that its scenario is saved.
SCRIPT = """
def waits(run, count):
    for turn in range(count // 2):
        run.ask("c", "Put", "x", turn)
        run.wait("10ms")

def thousand(run): waits(run, 1000)
def ten_thousand(run): waits(run, 10_000)
def leave(run): assert thousand(run)
"""

# `holds` changes seldom, and `count` in each step.
RING = """
from pessimist import Node, run

class Ring(Node):
    def boot(self):
        self.holds, self.count = self.me == "n0", self.peers.index(self.me)
        self.set_timer("Tick", ("10ms", "90ms"))

    def when_Tick(self):
        self.count += len(self.peers)
        self.send(self.peers[self.peers.index(self.me) - 1], "Pass", token=self.holds, time=self.uptime())
        self.holds = False
        self.set_timer("Tick", ("10ms", "90ms"))

    def on_Pass(self, sender, token, time):
        self.holds |= token
        self.count += len(self.peers)

run(Ring)
"""
CONDITIONS = ["never a, b: a.holds and b.holds", "never a, b: a.count = b.count"]


def quickest(*words: str | Path, folder: Path) -> float:
    return min(measure(*words, folder=folder).total for _ in range(TIMES))


def report(what: str, seconds: float, baseline: str, its_seconds: float) -> None:
    print(f"{what}: {seconds:.2f} s, {seconds / its_seconds:.1f} times {baseline} ({its_seconds:.2f} s)", flush=True)


def scripts(program: Path, folder: Path) -> None:
    measure(program, "assignment", "new", "own", folder=folder)
    measure(program, "new", "lab", "--assignment", "./own", folder=folder)
    lab = folder / "lab"
    (lab / "main.py").write_text(SERVER)
    (lab / "scenarios/waits.ron").write_text(STORE)
    (lab / "scenarios/waits.py").write_text(SCRIPT)

    def test(name: str) -> float:
        (lab / "tests.txt").write_text(f"1 scenarios/{name} {SEEDS} seeds measured")
        return quickest(program, "test", "--only", "measured", "--program", ".", folder=lab)

    with contextlib.suppress(SystemExit):
        test("waits.py::leave")
    (lab / ".pessimist/waits-leave.ron").rename(lab / "scenarios/finished.ron")
    thousand = test("waits.py::thousand")
    report("1,000 waits", thousand, "the finished scenario", test("finished.ron"))
    report("10,000 waits", test("waits.py::ten_thousand"), "1,000 waits", thousand)


def conditions(program: Path, lab: Path) -> None:
    (lab / "main.py").write_text(RING)
    nodes = ", ".join(f'"n{number}"' for number in range(50))

    def sweep(claim: str) -> float:
        text = f'Scenario(title: "A ring", protocol: Ring(), cluster: {{"node": [{nodes}]}}, expect: [{claim}], until: "2s")'
        (lab / "ring.ron").write_text(text)
        return quickest(program, "sweep", "ring.ron", "--seeds", f"0..{SEEDS}", "--program", ".", folder=lab)

    plain = sweep("AtLeast(Sent, 1)")
    for condition in CONDITIONS:
        report(f"50 nodes, {condition}", sweep(f'Always("{condition}")'), "the runs without it", plain)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--today", type=Path, metavar="PROGRAM", help="default: a release build of these sources")
    program = (parser.parse_args().today or build(ROOT)).resolve()
    with tempfile.TemporaryDirectory() as name:
        scripts(program, Path(name))
        conditions(program, Path(name) / "lab")


if __name__ == "__main__":
    main()
