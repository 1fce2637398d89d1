"""Measures the CPU time to the first failure on one thread: of today's `hunt`, and of a baseline's `sweep` and `hunt`.

The time of a method is all its time, divided by its failures. Without a failure, that is only a lower limit, which is marked with `>`.
Today's hunt is stopped at its line LOOKED AT, before it shrinks. The bugs are those in benches/planted/bugs.tsv and in tests/published.
The baseline's hunt ignores the fault model, so its find of a published bug counts only if the fixed protocol passes that run.
Each core measures one bug at a time.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import re
import shutil
import signal
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from cpu import ROOT

FIND = re.compile(r"\n(FOUND|LOOKED AT) ")  # These hunts have so many runs that only a find ends them.
WITHOUT_FAULTS = ["vote-not-persisted", "commits-old-term", "replies-before-sync"]


class Effort(NamedTuple):
    seconds: float = 0
    failures: int = 0

    def to_one(self) -> float:
        return max(self.seconds, 0.01) / max(self.failures, 1)

    def __str__(self) -> str:
        return f"{'' if self.failures else '>'}{self.to_one():.2f}".rjust(9)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("baseline", help="a release build of d1dc06ca")
    parser.add_argument("today", help="a release build of these sources")
    parser.add_argument("names", nargs="*", help="parts of the names of bugs; by default, all")
    parser.add_argument("--seeds", type=int, default=3, help="the failures to wait for")
    parser.add_argument("--seconds", type=float, default=60, help="the CPU time for each bug and method")
    options = parser.parse_intermixed_args()

    ratios = []
    print(f"{'CPU seconds to a failure':45}{'sweep':>9}{'old hunt':>9}{'hunt':>9}")
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(os.cpu_count()) as pool:
        chosen = {name: words for name, words in bugs(Path(folder)) if any(part in name for part in options.names or [""])}
        for name, (sweep, old, new) in zip(chosen, pool.map(lambda words: efforts(options, words), chosen.values())):
            print(f"{name:45}{sweep}{old}{new}", flush=True)
            better = min(sweep.to_one(), old.to_one())
            if better > 1 and sweep.failures + old.failures + new.failures > 0:
                ratios.append(new.to_one() / better)
    print(f"{len(ratios)} bugs took over a second. Geometric mean of the ratios: {statistics.geometric_mean(ratios or [1]):.3f}")


def efforts(options: argparse.Namespace, words: list[str]) -> tuple[Effort, Effort, Effort]:
    """Measures one bug with the baseline's sweep, its hunt, and today's hunt."""
    with without_hunt_field(words[0]) as scenario:
        old_words = [scenario, *words[1:]]
        sweep = swept(options.baseline, old_words, options.seeds, options.seconds)
        # The old hunt matters only if it is faster than the sweep.
        most = min(options.seconds, options.seeds * sweep.to_one())
        old = hunted(options.baseline, old_words, options.seeds, most, tries_fix="--program" in words)
    return sweep, old, hunted(options.today, words, options.seeds, options.seconds)


@contextlib.contextmanager
def without_hunt_field(scenario: str) -> Iterator[str]:
    """Yields the name of a scenario that the baseline can read: it does not know the field `hunt`."""
    if not scenario.endswith(".ron"):
        yield scenario
        return

    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder, Path(scenario).name)
        copy.write_text(re.sub(r"(?m)^ *hunt: .*\n", "", Path(scenario).read_text()))
        yield str(copy)


def bugs(folder: Path) -> Iterator[tuple[str, list[str]]]:
    """Yields the name of each bug, and the words with which a command finds its scenario and its protocol."""
    for line in (ROOT / "benches/planted/bugs.tsv").read_text().splitlines():
        if line.startswith("#"):
            continue
        path, name, *protocol = line.split("\t")
        words = [str(ROOT / path), "--variant", name]
        if protocol:
            text = (ROOT / path).read_text()
            variant = f'variants: {{"planted": (protocol: {protocol[0]}),'
            (folder / f"{name}.ron").write_text(
                text.replace("variants: {", variant) if "variants: {" in text else text.replace("title:", variant + "}, title:", 1)
            )
            words = [str(folder / f"{name}.ron"), "--variant", "planted"]
        yield f"{Path(path).stem} {name}", words

    for name in WITHOUT_FAULTS:
        yield f"hunt {name}", ["raft/hunt", "--variant", name]

    shutil.copy(ROOT / "languages/python/pessimist.py", folder)
    for program in sorted(ROOT.glob("tests/published/*.py")):
        yield program.stem, [str(program.with_suffix(".ron")), "--program", shutil.copy(str(program), str(folder))]


def hunted(program: str, words: list[str], wanted: int, most: float, tries_fix: bool = False) -> Effort:
    effort = Effort()
    for seed in range(wanted):
        command = [program, "hunt", *words, "--seed", str(seed), "--runs", "100000000"]
        with tempfile.TemporaryDirectory() as folder:
            find = Path(folder, "found.ron")
            seconds, output = run([*command, "--out", str(find)], most - effort.seconds, awaits_file=tries_fix)
            is_found = bool(FIND.search(output)) and not (tries_fix and fails_with_fix(program, find, words[1:]))
        effort = Effort(effort.seconds + seconds, effort.failures + is_found)
        if effort.seconds >= most:
            break
    return effort


def fails_with_fix(program: str, find: Path, options: list[str]) -> bool:
    """Runs a find with the fixed protocol. A find expects its failure, so status 0 means that the failure remains."""
    find.write_text(find.read_text().replace("bug: true", "bug: false"))
    return subprocess.run([program, "run", str(find), *options], capture_output=True, check=False).returncode == 0


def swept(program: str, words: list[str], wanted: int, most: float) -> Effort:
    effort, start, count = Effort(), 0, 16
    while effort.failures < wanted and effort.seconds < 0.9 * most:
        seconds, output = run([program, "sweep", *words, "--seeds", f"{start}..{start + count}"], 10 * most)
        failures = len(re.findall(r"(?m)^ *seed \d+", output))
        effort = Effort(effort.seconds + max(seconds, 0.01), effort.failures + failures)
        start += count
        count = max(1, min(4 * count, int(count * (most - effort.seconds) / max(seconds, 0.01))))
    return effort


def run(command: list[str], most: float, awaits_file: bool = False) -> tuple[float, str]:
    """Runs a command until it ends, prints that it has a find, or has used this CPU time. Returns that time and its output."""
    with tempfile.NamedTemporaryFile() as file:
        process = subprocess.Popen([*command, "--jobs", "1"], stdout=file, stderr=file)
        seconds, output = 0.0, ""
        while seconds < most and not FIND.search(output) and process.poll() is None:
            time.sleep(0.02 + seconds / 20)
            seconds = max(seconds, cpu_seconds(process.pid))
            output = Path(file.name).read_text()
        output = Path(file.name).read_text()
        if awaits_file and FIND.search(output):
            process.wait()
        if process.poll() not in (None, 0, 1):
            raise SystemExit(f"{' '.join(command)} has failed:\n{output}")
        process.send_signal(signal.SIGKILL)
        process.wait()
    return seconds, output


def cpu_seconds(process: int) -> float:
    """Returns the CPU time of a process and of its children so far. In proc(5), the parent is field 4, and the times are 14 to 17."""
    ticks = 0
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            fields = Path("/proc", name, "stat").read_text().rpartition(")")[2].split()
            if process in (int(name), int(fields[1])):
                ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


if __name__ == "__main__":
    main()
