"""Answers a student's questions about their own code, inside the process of their program.

The simulator sends these modules with a question, so an ordinary run loads none of them, and a student's folder does not have them.
The work on a question goes in rounds: `reply` names steps of the run, the simulator asks the library for each of them again, and the
library calls `follow`. `src/program/inquiry.rs` is the other side.
"""

from __future__ import annotations

import builtins
from typing import Any, Callable

from pessimist_fields import writes
from pessimist_lines import Loss, WhyNot, statement_at, steps_that_ran
from pessimist_source import ENTER, Refusal, Source
from pessimist_tracing import Answering, Repetition, Step, Trace, Unwatched
from pessimist_values import effect_text, values

_source: Source | None = None
_work: Answering[Any]
_repetition: Repetition
_trace: Trace | None = None  # of the step that is running


def reply(request: dict[str, Any], folder: str, paths: list[str]) -> dict[str, Any]:
    """Begins with a question, or goes on after the steps of the last reply. `paths` are the files of the program."""
    global _source, _work, _repetition
    try:
        if not _source or "question" in request and _source.paths != paths:
            _source = Source(folder, paths)
        _source.remove_hooks()
        if "question" in request:
            _work = _begin(_source, [Step(*it) for it in request["steps"]], **request["question"])
        _repetition = next(_work)
    except StopIteration as end:
        return {"answer": end.value}
    except Refusal as refusal:
        return {"refusal": str(refusal)}

    _source.use_hooks(_repetition.has_values)
    return {"repeat": _repetition.positions}


def _begin(source: Source, steps: list[Step], about: str, **details: Any) -> Answering[Any]:
    if about == "values":
        return values(source, details["effect"], details["fails"])
    if about == "writes":
        return writes(source, steps, details["name"], details["path"])

    target = statement_at(source, details["file"], details["line"])
    if about == "steps":
        return steps_that_ran(steps, target)
    return WhyNot(source, steps, details["down"], [Loss(*it) for it in details["losses"]]).answer(target, details["node"])


def follow(position: int, node: object, handler: Callable[[], Any]) -> Any:
    """Calls the handler of a repeated step, and returns its result. A step that fails counts too."""
    global _trace
    assert _source
    _source.clear_caches()
    trace = _trace = Trace(_source, node, _repetition.watch)
    try:
        return handler()
    finally:
        _trace = None
        _repetition.take(position, trace)


def note_effect(effect: tuple[Any, ...]) -> None:
    """Gives an effect to the line that is running."""
    if _trace and _repetition.has_values:
        if _trace.line:
            _trace.line.effects[_trace.effects] = _trace.quietly(effect_text, effect)
        _trace.effects += 1


setattr(builtins, ENTER, lambda number, arguments: _trace.enter(number, arguments) if _trace else Unwatched())
