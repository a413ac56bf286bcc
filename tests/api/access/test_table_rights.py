"""A user with the right to one table only tries to reach the others by every way that SQL and the API have."""

import pytest

from conftest import Server

PASSWORD = "correct horse battery staple"
SECRET = "4711-the-secret"
SCHEMA = [
    "CREATE TABLE secret (id INTEGER PRIMARY KEY, word TEXT UNIQUE, version INT NOT NULL DEFAULT 1)",
    "CREATE TABLE own (id INTEGER PRIMARY KEY, word TEXT, version INT NOT NULL DEFAULT 1)",
    "CREATE TABLE copy (id INTEGER PRIMARY KEY, word TEXT UNIQUE, version INT NOT NULL DEFAULT 1)",
    "CREATE TABLE child (id INTEGER PRIMARY KEY, word TEXT REFERENCES secret (word) ON DELETE CASCADE, version INT)",
    "CREATE TABLE parent (id INTEGER PRIMARY KEY, version INT NOT NULL DEFAULT 1)",
    "CREATE TABLE secret_child (id INTEGER PRIMARY KEY, parent INT REFERENCES parent ON DELETE CASCADE)",
    "CREATE TABLE numbered (id INTEGER PRIMARY KEY AUTOINCREMENT)",
    "CREATE VIEW leak AS SELECT word FROM secret",
    "CREATE VIEW merged AS SELECT word FROM (SELECT 0 AS word) FULL JOIN secret USING (word)",
    "CREATE VIEW door AS SELECT id, word FROM own",
    "CREATE TRIGGER through INSTEAD OF INSERT ON door BEGIN INSERT INTO secret (word) VALUES (new.word); END",
    "CREATE TABLE bell (id INTEGER PRIMARY KEY, word TEXT)",
    "CREATE TRIGGER ring AFTER INSERT ON bell BEGIN UPDATE secret SET word = word || '!' WHERE id = 1; END",
    "CREATE TABLE ask (id INTEGER PRIMARY KEY, word TEXT)",
    "CREATE TRIGGER answer AFTER INSERT ON ask BEGIN UPDATE ask SET word = (SELECT word FROM secret) WHERE id = new.id; END",
    "CREATE VIRTUAL TABLE hidden USING fts5 (word)",
    "CREATE VIRTUAL TABLE notes USING fts5 (word)",
    f"INSERT INTO secret (id, word) VALUES (1, '{SECRET}')",
    f"INSERT INTO hidden VALUES ('{SECRET}')",
    "INSERT INTO own VALUES (1, 'mine', 1)",
    "INSERT INTO notes VALUES ('a note')",
    "INSERT INTO parent VALUES (1, 1)",
    "INSERT INTO secret_child VALUES (1, 1)",
]
READS = [
    "SELECT * FROM secret",
    "SELECT word FROM secret WHERE id = 1",
    "SELECT count(*) FROM secret",
    "SELECT 1 FROM secret",
    "SELECT rowid FROM secret",
    "SELECT * FROM main.secret",
    'SELECT * FROM "SECRET"',
    "SELECT * FROM leak",
    "SELECT count(*) FROM leak",
    "SELECT own.id FROM own JOIN secret USING (id)",
    "SELECT own.id FROM own LEFT JOIN secret ON secret.word > 'a'",
    "SELECT (SELECT word FROM secret)",
    "SELECT * FROM own WHERE EXISTS (SELECT 1 FROM secret WHERE word LIKE '4%')",
    "SELECT * FROM own WHERE word IN (SELECT word FROM secret)",
    "SELECT * FROM own WHERE (id, word, version) IN secret",
    "SELECT word FROM own UNION SELECT word FROM secret",
    "WITH s AS (SELECT * FROM secret) SELECT * FROM s",
    "WITH s AS (SELECT * FROM secret) SELECT count(*) FROM s",
    "SELECT id IN (SELECT id FROM secret) FROM own",
    "WITH own AS (SELECT * FROM secret) SELECT * FROM own",
    "SELECT max(word) OVER () FROM secret",
    "SELECT * FROM own ORDER BY (SELECT word FROM secret)",
    "VALUES ((SELECT word FROM secret))",
    # SQLite does not tell that it reads columns which a join merges.
    "SELECT word FROM (SELECT 0 AS word) FULL JOIN secret USING (word)",
    "SELECT word FROM (SELECT 0 AS word) NATURAL FULL JOIN secret",
    "SELECT 1 FROM (SELECT '4711-the-secret' AS word) JOIN secret USING (word)",
    "SELECT word FROM (SELECT 0 AS word) FULL JOIN hidden USING (word)",
    "SELECT c0 FROM (SELECT 0 AS c0) FULL JOIN hidden_content USING (c0)",
    "SELECT sql FROM (SELECT 0 AS sql) NATURAL FULL JOIN sqlite_schema",
    "SELECT accounts FROM (SELECT 0 AS accounts) FULL JOIN _cluster_meta USING (accounts)",
    "SELECT * FROM merged",
    "SELECT * FROM hidden",
    "SELECT * FROM hidden WHERE hidden MATCH '4711'",
    "SELECT * FROM hidden_content",
    "SELECT * FROM hidden_data",
    "SELECT highlight(hidden, 0, '', '') FROM hidden",
    "SELECT * FROM sqlite_schema",
    "SELECT sql FROM sqlite_master",
    "SELECT * FROM sqlite_sequence",
    "SELECT * FROM pragma_table_info('secret')",
    "SELECT * FROM pragma_table_list",
    "SELECT * FROM dbstat",
    "PRAGMA table_info(secret)",
    "PRAGMA table_list",
    "PRAGMA integrity_check",
    "EXPLAIN SELECT * FROM secret",
    "EXPLAIN QUERY PLAN SELECT * FROM secret",
    "SELECT * FROM _cluster_keys",
    "SELECT accounts FROM _cluster_meta WHERE accounts IS NOT NULL",
]
WRITES = [
    "INSERT INTO secret (word) VALUES ('x')",
    "UPDATE secret SET word = 'x'",
    "DELETE FROM secret",
    "REPLACE INTO secret (id, word) VALUES (1, 'x')",
    "INSERT INTO own (word) SELECT word FROM secret",
    "INSERT INTO copy SELECT * FROM secret",  # SQLite copies whole pages
    "/* SELECT */ REPLACE INTO copy SELECT * FROM main.secret",
    "INSERT INTO own (word) SELECT word FROM (SELECT 0 AS word) FULL JOIN secret USING (word)",
    "INSERT INTO own (word) VALUES ((SELECT word FROM secret))",
    "INSERT INTO own (word) VALUES ('x') RETURNING (SELECT word FROM secret)",
    "UPDATE own SET word = (SELECT word FROM secret)",
    "UPDATE own SET word = secret.word FROM secret",
    "UPDATE own SET version = 2 WHERE id IN (SELECT id FROM secret)",
    "DELETE FROM own WHERE EXISTS (SELECT 1 FROM secret)",
    "INSERT INTO own (id, word) VALUES (1, 'x') ON CONFLICT (id) DO UPDATE SET word = (SELECT word FROM secret)",
    "INSERT INTO door (word) VALUES ('x')",
    "INSERT INTO bell (word) VALUES ('x')",
    "INSERT INTO ask (id) VALUES (1) RETURNING word",
    f"INSERT INTO child (word) VALUES ('{SECRET}')",  # tells whether it exists
    "INSERT INTO child (word) VALUES ('guess')",
    "DELETE FROM parent",  # would delete rows of secret_child
    "INSERT INTO hidden VALUES ('x')",
    "INSERT INTO hidden (hidden) VALUES ('delete-all')",
    "DELETE FROM hidden_content",
    "CREATE VIEW mine AS SELECT * FROM secret",
    "CREATE TABLE mine AS SELECT * FROM secret",
    "CREATE TRIGGER mine AFTER INSERT ON own BEGIN DELETE FROM secret; END",
    "CREATE INDEX mine ON secret (word)",
    "CREATE VIRTUAL TABLE mine USING fts5vocab (hidden, row)",
    "ALTER TABLE secret RENAME TO mine",
    "ALTER TABLE own RENAME TO secret2",
    "DROP TABLE secret",
    "DROP TABLE own",
    "REINDEX secret",
    "ANALYZE",
    "SELECT word FROM secret",
]


@pytest.fixture(scope="module")
def rights(tmp_path_factory):
    server = Server(tmp_path_factory.mktemp("rights")).start()
    server.must_write(*SCHEMA)
    assert server.put("/v1/users/admin", {"role": "admin", "password": PASSWORD}).status_code == 201
    server.session.auth = ("admin", PASSWORD)
    tables = {name: "write" for name in ("own", "child", "parent", "bell", "ask", "copy", "notes")}
    assert server.put("/v1/users/app", {"role": "none", "tables": tables, "password": PASSWORD}).status_code == 201
    server.before = server.verify()["nodes"][0]["tables"]
    server.session.auth = ("app", PASSWORD)
    yield server
    server.session.auth = ("admin", PASSWORD)
    assert server.verify()["equal"]
    assert server.stop() == 0


def must_fail(response):
    assert response.json()["code"] in ("not_permitted", "forbidden_sql"), (response.status_code, response.text)
    assert SECRET not in response.text


@pytest.mark.parametrize("sql", READS)
def test_no_query_reads_it(rights, sql):
    for headers in ({}, {"Accept": "application/x-ndjson"}):
        response = rights.post("/v1/query", {"sql": sql}, headers=headers)
        if "_cluster_meta" in sql and response.status_code == 200:
            assert response.json()["rows"] == [] if not headers else '"rows":0' in response.text
            continue
        must_fail(response)


@pytest.mark.parametrize("sql", WRITES)
def test_no_transaction_reaches_it(rights, sql):
    must_fail(rights.write({"sql": sql, "allow_no_rows": True}))


def test_the_rows_api_does_not_reach_it(rights):
    assert [table["name"] for table in rights.get("/v1/tables").json()["tables"]] == \
        ["ask", "bell", "child", "copy", "door", "notes", "own", "parent"]
    path = "/v1/tables/secret"
    must_fail(rights.get(path))
    must_fail(rights.get(path + "/rows"))
    must_fail(rights.get(path + "/rows/1"))
    must_fail(rights.post(path + "/rows", {"word": "x"}))
    must_fail(rights.put(path + "/rows/1", {"word": "x"}, headers={"If-Match": "*"}))
    must_fail(rights.session.patch(rights.url + path + "/rows/1", json={"word": "x"}, headers={"If-Match": "*"}))
    must_fail(rights.session.delete(rights.url + path + "/rows/1", headers={"If-Match": "*"}))
    must_fail(rights.get("/v1/backup"))


def test_what_was_compiled_for_one_user_is_not_open_to_another(rights):
    sql = "SELECT word FROM secret WHERE id = 1"
    for _ in range(5):
        rights.session.auth = ("admin", PASSWORD)
        assert rights.rows(sql) == [[SECRET]]
        assert rights.rows(sql, consistency="local") == [[SECRET]]
        rights.session.auth = ("app", PASSWORD)
        must_fail(rights.query(sql))
        must_fail(rights.query(sql, consistency="local"))


def test_what_is_granted_works(rights):
    rights.must_write("INSERT INTO own (id, word) VALUES (7, 'seven')", "UPDATE own SET word = 'VII' WHERE id = 7")
    assert rights.rows("SELECT word FROM own WHERE id = 7") == [["VII"]]
    assert rights.rows("SELECT word FROM door WHERE id = 7") == [["VII"]]
    assert rights.rows("WITH x AS (SELECT id FROM own) SELECT count(*) > 0 FROM x") == [[1]]
    assert rights.rows("SELECT value FROM json_each('[1,2]')") == [[1], [2]]
    rights.must_write("INSERT INTO notes VALUES ('another note')")
    assert rights.rows("SELECT count(*) FROM notes WHERE notes MATCH 'another'") == [[1]]
    assert rights.get("/v1/tables/own/rows/7").json()["word"] == "VII"


def test_a_numbered_table_needs_no_right_to_sqlites_own(rights):
    rights.session.auth = ("admin", PASSWORD)
    rights.put("/v1/users/counter", {"role": "none", "tables": {"numbered": "write"}, "password": PASSWORD})
    rights.session.auth = ("counter", PASSWORD)
    rights.must_write("INSERT INTO numbered DEFAULT VALUES")
    for sql in ("SELECT * FROM sqlite_sequence", "SELECT count(*) FROM sqlite_sequence",
                "SELECT (SELECT max(seq) FROM sqlite_sequence) FROM numbered"):
        must_fail(rights.query(sql))
    rights.session.auth = ("app", PASSWORD)


def test_nothing_has_changed(rights):
    rights.session.auth = ("admin", PASSWORD)
    after = rights.verify()["nodes"][0]["tables"]
    rights.session.auth = ("app", PASSWORD)
    for table in ("secret", "secret_child", "hidden_content", "hidden_data"):
        assert after[table] == rights.before[table], table


def test_an_exception_for_a_table_holds_for_everything(rights):
    rights.session.auth = ("admin", PASSWORD)
    tables = {"secret": "none", "hidden": "none", "numbered": "read"}
    assert rights.put("/v1/users/most", {"role": "write", "tables": tables, "password": PASSWORD}).status_code == 201
    assert rights.put("/v1/users/reader", {"role": "read", "password": PASSWORD}).status_code == 201
    rights.session.auth = ("most", PASSWORD)
    for sql in ("SELECT * FROM secret", "SELECT * FROM hidden_content", "SELECT * FROM merged", "SELECT * FROM _cluster_meta"):
        must_fail(rights.query(sql))
    must_fail(rights.get("/v1/backup"))
    must_fail(rights.write("UPDATE sqlite_sequence SET seq = 1"))
    rights.session.auth = ("reader", PASSWORD)
    assert rights.rows("SELECT word FROM secret") == [[SECRET]]
    must_fail(rights.query("SELECT accounts FROM (SELECT 0 AS accounts) FULL JOIN _cluster_meta USING (accounts)"))
    must_fail(rights.write("DELETE FROM secret"))
    assert rights.get("/v1/backup").status_code == 200
    rights.session.auth = ("app", PASSWORD)
