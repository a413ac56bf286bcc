"""The routes for mounts, and imports for them, without FUSE. tests/mount runs `quorate mount` itself."""

import contextlib
import itertools
import shutil
import sqlite3
import struct
import time

import pytest
from conftest import assert_problem
from page_client import (OCTETS, Action, Mount, after_script, checksum_of, digest_of, file_of, outcome_in, reply_in,
                         with_bytes)
from tenants import ADMIN, create, must, send, serving_tenants, tenant, write
from test_database_commands import run

INSERT = "INSERT INTO t (v) VALUES ('new')"
GROW = "INSERT INTO t (v) VALUES (randomblob(40000))"
COMPUTED = "CREATE TABLE c (v TEXT); CREATE INDEX c_lower ON c (lower(v)); INSERT INTO c VALUES ('A')"
NAMES = (f"app{number}" for number in itertools.count())


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with serving_tenants(tmp_path_factory.mktemp("pages")) as running:
        yield running


@pytest.fixture
def mount(server):
    """Of a new database with the empty table t."""
    name = next(NAMES)
    create(server, name)
    return Mount(server, name)


@pytest.fixture
def quorate(server, tmp_path):
    return lambda *arguments, status=0: run(*arguments, status=status, QUORATE_URL=server.url, QUORATE_TOKEN=ADMIN,
                                            TMPDIR=str(tmp_path), XDG_STATE_HOME=str(tmp_path))


def values(mount, sql="SELECT v FROM t"):
    return [row[0] for row in must(mount.server.post(f"/db/{mount.name}/v1/query", {"sql": sql}))["rows"]]


def sql(mount, *statements):
    return write(mount.server, mount.name, *statements)


def assert_equal_nodes(mount):
    assert must(mount.server.post(f"/db/{mount.name}/v1/cluster/verify", {}))["equal"]


def assert_conflict(response, reason):
    return assert_problem(response, 409, "precondition_failed", reason=reason, outcome="not_applied")


# --- Reading ---

def test_the_pages_are_a_file_that_sqlite_opens(mount):
    must(sql(mount, "INSERT INTO t (v) VALUES (randomblob(1500000))"))
    pages = mount.fetch()
    state = reply_in(mount.query(checksums_from=1, wanted=pages))
    assert 0 < len(state.pages) < len(pages) == state.page_count
    assert state.checksums == [checksum_of(*each) for each in pages.items()] and state.digest == digest_of(pages)
    assert reply_in(mount.query(wanted=[0, 2, 2, len(pages) + 1])).pages == {2: pages[2]}
    with file_of(pages) as file, contextlib.closing(sqlite3.connect(file)) as database:
        assert database.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert database.execute("SELECT length(v) FROM t").fetchall() == [(1_500_000,)]


def test_a_query_returns_what_has_changed_since_a_digest(mount):
    must(sql(mount, "CREATE TABLE untouched (a)"))
    before = mount.fetch()
    assert reply_in(mount.query(since=digest_of(before))).changed == []
    must(sql(mount, GROW))
    mount.commit(mount.prepare(INSERT))
    reply = reply_in(mount.query(since=digest_of(before)))
    assert reply.changed == list(reply.pages) and 3 not in reply.changed
    assert before | reply.pages == mount.fetch()
    assert reply_in(mount.query(since=1)).changed is None


def test_malformed_requests_are_refused(server, mount):
    step = mount.prepare(INSERT)
    for route in ("/v1/pages", "/v1/pages/query"):
        assert_problem(mount.post(route, b"?"), 400, "malformed_request")
        assert_problem(server.post(f"/db/{mount.name}{route}", {}), 415, "unsupported_media_type")
    for body in (step.encode()[:-1], step.encode() + b"\0", step.but(lock=0).encode(), step.but(action=9).encode(),
                 step.but(action=Action.SETTLE).encode()):
        assert_problem(mount.post("/v1/pages", body), 400, "malformed_request")
    assert_problem(mount.post("/v1/pages?timeout_ms=0", step.encode()), 400, "malformed_request")
    assert_problem(mount.query(wanted=range(4097)), 413, "limit_exceeded")
    for response in (mount.own(lease_ms=0), mount.own(lease_ms=60_001), mount.release(mount="0" * 16),
                     mount.release(force="yes"), mount.report(mode="other"), mount.report(host="a\nb"),
                     mount.report(locks=["a/b"])):
        assert_problem(response, 400, "malformed_request")
    assert values(mount) == []


def test_an_id_keeps_pages_from_the_next_database_of_that_name(server, mount):
    path = f"/v1/databases/{mount.name}"
    former = must(server.get(path))["id"]
    must(send(server, "DELETE", path))
    present = create(server, mount.name)["id"]
    body = mount.prepare(INSERT).encode()
    assert_problem(mount.post(f"/v1/pages?id={former}", body), 404, "not_found", reason="unknown_database")
    assert outcome_in(mount.post(f"/v1/pages?id={present}", body)).is_committed


# --- Committing ---

def test_sql_and_pages_see_each_other(mount):
    mount.commit(mount.prepare(f"{INSERT}; CREATE TABLE made (a)"))
    assert values(mount) == ["new"]
    must(sql(mount, "INSERT INTO made SELECT v FROM t", GROW))
    grown = mount.state().page_count
    mount.commit(mount.prepare("DELETE FROM t; VACUUM"))
    assert mount.state().page_count < grown
    assert (values(mount), values(mount, "SELECT a FROM made")) == ([], ["new"])
    assert_equal_nodes(mount)


def test_a_retry_gets_the_outcome_of_its_commit(mount):
    step = mount.prepare(INSERT)
    mount.commit(step)
    must(sql(mount, "INSERT INTO t (v) VALUES ('later')"))
    for retry in (step, step.but(lock=7), step.but(action=Action.SETTLE, pages=[]), step.but(action=Action.PART)):
        mount.commit(retry)
    assert values(mount) == ["new", "later"]


def test_a_settled_number_never_commits(mount):
    step = mount.prepare(INSERT)
    for late in (step.but(action=Action.SETTLE, pages=[]), step):
        assert not outcome_in(mount.send(late)).is_committed
    assert values(mount) == []
    mount.commit(step.but(sequence=step.sequence + 1))
    assert values(mount) == ["new"]


def test_a_commit_in_parts_appears_with_its_last_part(mount):
    step = mount.prepare(GROW)
    progress = None
    for pages in (step.pages[:2], step.pages[2:5]):
        outcome = outcome_in(mount.send(step.but(action=Action.PART, pages=pages, progress=progress)))
        assert not outcome.is_committed and mount.state().digest == step.digest_before
        progress = outcome.progress
    for _retry in range(2):
        mount.commit(step.but(pages=step.pages[5:], progress=progress))
    assert values(mount, "SELECT length(v) FROM t") == [40_000]
    assert_equal_nodes(mount)


def test_an_interrupted_commit_starts_again_from_its_first_part(mount):
    step = mount.prepare(GROW)
    progress = outcome_in(mount.send(step.but(action=Action.PART, pages=step.pages[:2]))).progress
    outcome_in(mount.send(step.but(action=Action.RELEASE, pages=[])))
    # This write waits for the release, which the server does not.
    must(sql(mount, "SELECT 1"))
    rest = step.but(pages=step.pages[2:], progress=progress)
    assert_problem(mount.send(rest), 503, "node_unavailable", reason="pages_interrupted")
    assert values(mount) == []
    mount.commit(step)


def test_stale_pages_are_refused(mount):
    step = mount.prepare(INSERT)
    must(sql(mount, "INSERT INTO t (v) VALUES ('first')"))
    for action in (Action.COMMIT, Action.PART):
        assert_conflict(mount.send(step.but(action=action)), "pages_stale")
    assert values(mount) == ["first"]


def with_header(pages, offset, code, value):
    return pages | {1: with_bytes(pages[1], offset, struct.pack(code, value))}


def test_malformed_pages_change_nothing(mount):
    before = mount.fetch()
    after = after_script(before, GROW)
    good = mount.step_between(before, after)
    *most, (last, page) = good.pages
    broken_schema = "PRAGMA writable_schema = ON; UPDATE sqlite_master SET sql = 'CREATE ?'; PRAGMA schema_version = 99"
    cases = [
        ("out of order", good.but(pages=[*most[:-1], (last, page), most[-1]])),
        ("out of order", good.but(pages=[*good.pages, (last, page)])),
        ("out of order", good.but(pages=[(0, page), *good.pages])),
        ("page size", good.but(pages=[*most, (last, page[:-1])])),
        ("beyond the database", good.but(pages=[*good.pages, (last + 1, page)])),
        ("digest", good.but(digest_after=good.digest_after ^ 1)),
        ("digest", good.but(pages=[*most, (last, page[:-1] + bytes([page[-1] ^ 1]))])),
        ("missing", mount.step_between(before, {number: after[number] for number in after if number != last - 1})),
        ("missing", mount.step_between(before, with_header(before, 28, ">I", 1000))),
        ("beyond the database", mount.step_between(before, with_header(before, 28, ">I", 0))),
        ("another format", mount.step_between(before, with_header(before, 16, ">H", 1024))),
        ("UTF-8", mount.step_between(before, with_header(before, 56, ">I", 2))),
        ("schema cannot be read", mount.prepare(broken_schema)),
    ]
    for words, step in cases:
        assert words in assert_problem(mount.send(step), 400, "malformed_request")["detail"]
    # Whether 16 TiB are missing or have no room depends on the disk.
    assert mount.send(mount.step_between(before, with_header(before, 28, ">I", 2**32 - 2))).status_code in (400, 507)
    assert_problem(mount.send(mount.prepare("CREATE TABLE _cluster_meta (a)")), 422, "forbidden_sql")
    assert mount.fetch() == before
    mount.commit(good)
    assert_equal_nodes(mount)


def test_pages_keep_to_the_size_limit(server, mount):
    must(send(server, "PATCH", f"/v1/databases/{mount.name}", json={"max_bytes": 32768}))
    assert_problem(mount.send(mount.prepare(GROW)), 413, "limit_exceeded", reason="database_full")
    mount.commit(mount.prepare(INSERT))
    assert values(mount) == ["new"]


def test_a_restore_changes_the_epoch(server, mount):
    step = mount.prepare(INSERT)
    backup = server.get(f"/db/{mount.name}/v1/backup").content
    must(server.post_raw(f"/db/{mount.name}/v1/restore", backup, OCTETS))
    assert mount.state().epoch != step.epoch
    for refused in (step, step.but(action=Action.LOCK, pages=[])):
        assert_conflict(mount.send(refused), "database_replaced")
    mount.commit(mount.prepare(INSERT))
    assert values(mount) == ["new"]


# --- Owners ---

def test_only_the_owner_writes(server, mount):
    other, prefix = Mount(server, mount.name), f"/db/{mount.name}/v1"
    must(sql(mount, "INSERT INTO t VALUES (1, 'old')"))
    must(mount.report())
    for _retry in range(2):
        must(mount.own())
    row, any_version = f"{prefix}/tables/t/rows/1", {"If-Match": "*"}
    for response in (
        sql(mount, INSERT), other.send(other.prepare(INSERT)), other.own(), other.release(),
        server.post_raw(f"{prefix}/scripts", INSERT, "application/sql"),
        server.post(f"{prefix}/transactions/interactive", {"statements": [{"sql": INSERT}]}),
        server.post(f"{prefix}/tables/t/rows", {"v": "new"}), server.put(row, {"v": "new"}, headers=any_version),
        send(server, "PATCH", row, any_version, json={"v": "new"}), send(server, "DELETE", row, any_version),
        server.post(f"{prefix}/vacuum", {}),
    ):
        assert "web1" in assert_conflict(response, "database_owned")["detail"]
    mount.commit(mount.prepare(INSERT).but(is_owner=True))
    assert values(mount) == ["old", "new"]
    must(other.release(mount=other.id))
    assert_conflict(sql(mount, INSERT), "database_owned")
    must(mount.release(mount=mount.id))
    must(sql(mount, INSERT))


def test_a_standby_takes_over_when_the_lease_has_ended(server, mount):
    standby, lease_s = Mount(server, mount.name), 0.5
    must(mount.own(lease_ms=int(lease_s * 1000)))
    renewed = time.monotonic()
    must(mount.report())
    while not (response := standby.own()).ok:
        assert_conflict(response, "database_owned")
        assert time.monotonic() < renewed + 30
        time.sleep(0.05)
    assert time.monotonic() - renewed >= lease_s
    assert_conflict(mount.send(mount.prepare(INSERT).but(is_owner=True)), "database_owned")
    standby.commit(standby.prepare(INSERT).but(is_owner=True))


def test_an_admin_can_break_a_lease(mount, quorate):
    must(mount.report())
    must(mount.own())
    assert "--force" in quorate("db", "release", mount.name, status=1)
    for flags in (["--force"], []):
        assert quorate("db", "release", mount.name, *flags) == f"no mount owns {mount.name}\n"
    assert_conflict(mount.send(mount.prepare(INSERT).but(is_owner=True)), "database_owned")
    must(sql(mount, INSERT))


def test_a_mount_is_listed_until_it_leaves(server, mount):
    def listed():
        return [each for each in must(server.get("/v1/mounts"))["mounts"] if each["id"] == mount.id]

    mount.who = tenant(server, "reporter", **{mount.name: "read"})
    report = {"host": "web1", "directory": "/mnt/db", "mode": "shared", "databases": 2, "lag_ms": 3, "locks": ["a"]}
    assert must(mount.report(**report)) == {"is_leader": True, "accepts_projects": True}
    assert [each | {"silent_ms": 0} for each in listed()] == [
        {"id": mount.id, "user": "reporter", **report, "is_silent": False, "silent_ms": 0}]
    assert_problem(server.put(f"/v1/mounts/{mount.id}", {"mode": "shared", "leaving": True}), 403, "not_permitted")
    must(mount.report(leaving=True))
    assert listed() == []


# --- What a mount rules out ---

def test_a_history_and_pages_refuse_each_other(server, mount):
    history = f"/db/{mount.name}/v1/history"
    must(server.put(history, {"tables": ["t"]}))
    for response in (mount.send(mount.prepare(INSERT)), mount.own()):
        assert "history" in assert_problem(response, 412, "precondition_failed")["detail"]
    must(server.put(history, {"tables": []}))
    mount.commit(mount.prepare(INSERT))
    assert "mount" in assert_problem(server.put(history, {"all_tables": True}), 412, "precondition_failed")["detail"]


def assert_indexes_are_the_applications(mount):
    for statement in ("INSERT INTO c VALUES ('B')", "DELETE FROM c", "REINDEX c", "REINDEX t"):
        assert "mount" in assert_problem(sql(mount, statement), 422, "forbidden_sql")["detail"]
    must(sql(mount, INSERT))
    assert values(mount, "SELECT v FROM c") == ["A"]


def test_computed_indexes_stay_the_applications(server, mount, quorate, tmp_path):
    must(sql(mount, *COMPUTED.split(";"), "REINDEX"))
    mount.commit(mount.prepare(INSERT))
    assert_indexes_are_the_applications(mount)
    fork, imported = Mount(server, next(NAMES)), Mount(server, next(NAMES))
    quorate("db", "create", fork.name, "--from", mount.name)
    quorate("db", "export", mount.name, tmp_path / "app.db")
    quorate("db", "create", imported.name, "--file", tmp_path / "app.db")
    for each in (mount, fork, imported):
        assert_indexes_are_the_applications(each)


def test_writing_requires_an_admin_and_reading_all_tables(server, mount):
    name, step = mount.name, mount.prepare(INSERT)
    writer = Mount(server, name, tenant(server, "writer", **{name: "write"}))
    reader = Mount(server, name, tenant(server, "reader", **{name: "read"}))
    for each in (writer, reader):
        assert each.fetch() == mount.fetch()
        for response in (each.send(step), each.own(), each.release(force="true")):
            assert_problem(response, 403, "not_permitted")
    must(server.put(f"/v1/users/reader/databases/{name}", {"role": "read", "tables": {"t": "none"}}))
    assert_problem(reader.query(), 403, "not_permitted")
    assert values(mount) == []
    Mount(server, name, tenant(server, "operator", **{name: "admin"})).commit(step)


def test_main_cannot_be_mounted(server, mount):
    main = Mount(server, "main")
    for response in (main.query(), main.send(mount.prepare(INSERT)), main.own(), main.release()):
        assert_problem(response, 501, "not_supported")



# --- Imports ---

def copy_as_after_a_crash(file, suffix):
    """Returns a copy of an open database with its WAL or journal."""
    copy = file.parent / "crashed" / file.name
    copy.parent.mkdir()
    for each in ("", suffix):
        shutil.copy(f"{file}{each}", f"{copy}{each}")
    return copy


def import_unchanged(server, quorate, file, *flags):
    """Returns a mount of the new database."""
    mount, before = Mount(server, next(NAMES)), {each: each.read_bytes() for each in file.parent.iterdir()}
    quorate("db", "create", mount.name, "--file", file, *flags)
    assert {each: each.read_bytes() for each in file.parent.iterdir()} == before
    return mount


def test_an_import_includes_the_wal(server, quorate, tmp_path):
    file = tmp_path / "app.db"
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript(f"PRAGMA journal_mode = WAL; CREATE TABLE t (v); {INSERT}")
        assert "Stop it first" in quorate("db", "create", "in-use", "--file", file, status=1)
        crashed = copy_as_after_a_crash(file, "-wal")
    assert server.get("/v1/databases/in-use").status_code == 404
    assert values(import_unchanged(server, quorate, crashed)) == ["new"]
    assert not list(tmp_path.glob("quorate-import-*"))


def test_an_import_rolls_back_a_hot_journal(server, quorate, tmp_path):
    file = tmp_path / "app.db"
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript(f"CREATE TABLE t (v); {INSERT}")
        # The small cache spills uncommitted pages into the file.
        database.executescript("PRAGMA cache_size = 1; BEGIN; UPDATE t SET v = 'uncommitted';" + f"{GROW};" * 5)
        crashed = copy_as_after_a_crash(file, "-journal")
    assert b"uncommitted" in crashed.read_bytes()
    assert values(import_unchanged(server, quorate, crashed)) == ["new"]


def test_an_import_for_a_mount_accepts_an_unknown_collation(server, quorate, tmp_path):
    file = tmp_path / "own" / "app.db"
    file.parent.mkdir()
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.create_collation("backwards", lambda a, b: (a < b) - (a > b))
        database.executescript(f"""CREATE TABLE t (v); {COMPUTED}; CREATE TABLE word (w TEXT UNIQUE COLLATE backwards);
                                   INSERT INTO word VALUES ('a'), ('b')""")
    assert "backwards" in quorate("db", "create", "refused", "--file", file, status=1)
    mount = import_unchanged(server, quorate, file, "--for-mount")
    assert_indexes_are_the_applications(mount)
    with file_of(mount.fetch()) as fetched, contextlib.closing(sqlite3.connect(fetched)) as database:
        database.create_collation("backwards", lambda a, b: (a < b) - (a > b))
        assert database.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert database.execute("SELECT w FROM word ORDER BY w").fetchall() == [("b",), ("a",)]
    assert_equal_nodes(mount)
