"""The interface of tests that are Python functions. A test gets a `Run`, and fails with `assert`.

A duration is a text such as "150ms" or "2s", or a number of milliseconds. Moments are milliseconds since the start of the run.
"""

from __future__ import annotations

import functools
import importlib.machinery
import itertools
import json
import random
import re
import signal
import sys
import warnings
from collections.abc import Callable, Iterable
from types import ModuleType
from typing import Any, NamedTuple


class Call:
    """An operation that a test has started. Waiting updates it."""

    def __init__(self, number: int, node: str, text: str) -> None:
        self._number, self._text = number, text
        self.node = node
        self.started = 0.0
        self.ended: float | None = None
        self.outcome = "open"  # then "ok", "failed", or "unknown" if its node has given up
        self.value: Any = None

    def __repr__(self) -> str:
        return f"{self.node}'s {self._text}"


class Message(NamedTuple):
    """A message that was sent, whether or not it has arrived."""

    time: float
    sender: str
    receiver: str
    kind: str
    size: int
    fields: dict[str, Any]


class Fact(NamedTuple):
    """A fact that a node has reported."""

    time: float
    node: str
    kind: str
    fields: dict[str, Any]


class Run:
    """One run of the scenario that has the name of the test's file. Its time passes only while the test waits."""

    def __init__(self, seed: int, nodes: dict[str, list[str]], end: int, exchange: Callable[[str], str]) -> None:
        self.nodes = nodes  # the names in each group
        self.random = random.Random(seed)
        self._exchange = exchange
        self._now, self._end = 0, end
        self._open: dict[int, Call] = {}
        self._has_asked = False
        self._numbers = itertools.count()

    @property
    def now(self) -> float:
        return self._now / 1e6

    def start(self, node: str, operation: str, *values: Any, timeout: str | float | None = None) -> Call:
        """Starts an operation such as `"Put", "x", 1` or `"Do", "join", ["n4"]`, and does not wait for it."""
        return self._start(node, operation, values, timeout, None)

    def ask(self, node: str, operation: str, *values: Any, within: str | float = "5s") -> Any:
        """Starts an operation, and returns its answer. The test fails unless it succeeds in time."""
        return _answer(self._start(node, operation, values, None, _nanoseconds(within)), within)

    def answers(self, calls: Iterable[Call], within: str | float = "5s") -> list[Any]:
        """Waits for operations, and returns their answers. The test fails unless all succeed in time."""
        calls = list(calls)
        self.wait(within, until=calls)
        return [_answer(call, within) for call in calls]

    def wait(self, duration: str | float, until: Iterable[Call] | None = None) -> None:
        """Lets time pass. With `until`, returns as soon as all these operations have ended."""
        span = _nanoseconds(duration)
        if until is None and not self._open and self._now + span <= self._end:
            self._now += span  # The test cannot see a difference before its next request, which has the time.
        else:
            self._request("Wait", nanoseconds=span, until=None if until is None else [call._number for call in until])

    def fault(self, fault: str, *values: Any, lasting: str | float | None = None) -> None:
        """Causes a fault or a repair: `"Crash", "n1"`, `"Partition", [["a"], ["b"]]`, or as in a scenario, `"Heal(All)"`."""
        self._request("Fault", fields=f"do: {_call(fault, values)}{_field('lasting', lasting)}")

    def sent(self, since: float = 0) -> list[Message]:
        """Returns the messages from this moment on."""
        return [Message(time / 1e6, *rest) for time, *rest in self._request("Sent", since=_nanoseconds(since))]

    def facts(self, since: float = 0) -> list[Fact]:
        """Returns the facts from this moment on."""
        return [Fact(time / 1e6, *rest) for time, *rest in self._request("Facts", since=_nanoseconds(since))]

    def size(self, node: str) -> int:
        """Returns the bytes of a node's state and of its disk together."""
        return int(self._request("Size", node=node))

    # Tests use nothing below this line. src/course/scripts/driver.rs answers the requests.

    def _start(self, node: str, operation: str, values: tuple[Any, ...], timeout: str | float | None, within: int | None) -> Call:
        text = _call(operation, values)
        call = Call(next(self._numbers), node, text if len(text) <= 60 else f"{text[:57]}..)")
        self._open[call._number] = call
        call.started = self._request("Start", fields=f"by: {_ron(node)}, op: {text}{_field('timeout', timeout)}", within=within) / 1e6
        return call

    def _request(self, kind: str, **fields: Any) -> Any:
        self._has_asked = True
        reply = json.loads(self._exchange(json.dumps([self._now, {kind: fields}])))
        if "stop" in reply:
            raise _Stop(reply["stop"])
        self._now = reply["now"]
        for number, time, outcome, value in reply["ended"]:
            call = self._open.pop(number)
            call.ended, call.outcome, call.value = time / 1e6, outcome, value
        return reply["value"]


class _Stop(BaseException):
    """The simulator has refused a request, or the run is over. A test's `except Exception` does not catch it."""


class _Unanswered(AssertionError):
    def __init__(self, text: str, call: Call) -> None:
        super().__init__(text)
        self.call = call


def _answer(call: Call, within: str | float) -> Any:
    if call.outcome == "open":
        raise _Unanswered(f"{call} has no answer within {within}{'' if isinstance(within, str) else 'ms'}", call)
    if call.outcome != "ok":
        raise AssertionError(f"{call} {'has failed' if call.outcome == 'failed' else 'was given up'}, but it must succeed")
    return call.value


@functools.lru_cache
def _nanoseconds(duration: str | float) -> int:
    if isinstance(duration, (int, float)) and 0 <= duration < 1e12:
        return round(duration * 1e6)
    if found := re.fullmatch(r"(\d{1,9}(?:\.\d+)?) ?(us|ms|s)", str(duration)):
        return round(float(found[1]) * {"us": 1e3, "ms": 1e6, "s": 1e9}[found[2]])
    raise ValueError(f'expected a duration such as "150ms" or "2s", or a number of milliseconds, found {duration!r}')


def _field(name: str, duration: str | float | None) -> str:
    return "" if duration is None else f', {name}: "{_nanoseconds(duration) // 1000}us"'


def _ron(value: Any) -> str:
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(map(_ron, value))}]"
    if isinstance(value, str):
        return json.encoder.encode_basestring(value)
    if isinstance(value, (int, float)) and not isinstance(value, bool):
        return str(value)
    if value is None:
        return "Absent"
    raise TypeError(f"expected a number, a text, None or a list of these, found {value!r}")


def _call(name: str, values: tuple[Any, ...]) -> str:
    if name == "Do" and values[1:] == (None,):
        values = values[:1]
    if name == "Cas" and len(values) == 3:
        return "Cas(key: {}, expected: {}, new: {})".format(*map(_ron, values))
    return f"{name}({', '.join(map(_ron, values))})" if values else name


class _Importer:
    """Lets the scripts of an assignment import each other. They are in memory, because a submission must not find them in a folder."""

    def __init__(self, sources: dict[str, str], folder: str) -> None:
        self.sources = sources
        own_last = sorted(sources, key=lambda path: path.startswith(folder))
        self.paths = {path.partition("/")[2].removesuffix(".py"): path for path in own_last}
        self.loaded: list[str] = []

    def find_spec(self, name: str, _path: object = None, _target: object = None) -> importlib.machinery.ModuleSpec | None:
        loader: Any = self
        return importlib.machinery.ModuleSpec(name, loader) if name in self.paths else None

    def create_module(self, _spec: object) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        self.execute(self.paths[module.__name__], module)

    def execute(self, path: str, module: ModuleType) -> None:
        self.loaded.append(module.__name__)
        exec(compile(self.sources[path], path, "exec", optimize=0, dont_inherit=True), vars(module))


def _outcome(error: BaseException, sources: dict[str, str]) -> dict[str, Any]:
    """Describes why a test has ended early, with its own lines from the innermost on."""
    places, traceback = [], error.__traceback__
    while traceback:
        places.append((traceback.tb_frame.f_code.co_filename, traceback.tb_lineno))
        traceback = traceback.tb_next
    text = str(error) if isinstance(error, (AssertionError, _Stop)) else f"{type(error).__name__}: {error}"
    if isinstance(error, SyntaxError):
        places.append((error.filename or "", error.lineno or 1))
    elif isinstance(error, KeyboardInterrupt):
        text = "it has computed for seconds without a call of run: does it loop for ever?"
    lines = [(f"{path}:{line}", "".join(sources[path].split("\n")[line - 1 : line]).strip()) for path, line in places if path in sources]
    lines = list(dict.fromkeys(reversed(lines)))
    del lines[2:-1]
    if not isinstance(error, AssertionError):
        return {"Error": {"text": text, "lines": lines}}
    return {"Failed": {"text": text, "lines": lines, "call": error.call._number if isinstance(error, _Unanswered) else None}}


def _take(line: str, exchange: Callable[[str], str]) -> str:
    """Runs one test with one seed, and returns its outcome. Each run loads the scripts again, so none sees the variables of another."""
    job = json.loads(line)
    importer = _Importer(job["sources"], job["file"].partition("/")[0])
    sys.meta_path.append(importer)
    run = Run(job["seed"], job["nodes"], job["end"], exchange)
    warnings.filterwarnings("error", "assertion is always true")
    random.seed(job["seed"])
    try:
        module = sys.modules["__test__"] = ModuleType("__test__")
        importer.execute(job["file"], module)
        if not callable(test := getattr(module, job["function"], None)):
            raise _Stop(f"expected a function {job['function']}(run), found none")
        if (result := test(run)) is not None:
            raise _Stop(f"expected a plain function that uses assert, but {job['function']} has returned a {type(result).__name__}")
        if run.now == 0 and not run._has_asked:
            raise _Stop(f"{job['function']} never uses run, so it tests nothing")
        outcome: Any = "Passed"
    except BaseException as error:
        outcome = _outcome(error, job["sources"])
    sys.meta_path.remove(importer)
    for name in importer.loaded:
        sys.modules.pop(name, None)
    return json.dumps([run._now, {"End": outcome}])


def _serve(patience: float) -> None:
    """Runs the tests that arrive on standard input. A test that computes for `patience` seconds is interrupted, which shows its line."""
    requests, replies = sys.stdout, sys.stdin
    sys.stdout = sys.stderr
    if sys.platform != "win32":
        signal.signal(signal.SIGALRM, signal.default_int_handler)

    def allow(seconds: float) -> None:
        if sys.platform != "win32":
            signal.setitimer(signal.ITIMER_REAL, seconds)

    def exchange(line: str) -> str:
        allow(0)
        requests.write(f"{line}\n")
        requests.flush()
        reply = replies.readline()
        allow(patience)
        return reply

    job = exchange("{}")
    while job:
        job = exchange(_take(job, exchange))
