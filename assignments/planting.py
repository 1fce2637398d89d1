"""Starts a solution with one planted mistake. Each mistakes.py ends with a call of plant()."""

from __future__ import annotations

import json
import sys

from pessimist import Node, run


def plant(mistakes: dict[str, type[Node]], *classes: type[Node], protocol: str | None = None, **groups: type[Node]) -> None:
    """Without a command-line argument, prints the descriptions. With a number, runs the program that has this mistake.

    Each mistake is a subclass of one class of the solution, and replaces it. The other arguments are those of run() in the solution.
    """
    arguments = sys.argv[1:]
    if not arguments:
        print(json.dumps(list(mistakes)), file=sys.__stdout__)  # The library has redirected sys.stdout.
        return
    numbered = {str(number): mistake for number, mistake in enumerate(mistakes.values())}
    if len(arguments) > 1 or arguments[0] not in numbered:
        sys.exit(f"expected the number of a mistake, from 0 to {len(mistakes) - 1}, found {' '.join(arguments)}")
    mistake = numbered[arguments[0]]
    if not issubclass(mistake, (*classes, *groups.values())):
        sys.exit(f"expected a subclass of a class that the solution runs, found {mistake.__name__}")

    def replace(correct: type[Node]) -> type[Node]:
        # The name stays: scenarios use it, and a trace must not give the mistake away.
        return type(correct.__name__, (mistake,), {}) if issubclass(mistake, correct) else correct

    run(*map(replace, classes), protocol=protocol, **{group: replace(correct) for group, correct in groups.items()})
