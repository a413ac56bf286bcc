"""The SQL with which schema tools list, alter and rebuild tables."""

import contextlib
import sqlite3

import pytest
from conftest import assert_problem
from test_libsql import Stream

LISTINGS = [
    "SELECT * FROM sqlite_master",
    "SELECT rowid > 0, name FROM SQLITE_SCHEMA ORDER BY rowid",
    "SELECT count(*) FROM main.sqlite_master",
    'SELECT name FROM"main" . /* the */ "sqlite_schema"WHERE type = \'table\'',
    "SELECT m.name FROM [sqlite_master] m",
    "SELECT m.name FROM `sqlite_master` AS m NOT INDEXED",
    "SELECT name FROM 'sqlite_master' 'm'",
    "SELECT sqlite_master.name, main.sqlite_master.type FROM sqlite_master",
    "SELECT m.name, c.name FROM sqlite_master m JOIN pragma_table_info(m.name) c ORDER BY 1, 2",
    "SELECT name FROM (SELECT 1, 2), sqlite_master",
    "SELECT a.name FROM (sqlite_master a LEFT JOIN sqlite_schema USING (name)), (SELECT 1)",
    "SELECT name FROM (SELECT 'x' AS name WHERE 0) NATURAL FULL JOIN sqlite_schema",
    "SELECT (SELECT count(*) FROM Sqlite_Master), EXISTS (SELECT 1 FROM main.[sqlite_schema] s)",
    "WITH t AS (SELECT name FROM sqlite_master) SELECT * FROM t UNION SELECT name FROM sqlite_temp_master",
    "WITH sqlite_master AS (SELECT 7 AS name UNION SELECT name FROM main.sqlite_master) SELECT * FROM sqlite_master",
    "SELECT 'FROM sqlite_master', 1 AS sqlite_master, 1 IS DISTINCT FROM 'sqlite_master', 'sqlite_master'",
    "SELECT name, 'sqlite_schema' FROM sqlite_schema ORDER BY name, 'sqlite_schema'",
    "SELECT * FROM pragma_table_list WHERE schema = 'main' ORDER BY name",
    "SELECT * FROM main.pragma_table_list() WHERE schema = 'main' ORDER BY name",
    "SELECT l.name, l.ncol FROM sqlite_master m, pragma_table_list(m.name) l ORDER BY 1",
    "PRAGMA main.table_list",
    "PRAGMA table_list(item)",
    "PRAGMA table_list(_cluster_meta)",
]
OBJECTS = [
    "CREATE TABLE item (id INTEGER PRIMARY KEY, _cluster_id UNIQUE)",
    "CREATE VIEW names AS SELECT name FROM sqlite_master",
]


def without_pages(columns, rows):
    kept = [i for i, name in enumerate(columns) if name != "rootpage"]
    return columns, sorted(([row[i] for i in kept] for row in rows), key=repr)


@pytest.mark.parametrize("objects", [[], OBJECTS], ids=["empty", "filled"])
def test_tables_are_listed_as_in_plain_sqlite(make_server, objects):
    server = make_server()
    with contextlib.closing(sqlite3.connect(":memory:")) as plain:
        for definition in objects:
            server.must_write(definition)
            plain.execute(definition)
        for sql in LISTINGS:
            rows = plain.execute(sql)
            expected = without_pages([column[0] for column in rows.description], rows)
            for result in (server.query(sql).json(), server.must_write(sql)["results"][0]):
                assert without_pages(result["columns"], result["rows"]) == expected, sql
            streamed = server.post("/v1/query", {"sql": sql}, headers={"Accept": "application/x-ndjson"})
            assert streamed.status_code == 200 and "_cluster_meta" not in streamed.text, sql
    assert server.rows("SELECT count(*) FROM _cluster_meta") == [[1]]


def test_writes_see_the_same_list(make_server):
    server = make_server()
    server.must_write("CREATE TABLE seen AS SELECT name FROM sqlite_master")
    server.must_write("CREATE TABLE later (a)", "INSERT INTO seen SELECT name FROM sqlite_schema")
    assert server.rows("SELECT name FROM seen") == [["seen"], ["later"]]
    server.must_write("CREATE VIEW listed AS SELECT name FROM pragma_table_list WHERE name NOT LIKE 'sqlite%'")
    assert server.rows("SELECT name FROM listed ORDER BY name") == [["later"], ["listed"], ["seen"]]
    assert_problem(server.write("DELETE FROM sqlite_master"), 422, "forbidden_sql")


def test_statistics_are_listed_once_there_are_any(make_server):
    server = make_server()
    server.must_write("ANALYZE")
    assert server.rows("SELECT name FROM sqlite_master") == []
    assert [row[1] for row in server.rows("PRAGMA main.table_list")] == ["sqlite_schema"]
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)", "ANALYZE")
    assert server.rows("SELECT name FROM sqlite_master ORDER BY name") == [["sqlite_stat1"], ["t"]]


# --- ALTER COLUMN ---

PERSON = """CREATE TABLE person (
  id INTEGER PRIMARY KEY AUTOINCREMENT, -- first, (and
  "full, name" TEXT DEFAULT ('a,' || 'b)') /* , */,
  age DECIMAL(3, 0) CHECK (person.age IN (1, 2, 30)),
  mail TEXT UNIQUE, twice AS (age * 2),
  CHECK (id > 0))"""


def definition_of(server, table):
    return server.rows("SELECT sql FROM sqlite_schema WHERE name = ?", [table])[0][0]


def assert_sound(server):
    assert server.rows("PRAGMA integrity_check") == [["ok"]]
    assert server.verify()["equal"]


@pytest.fixture
def person(server):
    server.must_write("DROP TABLE IF EXISTS person", PERSON, "INSERT INTO person VALUES (1, NULL, 30, 'a')")
    yield
    server.must_write("DROP TABLE person")


def test_a_column_gets_a_new_definition(server, person):
    server.must_write("UPDATE person SET \"full, name\" = 'Ann'",
                      "ALTER TABLE main.`Person` ALTER COLUMN [full, name] "
                      "TO \"full, name\" text NOT NULL DEFAULT 'x' -- c",
                      "INSERT INTO person (age) VALUES (1)",
                      "alter table person alter column AGE to age INT CHECK (person.age < 50);")
    assert definition_of(server, "person") == PERSON.replace(
        "TEXT DEFAULT ('a,' || 'b)')", "text NOT NULL DEFAULT 'x'").replace(
        "DECIMAL(3, 0) CHECK (person.age IN (1, 2, 30))", "INT CHECK (person.age < 50)")
    server.must_write("INSERT INTO person (age) VALUES (49)")
    assert_problem(server.write("INSERT INTO person (age) VALUES (50)"), 422, "constraint_failed")
    assert_problem(server.write('INSERT INTO person ("full, name") VALUES (NULL)'), 422, "constraint_failed")
    assert server.rows('SELECT "full, name", twice FROM person') == [["Ann", 60], ["x", 2], ["x", 98]]
    assert server.verify()["equal"]


def test_a_reference_is_added_and_removed(server, person, make_table):
    make_table("CREATE TABLE {} (owner INT)", "pet")
    server.must_write("ALTER TABLE pet ALTER COLUMN owner TO owner INT REFERENCES person")
    assert_problem(server.write("INSERT INTO pet VALUES (7)"), 422, "constraint_failed")
    server.must_write("ALTER TABLE pet ALTER COLUMN owner TO owner INT", "INSERT INTO pet VALUES (7)")


@pytest.mark.parametrize("change", [
    "age TO", "age TO years INT", "absent TO absent INT", "rowid TO rowid INT", "age TO age INT, more INT",
    "age TO age INT) --", "age TO age INT CHECK (age > 0", "age TO age TEXT DEFAULT 'open", "age TO age INT NOT",
    "age TO age INT CHECK (absent > 0)", "age TO age INT CHECK (age > ?)", "age TO age INT DEFAULT (id)",
    "age TO age INT COLLATE absent", "age TO age INT CHECK (absent(age))", "age TO age INT; DELETE FROM person",
    "age TO age INT UNIQUE", "age TO age INT PRIMARY KEY", "age TO age AS (1)", "mail TO mail TEXT",
    "twice TO twice INT", "id TO id INTEGER", "id TO id INTEGER PRIMARY KEY", "id TO id INT PRIMARY KEY",
    "age TO age INT REFERENCES _cluster_meta", "age TO age INT CHECK (load_extension(age))",
])
def test_a_bad_definition_changes_nothing(server, person, change):
    response = server.write("ALTER TABLE person ALTER COLUMN " + change)
    assert_problem(response, 422, "forbidden_sql" if "_cluster" in change or "load_" in change else "sql_error")
    assert definition_of(server, "person") == PERSON
    server.must_write("INSERT INTO person (age) VALUES (2)")
    assert server.rows("SELECT id, age FROM person") == [[1, 30], [2, 2]]


def test_only_columns_of_ordinary_tables_change(make_server):
    server = make_server()
    server.must_write("CREATE VIEW v AS SELECT 1 AS a", "CREATE VIRTUAL TABLE f USING fts5 (a)", "CREATE TABLE t (a)",
                      "CREATE TABLE w (a TEXT PRIMARY KEY) WITHOUT ROWID")
    before = server.rows("SELECT * FROM sqlite_schema")
    for table, column, code in [("v", "a", "sql_error"), ("f", "a", "sql_error"), ("f_content", "c0", "forbidden_sql"),
                                ("sqlite_master", "sql", "sql_error"), ("_cluster_meta", "role", "forbidden_sql")]:
        assert_problem(server.write(f"ALTER TABLE {table} ALTER COLUMN {column} TO {column} INT"), 422, code)
    for key in ("TEXT PRIMARY KEY COLLATE NOCASE", "TEXT PRIMARY KEY DESC", "INT PRIMARY KEY"):
        assert_problem(server.write("ALTER TABLE w ALTER COLUMN a TO a " + key), 422, "sql_error")
    alter = "ALTER TABLE t ALTER COLUMN a TO a INT"
    assert_problem(server.write("CREATE TEMP TABLE t (a)", alter, "DROP TABLE temp.t"), 422, "sql_error", statement=1)
    assert_problem(server.query(alter), 422, "forbidden_sql")
    admin, app = ("admin", "correct horse battery"), ("app", "staple of the horse")
    assert server.put("/v1/users/admin", {"role": "admin", "password": admin[1]}).status_code == 201
    server.session.auth = admin
    assert server.put("/v1/users/app",
                      {"role": "read", "tables": {"t": "write"}, "password": app[1]}).status_code == 201
    server.session.auth = app
    assert_problem(server.write(alter), 403, "not_permitted")
    assert server.rows("SELECT * FROM sqlite_schema") == before


def test_values_and_indexes_follow_a_new_type_and_collation(server, make_table):
    make_table("CREATE TABLE {} (a INT, b)", "typed")
    server.must_write("CREATE INDEX typed_a ON typed (a)",
                      "INSERT INTO typed VALUES (5, 1), (10, 1), ('B', 1), ('a', 1)",
                      "CREATE TRIGGER typed_t AFTER UPDATE OF a ON typed BEGIN SELECT RAISE(ABORT, 'fired'); END")
    server.must_write("ALTER TABLE typed ALTER COLUMN a TO a TEXT COLLATE NOCASE", "UPDATE typed SET b = 2")
    assert server.rows("SELECT a FROM typed INDEXED BY typed_a ORDER BY a") == [["10"], ["5"], ["a"], ["B"]]
    assert_problem(server.write("UPDATE typed SET a = 1"), 422, "constraint_failed")
    assert_sound(server)


def test_rows_older_than_the_column_keep_their_default(server, make_table):
    make_table("CREATE TABLE {} (id)", "aged")
    server.must_write("INSERT INTO aged VALUES (1)", "ALTER TABLE aged ADD COLUMN a DEFAULT 'old'",
                      "ALTER TABLE aged ADD COLUMN b", "CREATE INDEX aged_a ON aged (a, b)")
    server.must_write("ALTER TABLE aged ALTER COLUMN b TO b DEFAULT 2",
                      "ALTER TABLE aged ALTER COLUMN a TO a DEFAULT 'new'",
                      "INSERT INTO aged (id) VALUES (2)")
    assert server.rows("SELECT * FROM aged") == [[1, "old", None], [2, "new", 2]]
    assert_sound(server)


@pytest.mark.parametrize("new", ["INT", "TEXT COLLATE NOCASE", "BLOB"])
def test_values_that_do_not_fit_fail_the_statement_alone(server, make_table, new):
    make_table("CREATE TABLE {} (a TEXT CHECK (a <> 'no')) STRICT", "codes")
    server.must_write("CREATE UNIQUE INDEX codes_a ON codes (a)",
                      "INSERT INTO codes VALUES ('1'), ('01'), ('a'), ('A')")
    before = definition_of(server, "codes")
    stream = Stream(server)
    assert stream.run("BEGIN") == []
    assert stream.run("ALTER TABLE codes ALTER COLUMN a TO a " + new).startswith("SQLITE_CONSTRAINT")
    assert stream.run("INSERT INTO codes VALUES ('no')").startswith("SQLITE_CONSTRAINT")
    assert stream.run("INSERT INTO codes VALUES ('001')") == []
    assert stream.run("COMMIT") == []
    assert definition_of(server, "codes") == before
    assert server.rows("SELECT a FROM codes ORDER BY rowid") == [["1"], ["01"], ["a"], ["A"], ["001"]]
    assert_sound(server)


def test_a_change_is_undone_with_its_transaction(server, person):
    alter = "ALTER TABLE person ALTER COLUMN age TO age TEXT NOT NULL"
    assert_problem(server.write(alter, "INSERT INTO person (age) VALUES (NULL)"), 422, "constraint_failed", statement=1)
    server.must_write("SAVEPOINT s", alter, "ROLLBACK TO s", "INSERT INTO person (age) VALUES (NULL)")
    assert server.rows("SELECT age FROM person") == [[30], [None]]
    assert definition_of(server, "person") == PERSON


# --- A rebuild whose statements arrive one by one ---

CHILDREN = "SELECT * FROM tag UNION ALL SELECT * FROM pin UNION ALL SELECT * FROM link"
NEW_POST = "CREATE TABLE `__new_post` (id INTEGER PRIMARY KEY, parent REFERENCES post ON DELETE CASCADE, title)"


@pytest.fixture
def blog(make_server):
    server = make_server()
    server.must_write("CREATE TABLE post (id INTEGER PRIMARY KEY, parent REFERENCES post ON DELETE CASCADE)",
                      "CREATE TABLE tag (post REFERENCES post (id) ON DELETE CASCADE)",
                      "CREATE TABLE pin (post TEXT REFERENCES POST ON DELETE SET NULL)",
                      "CREATE TABLE link (post REFERENCES post)",
                      "INSERT INTO post VALUES (1, NULL), (2, 1), (3, 1)", "INSERT INTO tag VALUES (1), (NULL)",
                      "INSERT INTO pin VALUES (2)", "INSERT INTO link VALUES (3)")
    return server


@pytest.mark.parametrize(("copy", "shares_stream"), [("__new_post", False), ("new_post", False), ("new_post", True)])
def test_a_rebuild_in_single_steps_keeps_the_children(blog, copy, shares_stream):
    children = blog.rows(CHILDREN)
    stream = Stream(blog)
    for sql in ("PRAGMA foreign_keys=OFF;", NEW_POST, "INSERT INTO `__new_post` SELECT *, 'x' FROM `post`",
                "DROP TABLE `post`;", "ALTER TABLE `__new_post` RENAME TO `post`;", "PRAGMA foreign_keys=ON;"):
        assert (stream if shares_stream else Stream(blog)).run(sql.replace("__new_post", copy)) == [], sql
        assert blog.rows(CHILDREN) == children
    assert blog.rows("SELECT * FROM post") == [[1, None, "x"], [2, 1, "x"], [3, 1, "x"]]
    assert blog.rows("PRAGMA foreign_key_check") == []
    blog.must_write("DELETE FROM link", "DELETE FROM post WHERE id = 1")
    assert blog.rows(CHILDREN) == [[None], [None]]
    assert_sound(blog)


@pytest.mark.parametrize("copy", [
    [],
    [NEW_POST],
    [NEW_POST, "INSERT INTO __new_post (id) VALUES (1), (9), (3)"],
    [NEW_POST, "INSERT INTO __new_post (id) VALUES (1), (2), (9)"],
    ["CREATE TABLE __new_post AS SELECT id AS other FROM post"],
    ["CREATE VIEW __new_post AS SELECT * FROM post"],
], ids=["none", "empty", "without a pinned row", "without a linked row", "without the key", "view"])
def test_a_table_stays_unless_its_copy_has_the_rows(blog, copy):
    children = blog.rows(CHILDREN)
    for sql in copy:
        blog.must_write(sql)
    assert_problem(blog.write("DROP TABLE post"), 422, "constraint_failed")
    assert_problem(blog.write("PRAGMA foreign_keys = OFF", "DROP TABLE post"), 422, "constraint_failed")
    assert blog.rows(CHILDREN) == children
    assert blog.rows("SELECT count(*) FROM post") == [[3]]


def test_a_table_stays_if_it_has_grown_since_it_was_copied(blog):
    blog.must_write(NEW_POST, "INSERT INTO __new_post SELECT *, 'x' FROM post", "INSERT INTO post VALUES (4, NULL)")
    assert_problem(blog.write("DROP TABLE post"), 422, "constraint_failed")
    assert blog.rows("SELECT count(*) FROM post") == [[4]]


def test_a_longer_transaction_must_finish_its_rebuild(blog):
    blog.must_write(NEW_POST, "INSERT INTO __new_post SELECT *, 'x' FROM post")
    assert_problem(blog.write("DROP TABLE post", "DROP TABLE __new_post"), 422, "constraint_failed")
    assert_problem(blog.write("PRAGMA foreign_keys = OFF", "DROP TABLE post"), 422, "constraint_failed")
    assert blog.rows("SELECT count(*) FROM post") == [[3]]
