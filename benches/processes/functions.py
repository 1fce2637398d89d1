"""Measures the CPU time of a hunt whose condition is a function in Python. The baseline is the same hunt with that condition as text.

The protocols are the corrected ones of tests/published, so both hunts make the same runs and find nothing.
"""

from __future__ import annotations

import argparse
import re
import shutil
import tempfile
from pathlib import Path

from cpu import ROOT, measure

CONDITIONS = {
    "aodv-loop": "not any(a != b and nodes[a].next == b and nodes[b].next == a for a in nodes for b in nodes)",
    "termination": 'not nodes["n1"].announced or not any([it.active for it in nodes.values()] + [it.kind == "Work" for it in in_flight])',
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="a release build of these sources")
    parser.add_argument("--runs", default="3000", help="the runs of each hunt")
    options = parser.parse_args()

    print(f"{'CPU seconds':14}{'text':>9}{'function':>9}{'ratio':>7}  of the function's hunt, in Python")
    for name, condition in CONDITIONS.items():
        with tempfile.TemporaryDirectory() as temporary:
            folder = Path(temporary)
            write_files(folder, name, condition)
            words = ["--variant", "fixed", "--program", "main.py", "--jobs", "1", "--runs", options.runs]
            text, function = (measure(options.program.resolve(), "hunt", it, *words, folder=folder) for it in ("text.ron", "function.ron"))
        print(f"{name:14}{text.total:9.2f}{function.total:9.2f}{function.total / text.total:7.2f}  {1 - function.own / function.total:.0%}")


def write_files(folder: Path, name: str, condition: str) -> None:
    program, scenario = ((ROOT / f"tests/published/{name}.{ending}").read_text() for ending in ("py", "ron"))
    function = f"from pessimist import condition\n@condition\ndef holds(nodes, in_flight):\n    return {condition}\n"

    shutil.copy(ROOT / "languages/python/pessimist.py", folder)
    (folder / "main.py").write_text(function + program)
    (folder / "text.ron").write_text(scenario)
    (folder / "function.ron").write_text(re.sub(r'Always\(".*"\)', 'Always("holds")', scenario))


if __name__ == "__main__":
    main()
