"""Write a node of a distributed system in Python. Pessimist runs it, breaks things, and shows you why.

The attributes that boot() sets are the node's state: numbers, texts, lists, tuples, sets, dicts and None. A crash deletes them.
    def on_Vote(self, sender, term): ...     handles a message       def when_election(self): ...     handles a timer
    def do_Put(self, op, key, value): ...    starts an operation     run(Raft)                        is the last line of your file
"""

from __future__ import annotations

import _thread, copy, inspect, io, json, os, random, sys, threading, time, traceback  # noqa: E401
from typing import Any, Callable, ClassVar, Iterable, Iterator, NoReturn, Sequence, TypeVar

T = TypeVar("T")
_question: dict[str, Any] = {}  # of the current step; empty between steps
_effects: list[list[Any]] = []


class Node:
    """One process. Its handlers return at once; messages, timers and writes take place afterwards, in their order."""

    defaults: ClassVar[dict[str, Any] | None] = None  # declares the settings that a scenario can change: {"rounds": 10}
    me: str  # the name of this node
    peers: list[str]  # its group, with itself
    others: list[str]  # its group, without itself
    nodes: dict[str, list[str]]  # all groups: {"replica": ["n1", "n2"]}
    settings: dict[str, Any]  # the defaults, as the scenario has changed them
    disk: dict[str, Any]  # in boot(): the values that were written and have survived
    op_timeout: str | None  # in do_...(): the time after which the client should give up
    op_retries: bool  # in do_...(): whether it may send its request again

    def boot(self) -> None:
        """Starts the process, for the first time or after a crash. Set all attributes here, and the first timers."""

    def send(self, to: str, kind: str, /, **fields: Any) -> None:
        """Calls on_KIND of another node. The message can be lost, delayed, duplicated or overtaken."""
        _effects.append(["send", _node(to), kind, _arguments("on_", kind, fields)])

    def set_timer(self, name: str, after: str | float | Sequence[str], /, **fields: Any) -> None:
        """Calls when_NAME once, after "150ms" or after a random time in ("150ms", "300ms"). Setting it again moves it."""
        _effects.append(["timer", name, _pack(after), _arguments("when_", name, fields)])

    def stop_timer(self, name: str, /, **fields: Any) -> None:
        """Stops the timer with this name and these fields, if it is set."""
        _effects.append(["cancel", name, _arguments("when_", name, fields)])

    def write(self, /, **values: Any) -> None:
        """Stores values on the disk, all of them or none. A crash can lose them until sync()."""
        _effects.append(["write", _fields(values)])

    def sync(self) -> None:
        """Makes the writes durable. Everything that you do after it waits for the disk."""
        _effects.append(["sync"])

    def fact(self, kind: str, /, **fields: Any) -> None:
        """Reports an event to the checks: fact("BecameLeader", term=3). For the field `from`, write from_."""
        _effects.append(["fact", kind, {name.rstrip("_"): _pack(value) for name, value in fields.items()}])

    def reply(self, client: str, op: int, value: Any = None) -> None:
        """Answers a request of a built-in client."""
        _effects.append(["reply", _node(client), op, _pack(value)])

    def refuse(self, client: str, op: int) -> None:
        """Answers that the request has had no effect, and will never have one."""
        _effects.append(["reply", _node(client), op, None, True])

    def redirect(self, client: str, op: int, server: str) -> None:
        """Sends a built-in client to another server."""
        _effects.append(["redirect", _node(client), op, _node(server)])

    def done(self, op: int, value: Any = None) -> None:
        """Ends an operation that do_...() has started, with its result."""
        _effects.append(["return", op, _pack(value)])

    def fail(self, op: int) -> None:
        """Ends such an operation: it has certainly had no effect."""
        _effects.append(["refuse", op])

    def give_up(self, op: int) -> None:
        """Ends such an operation: whether it has an effect is unknown."""
        _effects.append(["give_up", op])

    def choose(self, items: Iterable[T]) -> T:
        """Returns one of the items: a random one in a run, and each of them in a search."""
        listed: list[T] = sorted(items, key=repr) if isinstance(items, (set, frozenset)) else list(items)
        if not listed:
            raise ValueError("there is nothing to choose from")
        return listed[int(_needed("chosen", {"choose": len(listed)}).pop(0))]

    def now(self) -> float:
        """Returns the time of day in seconds, by this node's own clock. It can be wrong, and it can jump."""
        return int(_needed("clock", {"clock": True})["now"]) / 1e9

    def uptime(self) -> float:
        """Returns the seconds since this machine started. This clock never jumps."""
        return int(_needed("clock", {"clock": True})["uptime"]) / 1e9


def run(*classes: type[Node], protocol: str | None = None, **groups: type[Node]) -> None:
    """Starts the program. Scenarios know a protocol by the name of its class: run(Raft), or several: run(Lamport, Vector).
    For a class in each group: run(server=Server, client=Client, protocol="Calls"). Other groups get built-in clients."""
    if sys.stdin.isatty():
        sys.exit(f"Pessimist starts this program for you:  pessimist run SCENARIO --program {sys.argv[0]}")
    _protocols.update({protocol or "Program": groups} if groups else {protocol or it.__name__: {"": it} for it in classes})
    _forbid(random, "random randint choice choices shuffle sample randrange uniform gauss getrandbits", "self.choose(items)")
    _forbid(time, "time time_ns monotonic monotonic_ns perf_counter sleep", "self.now() or self.set_timer(name, after)")
    _forbid(os, "urandom", "self.me and a counter, or self.choose(items)")
    threading.Thread(target=_watch, daemon=True).start()
    _serve()


# The rest of this file talks to the simulator. You do not need it to write a protocol.


def _serve() -> None:
    lines, sys.stdin, constants = sys.stdin, io.StringIO(), None
    for line in lines:
        try:
            _effects.clear()
            _question.update(_decode(line))
            if _question.get("check"):  # This process repeats steps, to find those that are not deterministic.
                constants = _globals()
                _TAGS["$set"] = vars(sys.modules["__main__"])["set"] = _UnsteadySet
            answer = _json(_declaration() if _question["on"] == "start" else _step())
            for name, _ in sorted(_globals().items() - constants.items()) if constants is not None else ():
                raise RuntimeError(
                    f"this step changes {name}, which all nodes share and no crash resets: use an attribute that boot() sets"
                )
        except _Ask as ask:
            answer = _json(ask.args[0])
        except (Exception, KeyboardInterrupt, SystemExit) as error:
            answer = _json(_failure(error))
            constants = None if constants is None else _globals()
        _question.clear()
        _out.write(answer + "\n")
        _out.flush()
        if constants is not None:
            _UnsteadySet.is_reversed ^= True


class _Ask(BaseException):
    """Asks the simulator for a random number or the clock. It then repeats the step."""


class _Notes(io.TextIOBase):
    """Puts the output of print() into the story of the run."""

    def write(self, text: str) -> int:
        if not _question:
            return sys.stderr.write(text)
        *lines, _question["printed"] = (_question.get("printed", "") + text).split("\n")
        _effects.extend(["note", line] for line in lines if line)
        return len(text)


class _AnySet(type):
    def __instancecheck__(cls, value: Any) -> bool:
        return isinstance(value, set)


class _UnsteadySet(set[Any], metaclass=_AnySet):
    """Replaces `set` while the simulator repeats steps. Its order flips with each question, so a step that depends on it is found."""

    is_reversed = False

    def __iter__(self) -> Iterator[Any]:
        items = list(super().__iter__())  # Whole numbers have the same order in every process.
        return iter(items if all(type(it) is int for it in items) else sorted(items, key=repr, reverse=self.is_reversed))

    def __repr__(self) -> str:
        return repr(set(self))


for _name in "__sub__ __or__ __and__ difference union intersection copy".split():
    setattr(_UnsteadySet, _name, lambda *sets, _name=_name: _UnsteadySet(getattr(set, _name)(*sets)))

_out, sys.stdout = sys.stdout, _Notes()
_protocols: dict[str, dict[str, type[Node]]] = {}
_handlers: dict[tuple[str, str], list[inspect.Signature]] = {}  # by protocol and name
_checked: set[tuple[str, ...]] = set()  # the messages and timers that fit their handlers
_lists: dict[tuple[str, str], tuple[list[Any], list[Any]]] = {}  # the long lists of each node: as received, and a copy to work with
_json = json.JSONEncoder(separators=(",", ":"), allow_nan=False).encode
_PLAIN = {int, str, bool, float, type(None)}
_TAGS: dict[str, Callable[[Any], Any]] = {"$set": set, "$tuple": tuple, "$map": dict, "$list": lambda it: slice(*it)}
_decode = json.JSONDecoder(object_hook=lambda it: _TAGS[k](it[k]) if len(it) == 1 and (k := next(iter(it))) in _TAGS else it).decode
_GIVEN = dict(
    me="me", peers="peers", others="others", nodes="nodes", settings="settings", disk="disk", op_timeout="timeout", op_retries="retry"
)


def _given(name: str) -> property:
    def get(_: Node) -> Any:
        if _GIVEN[name] not in _question:
            raise AttributeError(f"self.{name} exists only in {'boot' if name == 'disk' else 'do_...'}()")
        return _question[_GIVEN[name]]

    def refuse(*_: Any) -> NoReturn:
        raise AttributeError(f"self.{name} belongs to the library; choose another name")

    return property(get, refuse)


for _name in _GIVEN:
    setattr(Node, _name, _given(_name))


def _pack(value: Any) -> Any:
    kind = type(value)
    if kind in _PLAIN:
        return value
    if kind is list or kind is tuple:
        items = [it if type(it) in _PLAIN else _pack(it) for it in value]
        return items if kind is list else {"$tuple": items}
    if kind is dict and all(type(key) is str and key[:1] != "$" for key in value):
        return {key: it if type(it) in _PLAIN else _pack(it) for key, it in value.items()}
    if kind is dict:
        return {"$map": [[_pack(key), _pack(it)] for key, it in value.items()]}
    if kind is set or kind is _UnsteadySet:
        return {"$set": sorted(map(_pack, value), key=repr)}
    raise TypeError(f"expected a number, text, list, tuple, set, dict or None, found {kind.__name__}: {value!r:.60}")


def _fields(values: dict[str, Any]) -> dict[str, Any]:
    """Packs a state or a write. Of a long list, only the changes are sent."""
    packed = {}
    for name, value in values.items():
        old = _question["long"].get(name) if type(value) is list else None
        kept = (
            0
            if old is None
            else len(old)
            if value[: len(old)] == old
            else next((i for i, (a, b) in enumerate(zip(value, old)) if a != b), len(value))
        )
        try:
            packed[name] = {"$list": [kept, _pack(value[kept:])]} if kept else _pack(value)
        except TypeError as error:
            raise TypeError(f"{name}: {error}") from None
    return packed


def _node(name: str) -> str:
    if not any(name in group for group in _question["nodes"].values()):
        raise ValueError(f"expected the name of a node, such as {_question['me']!r}, found {name!r}")
    return name


def _arguments(prefix: str, kind: str, fields: dict[str, Any]) -> Any:
    """Packs the fields of a message or a timer, if a handler accepts them."""
    protocol, name = _question["protocol"], f"{prefix}{kind}"
    if (protocol, name, *fields) not in _checked:
        errors = []
        for signature in _handlers.get((protocol, name), []):
            try:
                signature.bind(*[None] * (1 if prefix == "when_" else 2), **fields)
            except TypeError as error:
                errors.append(f"{name}({', '.join(signature.parameters)}) does not take ({', '.join(fields)}): {error}")
        if len(errors) == len(_handlers.get((protocol, name), [])):
            known = " ".join(prefix + it for it in _kinds(protocol, prefix)) or "none"
            raise TypeError(errors[0] if errors else f"there is no method {name}; there are: {known}")
        _checked.add((protocol, name, *fields))
    return {field: _pack(value) for field, value in fields.items()}


def _needed(field: str, request: dict[str, Any]) -> Any:
    if not _question.get(field):
        raise _Ask(request)
    return _question[field]


def _kinds(protocol: str, prefix: str) -> list[str]:
    return [name[len(prefix) :] for owner, name in _handlers if owner == protocol and name.startswith(prefix)]


def _declaration() -> dict[str, Any]:
    protocols = []
    for protocol, classes in _protocols.items():
        for cls in classes.values():
            if cls.__init__ is not object.__init__:
                raise TypeError(f"{cls.__name__} has __init__, which is never called: set its attributes in boot()")
            for name, method in inspect.getmembers(cls, inspect.isfunction):
                _handlers.setdefault((protocol, name), []).append(inspect.signature(method))
        defaults = [cls.defaults for cls in classes.values() if cls.defaults is not None]
        settings = {name: _pack(value) for it in defaults for name, value in it.items()} if defaults else None
        kinds = {"messages": _kinds(protocol, "on_"), "timers": _kinds(protocol, "when_")}
        protocols.append({"name": protocol, "groups": [it for it in classes if it], "settings": settings, **kinds})
    hint = "loop over sorted(a_set), keep all state in self, and use self.choose(items) and self.now()"
    return {"version": 1, "protocols": protocols, "lists": True, "hint": hint}


def _step() -> dict[str, Any]:
    q = _question
    me, state, classes = q["me"], q["state"] or {}, _protocols[q["protocol"]]
    group = next(name for name, members in q["nodes"].items() if me in members)
    q.update(peers=q["nodes"][group], others=[it for it in q["nodes"][group] if it != me], long={})
    for name, change in state.items():
        if type(change) is slice:  # a long list: the number of items to keep, and further items
            old, used = _lists.setdefault((me, name), ([], []))
            del old[change.start :], used[change.start :]
            if used != old:  # an earlier step has changed an item
                used[:] = copy.deepcopy(old)
            old += copy.deepcopy(change.stop)
            used += change.stop
            q["long"][name], state[name] = old, used
    node = object.__new__(classes.get(group) or classes[""])
    vars(node).update(state)
    name = {"boot": "boot", "message": "on_", "timer": "when_", "operation": "do_"}[q["on"]] + q.get("kind", "")
    if not hasattr(node, name):
        raise TypeError(f"{type(node).__name__} has no method {name}")
    q["handler"] = getattr(node, name)
    result = q["handler"](*[q[it] for it in ("from", "id") if it in q], **q.get("with", {}))
    if inspect.iscoroutine(result) or inspect.isgenerator(result):
        raise TypeError(f"{name} must return at once: it cannot use async or yield")
    for attribute in sorted(vars(node).keys() ^ state.keys()):
        if name != "boot":
            raise AttributeError(f"{name} adds or deletes self.{attribute}; boot() must set all attributes, and sets: {' '.join(state)}")
        if hasattr(Node, attribute):
            raise AttributeError(f"self.{attribute} belongs to the library; choose another name")
    if q.get("printed"):
        print()
    return {"kind": type(node).__name__, "state": _fields(vars(node)), "do": _effects}


def _globals() -> dict[str, str]:
    """Returns the plain values in the main file and in its classes, which no step may change."""
    owners = [("the global variable ", sys.modules["__main__"])] + [
        (f"{it.__name__}.", it) for by in _protocols.values() for it in by.values()
    ]
    plain = _PLAIN | {list, tuple, set, dict}
    return {at + name: repr(it) for at, owner in owners for name, it in vars(owner).items() if type(it) in plain and name[:2] != "__"}


def _failure(error: BaseException) -> dict[str, Any]:
    """Describes an error, with the program's own lines that led to it."""
    folder, is_endless = os.path.dirname(os.path.abspath(sys.argv[0])), isinstance(error, KeyboardInterrupt)
    frames = [it for it in traceback.extract_tb(error.__traceback__) if it.filename != __file__ and it.filename.startswith(folder)][-3:]
    if not frames and (code := getattr(_question.get("handler"), "__code__", None)) and code.co_filename != __file__:
        frames = [traceback.FrameSummary(code.co_filename, code.co_firstlineno, code.co_name)]
    places = [f"{os.path.basename(it.filename)}:{it.lineno}" for it in frames]
    text = "this step does not end: a handler must return at once" if is_endless else f"{type(error).__name__}: {error}"
    text += "".join(f"\n  {place}  {it.name}  {it.line}" for place, it in zip(places, frames))
    return {"error": text, "at": places[-1] if places else None, "endless": is_endless}


def _watch(sleep: Callable[[float], None] = time.sleep) -> None:
    """Interrupts an endless step shortly before the simulator would end the process, so that the error has its line."""
    patience = os.environ.get("PESSIMIST_PATIENCE", "")
    step, tenths = None, 0
    while tenths < 6 * (patience.isdigit() and int(patience) or 5):
        sleep(0.1)
        step, last = _question.get("nodes"), step  # each question has its own object
        tenths = tenths + 1 if step is not None and step is last else 0
    _thread.interrupt_main()


def _forbid(module: Any, names: str, instead: str) -> None:
    """Replaces functions that would make a run impossible to repeat, also where the main file has imported them."""
    for name in names.split():

        def refuse(*_: Any, _name: str = name, **__: Any) -> NoReturn:
            raise RuntimeError(f"{module.__name__}.{_name}() differs each time, so nobody could repeat a run: use {instead}")

        main, original = vars(sys.modules["__main__"]), getattr(module, name)
        main.update({alias: refuse for alias, it in main.items() if it is original})
        setattr(module, name, refuse)
