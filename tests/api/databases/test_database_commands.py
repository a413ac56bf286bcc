"""`quorate db`, --database and `quorate migrate --all`."""

import contextlib
import http.server
import json
import sqlite3
import threading
import urllib.parse

import pytest

from conftest import BINARY
from terminal import Terminal

from tests.harness import commands

ITEMS = "CREATE TABLE item (name TEXT); INSERT INTO item VALUES ('tea')"


def run(*arguments, status=0, given="", **variables):
    done = commands.quorate(*arguments, input=given, env=commands.environment(**variables), status=status)
    return done.stdout + done.stderr


@pytest.fixture
def quorate(server, tmp_path):
    """Runs a command on a cluster that has only main."""
    for database in server.get("/v1/databases").json()["databases"]:
        if database["name"] != "main":
            assert server.session.delete(f"{server.url}/v1/databases/{database['name']}").status_code == 204
    return lambda *arguments, **options: run(
        *arguments, **{"QUORATE_URL": server.url, "XDG_STATE_HOME": str(tmp_path), **options})


def rows(server, database, sql):
    return server.post(f"/db/{database}/v1/query", {"sql": sql}).json()["rows"]


def names(quorate):
    return [each["name"] for each in json.loads(quorate("db", "list", "--format", "json"))]


def create(quorate, name, sql=ITEMS):
    assert quorate("db", "create", name) == f"created {name}\n"
    quorate("sql", "--database", name, sql)


def test_a_size_limit_is_set_shown_and_removed(server, quorate):
    quorate("db", "create", "small", "--max-size", "64KiB")
    large = "CREATE TABLE t AS SELECT randomblob(200000)"
    quorate("sql", "--database", "small", large, status=1)
    assert "64.0 KiB" in quorate("db", "list")
    assert "no limit" in quorate("db", "limit", "small", "none")
    quorate("sql", "--database", "small", large)
    _, small = json.loads(quorate("db", "list", "--format", "json"))
    assert small == server.get("/v1/databases/small").json() and small["bytes"] > 200_000


@pytest.mark.parametrize("arguments", [
    ["create", ".."], ["create", "a/b"], ["create", "a-wal"], ["create", ""], ["create", "a", "--at", "7"],
    ["create", "a", "--from", ""], ["create", "a", "--file", ""], ["create", "a", "--from", "main", "--at", ""],
    ["create", "a", "--from", "main", "--file", "x.db"], ["create", "a", "--max-size", "much"], ["limit", "a", ""],
    ["create", "a", "--for-mount"], ["release"],
], ids=" ".join)
def test_a_wrong_command_line_creates_nothing(quorate, arguments):
    quorate("db", *arguments, status=2)
    assert names(quorate) == ["main"]


def test_taken_and_unknown_names_are_errors(quorate, tmp_path):
    create(quorate, "shop")
    assert "shop" in quorate("db", "create", "shop", status=1)
    for arguments in (["db", "create", "copy", "--from", "none"], ["db", "export", "none", tmp_path / "none.db"],
                      ["db", "delete", "none", "--yes"], ["db", "release", "none"],
                      ["sql", "--database", "none", "SELECT 1"]):
        assert "none" in quorate(*arguments, status=1)
    assert names(quorate) == ["main", "shop"] and not list(tmp_path.glob("none*"))


@pytest.mark.parametrize(("arguments", "words"), [
    ("create a --from none", "`quorate db list` lists"), ("limit none 1MiB", "`quorate db list` lists"),
    ("delete none --yes", "`quorate db list` lists"), ("create a --from main --at 1", "--at requires"),
    ("create a --from main --at yesterday", "--at must be"), ("create a --from main --max-size 1", "--max-size of 1."),
])
def test_errors_name_options_and_commands(quorate, arguments, words):
    said = quorate("db", *arguments.split(), status=1)
    assert words in said and not any(term in said for term in ("/v1/", '"at"', "max_bytes"))


def test_an_export_is_a_sqlite_file_and_replaces_nothing(server, quorate, tmp_path):
    create(quorate, "shop")
    file = tmp_path / "shop.db"
    quorate("db", "export", "shop", file)
    with contextlib.closing(sqlite3.connect(file)) as exported:
        assert exported.execute("SELECT name FROM sqlite_schema").fetchall() == [("item",)]
    before = file.read_bytes()
    assert "exists" in quorate("db", "export", "main", file, status=1)
    assert file.read_bytes() == before and list(tmp_path.iterdir()) == [file]
    quorate("db", "create", "copy", "--file", file, "--max-size", "1MiB")
    assert rows(server, "copy", "SELECT name FROM item") == [["tea"]]
    assert server.get("/v1/databases/copy").json()["max_bytes"] == 2**20


def test_a_database_that_was_never_used_is_exported_and_forked(server, quorate, tmp_path):
    for name in "ab":
        quorate("db", "create", name)
    quorate("db", "export", "a", tmp_path / "a.db")
    quorate("db", "create", "imported", "--file", tmp_path / "a.db")
    quorate("db", "create", "forked", "--from", "b")
    for name in ("imported", "forked"):
        assert rows(server, name, "SELECT name FROM sqlite_schema") == []


def test_a_file_that_is_not_the_whole_database_is_not_imported(quorate, tmp_path):
    file = tmp_path / "open.db"
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript("PRAGMA journal_mode = WAL;" + ITEMS)
        assert f"A program has {file} open" in quorate("db", "create", "a", "--file", file, status=1)
    (tmp_path / "text").write_text("{}")
    (tmp_path / "empty").write_text("")
    for other in ("text", "empty", "missing", "."):
        quorate("db", "create", "a", "--file", tmp_path / other, status=1)
    assert names(quorate) == ["main"]


def test_a_deletion_needs_the_name_or_yes(server, quorate):
    create(quorate, "shop")
    assert "--yes" in quorate("db", "delete", "shop", given="shop\n", status=1)
    assert "main cannot be deleted" in quorate("db", "delete", "main", "--yes", status=1)
    for answer, status, left in (("y", 1, ["main", "shop"]), ("shop", 0, ["main"])):
        terminal = Terminal(BINARY, "db", "delete", "shop", "--url", server.url)
        terminal.wait_for("Type its name")
        assert terminal.end(answer + "\n") == status
        assert names(quorate) == left


def test_the_command_line_wins_over_the_environment(server, quorate):
    for name in "ab":
        create(quorate, name, f"CREATE TABLE own AS SELECT '{name}' AS name")
    a, b = f"{server.url}/db/a", f"{server.url}/db/b/"

    def chosen(*flags, **variables):
        return quorate("sql", *flags, "--format", "csv", "SELECT name FROM own", **variables).split()[-1]

    assert chosen(QUORATE_DATABASE="a") == chosen(QUORATE_URL=a) == chosen("--url", f"{a},{a}") == "a"
    assert chosen("--url", b) == chosen("--database", "b", QUORATE_DATABASE="a") == "b"
    assert "no such table" in quorate("sql", "--database", "main", "SELECT * FROM own", QUORATE_DATABASE="a", status=1)
    assert "two databases" in quorate("sql", "--url", a, "--database", "b", "SELECT 1", status=1)
    assert "two databases" in quorate("sql", "SELECT 1", QUORATE_URL=a, QUORATE_DATABASE="main", status=1)
    for url in (f"{server.url}/db/", f"{a}/v1"):
        quorate("sql", "--url", url, "SELECT 1", status=1)
    quorate("sql", "--database", "", "SELECT 1", status=2)
    assert "n1" in quorate("status", QUORATE_URL=a)


def test_the_commands_for_data_stay_in_their_database(server, quorate, tmp_path):
    create(quorate, "shop", "CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT)")

    def shop(*arguments, **options):
        return quorate(*arguments, "--database", "shop", **options)

    (tmp_path / "items.csv").write_text("id,name\n1,tea\n")
    shop("sql", f".import {tmp_path / 'items.csv'} item")
    shop("history", "on", "item")
    shop("sql", given="BEGIN;\nDELETE FROM item;\nCOMMIT;\n")
    changes = [event for event in map(json.loads, shop("changes").splitlines()) if event["type"] == "transaction"]
    assert changes[-1]["transaction_id"] in shop("history", "list")
    shop("undo", changes[-1]["transaction_id"])
    assert "Vacuumed" in shop("vacuum")
    quorate("db", "create", "copy")
    quorate("sql", "--database", "copy", given=shop("sql", ".dump"))
    assert rows(server, "copy", "SELECT * FROM item") == [[1, "tea"]]
    assert server.get("/v1/tables").json()["tables"] == [] and server.get("/v1/history").json()["tables"] == []


def test_a_user_of_one_database_can_use_the_commands(make_server, tmp_path):
    server = make_server()
    for name in ("shop", "other"):
        run("db", "create", name, "--url", server.url)
    assert server.put("/v1/users/root", {"role": "admin", "password": "correct horse"}).ok
    server.session.auth = ("root", "correct horse")
    assert server.put("/v1/users/acme", {"role": "none", "databases": {"shop": {"role": "admin"}}}).ok
    tenant = {"QUORATE_URL": server.url, "QUORATE_TOKEN": server.post("/v1/tokens", {"user": "acme"}).json()["token"]}
    (tmp_path / "migrations").mkdir()
    (tmp_path / "migrations/1.sql").write_text(ITEMS)
    assert "1 database: 1 migrated" in run("migrate", "--all", tmp_path / "migrations", **tenant)
    assert "tea" in run("sql", "--database", "shop", "SELECT * FROM item", **tenant)
    run("vacuum", "--database", "shop", **tenant)
    run("db", "export", "shop", tmp_path / "shop.db", **tenant)
    assert [each["name"] for each in json.loads(run("db", "list", "--format", "json", **tenant))] == ["shop"]
    for arguments in (["create", "new"], ["delete", "shop", "--yes"], ["export", "other", tmp_path / "other.db"]):
        run("db", *arguments, status=1, **tenant)


def test_the_prompt_names_the_database(server, quorate, tmp_path):
    create(quorate, "shop")
    terminal = Terminal(BINARY, "sql", "--url", server.url, "--database", "shop", HOME=str(tmp_path))
    terminal.wait_for("shop> ")
    terminal.type("BEGIN;\n", "shop*> ")
    terminal.type("INSERT INTO item VALUES ('rum');\n", "1 row changed")
    terminal.type("COMMIT;\n", "committed")
    assert terminal.end(".quit\n") == 0
    assert rows(server, "shop", "SELECT count(*) FROM item") == [[2]]


def test_all_are_migrated_although_one_fails_and_the_next_run_continues(server, quorate, tmp_path):
    for name in "abcdef":
        create(quorate, name, "CREATE TABLE second (x)" if name == "b" else ITEMS)
    folder = tmp_path / "migrations"
    folder.mkdir()
    (folder / "1.sql").write_text("CREATE TABLE first (x);")
    (folder / "2.sql").write_text("CREATE TABLE second (x);")
    (folder / "2.undo.sql").write_text("DROP TABLE second;")
    said = quorate("migrate", "--all", "--dry-run", folder, status=1)
    assert "f: + CREATE TABLE second (x)" in said and "5 would be migrated, 0 up to date, 1 failed" in said
    assert rows(server, "f", "SELECT name FROM sqlite_schema") == [["item"]]

    said = quorate("migrate", "--all", folder, status=1, QUORATE_DATABASE="a")
    assert "6 databases: 5 migrated, 0 up to date, 1 failed" in said and "--database main" in said
    assert "b: applied 1.sql" in said and "quorate: b: 2.sql: " in said and "Failed: b." in said
    assert said.count("applied 2.sql") == 5 and said.count("2.undo.sql") == 1

    quorate("sql", "--database", "b", "DROP TABLE second")
    said = quorate("migrate", "--all", folder)
    assert said.count("applied") == 1 and "6 databases: 1 migrated, 5 up to date, 0 failed" in said
    assert server.get("/v1/tables").json()["tables"] == []
    assert "either --all" in quorate("migrate", "--all", "--database", "a", folder, status=1)
    assert "two databases" in quorate("migrate", "--all", "--url", f"{server.url}/db/a", folder, status=1)


class Tenants(http.server.BaseHTTPRequestHandler):
    """Lists 2,500 databases. The first one is deleted at once, and the others fail; an export breaks off."""

    NAMES = tuple(f"t{number:04}" for number in range(2500))

    def answer(self, status, body):
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        query = dict(urllib.parse.parse_qsl(url.query))
        if url.path == "/v1/databases":
            rest = [name for name in self.NAMES if name > query.get("after", "")]
            page = rest[:int(query["limit"])]
            following = page[-1] if page != rest else None
            self.answer(200, {"databases": [{"name": name} for name in page], "next": following})
        elif url.path.endswith("/v1/backup"):
            self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n10\r\nSQLite format 3\0\r\n")
        elif url.path.startswith("/db/t0000/"):
            self.answer(404, {"code": "not_found", "reason": "unknown_database", "detail": "It is gone."})
        elif url.path.startswith("/db/"):
            self.answer(500, {"code": "io_error", "detail": "The disk has failed."})
        else:
            self.answer(200, {"name": "t0001", "nodes": []})

    def log_message(self, *_):
        pass


@pytest.fixture
def tenants():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Tenants) as stand_in:
        threading.Thread(target=stand_in.serve_forever, args=(0.02,), daemon=True).start()
        yield f"http://127.0.0.1:{stand_in.server_port}"
        stand_in.shutdown()


def test_a_list_has_all_pages(tenants):
    listed = json.loads(run("db", "list", "--format", "json", "--url", tenants))
    assert tuple(each["name"] for each in listed) == Tenants.NAMES


def test_migrating_stops_when_the_cluster_serves_none(tenants, tmp_path):
    (tmp_path / "1.sql").write_text("CREATE TABLE first (x);")
    said = run("migrate", "--all", "--jobs", 1, tmp_path, "--url", tenants, status=1)
    assert "0 migrated, 0 up to date, 8 failed, 1 deleted meanwhile, 2491 not tried" in said


def test_an_export_that_breaks_off_leaves_no_file(tenants, tmp_path):
    assert "Cannot talk" in run("db", "export", "t0001", tmp_path / "t.db", "--url", tenants, status=1)
    assert not list(tmp_path.iterdir())
