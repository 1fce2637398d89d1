"""Carries out random changes of dicts, sets and shared objects, one in each step. After each, the state must be as in plain Python."""

import collections
import dataclasses
import functools
import random
import types

from pessimist import Node, run

STEPS = 60
KEYS = [3, 1, 2, "b", "a", "n2", "n1", (2, 1), (1, "x"), 0.5]


@dataclasses.dataclass
class Box:
    content: object


def children(value):
    if isinstance(value, dict):
        return list(value.values())
    if isinstance(value, Box):
        return [value.content]
    return list(value) if isinstance(value, (list, tuple, collections.deque)) else []


def containers(value, found):
    """Returns the changeable parts of a value, each once."""
    if isinstance(value, (dict, list, set, Box, collections.deque)):
        if any(value is it for it in found):
            return found
        found.append(value)
    for child in children(value):
        containers(child, found)
    return found


def describe(value, known):
    """Returns a text with the types, the order of each dict and, unless `known` is None, the places that share an object."""
    if not isinstance(value, (dict, list, tuple, set, Box, collections.deque)):
        return repr(value)
    if known is not None and not isinstance(value, tuple):
        if id(value) in known:
            return f"same as {known[id(value)]}"
        known[id(value)] = len(known)
    if isinstance(value, set):
        return f"set{sorted(map(repr, value))}"
    keys = list(value) if isinstance(value, dict) else ""
    return f"{type(value).__name__}{keys}({', '.join(describe(it, known) for it in children(value))})"


def change(state, seed, step):
    dice = random.Random(seed * 1000 + step)
    parts = containers([state.first, state.second], [])[1:]
    target, key, other = dice.choice(parts), dice.choice(KEYS), dice.choice(parts)
    new = [{}, [], set(), Box(step), ([], step), collections.deque(), collections.defaultdict(list), collections.Counter(), step]
    is_cycle = any(target is it for it in containers(other, []))
    value = other if dice.random() < 0.3 and not is_cycle else dice.choice(new)

    if isinstance(target, set):
        target.symmetric_difference_update({key})
    elif isinstance(target, Box):
        target.content = value
    elif not isinstance(target, dict):
        target.append(value)
    elif key in target and dice.random() < 0.5:
        del target[key]
    else:
        target[key] = value


@functools.cache
def in_plain_python(seed):
    """Returns the description of the state after each step, and that of a copy of its first attribute."""
    state, texts = types.SimpleNamespace(first={}, second={}), []
    for step in range(STEPS):
        change(state, seed, step)
        texts.append((describe([state.first, state.second], {}), describe(state.first, None)))
    return texts


class Steps(Node):
    defaults = {"dice": 0, "is_large": False}

    def boot(self):
        if self.disk:
            assert describe(self.disk["first"], None) == self.expected(STEPS - 1)[1]
            print("the disk agrees")
        self.first, self.second, self.step = {}, {}, 0
        # The first ten pickles have nearly 4 MB. So a large state becomes live some steps later, and is pickled every twenty or so.
        self.ballast = "x" * 399_000 * self.settings["is_large"]
        if not self.disk:
            self.set_timer("next", "1ms")

    def expected(self, step):
        return in_plain_python(self.settings["dice"])[step]

    def when_next(self):
        change(self, self.settings["dice"], self.step)
        assert describe([self.first, self.second], {}) == self.expected(self.step)[0]
        self.send(self.me, "Copy", step=self.step, first=self.first)

        self.step += 1
        self.ballast = self.ballast[:1000] if self.step == 5 else self.ballast
        if self.step < STEPS:
            self.set_timer("next", "1ms")
        else:
            self.write(first=self.first)
            self.sync()

    def on_Copy(self, sender, step, first):
        assert describe(first, None) == self.expected(step)[1]


run(Steps)
