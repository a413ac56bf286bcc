"""A shape's `where` selects the same rows at the start, where SQLite evaluates it, and among the changes."""

import random

import pytest

from conftest import Server, assert_problem
from shape_client import Shape

TABLE = "(id INTEGER PRIMARY KEY, n INT, r REAL, s TEXT, c TEXT COLLATE NOCASE, done BOOLEAN, b BLOB, u)"
ROWS = [[1, 1, 1.5, "apple", "apple", 1, {"base64": "AP8="}, 5], [2, 10, -2, "Apple", "Apple", 0, None, "5"],
        [3, None, None, None, None, None, None, None], [4, "many", 0, "5%_*[é", "b", "true", None, "x"]]
LOOSE = [None, 0, 1, 5, -1, 1.0, 1.5, 2**53 + 1, "", "5", " 5", "1.0", "a", "A", "a ", "ab", "é", "true",
         {"base64": "YQ=="}]
CONSTANTS = ["0", "1", "5", "-1", "1.0", "1.5", "9007199254740992.0", "''", "'5'", "'1.0'", "'a'", "'A'", "'é'", "true"]
PATTERNS = ["'a%'", "'A_'", "'_'", "'%5'", "'1.%'", "'%'"]


@pytest.fixture(scope="module")
def db(tmp_path_factory):
    server = Server(tmp_path_factory.mktemp("where")).start()
    server.must_write(f"CREATE TABLE t {TABLE}")
    assert server.put("/v1/history", {"all_tables": True}).status_code == 200
    yield server
    assert server.stop() == 0, server.log()


def replace(rows):
    return [("REPLACE INTO t VALUES (?, ?, ?, ?, ?, ?, ?, ?)", row) for row in rows]


@pytest.mark.parametrize(("where", "values", "ids"), [
    ("n = $1 OR \"n\" = $2", ["1", "10"], [1, 2]),
    ("n != 1", [], [2, 4]),
    ("NOT (n < 5)", [], [2, 4]),
    ("5 >= n", [], [1]),
    ("r BETWEEN -2 AND 0 AND id NOT IN (4, 5)", [], [2]),
    ("s IS NULL OR n = 1 AND r = 0", [], [3]),
    ("s = 'apple'", [], [1]),
    ("c = 'APPLE'", [], [1, 2]),
    ("s LIKE 'a%'", [], [1]),
    ("s ILIKE $1", ["a%"], [1, 2]),
    ("s NOT LIKE '_pple'", [], [4]),
    (r"s LIKE '5\%\_*[_'", [], [4]),
    ("done", [], [1, 4]),
    ("NOT done", [], [2]),
    ("done = $1", ["false"], [2]),
    (r"b = '\x00ff'", [], [1]),
    ("u = 5", [], [1]),
    ("u = $1", ["5"], [2]),
    ("true", [], [1, 2, 3, 4]),
    ("false OR s = 'it''s'", [], []),
])
def test_conditions_select_these_rows(db, where, values, ids):
    parameters = {f"params[{number}]": value for number, value in enumerate(values, 1)} | {"columns": "id"}
    db.must_write({"sql": "DELETE FROM t", "allow_no_rows": True})
    early = Shape(db, "t", where=where, **parameters).synced()
    db.must_write(*replace(ROWS))
    assert early.synced().ids() == Shape(db, "t", where=where, **parameters).synced().ids() == ids


def random_condition(draw, depth=0):
    if depth < 2 and draw.random() < 0.4:
        return draw.choice(["({} AND {})", "({} OR {})", "NOT ({} OR {})"]).format(
            random_condition(draw, depth + 1), random_condition(draw, depth + 1))
    constant, other = draw.sample(CONSTANTS, 2)
    return draw.choice(["n", "r", "s", "c", "done", "b", "u"]) + draw.choice([
        *(f" {operator} {constant}" for operator in ("=", "<>", "<", "<=", ">", ">=")), f" IN ({constant}, {other})",
        f" NOT IN ({constant})", " IS NULL", f" LIKE {draw.choice(PATTERNS)}", f" NOT ILIKE {draw.choice(PATTERNS)}"])


def test_rows_enter_and_leave_random_conditions_as_sqlite_says(db):
    draw = random.Random(1)
    db.must_write(*replace([key, *draw.choices(LOOSE, k=7)] for key in range(30)))
    shapes = [Shape(db, "t", where=random_condition(draw), columns="id").synced() for _ in range(80)]
    db.must_write(*(("UPDATE t SET (n, r, s, c, done, b, u) = (?, ?, ?, ?, ?, ?, ?) WHERE id = ?",
                     [*draw.choices(LOOSE, k=7), key]) for key in range(30)))
    for shape in shapes:
        where = shape.parameters["where"]
        assert shape.synced().ids() == Shape(db, "t", where=where, columns="id").synced().ids(), where


@pytest.mark.parametrize(("where", "cause"), [
    ("", "ends"),
    ("n", "a comparison"),
    ("n = r", "a constant"),
    ("n + 1 = 2", "has +"),
    ("n = 1; DROP TABLE t", "has ;"),
    ("n = '1'::int", "has :"),
    ("n = NULL", "IS NULL"),
    ("n = $1", "$1"),
    ("s = 'open", "a constant"),
    ("s LIKE 'a\\'", "escape"),
    ("lower(s) = 'a'", "functions"),
    ("nothing = 1", "nothing"),
    ("id IN (SELECT 1)", "has SELECT"),
])
def test_the_rest_is_refused_with_its_cause(db, where, cause):
    assert cause in assert_problem(Shape(db, "t", where=where).get(), 400, "malformed_request")["detail"]


def test_size_is_limited(db):
    for where in ("(" * 1000 + "n = 1", "NOT " * 1000 + "n = 1", " OR ".join(["n=1"] * 201)):
        assert_problem(Shape(db, "t", where=where).get(), 413, "limit_exceeded")
    for where in ("NOT " * 32 + "n = 1", "n=1 OR n=2 AND (" * 32 + "n=1" + ")" * 32, " OR ".join(["n=1"] * 200)):
        Shape(db, "t", where=where, columns="id").sync()
