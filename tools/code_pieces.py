"""Decides whether a later tree still has a piece of a released test: a function, a member of a class, or a constant.

A piece must have the same code, unless it is plumbing: a helper that launches, stops or awaits something, and asserts
nothing but that this has worked. Plumbing may be rewritten, moved or dissolved, as long as its texts and the numbers
that it compares are still there, and it passes the same options and variables to the server.
"""

import ast
import functools
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

# A helper with such a name is plumbing.
PLUMBING_NAME = re.compile(r"start|stop|kill|terminate|close|command_prefix|is_(running|answering|ready)"
                           r"|wait(_for|_log|_until)?|log(_path|_tails?)?|\w+_ports?|\w+_PORT_ATTEMPTS"
                           r"|(\w+_)?(TIMEOUT|PATIENCE|POLL|WAIT)_S|LOG_TAIL_\w+|LEASH")
# So is one whose code has such a name, unless it asserts more.
PLUMBING_WORD = re.compile(r"subprocess|_?process|launch|quorate|is_running|log(_path|_begins)?|environ|__file__"
                           r"|sleep|monotonic|eventually|wait_until|wait_for|wait_log|\w+_ports?|_reservations")
# An assertion with one of these says only that a launch or a wait has worked.
PLUMBING_ASSERTION = re.compile(r"\b(monotonic|wait_until|eventually|returncode|poll|first_line|ANNOUNCEMENT)\b")
SETTING = re.compile(r"--(?!pdeathsig)[a-z].*|QUORATE_(?!BINARY|TEST_)[A-Z_]+")
# Calls whose arguments are no data of a test.
INCIDENTAL_CALLS = ("open", "decode", "read_text", "which")


def word_of(node: ast.AST) -> str:
    return node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else ""


def data_in(node: ast.AST, is_compared: bool = False) -> Iterator[object]:
    """Yields texts, variables, and numbers that are compared or expected, but no comments or messages of failures."""
    if isinstance(node, ast.Constant):
        if isinstance(node.value, str | bytes) and node.value.strip() or is_compared and node.value:
            yield node.value
    elif isinstance(node, ast.Assert):
        yield from data_in(node.test)
    elif isinstance(node, ast.Call) and word_of(node.func) in INCIDENTAL_CALLS:
        yield from data_in(node.func)
    elif not isinstance(node, ast.Raise) and not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
        if isinstance(node, ast.keyword) and node.arg and node.arg.isupper():
            yield node.arg
        compares = isinstance(node, ast.Compare) or isinstance(node, ast.keyword) and node.arg == "status"
        for child in ast.iter_child_nodes(node):
            yield from data_in(child, compares)


def is_plumbing(name: str, statement: ast.AST) -> bool:
    if name.startswith(("test_", "Test")):
        return False
    if PLUMBING_NAME.fullmatch(name.split(".")[-1]):
        return True
    nodes = list(ast.walk(statement))
    conditions = (ast.unparse(node.test) for node in nodes if isinstance(node, ast.Assert))
    return any(map(PLUMBING_WORD.fullmatch, map(word_of, nodes))) and all(map(PLUMBING_ASSERTION.search, conditions))


@dataclass(frozen=True)
class Piece:
    """`name` has that of a member's class, but not that of the module. A file is a piece whose code is its digest."""

    name: str
    code: str
    node: ast.AST = field(default=ast.Pass(), compare=False)

    @functools.cached_property
    def data(self) -> set[object]:
        return set(data_in(self.node))

    @functools.cached_property
    def is_plumbing(self) -> bool:
        return is_plumbing(self.name, self.node)

    def has_successor(self, later: "Piece") -> bool:
        """Some number or option is reached anyway, so these must stay in their piece."""
        numbers = {each for each in self.data if not isinstance(each, str | bytes)}
        return numbers <= later.data and not any(SETTING.fullmatch(str(each)) for each in self.data ^ later.data)


def pieces_of(name: str, statement: ast.stmt, code: str) -> list[Piece]:
    """A class has a piece for each member, so that added ones make no difference."""
    if not isinstance(statement, ast.ClassDef):
        return [Piece(name, code, statement)]
    body = statement.body[1:] if ast.get_docstring(statement) else statement.body
    return [Piece(f"{name}.{getattr(member, 'name', '')}", ast.unparse(member), member)
            for member in (*statement.decorator_list, *statement.bases, *body)]


def missing_pieces(released: set[Piece], later: set[Piece]) -> Iterator[Piece]:
    """Compares all that one test reaches in two trees."""
    differing = released - later
    yield from (piece for piece in differing if not piece.is_plumbing)
    reached_data = {each for piece in later for each in piece.data} if differing else set()
    for piece in (piece for piece in differing if piece.is_plumbing):
        namesakes = [each for each in later if each.name == piece.name]
        if not piece.data <= reached_data or (namesakes and not any(map(piece.has_successor, namesakes))):
            yield piece
