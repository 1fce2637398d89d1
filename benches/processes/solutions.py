"""Measures the CPU time of `pessimist test` and `pessimist grade` for each solution in Python, with a baseline and with today's program.

Each program gets the folder and the library that its own `new` writes. Both must pass all tests, and give the same points.
"""

from __future__ import annotations

import argparse
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from cpu import ROOT, Measured, build, measure

BASELINE = "1f3d7a72"
# The solution of `invariant` is no program.
ASSIGNMENTS = sorted({file.parents[1].name for file in ROOT.glob("assignments/*/python/main.py")} - {"invariant", "template"})
IN_BASELINE = [name for name in ASSIGNMENTS if name not in ("multi-paxos", "sharded-store")]

# With the same secret, both programs grade the same hidden seeds.
COMMANDS = {"test": ["test", "lab"], "grade": ["grade", "lab", "--secret", "benchmark", "--format", "csv", "--out", "marks.csv"]}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("assignments", nargs="*", metavar="ASSIGNMENT", help=f"default: {' '.join(IN_BASELINE)}")
    parser.add_argument("--baseline", type=Path, metavar="PROGRAM", help=f"default: a release build of {BASELINE}, in target/baseline")
    parser.add_argument("--today", type=Path, metavar="PROGRAM", help="default: a release build of these sources")
    parser.add_argument("--only", choices=list(COMMANDS), help="measure only this command")
    parser.add_argument("--times", type=int, default=1, metavar="N", help="run each command N times; the quickest run counts")
    options = parser.parse_args()
    for name in set(options.assignments) - set(ASSIGNMENTS):
        parser.error(f"expected one of {' '.join(ASSIGNMENTS)}, found {name}")
    if not options.baseline and set(options.assignments) - set(IN_BASELINE):
        parser.error(f"{BASELINE} has only {' '.join(IN_BASELINE)}; name a later program with --baseline")
    if options.times < 1:
        parser.error(f"expected --times 1 or more, found {options.times}")
    programs = [(options.baseline or build_baseline()).resolve(), (options.today or build(ROOT)).resolve()]

    print(f"{'CPU time':<12} {'command':<8} {'baseline':>10} {'today':>10} {'ratio':>6}")
    for assignment in options.assignments or IN_BASELINE:
        for command in [options.only] if options.only else COMMANDS:
            # The programs take turns, so that a change of the machine's load affects both.
            rounds = [compare(programs, assignment, command) for _ in range(options.times)]
            baseline, today = map(min, zip(*rounds))
            print(f"{assignment:<12} {command:<8} {baseline:>8.2f} s {today:>8.2f} s {today / baseline:>6.2f}", flush=True)


def build_baseline() -> Path:
    sources = ROOT / "target/baseline"
    sources.mkdir(parents=True, exist_ok=True)
    archive = subprocess.run(["git", "archive", BASELINE], cwd=ROOT, stdout=subprocess.PIPE, check=True)
    subprocess.run(["tar", "-x"], cwd=sources, input=archive.stdout, check=True)
    return build(sources)


def compare(programs: list[Path], assignment: str, command: str) -> list[float]:
    """Returns the CPU seconds of a command with each program. Each run has a new folder, so it finds nothing of an earlier one."""
    runs: list[Measured] = []
    marks: list[str] = []
    for program in programs:
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            write_solution(program, assignment, folder)
            runs.append(measure(program, *COMMANDS[command], folder=folder))
            # The last row begins with the submission, its points and the maximum. The other columns are the tests, which can differ.
            marks += [" ".join(file.read_text().splitlines()[-1].split(",")[:3]) for file in folder.glob("marks.csv")]
    if len(set(marks)) > 1:
        sys.exit(f"the marks for {assignment} differ: {', '.join(marks)}")
    return [run.total for run in runs]


def write_solution(program: Path, assignment: str, folder: Path) -> None:
    """Creates a student's folder `lab`, with our solution and without the test of a prediction."""
    measure(program, "new", "lab", "--assignment", assignment, "--language", "python", folder=folder)
    shutil.copy(ROOT / "assignments" / assignment / "python/main.py", folder / "lab/main.py")
    tests = folder / "lab/tests.txt"
    tests.write_text("".join(line for line in tests.read_text().splitlines(keepends=True) if line.split()[2:3] != ["predict"]))


if __name__ == "__main__":
    main()
