"""Records the statements that a repeated step runs, with their values and their changes of the state."""

from __future__ import annotations

import ast
import collections
import sys
from collections.abc import Generator
from typing import Any, Callable, NamedTuple, TypeVar

from pessimist_notation import MISSING, Change, differences, frozen, is_same, members, short
from pessimist_source import Source

T = TypeVar("T")

MOST_LINES = 100_000  # in one step: our choice, so that an endless loop ends soon


class TooLong(SystemExit):
    """Ends a step with too many lines. The library reports it as a failure, and `except Exception` does not catch it."""


class Step(NamedTuple):
    """A call of a handler in the run."""

    event: int
    time: str
    node: str


class Value(NamedTuple):
    """The value of an expression. It is written at once, because a later line can change it."""

    text: str
    is_true: bool


class Line:
    """One execution of a statement, or the beginning of one turn of a `for` loop."""

    def __init__(self, statement: ast.stmt, call: Call, is_turn: bool) -> None:
        self.statement, self.call, self.is_turn = statement, call, is_turn
        self.values: dict[ast.AST, Value] = {}
        self.assigned: list[str] = []
        self.changes: list[Change] = []
        self.effects: dict[int, str] = {}  # by their position among the step's effects
        self.calls: list[Call] = []
        self.error = ""  # the exception that it has raised


class Call:
    """One call of a function. Its methods are the hooks that pessimist_source.py adds to the function."""

    def __init__(self, trace: Trace, function: ast.FunctionDef, arguments: dict[str, Any]) -> None:
        self.trace, self.function, self.caller = trace, function, trace.line
        self.arguments = [f"{name} = {short(value)}" for name, value in arguments.items()]
        self.lines: list[Line] = []

    def begin(self, number: int, is_turn: bool = False) -> bool:
        self.lines.append(Line(self.trace.parts[number], self, is_turn))
        self.trace.go_to(self.lines[-1])
        self.trace.length += 1
        if self.trace.length > MOST_LINES:
            raise TooLong(f"it runs more than {MOST_LINES:,} lines")
        return True

    def turn(self, number: int, variables: dict[str, Any]) -> None:
        self.begin(number, is_turn=True)
        self.assigned(number, variables)

    def assigned(self, _: int, variables: dict[str, Any]) -> None:
        line = self.lines[-1]
        if isinstance(line.statement, ast.Expr):  # It calls a method, which can change a collection.
            variables = {name: it for name, it in variables.items() if isinstance(it, (list, dict, set, collections.deque))}
        line.assigned = [f"{name} = {short(value)}" for name, value in variables.items()]

    def value(self, number: int, value: T) -> T:
        # The truth of another value could call the program's code, and NotImplemented has none.
        has_truth = type(value).__module__ == "builtins" and value is not NotImplemented
        self.note(number, value, bool(value) if has_truth else True)
        return value

    def test(self, number: int, value: object) -> bool:
        self.note(number, value, is_true := bool(value))
        return is_true

    def note(self, number: int, value: object, is_true: bool) -> None:
        part = self.trace.parts[number]
        owner = self.trace.source.parents[part]
        is_container = isinstance(owner, ast.Compare) and part is owner.comparators[-1] and isinstance(owner.ops[-1], (ast.In, ast.NotIn))
        self.lines[-1].values[part] = Value(self.trace.quietly(members if is_container else short, value), is_true)

    def suspend(self, number: int, value: T) -> T:
        self.leave(number)
        return value

    def leave(self, _: int) -> None:
        self.trace.go_to(self.caller)


class Unwatched:
    """The hooks of a call that is no part of a step, such as that of a `__hash__` while a state is copied."""

    def __getattr__(self, name: str) -> Callable[..., Any]:
        return (lambda _, value: value) if name in ("value", "test", "suspend") else (lambda *_: True)


class Watch:
    """A part of the state whose changes the lines get. `select` finds it in a node."""

    def __init__(self, path: str, select: Callable[[object], Any]) -> None:
        self.path, self.select = path, select
        self.copy: Any = MISSING

    def changes(self, node: object) -> list[Change]:
        """Returns the changes since the last look, also those through another name. A write of an equal value is none."""
        if is_same(self.copy, value := self.select(node)):
            return []
        old, self.copy = self.copy, frozen(value, self.copy)
        return differences(self.path, old, self.copy)


class Trace:
    """The calls and lines of one step."""

    def __init__(self, source: Source, node: object, watch: Watch | None) -> None:
        self.source, self.node, self.watch = source, node, watch
        self.parts: list[Any] = source.parts
        self.calls: list[Call] = []  # in the order in which they begin
        self.line: Line | None = None  # the line that is running
        self.writes: list[tuple[Line, list[Change], bool]] = []  # each with whether the watched part exists afterwards
        self.effects = self.length = 0  # the numbers of effects and of lines so far
        self.error: BaseException | None = None  # the last exception
        self.is_quiet = False
        if watch:
            self.quietly(watch.changes, node)

    def quietly(self, function: Callable[[Any], T], value: Any) -> T:
        """Calls a function of ours. If that calls the program's code, this is no part of the step."""
        self.is_quiet = True
        try:
            return function(value)
        finally:
            self.is_quiet = False

    def enter(self, number: int, arguments: dict[str, Any]) -> Call | Unwatched:
        if self.is_quiet:
            return Unwatched()
        self.calls.append(Call(self, self.parts[number], arguments))
        if self.line:
            self.line.calls.append(self.calls[-1])
        return self.calls[-1]

    def go_to(self, line: Line | None) -> None:
        """Gives the running line its changes, and goes on with another one."""
        ended, self.line = self.line, line
        if not ended:
            return

        if (error := sys.exc_info()[1]) is not self.error and isinstance(error, Exception):
            ended.error, self.error = f"raises {self.quietly(short, error)}", error
        if self.watch and ended.statement not in self.source.readers and (changes := self.quietly(self.watch.changes, self.node)):
            ended.changes += changes
            self.writes.append((ended, changes, self.watch.copy is not MISSING))


class Repetition(NamedTuple):
    """The request to repeat some steps of the run. `take` gets the position and the trace of each."""

    positions: list[int]
    take: Callable[[int, Trace], None]
    has_values: bool = False
    watch: Watch | None = None


Answering = Generator[Repetition, None, T]  # the work on a question: it has steps repeated, and then returns the answer
