"""Answers "why did this line not run?" and "which steps ran it?".

It states how often the line ran, and what has stopped it since. It does not say which guard is wrong: most guards are right.
"""

from __future__ import annotations

import ast
import collections
import sys
from collections.abc import Iterator
from itertools import zip_longest
from typing import Any, NamedTuple

from pessimist_conditions import conditions_in
from pessimist_guards import JUMPS, Path, deciding_parts, guard_in, operands, reasons
from pessimist_source import Refusal, Source, statements_in
from pessimist_tracing import Answering, Line, Repetition, Step, Trace

_TIMERS = ["set_timer", "stop_timer"]
_DEEPEST = 4  # levels of callers, senders and timers: our choice
_STOPS_THAT_BLOCK = 3  # A guard blocks now if it has stopped this many last calls: our choice.
_MOST_LINES = 8  # that an answer asks about: our choice, so that it stays near one screen


def statement_at(source: Source, file: str, number: int) -> ast.stmt:
    """Returns the statement with a line. For a blank line, a comment, an `else` or a `def`, that is the next one."""
    names = [it for it in source.files if f"/{file}".endswith(f"/{it}")] or [it for it in source.files if it.endswith(f"/{file}")]
    if not names:
        raise Refusal(f"your program has no file {file}\naccepted: {' '.join(source.files)}")

    tree = source.files[max(names, key=len)]
    functions = [it for it in ast.walk(tree) if isinstance(it, ast.FunctionDef) and it.lineno <= number <= (it.end_lineno or 0)]
    for statement in statements_in(functions[-1]) if functions else ():
        heads: list[ast.expr | ast.stmt] = [it for it in ast.iter_child_nodes(statement) if isinstance(it, ast.expr)]
        ends = [it.end_lineno or 0 for it in (heads if next(statements_in(statement), None) else [statement])]
        if max([statement.lineno, *ends]) >= number:
            # In `if late: return`, the question is about `return`.
            return [statement, *(it for it in statements_in(statement) if it.lineno == number)][-1]
    if number > max((it.end_lineno or 0 for it in tree.body), default=0):
        raise Refusal(f"the code of {file} ends before line {number}")
    raise Refusal(f"{file}:{number} is in no function: expected a line of a handler, or of a function that a handler calls")


def steps_that_ran(steps: list[Step], target: ast.stmt) -> Answering[list[int]]:
    events: list[int] = []

    def take(position: int, trace: Trace) -> None:
        if any(line.statement is target for call in trace.calls for line in call.lines):
            events.append(steps[position].event)

    yield Repetition(list(range(len(steps))), take)
    return events


class Loss(NamedTuple):
    """A message that has not arrived."""

    event: int
    kind: str
    receiver: str


class Visit(NamedTuple):
    """One call of a function: the position of its step, its own position among the step's calls, and its path."""

    step: int
    call: int
    path: Path


class Stop(NamedTuple):
    """A call that has not run a statement, and the position of the guard in its path."""

    visit: Visit
    guard: int


class Finding(NamedTuple):
    """All that is known about one statement on one node."""

    node: str
    visits: list[Visit]  # the calls of its function
    runs: list[int]  # the position of the step, for each time that the statement ran
    stops: list[list[Stop]]  # the calls since then, by their guard. The one that blocks now comes first, and then the nearest ones.
    is_down: bool

    def has_run_and_lives(self) -> bool:
        return bool(self.runs) and not self.is_down


class Question(NamedTuple):
    """A statement that the answer asks about. `link` says how it leads to the one above it."""

    target: ast.stmt
    depth: int
    link: str
    since: int  # the position of the step after which it is asked
    findings: list[Finding]


class WhyNot:
    def __init__(self, source: Source, steps: list[Step], down: list[str], losses: list[Loss]) -> None:
        self.source, self.steps, self.down, self.losses = source, steps, down, losses
        self.classes: dict[str, type] = {}  # of each node
        self.visits: dict[tuple[ast.FunctionDef, str], list[Visit]] = collections.defaultdict(list)  # by function and node
        self.paths: dict[Path, Path] = {}  # Most calls take the same few paths, so they share them.
        self.questions: list[Question] = []
        self.traces: dict[int, Trace] = {}  # with values, of the steps that the answer shows

    def answer(self, target: ast.stmt, node: str | None) -> Answering[dict[str, Any]]:
        yield Repetition(list(range(len(self.steps))), self.take)
        nodes = [it for it in self.nodes_with(target) if node in (None, it)]
        if not nodes:
            who = f"{node} does not have" if node else "no node of this scenario has"
            raise Refusal(f"{who} the class of {self.source.place(target)}")

        self.ask(target, nodes, -1, 0, "")
        findings = [it for question in self.questions for it in question.findings]
        stops = [same[end] for it in findings for same in it.stops for end in (0, -1)]
        callers = [it.runs[-1] for question in self.questions if question.link == "called" for it in question.findings if it.runs]
        yield Repetition(sorted({*callers, *(it.visit.step for it in stops)}), self.traces.__setitem__, has_values=True)

        rows = [row for question in self.questions for row in self.rows(question)]

        # If a sender or a timer has gone on, the guards of other senders say little.
        callers_that_live = [(question, it) for question in self.questions[1:] for it in question.findings if it.has_run_and_lives()]
        active = [it for question, it in callers_that_live if it.runs[-1] > question.since]
        stopped = [it for question in self.questions[: 1 if active else None] if (it := _most_telling(question.findings))]
        fields = [it for same_rank in zip_longest(*map(self.fields, stopped)) for it in same_rank if it]
        step = stopped[0].stops[0][-1].visit.step if stopped else max((it.runs[-1] for it in findings if it.runs), default=None)
        return {"rows": rows, "event": None if step is None else self.steps[step].event, "fields": list(dict.fromkeys(fields))}

    def take(self, position: int, trace: Trace) -> None:
        node = self.steps[position].node
        self.classes[node] = type(trace.node)
        for number, call in enumerate(trace.calls):
            path = tuple((it.statement, it.is_turn) for it in call.lines)
            self.visits[call.function, node].append(Visit(position, number, self.paths.setdefault(path, path)))

    def nodes_with(self, statement: ast.stmt) -> list[str]:
        """Returns the nodes whose code has a statement."""
        owner, function = self.source.around(statement, ast.ClassDef), self.source.around(statement, ast.FunctionDef)
        members = [node for node, cls in self.classes.items() if owner and owner.name in (it.__name__ for it in cls.__mro__)]
        if members or owner and owner.name in _subclasses(sys.modules["pessimist"].Node):
            return members

        users = {cls for node, cls in self.classes.items() if self.visits[function, node]}
        return [node for node, cls in self.classes.items() if cls in users or not users]

    def ask(self, target: ast.stmt, nodes: list[str], since: int, depth: int, link: str) -> None:
        """Adds the question about a statement after the step `since`, and those about its callers if its function is not called."""
        if len(self.questions) == _MOST_LINES or any(it.target is target for it in self.questions):
            return
        findings = [self.finding(target, node, since) for node in nodes]
        has_run = depth > 0 and any(it.has_run_and_lives() for it in findings)
        if has_run:
            findings = [it for it in findings if it.runs]
        self.questions.append(Question(target, depth, link, since, findings))

        # From a caller that has run, nearly every line of the program would be a cause.
        if depth == _DEEPEST or has_run:
            return
        present = [it for it in findings if not it.is_down] or findings
        has_guard = any(it.stops for it in present)
        uncalled = [it for it in present if not it.stops and (it.runs or not has_guard)]
        if not uncalled:
            return

        since = max(since, min(it.runs[-1] if it.runs else -1 for it in uncalled))
        names = [it.node for it in uncalled]
        for how, statement in self.callers(self.source.around(target, ast.FunctionDef)):
            if (others := [it for it in self.nodes_with(statement) if how == "sent" or it in names]) or how == "sent":
                self.ask(statement, others, since, depth + 1, how)

    def finding(self, target: ast.stmt, node: str, since: int) -> Finding:
        visits = self.visits[self.source.around(target, ast.FunctionDef), node]
        runs = [it.step for it in visits for _ in range(it.path.count((target, False)))]
        start = max(since, *runs[-1:], -1)

        later = [it for it in visits if it.step > start]
        guards = {path: guard_in(self.source, path, target) for path in {it.path for it in later}}
        stops: dict[ast.stmt, list[Stop]] = collections.defaultdict(list)
        for visit in later:
            if (guard := guards[visit.path]) is not None:
                stops[visit.path[guard][0]].append(Stop(visit, guard))

        # A single stop by an earlier guard, such as that of an old message, is usually harmless.
        by_nearness = [stops[it] for it in sorted(stops, key=lambda it: -it.lineno)]
        last_steps = sorted(it.visit.step for same in by_nearness for it in same)[-_STOPS_THAT_BLOCK:]
        by_nearness.sort(key=lambda same: [it.visit.step for it in same[-_STOPS_THAT_BLOCK:]] != last_steps)
        return Finding(node, visits, runs, by_nearness, node in self.down)

    def callers(self, function: ast.FunctionDef) -> list[tuple[str, ast.stmt]]:
        """Returns the statements that call a function, send its message, or set or stop its timer, each with a word for that."""
        prefix, _, kind = function.name.partition("_")
        found = [("called", it) for it in self.source.parts if isinstance(it, ast.Call) and _called_name(it) == function.name]
        # The kind can get to `send` through a variable, so each mention counts.
        mentions = [it for it in self.source.parts if isinstance(it, ast.Constant) and it.value == kind]
        links: list[tuple[str, ast.AST]] = list(found)
        for mention in mentions if prefix in ("on", "when") else ():
            owner = self.source.parents[mention]
            name = _called_name(owner) if isinstance(owner, ast.Call) else ""
            is_other_use = isinstance(owner, ast.Compare) or name in ("fact", "print", *(["send"] if prefix == "when" else _TIMERS))
            if not is_other_use:
                links.append(("sent" if prefix == "on" else "stopped" if name == "stop_timer" else "set", mention))

        statements = [(link, self.source.around(it, ast.stmt)) for link, it in links if self.source.around(it, ast.FunctionDef)]
        return sorted(statements, key=lambda it: (self.source.file_of(it[1]), it[1].lineno))

    def line_of(self, stop: Stop) -> Line:
        return self.traces[stop.visit.step].calls[stop.visit.call].lines[stop.guard]

    def moment(self, position: int) -> str:
        return f"e{self.steps[position].event} at {self.steps[position].time}"

    def quote(self, statement: ast.stmt) -> str:
        return f"{self.source.place(statement)}  {self.source.text(statement)}"

    def rows(self, question: Question) -> Iterator[tuple[int, str]]:
        """Yields the rows of one question, each with its indentation."""
        indent = question.depth
        yield indent, f"{question.link} by " * bool(question.link) + self.quote(question.target)

        if not question.findings:
            yield indent + 1, "No node of this scenario has its class."
            return

        # Nodes that never ran it for the same reason share a row.
        groups: dict[object, list[Finding]] = collections.defaultdict(list)
        for it in question.findings:
            guard = self.line_of(it.stops[0][-1]) if it.stops else None
            groups[it.node if it.runs or it.visits and not guard else guard and (guard.statement, operands(guard))].append(it)

        function = self.source.around(question.target, ast.FunctionDef)
        for group in sorted(groups.values(), key=lambda group: (not group[0].runs, not group[0].stops)):
            yield from ((indent + more, text) for more, text in self.group_rows(function, group, question.depth == 0))
            yield from ((indent + 2, text) for text in self.remarks(question, function, group))

        if not any(it.visits for it in question.findings) and not self.callers(function):
            words = {"when": "sets this timer", "on": "names this message"}.get(function.name.partition("_")[0], "calls it")
            yield from [] if function.name.startswith(("do_", "boot")) else [(indent + 1, f"No line of a function {words}.")]

    def remarks(self, question: Question, function: ast.FunctionDef, group: list[Finding]) -> Iterator[str]:
        """Yields what else is known about nodes without a guard: lost messages, a timer that moves, or a call that is left out."""
        first = group[0]
        if first.stops:
            return

        last_call = self.steps[first.visits[-1].step].event if first.visits else -1
        names = [it.node for it in group]
        if lost := [it for it in self.losses if f"on_{it.kind}" == function.name and it.receiver in names and it.event > last_call]:
            yield f"Its message was lost {_times(len(lost))}{' since' * bool(first.visits)}, last in e{lost[-1].event}."

        later = [it for it in first.runs if it > question.since]
        if question.link == "set" and len(later) > 1:
            yield "Each time that a timer is set again before it fires, it moves."
        if question.link == "called" and later:
            line = [it for call in self.traces[later[-1]].calls for it in call.lines if it.statement is question.target][-1]
            yield from [f"# {operands(line)}"] if conditions_in(line) else []

    def group_rows(self, function: ast.FunctionDef, group: list[Finding], is_first: bool) -> Iterator[tuple[int, str]]:
        shown = max(group, key=lambda it: it.stops[0][-1].visit.step if it.stops else 0)
        text = ", ".join(it.node + " (down)" * (it.node in self.down) for it in group) + ": "
        text += f"ran {_times(len(shown.runs))}, last in {self.moment(shown.runs[-1])}" if shown.runs else "never ran"

        if not shown.stops:
            called = f"was not called after {self.moment(shown.visits[-1].step)}" if shown.visits else "was never called"
            if shown.runs and shown.runs[-1] == shown.visits[-1].step:
                called = "was not called again" if is_first else ""
            yield 1, f"{text}. {function.name} {called}" if called else text
            return

        stops = shown.stops[0]
        count = _times(sum(len(it.stops[0]) for it in group)) + " since" * bool(shown.runs)
        yield 1, f"{text}. Stopped {count}, last in {self.moment(stops[-1].visit.step)}, by"
        yield from self.guard_rows(stops)

        others = [other for it in group for other in it.stops[1:]]
        for guard in dict.fromkeys(it[0].visit.path[it[0].guard][0] for it in others):
            same = [stop for it in others for stop in it if stop.visit.path[stop.guard][0] is guard]
            last = max(same, key=lambda it: it.visit.step)
            which = "an earlier" if guard.lineno < self.line_of(stops[-1]).statement.lineno else "a later"
            yield 2, f"and {_times(len(same))} by {which} guard, last in e{self.steps[last.visit.step].event}: {self.quote(guard)}"
            if (which == "a later" or last.visit.step > stops[-1].visit.step) and (values := operands(self.line_of(last))):
                yield 3, f"# {values}"

    def guard_rows(self, stops: list[Stop]) -> Iterator[tuple[int, str]]:
        """Yields the operands of the last stop. That one is often harmless, so also those of the first, if they differ."""
        first = {it.statement: operands(it) for it in reasons(self.line_of(stops[0]))}
        guard = self.line_of(stops[-1])
        for line in reasons(guard):
            yield 2, self.quote(line.statement)
            if now := operands(line):
                yield 3, f"# {now}"
            if first.get(line.statement, now) != now:
                yield 3, f"# at first, in e{self.steps[stops[0].visit.step].event}: {first[line.statement]}"

        inner = set(statements_in(guard.statement))
        for line in guard.call.lines[stops[-1].guard + 1 :]:
            if line.statement not in inner:
                break
            if isinstance(line.statement, JUMPS):
                yield 2, self.quote(line.statement)
                break

    def fields(self, finding: Finding) -> list[str]:
        """Returns the fields that have decided the last stop, such as `n1.term`."""
        guard = self.line_of(finding.stops[0][-1])
        own = [it for it in reasons(guard) if it.call.function.name in dir(self.classes[finding.node])]
        parts = [it for line in own for deciding in deciding_parts(line) for it in ast.walk(deciding)]
        names = [it.attr for it in parts if isinstance(it, ast.Attribute) and ast.unparse(it.value) == "self"]
        return [f"{finding.node}.{it}" for it in dict.fromkeys(names) if it in vars(guard.call.trace.node)]


def _most_telling(findings: list[Finding]) -> Finding | None:
    """Returns the finding with a guard that a student should look at first: a living node, one that has run the line, and the last stop."""
    guarded = [it for it in findings if it.stops]
    return max(guarded, key=lambda it: (not it.is_down, bool(it.runs), it.stops[0][-1].visit.step)) if guarded else None


def _subclasses(cls: type) -> set[str]:
    direct: list[type] = cls.__subclasses__()
    return {name for it in direct for name in (it.__name__, *_subclasses(it))}


def _called_name(call: ast.Call) -> str:
    return call.func.attr if isinstance(call.func, ast.Attribute) else call.func.id if isinstance(call.func, ast.Name) else ""


def _times(count: int) -> str:
    return {1: "once", 2: "twice"}.get(count, f"{count:,} times")
