"""Schema tools rebuild a table under a temporary name of their own, and the rows that refer to it stay."""

import pytest
from conftest import assert_problem
from test_libsql import Stream

SCHEMA = [
    "CREATE TABLE post (id INTEGER PRIMARY KEY AUTOINCREMENT, title TEXT, views TEXT)",
    "CREATE TABLE tag (post REFERENCES post ON DELETE CASCADE)",
    "CREATE TABLE pin (post REFERENCES post (id) ON DELETE SET NULL)",
    "CREATE TABLE link (post REFERENCES post)",
    "INSERT INTO post VALUES (1, 'a', '07'), (2, NULL, '8')",
    "INSERT INTO tag VALUES (1)", "INSERT INTO pin VALUES (2)", "INSERT INTO link VALUES (2)",
]
CHILDREN = "SELECT * FROM tag UNION ALL SELECT * FROM pin UNION ALL SELECT * FROM link"
# The name of the copy, its columns after the key, and those that are copied.
COPIES = {
    "another type": ("_knex_temp_alter512", ", title TEXT, views INTEGER", "id, title, views"),
    "fewer columns": ("post__temp", "", "id"),
    "more columns": ("post__temp_alter", ", more, views, title", "id, title, views"),
    "other columns": ("post__tmp__", ", title, more", "id, title"),
    "any name": ('"Ne w"', ", TITLE, views", "id, title, views"),
}
OFF, ON = "PRAGMA foreign_keys = OFF", "PRAGMA foreign_keys = ON"
# What comes before and after the steps.
FRAMES = {
    "single steps": ([], []),
    "a transaction": (["BEGIN"], ["COMMIT"]),
    "a savepoint": (["BEGIN", "SAVEPOINT s"], ["RELEASE s", "COMMIT"]),
    "off": ([OFF], [ON]),
    "off before BEGIN": ([OFF, "BEGIN"], ["COMMIT", ON]),
    "off after BEGIN": (["BEGIN", OFF], [ON, "COMMIT"]),
}


@pytest.fixture
def blog(server):
    tables = server.rows("SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'")
    server.must_write(*(f'DROP TABLE "{name}"' for [name] in tables), *SCHEMA, foreign_keys="check_at_end")
    return server


def steps_of(copy, columns, copied):
    return [f"CREATE TABLE {copy} (id INTEGER PRIMARY KEY AUTOINCREMENT{columns})",
            f"INSERT INTO {copy} ({copied}) SELECT {copied} FROM post", "DROP TABLE post",
            f"ALTER TABLE {copy} RENAME TO post"]


@pytest.mark.parametrize("frame", FRAMES)
@pytest.mark.parametrize("copy", COPIES)
def test_the_children_stay(blog, copy, frame):
    stream = Stream(blog)
    before, after = FRAMES[frame]
    for sql in (*before, *steps_of(*COPIES[copy]), *after):
        assert stream.run(sql) == [], sql
    assert blog.rows(CHILDREN) == [[1], [2], [2]]
    assert blog.rows("SELECT id FROM post") == [[1], [2]]
    assert stream.run("DELETE FROM link") == stream.run("DELETE FROM post") == []
    assert blog.rows(CHILDREN) == [[None]], "the foreign keys act again"


def test_a_transaction_must_rename_its_copy(blog):
    stream = Stream(blog)
    for sql in ("BEGIN", *steps_of(*COPIES["any name"])[:-1]):
        assert stream.run(sql) == [], sql
    assert stream.run("COMMIT") == "SQLITE_CONSTRAINT"
    assert stream.run("ROLLBACK") == []
    assert blog.rows("SELECT count(*) FROM post") == [[2]]


@pytest.mark.parametrize("other", [
    ["CREATE TABLE other (id INTEGER PRIMARY KEY, title)", "INSERT INTO other VALUES (1, 'x'), (2, NULL)"],
    ["CREATE TABLE other (id INTEGER PRIMARY KEY, price)", "INSERT INTO other VALUES (1, 5), (2, 6)"],
    ["CREATE TABLE other (id INTEGER PRIMARY KEY, title)", "INSERT INTO other VALUES (1, 'a')"],
    ["CREATE TABLE other (id INTEGER PRIMARY KEY REFERENCES post)", "INSERT INTO other VALUES (1), (2)"],
    ["CREATE TABLE other AS SELECT * FROM post"],
], ids=["other values", "only the same ids", "fewer rows", "a child", "no key"])
def test_a_similar_table_is_no_copy(blog, other):
    blog.must_write(*other)
    assert_problem(blog.write("DROP TABLE post"), 422, "constraint_failed")
    stream = Stream(blog)
    assert [stream.run(sql) for sql in ("BEGIN", "DROP TABLE post", "ROLLBACK")] == [[], "SQLITE_CONSTRAINT", []]
    assert blog.rows(CHILDREN) == [[1], [2], [2]]
