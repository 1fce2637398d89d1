"""Answers "who wrote this field?": lists each line that changes a part of one node's state."""

from __future__ import annotations

import ast
import collections
import enum
import re
from collections.abc import Collection
from typing import Any

from pessimist_notation import MISSING, attributes, members, short
from pessimist_source import Source, could_change, statements_in
from pessimist_tracing import Answering, Repetition, Step, Trace, Watch

_LONGEST_VALUE = 2000  # characters of an old or a new value, which programs read. Our choice.
_MOST_WRITERS = 10  # lines that could write a field: our choice
_LAST_VALUE = 140  # characters of the value at the end: our choice, two lines


def writes(source: Source, steps: list[Step], name: str, path: list[str]) -> Answering[dict[str, Any]]:
    """`path` has the attributes and keys as the user has written them, and `name` is their text."""
    selectors = [_Selector(text) for text in path]
    found: list[dict[str, Any]] = []
    nodes: list[object] = []
    writers: set[ast.stmt] = set()
    handlers: set[str] = set()  # whose steps have written

    def select(value: Any, depth: int = len(path)) -> Any:
        for selector in selectors[:depth]:
            value = selector.part_of(value)
        return value

    def written(value: Any) -> str | None:
        return None if value is MISSING else short(value, _LONGEST_VALUE)

    def take(position: int, trace: Trace) -> None:
        nodes[:] = [trace.node]
        for line, changes, is_set in trace.writes:
            writers.add(line.statement)
            handlers.add(trace.calls[0].function.name)
            caller = line.call.caller and f"{line.call.caller.call.function.name}, {source.place(line.call.caller.statement)}"
            place = {"event": steps[position].event, "line": source.place(line.statement), "caller": caller, "is_set": is_set}
            found.extend(place | {"path": it.path, "old": written(it.old), "new": written(it.new), "text": it.text()} for it in changes)

    watch = Watch(name, select)
    yield Repetition(list(range(len(steps))), take, watch=watch)

    # If the field is never set, the part around it shows whether its key is misspelt.
    outer = next(((depth, it) for depth in range(len(path) - 1, 0, -1) if (it := select(nodes[0], depth)) is not MISSING), None)
    around = outer and (outer[0], members(outer[1]) if isinstance(outer[1], dict) else short(outer[1], _LAST_VALUE))
    last = None if watch.copy is MISSING else short(watch.copy, _LAST_VALUE)
    could_write = _other_writers(source, path[0], writers, type(nodes[0])) if handlers <= {"boot"} else []
    return {"writes": found, "last": last, "around": around, "could_write": could_write}


def _other_writers(source: Source, attribute: str, writers: set[ast.stmt], cls: type) -> list[tuple[str, str]]:
    """Returns the place and the code of each statement of a class that could change an attribute, except in boot()."""
    classes = [it for it in source.parts if isinstance(it, ast.ClassDef) and it.name in (base.__name__ for base in cls.__mro__)]
    methods = [it for owner in classes for it in owner.body if isinstance(it, ast.FunctionDef) and it.name != "boot"]
    statements = [it for method in methods for it in statements_in(method) if it not in writers and could_change(it, attribute)]
    return [(source.place(it), source.text(it)) for it in statements[:_MOST_WRITERS]]


class _Selector:
    """An attribute, an index or a key, as the user has written it. Quotes can be left out, and the debugger's notation works too."""

    def __init__(self, text: str) -> None:
        self.text, self.words = text, _words(text)
        self.fits: dict[Any, bool] = {}  # for each key of another type than its own
        try:
            self.literal = ast.literal_eval(text)
            hash(self.literal)
        except (ValueError, SyntaxError, TypeError):
            self.literal = text

    def part_of(self, value: Any) -> Any:
        """Returns the part that it names. It adds no key to a defaultdict."""
        if isinstance(value, dict):
            key = self.key_in(value)
            return MISSING if key is MISSING else value[key]
        if isinstance(value, (set, frozenset)):
            return self.key_in(value)
        if isinstance(value, (list, tuple, collections.deque)) and isinstance(self.literal, int):
            return value[self.literal] if -len(value) <= self.literal < len(value) else MISSING
        if isinstance(value, tuple) and self.text in getattr(value, "_fields", ()):
            return getattr(value, self.text)
        return (attributes(value) or {}).get(self.text, MISSING)

    def key_in(self, keys: Collection[Any]) -> Any:
        if self.literal in keys:
            return self.literal
        if type(next(iter(keys), None)) is type(self.literal):
            return MISSING

        for key in keys:
            if key not in self.fits:
                names = [key, key.name, key.value] if isinstance(key, enum.Enum) else [key]
                self.fits[key] = any(_words(short(it, _LONGEST_VALUE)) == self.words for it in names)
            if self.fits[key]:
                return key
        return MISSING


def _words(text: str) -> list[str]:
    return re.findall(r"""[^\s'",()\[\]]+""", text)
