"""Dumps of the sqlite3 shell, scripts of any length, and databases with old faults."""

import concurrent.futures
import contextlib
import json
import pathlib
import random
import sqlite3
import subprocess

import pytest
from conftest import BINARY, POSTGRES, PostgresServer, assert_problem

INPUTS = pathlib.Path(__file__).parent / "dumps"
WAYS = pytest.mark.parametrize("options", [{}, {"progress": "true"}], ids=["whole", "in parts"])
SOURCE = """
CREATE TABLE note (id INTEGER PRIMARY KEY AUTOINCREMENT, body TEXT, size AS (length(body)));
CREATE TABLE "odd ""name" (a, b REAL, c TEXT, PRIMARY KEY (a)) WITHOUT ROWID;
CREATE TABLE tag (note_id REFERENCES note (id));
CREATE VIRTUAL TABLE words USING fts5(body, content=note, content_rowid=id);
CREATE VIRTUAL TABLE old_words USING fts4(body);
CREATE VIRTUAL TABLE place USING rtree(id, x0, x1);
CREATE TRIGGER noted AFTER INSERT ON note BEGIN INSERT INTO words (rowid, body) VALUES (new.id, new.body); END;
CREATE INDEX by_size ON note (size);
CREATE VIEW found AS SELECT rowid FROM words('fox');
INSERT INTO note (body) VALUES ('the quick fox'), ('it''s;' || char(10, 13) || '\\u0041 -- Zoë'), (NULL), ('gone');
INSERT INTO words (words, rowid, body) VALUES ('delete', 4, 'gone');
DELETE FROM note WHERE id = 4;
INSERT INTO "odd ""name" VALUES (-9223372036854775808, 0.1, 1), (x'00ff', -1e300, ''), (2.5, 1.0 / 3, x'');
INSERT INTO tag VALUES (1), (99);
INSERT INTO old_words VALUES ('lazy dog');
INSERT INTO place VALUES (1, 0, 10), (2, 20, 30);
ANALYZE;
"""
QUERIES = [
    "SELECT * FROM note",
    'SELECT hex(a), typeof(a), b, hex(c), typeof(c) FROM "odd ""name"',
    "SELECT * FROM tag",
    "SELECT * FROM found",
    "SELECT body FROM old_words WHERE body MATCH 'dog'",
    "SELECT id FROM place WHERE x0 < 5",
    "SELECT * FROM sqlite_sequence",
    "SELECT type, name FROM sqlite_master WHERE name NOT LIKE 'sqlite_stat%' ORDER BY name",
    "PRAGMA integrity_check",
]
HEAD = "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n"


def post(server, script, headers=None, **options):
    body = script.encode() if isinstance(script, str) else script
    headers = {"Content-Type": "application/sql", **(headers or {})}
    return server.session.post(server.url + "/v1/scripts", data=body, params=options, headers=headers, timeout=120)


def outcome(server, script, **options):
    """Returns the problem, or None."""
    if "progress" not in options:
        answer = post(server, script, **options)
        return None if answer.ok else answer.json()
    command = ["curl", "-s", "-H", "Content-Type: application/sql", "--data-binary", "@-"]
    url = server.url + "/v1/scripts?progress=true"
    lines = subprocess.run([*command, url], input=script.encode(), capture_output=True, check=False).stdout
    last = json.loads(lines.splitlines()[-1])
    if "detail" in last:
        return last
    assert "end" in last or "error" in last
    return last.get("error")


def tables(server):
    return [table["name"] for table in server.get("/v1/tables").json()["tables"]]


def make_source(path, script=SOURCE):
    with contextlib.closing(sqlite3.connect(path)) as source:
        source.executescript(script)
        return [[list(row) for row in source.execute(query)] for query in QUERIES]


def dump_of(path):
    return subprocess.run(["sqlite3", path, ".dump"], capture_output=True, check=True).stdout.decode()


def many_rows(count):
    rows = "".join(f"INSERT INTO item VALUES({i},'{'x' * 80}');\n" for i in range(count))
    return "CREATE TABLE item (id INTEGER PRIMARY KEY, body TEXT);\n" + rows


@WAYS
@pytest.mark.parametrize("writer", ["installed", "vacuumed", "3.53"])
def test_a_dump_gives_the_same_database(make_server, tmp_path, options, writer):
    wanted = make_source(tmp_path / "app.db", SOURCE + ("VACUUM;" if writer == "vacuumed" else ""))
    dump = (INPUTS / "3.53.sql").read_bytes().decode() if writer == "3.53" else dump_of(tmp_path / "app.db")
    server = make_server()
    assert outcome(server, dump, **options) is None
    assert [server.rows(query) for query in QUERIES] == wanted
    server.must_write("INSERT INTO note (body) VALUES ('another fox')")
    assert server.rows("SELECT * FROM found") == [[1], [5]] and server.verify()["equal"]

    # A node's own file dumps like any other.
    again = make_server(folder="again")
    assert outcome(again, dump_of(server.database("n1")), **options) is None
    assert again.rows("SELECT * FROM found") == [[1], [5]]


@WAYS
def test_a_bad_dump_leaves_nothing(make_server, tmp_path, options):
    make_source(tmp_path / "app.db")
    dump = dump_of(tmp_path / "app.db")
    entry = "INSERT INTO sqlite_schema(type,name,tbl_name,rootpage,sql)VALUES('table','{0}','{0}',0,'{1}');\nCOMMIT;"
    server = make_server()
    for script, words in [
        (dump.removesuffix("COMMIT;\n"), "without its COMMIT"),
        ("".join(line for line in dump.splitlines(True) if "INSERT INTO place_rowid" not in line), "place cannot be"),
        ("".join(line for line in dump.splitlines(True) if "words_config" not in line), "words cannot be"),
        (dump.replace("AFTER INSERT ON note", "AFTER INSERT ON words_idx"), "trigger noted is on words_idx"),
        (dump.replace("REFERENCES note (id)", "REFERENCES words_data"), "foreign key of tag is on words_data"),
        (HEAD + entry.format("a", "CREATE VIRTUAL TABLE a USING dbstat"), "Line 3: Virtual tables of the module"),
        (HEAD + entry.format("a", "CREATE VIRTUAL TABLE b USING fts5(c)"), "may not be modified"),
        (HEAD + entry.format("a", "CREATE TABLE a (b)"), "may not be modified"),
        (HEAD + entry.format("_cluster_a", "CREATE VIRTUAL TABLE _cluster_a USING fts5(c)"), "belong to the cluster"),
        (HEAD + "CREATE TABLE a (b);" + entry.format("a", "CREATE VIRTUAL TABLE a USING fts5(c)"), "already exists"),
        ("CREATE TABLE a (b); PRAGMA writable_schema=ON; DELETE FROM sqlite_schema", "may not be modified"),
    ]:
        assert words in outcome(server, script, **options)["detail"]
        assert tables(server) == []
    assert outcome(server, dump, **options) is None and server.verify()["equal"]


@pytest.mark.parametrize("form", ["piped", "utf-16", "read"])
def test_the_shell_loads_a_dump_whole(make_server, tmp_path, form):
    server = make_server()

    def shell(text):
        data = text.encode("utf-16") if form == "utf-16" else text.encode()
        (tmp_path / "dump.sql").write_bytes(data)
        data = b".read dump.sql\n" if form == "read" else data
        command = [BINARY, "sql", "--url", server.url, *(["--encoding", form] if form == "utf-16" else [])]
        return subprocess.run(command, input=data, cwd=tmp_path, capture_output=True, check=False, timeout=60)

    wanted = make_source(tmp_path / "app.db")
    dump = (INPUTS / "3.53.sql").read_bytes().decode()
    failed = shell(dump.replace("INSERT INTO tag VALUES(99)", "INSERT INTO tag VALUES(9, 9)"))
    assert failed.returncode == 1 and b"quorate: Line 14: table tag has 1 columns" in failed.stderr
    assert tables(server) == []
    loaded = shell(dump.replace("\n", "\r\n") if form == "utf-16" else dump)
    assert (loaded.returncode, loaded.stdout, loaded.stderr) == (0, b"", b"")
    assert [server.rows(query) for query in QUERIES] == wanted


@WAYS
def test_infinity_as_some_shells_dump_it(make_server, options):
    server = make_server()
    dump = HEAD + "CREATE TABLE t (Inf, b, c); INSERT INTO t(Inf,b,c) VALUES(Inf,-Inf,'Inf'); COMMIT;"
    assert outcome(server, dump, **options) is None
    assert server.rows("SELECT Inf = 1e999, b = -1e999, c FROM t") == [[1, 1, "Inf"]]


def test_joined_inserts_store_what_single_ones_do(make_server):
    rng = random.Random(47)
    literals = [
        *("NULL", "null", "0", "-0", "007", "-0.0", "1.", ".5", "1e5", "1E-7", "1e999", "-1e999", "0x10", "1_000"),
        *("9223372036854775807", "9223372036854775808", "-9223372036854775808", "- 1", "+1", "1+1", "TRUE", "4.9e-324"),
        *("''", "''''", "'a''b;'", "'1.0'", "'a'||'b'", "X''", "x'0aFF'", "/* c */ 1", "char(65)", "(2)"),
        *(r"unistr('\u000a\\n')", r"unistr('\u00e9')", r"unistr('\0041')", r"unistr('a\u0000b')"),
        *(repr(rng.uniform(-1, 1) * 10 ** rng.randint(-30, 30)) for _ in range(40)),
    ]
    rows = [",".join(rng.choices(literals, k=4)) for _ in range(2000)]
    script = "CREATE TABLE {0} (a, b TEXT, c NUMERIC, d REAL);\n" + "".join(
        f"INSERT INTO {{0}} VALUES({row});\n" for row in rows
    )
    server = make_server()
    assert outcome(server, script.format("one")) is None
    assert outcome(server, script.format("joined"), progress="true") is None
    exact = ", ".join(f"typeof({column}), hex({column}), quote({column})" for column in "abcd")
    assert server.rows(f"SELECT {exact} FROM joined") == server.rows(f"SELECT {exact} FROM one")


def test_a_long_script_is_all_or_nothing_and_happens_once(make_server):
    server = make_server("--max-body-bytes", "100000", "--statement-time-ms", "1000")
    script = many_rows(60_000)
    problem = assert_problem(post(server, script + "INSERT INTO item VALUES(7,'');\n"), 422, "constraint_failed")
    assert problem["detail"].startswith("Line 60002: UNIQUE")
    assert "Line 60002 is" in post(server, script.encode() + b"INSERT INTO item VALUES(-1,'Zo\xeb');").json()["detail"]
    assert "Line 60002" in outcome(server, script + "SELECT nothing", progress="true")["detail"]
    assert post(server, script, dry_run="true").json()["results"] == []
    assert tables(server) == []
    receipts = [post(server, script, {"Idempotency-Key": "load"}).json() for _ in range(2)]
    assert receipts[0]["index"] == receipts[1]["index"] and server.rows("SELECT count(*) FROM item") == [[60_000]]
    assert_problem(post(server, script + " ", {"Idempotency-Key": "load"}), 422, "idempotency_key_reused")


def test_others_wait_for_a_long_script(make_server):
    server = make_server("--max-body-bytes", "100000", "--turn-time-ms", "1", "--turn-silence-ms", "20000")
    server.must_write("CREATE TABLE other (a)")
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        load = pool.submit(outcome, server, many_rows(100_000), progress="true")
        while not load.done():
            server.must_write("INSERT INTO other VALUES (1)", timeout_ms=60_000)
            assert "item" not in tables(server) or server.rows("SELECT count(*) FROM item") == [[100_000]]
        assert load.result() is None


def test_a_long_script_on_postgresql(tmp_path):
    if POSTGRES is None:
        pytest.skip("QUORATE_TEST_POSTGRES names no server")
    server = PostgresServer(tmp_path, "--max-body-bytes", "10000").start()
    assert post(server, many_rows(500) + "SELECT nothing").json()["detail"].startswith("Line 502: ")
    assert post(server, many_rows(500)).ok and server.rows("SELECT count(*) FROM item") == [[500]]
    assert server.stop() == 0


def test_scripts_in_any_encoding(make_server):
    server = make_server()
    server.must_write("CREATE TABLE name (a)")
    script = "-- a name\nINSERT INTO name VALUES ('Zoë');\n"
    assert post(server, script.encode("utf-16"), {"Content-Type": "application/sql; charset=utf-16"}).ok
    assert post(server, script.replace("\n", "\r")).ok
    assert post(server, iter([script.encode()[:-5], script.encode()[-5:]])).json()["results"][0]["rows_affected"] == 1
    assert post(server, script.encode("cp1252"), {"Content-Type": "application/sql; charset=windows-1252"}).ok
    for data in (script.encode("cp1252"), script.encode("utf-16"), script.encode("utf-16-le"), script + "\0"):
        assert "charset=" in assert_problem(post(server, data), 400, "malformed_request")["detail"]
    assert server.rows("SELECT a FROM name") == [["Zoë"]] * 4


@pytest.mark.parametrize("encoding", ["UTF-16le", "UTF-16be"])
def test_a_database_in_utf16_is_restored(make_server, tmp_path, encoding):
    wanted = make_source(tmp_path / "plain.db")
    more = "PRAGMA user_version = 3; UPDATE tag SET rowid = rowid + 10;"
    make_source(tmp_path / "wide.db", f"PRAGMA encoding = '{encoding}';" + SOURCE + more)
    server = make_server()
    answer = server.post_raw("/v1/restore", (tmp_path / "wide.db").read_bytes(), "application/octet-stream")
    assert answer.ok, answer.text
    assert [server.rows(query) for query in QUERIES] == wanted
    assert server.rows("SELECT tag.rowid, user_version FROM tag, pragma_user_version") == [[11, 3], [12, 3]]


def test_only_new_orphans_count(make_server):
    server = make_server()
    old = "CREATE TABLE p (id INTEGER PRIMARY KEY); INSERT INTO p VALUES (1); CREATE TABLE c (p_id REFERENCES p);"
    assert post(server, HEAD + old + "INSERT INTO c VALUES (NULL), (1), (99); COMMIT;").ok
    rebuild = HEAD + "CREATE TABLE n (p_id INTEGER REFERENCES p); INSERT INTO n SELECT * FROM c WHERE p_id;"
    end = "DROP TABLE c; ALTER TABLE n RENAME TO c; COMMIT;"
    for orphan in ("INSERT INTO n VALUES (98);", "INSERT INTO n VALUES (99);", "UPDATE n SET p_id = min(p_id, 98);"):
        assert_problem(post(server, rebuild + orphan + end), 422, "constraint_failed")
    assert_problem(post(server, "PRAGMA foreign_keys = OFF; DELETE FROM p"), 422, "constraint_failed")
    assert post(server, rebuild + end).ok
    assert post(server, "PRAGMA foreign_keys = OFF; ALTER TABLE p RENAME TO parent").ok
    assert server.rows("SELECT * FROM c") == [[1], [99]]
