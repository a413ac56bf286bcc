"""quorum and dual_write on three servers of PostgreSQL."""

import contextlib
import itertools

import pytest

from backups import run
from conftest import assert_problem
from postgres_servers import (
    Pooler,
    concurrent_start,
    eventually,
    failed_start,
    replicated,
    set_standby_names,
    uri_of,
    wait_for_standbys,
)
from test_interactive import send

PATIENT = {"timeout_ms": 50_000}
ids = itertools.count(1)


@pytest.fixture(scope="module")
def three():
    with replicated(2) as machines:
        machines[0].psql("CREATE TABLE t (id INTEGER)")
        set_standby_names(machines[0], "ANY 1 (*)")
        yield machines


@pytest.fixture
def serve(three, make_server):
    def start(mode, *flags, uri=None, **kwargs):
        modes = ("--mode", mode) if mode else ()
        return make_server(
            "--engine",
            "postgres",
            "--db",
            uri or uri_of(*three),
            *modes,
            *flags,
            folder=f"process{next(ids)}",
            **kwargs,
        )

    return start


@contextlib.contextmanager
def stopped(three, *standbys):
    try:
        for standby in standbys:
            standby.control("stop")
        wait_for_standbys(three[0], 2 - len(standbys))
        yield
    finally:
        for standby in standbys:
            standby.start()
        wait_for_standbys(three[0], 2)


def insert(server, row, key=None, **fields):
    body = {"statements": [{"sql": "INSERT INTO t VALUES (?)", "params": [row]}], **fields}
    return server.post("/v1/transactions", body, headers={"Idempotency-Key": key} if key else {})


def copies(machine, row):
    return int(machine.psql(f"SELECT count(*) FROM t WHERE id = {row}"))


def refusal(server, **fields):
    row = next(ids)
    problem = assert_problem(
        insert(server, row, timeout_ms=500, **fields), 503, "node_unavailable", outcome="not_applied"
    )
    assert server.rows("SELECT id FROM t WHERE id = ?", [row]) == []
    return problem["detail"]


def test_dual_write_is_on_every_standby_when_it_is_acknowledged(three, serve):
    server = serve("dual_write")
    assert server.get("/v1/cluster").json()["mode"] == "dual_write"
    # PostgreSQL itself waits only for the other one.
    three[2].psql("ALTER SYSTEM SET recovery_min_apply_delay = '200ms'", "SELECT pg_reload_conf()")
    try:
        for row in itertools.islice(ids, 3):
            receipt = insert(server, row, **PATIENT).json()
            assert [copies(standby, row) for standby in (three[2], three[1])] == [1, 1]
            assert receipt["mode"] == "dual_write"
            assert receipt["nodes"]["committed"][1:] == ["s1", "s2"]
    finally:
        three[2].psql("ALTER SYSTEM RESET recovery_min_apply_delay", "SELECT pg_reload_conf()")
    assert_problem(insert(server, 0, mode="quorum"), 400, "malformed_request")


def test_one_stopped_standby_stops_only_dual_write(three, serve):
    quorum, dual = serve("quorum"), serve("dual_write")
    with stopped(three, three[2]):
        receipt = insert(quorum, next(ids), **PATIENT).json()
        assert (receipt["mode"], receipt["nodes"]["committed"][1:], receipt["nodes"]["pending"]) == (
            "quorum",
            ["s1"],
            ["s2"],
        )
        assert "Missing: s2" in refusal(dual)
        assert "Missing: s2" in refusal(quorum, mode="dual_write")
        # As on every engine, a 503 says nothing about earlier attempts with the same key.
        row = next(ids)
        key = f"key{row}"
        assert_problem(insert(dual, row, key, timeout_ms=300), 503, "node_unavailable", outcome="unknown")
        states = {node["id"]: node["state"] for node in dual.get("/v1/cluster").json()["nodes"]}
        assert (states["s1"], states["s2"]) == ("running", "unreachable")
        late = serve("dual_write")
        assert "writes are refused for now" in late.log()
        assert "dual_write needs 3 of the 3 servers" in refusal(late)
    assert insert(dual, row, key, **PATIENT).status_code == 200
    assert insert(quorum, row, mode="dual_write", **PATIENT).json()["mode"] == "dual_write"
    assert [copies(machine, row) for machine in three] == [2, 2, 2]


def test_quorum_needs_a_standby_whatever_postgresql_is_told(three, serve):
    """Patroni switches synchronous replication off when no standby is left."""
    quorum, plain = serve("quorum"), serve(None, "--db-servers", "1")
    with stopped(three, *three[1:]):
        assert "quorum needs 2 of the 3 servers" in refusal(quorum)
        set_standby_names(three[0], "")
        try:
            assert "quorum needs 2 of the 3 servers" in refusal(quorum)
            assert insert(plain, next(ids), **PATIENT).json()["nodes"]["committed"] == ["postgres"]
            assert_problem(insert(plain, 0, mode="dual_write"), 400, "malformed_request")
        finally:
            set_standby_names(three[0], "ANY 1 (*)")
    assert insert(quorum, next(ids), **PATIENT).status_code == 200


def test_several_hosts_mean_quorum_in_any_spelling(three, serve, tmp_path):
    folders = ",".join(str(machine.folder) for machine in three)
    (tmp_path / "services").write_text(f"[shop]\nhost={folders}\n")
    hostless, services = "postgresql://postgres@/postgres", {"PGSERVICEFILE": str(tmp_path / "services")}
    servers = [
        serve(None),
        serve(None, uri=uri_of(*three).replace(",", "%2C")),
        serve(None, uri=f"{hostless}?host={folders}"),
        serve(None, uri=hostless, environment={"PGHOST": folders}),
        serve(None, uri=f"{hostless}?service=shop", environment=services),
        serve(None, uri=hostless, environment={**services, "PGSERVICE": "shop"}),
        serve(None, "--db-servers", "3", uri=uri_of(three[0])),
    ]
    for server in servers:
        receipt = insert(server, next(ids), **PATIENT).json()
        assert receipt["mode"] == "quorum" and len(receipt["nodes"]["committed"]) > 1
    single = serve(None, uri=uri_of(three[0]), environment={"PGHOST": folders})
    with stopped(three, *three[1:]):
        set_standby_names(three[0], "")
        try:
            for server in servers:
                assert "quorum needs 2 of the 3 servers" in refusal(server)
            assert insert(single, next(ids), **PATIENT).status_code == 200
        finally:
            set_standby_names(three[0], "ANY 1 (*)")


@pytest.mark.parametrize("paused", [1, 2], ids=["after the commit", "during the commit"])
def test_what_may_have_committed_is_never_called_not_applied(three, serve, paused):
    """The standbys stay connected, but apply nothing."""
    server = serve("dual_write")
    standbys, row = three[1 : 1 + paused], next(ids)
    key = f"key{row}"
    waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
    try:

        def leaves_a_write_open():
            for standby in standbys:
                standby.psql("SELECT pg_wal_replay_resume()")
            assert insert(server, next(ids), **PATIENT).status_code == 200
            for standby in standbys:
                standby.psql("SELECT pg_wal_replay_pause()")
            assert insert(server, row, key, timeout_ms=500).status_code == 503
            return copies(three[0], row) or three[0].psql(waiting) != "0\n"

        eventually(leaves_a_write_open)
        assert insert(server, row, key, timeout_ms=500).json()["outcome"] == "unknown"
        assert server.get(f"/v1/transactions/{key}").json().get("state") in ("in_doubt", None)
        if paused == 2:
            assert server.rows("SELECT id FROM t WHERE id = ?", [row]) == []
        outcomes = {}

        def is_refused():
            other = next(ids)
            problem = insert(server, other, timeout_ms=300).json()
            outcomes[other] = problem["outcome"]
            return "Behind: s1" in problem["detail"] and problem["outcome"] == "not_applied"

        eventually(is_refused)
    finally:
        for standby in standbys:
            standby.psql("SELECT pg_wal_replay_resume()")
    assert insert(server, row, key, **PATIENT).status_code == 200
    assert [copies(machine, row) for machine in three] == [1, 1, 1]
    assert not any(copies(three[0], other) for other, outcome in outcomes.items() if outcome == "not_applied")


def test_a_refused_interactive_commit_can_be_retried(three, serve):
    server = serve("dual_write", "--idle-transaction-ms", "50000")
    row = next(ids)
    state = send(server, f"INSERT INTO t VALUES ({row})").json()["state"]
    with stopped(three, three[2]):
        refused = send(server, state=state, commit=True, timeout_ms=500)
        assert_problem(refused, 503, "node_unavailable")
    assert send(server, state=state, commit=True, **PATIENT).status_code == 200
    assert [copies(machine, row) for machine in three] == [1, 1, 1]


def test_a_missing_setting_is_named(three, serve):
    server = serve("quorum")
    set_standby_names(three[0], "")
    try:
        eventually(lambda: insert(server, next(ids), timeout_ms=300).status_code == 503)
        assert "Set it to 'ANY 1 (*)'" in refusal(server)
        eventually(lambda: (shown := run("status", "--url", server.url)).returncode == 1 and "ANY 1" in shown.stdout)
        waiting = serve("quorum", start=False)
        with concurrent_start(waiting):
            eventually(lambda: "waiting for the database: --mode needs synchronous_standby_names" in waiting.log())
            set_standby_names(three[0], "FIRST 1 (gone)")
        assert "would wait for a missing standby" in refusal(waiting)
    finally:
        set_standby_names(three[0], "ANY 1 (*)")
    assert insert(waiting, next(ids), **PATIENT).status_code == 200


def test_a_login_that_cannot_see_standbys_is_told_so(three, serve):
    serve(None)
    three[0].psql("CREATE ROLE app LOGIN", "GRANT ALL ON t, _cluster_keys, _cluster_commits TO app")
    uri = uri_of(*three, user="app")
    assert "GRANT pg_monitor" in failed_start(uri, "--mode", "quorum")
    three[0].psql("GRANT pg_monitor TO app")
    assert insert(serve("dual_write", uri=uri), next(ids), **PATIENT).status_code == 200


def test_behind_one_address_the_servers_must_be_counted(three, serve):
    with Pooler(three[0].folder, pool_mode="transaction") as pooler:
        assert "--db-servers" in failed_start(uri_of(pooler), "--mode", "dual_write")
        server = serve("dual_write", "--db-servers", "3", uri=uri_of(pooler))
        row = next(ids)
        assert insert(server, row, **PATIENT).status_code == 200
        assert [copies(machine, row) for machine in three] == [1, 1, 1]
        with stopped(three, three[2]):
            assert "Missing: s2" in refusal(server)
