"""The syntax trees of the program's files, and copies of its functions with hooks that report each statement.

A hook gets the number of a part of the tree. The hook around an expression returns its value, so each expression is evaluated once,
in its usual order.
"""

from __future__ import annotations

import ast
import copy
import functools
import gc
import os
import re
import types
from collections.abc import Iterator
from typing import Any

ENTER = "_pessimist_enter"  # the hook that begins a call. It is among the built-in names.
_CALL = "_pessimist"  # the local variable with the hooks of one call

# Their parts run in a scope of their own, or not at once, so they get no hooks.
_OPAQUE = (ast.Lambda, ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp, ast.JoinedStr)
# The expressions that report their values, and the parts of the tree in which they do.
_VALUES = (ast.Name, ast.Attribute, ast.Subscript, ast.Call, ast.BinOp, ast.UnaryOp, ast.BoolOp, ast.Compare, ast.IfExp, ast.NamedExpr)
_OWNERS = (ast.stmt, ast.BoolOp, ast.UnaryOp, ast.Compare, ast.IfExp, ast.Call, ast.keyword)

_UNWRITTEN = ("<lambda>", "__annotate__")  # functions without a `def`. From 3.14 on, Python makes the second for annotations.
_CACHE = type(functools.cache(len))

_PURE_FUNCTIONS = {"len", "min", "max", "abs", "sum", "range", "sorted", "isinstance", "any", "all", "enumerate", "zip"}
_PURE_METHODS = {"get", "items", "keys", "values"}


class Refusal(Exception):
    """A question has no answer. The text says why, and what to do."""


class Source:
    """The files of the program. `paths` are below `folder`."""

    def __init__(self, folder: str, paths: list[str]) -> None:
        self.paths = paths
        self.parts: list[ast.AST] = []  # by their numbers
        self.parents: dict[ast.AST, ast.AST] = {}
        self.files: dict[str, ast.Module] = {}  # by the path from the folder
        self._places: dict[ast.AST, tuple[str, list[bytes]]] = {}  # the name and the lines of each file
        self._versions: dict[types.FunctionType, list[types.CodeType]] = {}  # without hooks, with those of statements, and with all

        everything = gc.get_objects()
        functions = [it for it in everything if isinstance(it, types.FunctionType) and it.__code__.co_name not in _UNWRITTEN]
        for path in paths:
            own = [it for it in functions if it.__code__.co_filename == path]
            real = os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))
            self._add(path, os.path.relpath(real, folder).replace(os.sep, "/"), own)

        caches: list[Any] = [it for it in everything if type(it) is _CACHE]
        self._caches = [it for it in caches if it.__wrapped__ in self._versions]

        # To read a defaultdict can add a key.
        has_defaults = any("defaultdict" in (getattr(it, "id", ""), getattr(it, "attr", "")) for it in self.parts)
        self.readers = {it for it in self.parts if isinstance(it, ast.stmt) and _only_reads(it, has_defaults)}

    def _add(self, path: str, name: str, functions: list[types.FunctionType]) -> None:
        with open(path, "rb") as file:
            text = file.read()
        try:
            tree = self.files[name] = ast.parse(text, path)
        except SyntaxError:
            raise Refusal(f"{name} has changed since this run began; start the command again") from None

        first = len(self.parts)
        self.parts += ast.walk(tree)
        self.parents.update({part: it for it in ast.walk(tree) for part in ast.iter_child_nodes(it)})
        self._places[tree] = name, text.removeprefix(b"\xef\xbb\xbf").splitlines()

        trees = [tree, *(_Hooks(ast.parse(text, path), first, has_values).add() for has_values in (False, True))]
        versions = [_codes_in(compile(it, path, "exec", dont_inherit=True)) for it in trees]
        for function in functions:
            start = function.__code__.co_name, function.__code__.co_firstlineno
            if versions[0].get(start) != function.__code__:
                raise Refusal(f"{name} has changed since this run began; start the command again")
            self._versions[function] = [function.__code__, *(it[start] for it in versions[1:])]

    def use_hooks(self, has_values: bool) -> None:
        for function, codes in self._versions.items():
            function.__code__ = codes[2 if has_values else 1]

    def clear_caches(self) -> None:
        """Lets the next step run the lines of functions with @functools.cache, whatever this process has done before."""
        for cache in self._caches:
            cache.cache_clear()

    def remove_hooks(self) -> None:
        for function, codes in self._versions.items():
            function.__code__ = codes[0]

    def around(self, part: ast.AST, kind: Any) -> Any:
        """Returns the innermost part of this kind that contains a part; None if there is none."""
        outer = self.parents.get(part)
        while outer and not isinstance(outer, kind):
            outer = self.parents.get(outer)
        return outer

    def file_of(self, part: ast.AST) -> str:
        return self._places[self.around(part, ast.Module)][0]

    def place(self, statement: ast.stmt) -> str:
        return f"{self.file_of(statement)}:{statement.lineno}"

    def line(self, part: ast.AST, number: int) -> str:
        """Returns a line of the file that contains a part."""
        return self._places[self.around(part, ast.Module)][1][number - 1].decode(errors="replace")

    def text(self, statement: ast.stmt) -> str:
        """Returns a statement on one line, without its blocks and its comment."""
        line = self.line(statement, statement.lineno).encode()
        inner = next(statements_in(statement, with_functions=True), None)
        if inner is None and statement.end_lineno == statement.lineno:
            return line[statement.col_offset : statement.end_col_offset].decode(errors="replace")

        end = inner.col_offset if inner and inner.lineno == statement.lineno else None
        head = re.sub(r":\s*#[^'\"]*$", ":", line[statement.col_offset : end].decode(errors="replace")).strip()
        if inner and head.endswith(":"):
            return head

        whole = copy.copy(statement)
        vars(whole).update(decorator_list=[])
        return "el" * head.startswith("elif") + ast.unparse(whole).strip().partition("\n")[0]


def could_change(statement: ast.stmt, attribute: str) -> bool:
    """Returns whether a statement, without its blocks, assigns an attribute with this name or a part of it, or calls a method of it for no result."""

    def leads_to_it(part: ast.AST) -> bool:
        if isinstance(part, ast.Call):
            return leads_to_it(part.func)
        is_it = isinstance(part, ast.Attribute) and part.attr == attribute
        return is_it or isinstance(part, (ast.Attribute, ast.Subscript)) and leads_to_it(part.value)

    parts = [it for head in ast.iter_child_nodes(statement) if isinstance(head, ast.expr) for it in ast.walk(head)]
    stores = [it for it in parts if isinstance(it, (ast.Attribute, ast.Subscript)) and not isinstance(it.ctx, ast.Load)]
    return any(map(leads_to_it, [*stores, statement.value] if isinstance(statement, ast.Expr) else stores))


def statements_in(outer: ast.AST, with_functions: bool = False) -> Iterator[ast.stmt]:
    """Yields the statements in a part, in the order of the file, without docstrings."""
    for part in ast.iter_child_nodes(outer):
        if isinstance(part, ast.stmt) and not _is_docstring(part):
            yield part
        if not isinstance(part, ast.expr) and (with_functions or not isinstance(part, (ast.FunctionDef, ast.ClassDef))):
            yield from statements_in(part, with_functions)


def _only_reads(statement: ast.stmt, has_defaults: bool) -> bool:
    """Returns whether a statement, without its blocks, certainly changes no object."""
    for part in (it for head in ast.iter_child_nodes(statement) if isinstance(head, ast.expr) for it in ast.walk(head)):
        if (
            isinstance(part, ast.Call)
            and getattr(part.func, "id", None) not in _PURE_FUNCTIONS
            and getattr(part.func, "attr", None) not in _PURE_METHODS
        ):
            return False
        if isinstance(part, (ast.Attribute, ast.Subscript)) and not isinstance(part.ctx, ast.Load):
            return False
        if isinstance(part, ast.Subscript) and has_defaults:
            return False
    return not isinstance(statement, (ast.AugAssign, ast.With))


def _is_docstring(statement: ast.stmt) -> bool:
    return isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant) and isinstance(statement.value.value, str)


def _codes_in(outer: types.CodeType) -> dict[tuple[str, int], types.CodeType]:
    """Returns the code of each function, by its name and its first line."""
    codes = {(outer.co_name, outer.co_firstlineno): outer}
    for inner in (it for it in outer.co_consts if isinstance(it, types.CodeType)):
        codes.update(_codes_in(inner))
    return codes


class _Hooks:
    """Adds hooks to a new tree of a file. The methods of `Call` in pessimist_tracing.py are the hooks."""

    def __init__(self, tree: ast.Module, first: int, has_values: bool) -> None:
        self.tree, self.has_values = tree, has_values
        self.numbers = {part: number for number, part in enumerate(ast.walk(tree), first)}

    def add(self) -> ast.Module:
        for function in [it for it in ast.walk(self.tree) if isinstance(it, ast.FunctionDef)]:
            parameters = [it.arg for it in ast.walk(function.args) if isinstance(it, ast.arg)]
            lambdas = [it.arg for inner in ast.walk(function.args) if isinstance(inner, ast.Lambda) for it in inner.args.args]
            arguments = [ast.Constant(self.numbers[function]), self.locals([it for it in parameters if it not in lambdas])]
            enter = ast.Assign([ast.Name(_CALL, ast.Store())], ast.Call(ast.Name(ENTER, ast.Load()), arguments, []))

            body = ast.Try(self.block(function.body), [], [], [ast.Expr(self.hook("leave", function))])
            function.body = [ast.copy_location(it, function.body[0]) for it in (enter, body)]
        return ast.fix_missing_locations(self.tree)

    def hook(self, name: str, part: ast.AST, *arguments: ast.expr) -> ast.expr:
        method = ast.Attribute(ast.Name(_CALL, ast.Load()), name, ast.Load())
        return ast.copy_location(ast.Call(method, [ast.Constant(self.numbers[part]), *arguments], []), part)

    def locals(self, names: list[str]) -> ast.expr:
        """Returns the expression for a dict with these variables."""
        shown = [it for it in dict.fromkeys(names) if it not in ("self", "cls", "_") and self.has_values]
        return ast.Dict([ast.Constant(it) for it in shown], [ast.Name(it, ast.Load()) for it in shown])

    def block(self, statements: list[ast.stmt]) -> list[ast.stmt]:
        return [new for it in statements for new in ([it] if _is_docstring(it) else self.statement(it))]

    def statement(self, statement: ast.stmt) -> list[ast.stmt]:
        begin = self.hook("begin", statement)
        if isinstance(statement, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)):
            return [ast.Expr(begin), statement]

        names = _changed_names(statement)
        for part in [statement, *getattr(statement, "handlers", ()), *getattr(statement, "cases", ())]:
            vars(part).update({name: self.block(it) for name in ("body", "orelse", "finalbody") if (it := getattr(part, name, None))})
        self.add_to_expressions(statement)
        for case in getattr(statement, "cases", ()):
            case.guard = self.expression(case.guard, is_test=True, reports=True)

        if isinstance(statement, ast.While):
            statement.test = ast.BoolOp(ast.And(), [begin, statement.test])
            return [statement]
        if isinstance(statement, ast.For):
            statement.body.insert(0, ast.Expr(self.hook("turn", statement, self.locals(names))))
        elif names and self.has_values:
            return [ast.Expr(begin), statement, ast.Expr(self.hook("assigned", statement, self.locals(names)))]
        return [ast.Expr(begin), statement]

    def add_to_expressions(self, owner: ast.AST, is_test: bool = False) -> None:
        """Adds the hooks to the expressions in a part. With `is_test`, only the truth of the part counts."""
        for name, value in ast.iter_fields(owner):
            tests = name == "test" or is_test and (isinstance(owner, ast.BoolOp) or isinstance(getattr(owner, "op", None), ast.Not))
            reports = isinstance(owner, _OWNERS) and name != "func"
            if isinstance(value, list):
                value[:] = [self.expression(it, tests, reports) for it in value]
            elif name != "annotation":
                setattr(owner, name, self.expression(value, tests, reports))

    def expression(self, part: Any, is_test: bool, reports: bool) -> Any:
        if not isinstance(part, (ast.expr, ast.keyword)):
            return part
        if not isinstance(part, _OPAQUE):
            self.add_to_expressions(part, is_test)

        if isinstance(part, ast.Yield):
            part.value = self.hook("suspend", part, part.value or ast.Constant(None))
        if isinstance(part, ast.keyword) or not self.has_values or not isinstance(getattr(part, "ctx", ast.Load()), ast.Load):
            return part
        if is_test:
            return self.hook("test", part, part)
        return self.hook("value", part, part) if reports and isinstance(part, (*_VALUES, *_OPAQUE, ast.Tuple, ast.List)) else part


def _changed_names(statement: ast.stmt) -> list[str]:
    """Returns the variables that a statement sets, or whose content it can change: `best` for `best[slot] = vote` and `best.pop()`."""

    def names_in(target: ast.expr) -> list[str]:
        if isinstance(target, (ast.Tuple, ast.List)):
            return [name for it in target.elts for name in names_in(it)]
        if isinstance(target, (ast.Subscript, ast.Attribute, ast.Starred)):
            return names_in(target.value)
        return [target.id] if isinstance(target, ast.Name) else []

    if isinstance(statement, ast.Assign):
        return [name for it in statement.targets for name in names_in(it)]
    if isinstance(statement, (ast.AugAssign, ast.For)) or isinstance(statement, ast.AnnAssign) and statement.value:
        return names_in(statement.target)
    if isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Call) and isinstance(statement.value.func, ast.Attribute):
        return names_in(statement.value.func)
    return []
