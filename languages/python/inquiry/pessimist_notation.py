"""Values in Python's notation, frozen copies of them, and the differences between two copies.

Nothing here calls a `__repr__` of the program or consumes an iterator, so looking at a value changes no step.
"""

from __future__ import annotations

import collections
import enum
import functools
import types
from collections.abc import Iterable, Iterator
from itertools import islice
from operator import is_
from typing import Any, NamedTuple

_PLAIN = (int, str, bool, float, bytes, type(None))
_VIEWS: tuple[type, ...] = (type({}.keys()), type({}.values()), type({}.items()))
_DEEPEST = 30  # levels of a value that are copied
_MOST_CHANGES = 8  # in one collection. With more, the whole collection counts as replaced. Our choice.

# The levels of a value that are written, and the items of each collection, from the longest form to the shortest.
_FORMS = (9, 999), (9, 9), (9, 5), (9, 3), (2, 3), (9, 2), (2, 2), (1, 4), (1, 2)


class Missing(enum.Enum):
    MISSING = enum.auto()


MISSING = Missing.MISSING  # stands for an attribute, a key or an index that does not exist


class _LeftOut:
    """Stands for a part that a copy leaves out. It equals every value."""

    def __eq__(self, other: object) -> bool:
        return True


LEFT_OUT = _LeftOut()


class FrozenObject:
    """The copy of an object of one of the program's classes."""

    def __init__(self, cls: type, fields: dict[str, Any]) -> None:
        self.cls, self.fields = cls, fields

    def __eq__(self, other: object) -> bool:
        return other is LEFT_OUT or class_of(other) is self.cls and self.fields == attributes(other)


def class_of(value: object) -> type:
    return value.cls if isinstance(value, FrozenObject) else type(value)


def attributes(value: object) -> dict[str, Any] | None:
    """Returns the attributes of an object. None for other values, such as numbers, collections and functions."""
    if isinstance(value, FrozenObject):
        return value.fields
    if isinstance(value, (enum.Enum, dict, list, tuple, set, frozenset)) or type(value).__module__ == "builtins":
        return None

    cls: type = type(value)
    if not (slots := _slots(cls)):
        return getattr(value, "__dict__", None)
    return {name: getattr(value, name) for name in slots if hasattr(value, name)} | getattr(value, "__dict__", {})


@functools.cache
def _slots(cls: type) -> list[str]:
    members = [name for base in cls.__mro__ for name, it in vars(base).items() if isinstance(it, types.MemberDescriptorType)]
    return [name for name in members if not name.startswith("__")]


def is_same(copy: Any, value: Any) -> bool:
    """Returns whether a value still equals its frozen copy. The copy is on the left, so no `__eq__` of the program decides."""
    if type(copy) in _PLAIN or copy is MISSING:
        return copy is value or type(copy) is type(value) and copy == value
    return bool(copy == value)


def frozen(value: Any, earlier: Any = MISSING, depth: int = 0, seen: set[int] | None = None) -> Any:
    """Returns a copy that later lines cannot change. It shares the unchanged parts of an earlier copy.
    Of a list, a dict or an object that occurs again, it has only the first level, so cycles do not make it grow."""
    if type(value) in _PLAIN:
        return value
    if is_same(earlier, value):
        return earlier

    seen = set() if seen is None else seen
    fields = attributes(value)
    if fields is not None or isinstance(value, (dict, list, collections.deque)):
        if depth > _DEEPEST:
            return LEFT_OUT
        depth = _DEEPEST if id(value) in seen else depth
        seen.add(id(value))

    def entries(named: dict[Any, Any], known: Any) -> dict[Any, Any]:
        known = known if isinstance(known, dict) else {}
        return {key: frozen(it, known.get(key, MISSING), depth + 1, seen) for key, it in named.items()}

    if isinstance(value, dict):
        return collections.OrderedDict(entries(value, earlier)) if isinstance(value, collections.OrderedDict) else entries(value, earlier)
    if isinstance(value, list):
        kept = earlier if isinstance(earlier, list) and earlier == value[: len(earlier)] else []
        return kept + [frozen(it, MISSING, depth + 1, seen) for it in value[len(kept) :]]
    if isinstance(value, tuple) and depth <= 2 * _DEEPEST:
        # A tuple of constants is its own copy. Python then compares it by its address, which is many times as fast.
        items = [frozen(it, MISSING, depth + 1, seen) for it in value]
        return value if all(map(is_, items, value)) else tuple.__new__(type(value), items)
    if isinstance(value, collections.deque):
        return collections.deque(frozen(it, MISSING, depth + 1, seen) for it in value)
    if isinstance(value, set):
        return set(value)
    return value if fields is None else FrozenObject(type(value), entries(fields, attributes(earlier)))


def short(value: Any, room: int = 60) -> str:
    """Writes a value. If it is too long, inner parts are left out before outer ones, and the first and the last items stay."""
    for levels, most in _FORMS:
        if len(text := _written(value, levels, min(most, room // 3))) <= room:
            return text
    return text[: room - 2] + ".."


def _written(value: Any, levels: int, most: int) -> str:
    if value is LEFT_OUT:
        return ".."
    if isinstance(value, enum.Enum):
        return f"{type(value).__name__}.{value.name}"
    if type(value) in (*_PLAIN, range) or isinstance(value, BaseException):
        return repr(value)
    if not (parts := _parts(value)):
        return f"<{getattr(value, '__name__', type(value).__name__)}>"

    opening, items, count, closing = parts
    if levels == 0 and count:
        return f"{opening}..{closing.lstrip(',')}"

    def text(label: Any, item: Any) -> str:
        written = _written(item, levels - 1, most)
        if isinstance(value, dict):
            return f"{_written(label, 9, 9)}: {written}"
        return f"{label}={written}" if label else written

    if count <= most + 1:
        return opening + ", ".join(text(*it) for it in items) + closing
    rest = iter(items)
    first = [text(*it) for it in islice(rest, most // 2)]
    last = [text(*it) for it in collections.deque(rest, most - most // 2)]
    return opening + ", ".join([*first, f"..{count - most} more", *last]) + closing


def _parts(value: Any) -> tuple[str, Iterable[tuple[Any, Any]], int, str] | None:
    """Takes a value apart: its opening, its items with their keys or names, their number, and its closing."""

    def unnamed(opening: str, items: Any, closing: str) -> tuple[str, Iterable[tuple[Any, Any]], int, str]:
        return opening, (("", it) for it in items), len(items), closing

    if isinstance(value, dict):
        return "{", value.items(), len(value), "}"
    if isinstance(value, (set, frozenset)):
        return unnamed("{", _ordered(value), "}") if value else unnamed("set(", (), ")")
    if isinstance(value, tuple) and (names := getattr(value, "_fields", None)):
        return f"{type(value).__name__}(", zip(names, value), len(value), ")"
    if isinstance(value, tuple):
        return unnamed("(", value, ",)" if len(value) == 1 else ")")
    if isinstance(value, (list, *_VIEWS)):
        return unnamed("[", value, "]")
    if isinstance(value, collections.deque):
        return unnamed("deque([", value, "])")
    if (fields := attributes(value)) is not None:
        return f"{class_of(value).__name__}(", fields.items(), len(fields), ")"
    return None


def _ordered(items: Iterable[Any]) -> list[Any]:
    listed = list(items)
    return sorted(listed) if all(type(it) is int for it in listed) else sorted(listed, key=short)


def members(container: Any) -> str:
    """Writes the right side of `in`. Of a dict, only the keys matter, and a gap among numbers matters most: {1..3, 5..40}."""
    if not isinstance(container, (dict, set)) or not container:
        return short(container)
    if any(type(it) is not int for it in container):
        return short(set(container))

    spans: list[list[int]] = []
    for number in sorted(container):
        if spans and spans[-1][-1] == number - 1:
            spans[-1].append(number)
        else:
            spans.append([number])
    texts = [f"{span[0]}..{span[-1]}" if len(span) > 2 else ", ".join(map(str, span)) for span in spans]
    return "{" + ", ".join(texts if len(texts) < 8 else [*texts[:4], "and more up to " + texts[-1]]) + "}"


class Change(NamedTuple):
    path: str
    old: Any
    new: Any
    is_inserted: bool = False  # into a list, before other items

    def text(self) -> str:
        path, old, new, is_inserted = self
        if is_inserted:
            return f"{path} = {short(new)}, inserted"
        if old is MISSING:
            return f"{path} = {short(new)}"
        if new is MISSING:
            return f"del {path}, was {short(old)}"
        if isinstance(old, set) and isinstance(new, set) and len(old) > 3 and (old < new or new < old):
            return f"{path} {'|=' if old < new else '-='} {short(old ^ new)}"
        return f"{path}: {short(old)} -> {short(new)}"


def differences(path: str, old: Any, new: Any) -> list[Change]:
    """Returns the smallest parts in which two frozen copies differ. A tuple and a set each count as one value."""
    if is_same(old, new):
        return []
    if isinstance(old, FrozenObject) and class_of(new) is old.cls:
        pairs = [(f"{path}.{name}", old.fields.get(name, MISSING), new.fields.get(name, MISSING)) for name in old.fields | new.fields]
        return [change for it in pairs for change in differences(*it)]

    items = islice(_changed_items(path, old, new), _MOST_CHANGES + 1)
    changes = [change for it in items for change in ([it] if it.is_inserted else differences(it.path, it.old, it.new))]
    return changes if 0 < len(changes) <= _MOST_CHANGES else [Change(path, old, new)]


def _changed_items(path: str, old: Any, new: Any) -> Iterator[Change]:
    """Yields the items that differ, if both values are dicts or both are sequences."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old | new:
            if not is_same(before := old.get(key, MISSING), after := new.get(key, MISSING)):
                yield Change(f"{path}[{short(key)}]", before, after)

    if type(old) is type(new) and isinstance(old, (list, collections.deque)):
        old, new = list(old), list(new)
        shared = min(len(old), len(new))
        start = shared if old[:shared] == new[:shared] else next(it for it in range(shared) if not is_same(old[it], new[it]))

        # If items were added or removed at one place, those behind it have only moved.
        moved = shared - start
        if has_moved := moved > 0 and old[-moved:] == new[-moved:]:
            old, new = old[:-moved], new[:-moved]
        for index in range(start, max(len(old), len(new))):
            before, after = (items[index] if index < len(items) else MISSING for items in (old, new))
            if not is_same(before, after):
                yield Change(f"{path}[{index}]", before, after, has_moved and before is MISSING)
