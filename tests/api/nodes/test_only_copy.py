"""A damaged page of the only copy is never served or backed up, and the way back that the status names works."""

import contextlib
import sqlite3
from collections.abc import Callable
from pathlib import Path

import pytest
import requests
from backups import EVERY, report, run, wait_for_backup
from conftest import Server
from one_node import BALANCE, NAMES, OneNode
from test_databases import Tenant, create

MakeServer = Callable[..., Server]
FLIPPED = b"balance 9000"
RESTORE = "move their files away, and run `quorate restore --from BACKUP --db FILE`"
RECOVER = "Without a backup, leave the files in place, and run `quorate recover`"
each_database = pytest.mark.parametrize("name", NAMES)


def overwrite(file: Path, old: bytes, new: bytes) -> None:
    with file.open("r+b") as opened:
        opened.seek(opened.read().index(old))
        opened.write(new)


def flip(node: OneNode, name: str, runs: bool) -> None:
    """The stop moves the page from the WAL into the file, and empties the caches."""
    node.stop()
    if runs:
        node.server.start()
    overwrite(node.files[name], BALANCE, FLIPPED)
    if not runs:
        node.start()


def check_is_refused(node: OneNode, name: str) -> None:
    def is_refused() -> bool:
        response = node.read(name)
        assert FLIPPED not in response.content
        return response.status_code == 503 and RESTORE in response.text
    node.server.wait_for(is_refused)
    assert RECOVER in node.wait_for_failure(RESTORE)
    assert node[name].get("/v1/backup", params={"consistency": "local"}).status_code == 503
    assert node.server.put("/v1/databases/fork", {"from": name}).status_code == 503
    node.check(*(other for other in NAMES if other != name))


@each_database
@pytest.mark.parametrize("runs", [True, False], ids=["running", "stopped"])
def test_the_backup_has_the_data_and_never_the_damage(make_server: MakeServer, tmp_path: Path, name: str,
                                                      runs: bool) -> None:
    node = OneNode(make_server, tmp_path, backs_up=True)
    node.check()
    wait_for_backup(node.server)
    flip(node, name, runs)
    check_is_refused(node, name)
    node.restore_backup()
    node.check()
    node.wait_for_health()


def test_a_stop_just_after_the_start_backs_up_the_sound_databases(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path, backs_up=True)
    wait_for_backup(node.server)
    flip(node, "shop", runs=False)
    check_is_refused(node, "shop")
    node.stop()
    node.server.flags = ("--db", node.main, "--backup-to", node.place)
    for attempt in range(8):
        node.start()
        node.server.wait_for(lambda: node.read("shop").status_code == 503 and node.read("main").ok)
        node.visit("main")
        node.stop()
        copy = tmp_path / f"copy-{attempt}.db"
        assert run("restore", "--from", node.place, "--database", "main", "--db", copy).returncode == 0
        with contextlib.closing(sqlite3.connect(copy)) as restored:
            assert restored.execute("SELECT count(*) FROM visit").fetchone() == (node.visits["main"],)


@each_database
def test_without_a_backup_recover_names_the_damage_and_keeps_the_rest(make_server: MakeServer, tmp_path: Path,
                                                                      name: str) -> None:
    node = OneNode(make_server, tmp_path)
    node.check()
    flip(node, name, runs=True)
    check_is_refused(node, name)
    node.stop()
    # No request reads the page after this start.
    node.start()
    node.wait_for_failure(RECOVER)
    node.stop()
    listed = run("recover", *node.flags)
    assert f"damaged or changed pages of database {name} " in listed.stdout and "--keep" in listed.stdout
    assert run("recover", *node.flags, "--keep", "n1", "--yes").returncode == 0
    node.start()
    node.check(name, balance=FLIPPED)
    node.check(*(other for other in NAMES if other != name))
    node.wait_for_health()


@each_database
def test_a_first_snapshot_finds_the_damage(make_server: MakeServer, tmp_path: Path, name: str) -> None:
    node = OneNode(make_server, tmp_path)
    node.server.flags = (*node.flags, "--backup-to", node.place, *EVERY)
    flip(node, name, runs=False)
    node.wait_for_failure(RESTORE)
    node.server.wait_for(lambda: report(node.server).get("databases", {}).get("unrestorable") == [name])
    assert run("restore", "--from", node.place, "--database", name, "--db", tmp_path / "copy.db").returncode == 1


@pytest.mark.parametrize("name", NAMES[:2])
def test_a_sound_file_that_is_put_back_is_served(make_server: MakeServer, tmp_path: Path, name: str) -> None:
    node = OneNode(make_server, tmp_path)
    flip(node, name, runs=False)
    check_is_refused(node, name)
    node.stop()
    overwrite(node.files[name], FLIPPED, BALANCE)
    node.start()
    node.check()
    node.wait_for_health()
    assert not list(node.directory.rglob("*.quarantined"))


@pytest.mark.parametrize("name", NAMES[:2])
def test_copies_that_differ_without_a_majority_fail_the_status_and_reach_no_backup(
        make_server: MakeServer, tmp_path: Path, name: str) -> None:
    flags = ("--db", tmp_path / "n1/data.db", "--db", tmp_path / "n2/data.db")
    server = make_server(*flags)
    create(server, "shop")
    body = {"statements": [{"sql": "CREATE TABLE t (a)"}]}
    assert Tenant(server, name).post("/v1/transactions", body, headers={"Idempotency-Key": "once"}).ok
    assert server.stop() == 0
    # Only a state that an earlier release has written can differ without failing a checksum.
    [state] = (tmp_path / "n1").glob("data.db-state" if name == "main" else "data.db-databases/*.db-state")
    with contextlib.closing(sqlite3.connect(state)) as database:
        database.executescript("""CREATE TABLE IF NOT EXISTS unstamped (mark TEXT PRIMARY KEY) WITHOUT ROWID;
            INSERT INTO unstamped VALUES ('written without checksums'); DELETE FROM outcomes;""")
    server.start()
    server.wait_for(lambda: (status := run("status", "--url", server.url, "--json")).returncode == 1
                    and "run `quorate recover` to choose a copy" in status.stdout
                    or not Tenant(server, name).verify())
    assert Tenant(server, name).get("/v1/backup").status_code == 503
    assert run("config", "set", "backup-to", tmp_path / "backups", "--url", server.url).returncode == 0
    server.wait_for(lambda: "no majority agrees" in report(server).get("detail", ""))
    assert server.stop() == 0
    assert run("recover", *flags, "--keep", "n2", "--yes").returncode == 0
    server.start().wait_caught_up()
    assert Tenant(server, name).post("/v1/transactions", body, headers={"Idempotency-Key": "once"}).ok


def pay(node: OneNode, name: str) -> requests.Response:
    body = {"statements": [{"sql": "INSERT INTO payment VALUES (1)"}], "timeout_ms": 1000}
    return node[name].post("/v1/transactions", body, headers={"Idempotency-Key": "once"})


def lose_state(node: OneNode, name: str, is_spoilt: bool = False, trims_log: bool = True) -> bytes:
    """After a payment. Returns what the file had."""
    assert node[name].write("CREATE TABLE payment (n)").ok and pay(node, name).ok
    node.stop()
    if trims_log:
        assert run("recover", *node.flags, "--keep", "n1", "--yes").returncode == 0
    state = Path(f"{node.files[name]}-state")
    content = state.read_bytes()
    state.unlink()
    if is_spoilt:
        state.write_bytes(b"no database " * 1000)
    node.start()
    return content


@pytest.mark.parametrize("name", NAMES[:2])
@pytest.mark.parametrize("is_spoilt", [False, True])
def test_a_lost_state_is_refused_until_it_is_put_back(make_server: MakeServer, tmp_path: Path, name: str,
                                                      is_spoilt: bool) -> None:
    node = OneNode(make_server, tmp_path)
    content = lose_state(node, name, is_spoilt)
    node.check(*(other for other in NAMES if other != name))
    assert pay(node, name).status_code == 503
    node.wait_for_failure(RESTORE)
    node.server.wait_log("-state is missing, or damaged")
    node.stop()
    file = node.files[name]
    if name != "main":
        for suffix in ("-wal", "-shm", "-state-wal", "-state-shm"):
            Path(f"{file}{suffix}").unlink(missing_ok=True)
        Path(f"{file}.damaged").rename(file)
    Path(f"{file}-state").write_bytes(content)
    node.start()
    node.check()
    assert pay(node, name).ok and node[name].rows("SELECT * FROM payment") == [[1]]


def test_a_complete_log_replaces_a_lost_state(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    lose_state(node, "shop", trims_log=False)
    node.check()
    assert pay(node, "shop").ok and node["shop"].rows("SELECT * FROM payment") == [[1]]


def test_recover_continues_without_the_state_of_main(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    lose_state(node, "main")
    node.wait_for_failure("and run `quorate recover`.")
    node.stop()
    assert "its -state file is lost" in run("recover", *node.flags).stdout
    assert run("recover", *node.flags, "--keep", "n1", "--yes").returncode == 0
    node.start()
    node.check()


def test_a_database_without_its_state_can_be_imported(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    lose_state(node, "shop")
    node.check("main")
    assert node.read("shop").status_code == 503
    node.server.wait_log("quorate db create NAME --file")
    imported = run("db", "create", "rescued", "--file", f"{node.files['shop']}.damaged", "--url", node.server.url)
    assert imported.returncode == 0, imported.stderr
    assert node["rescued"].rows("SELECT * FROM payment") == [[1]]


def test_the_state_is_kept_while_main_is_missing(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    assert node["main"].write("CREATE TABLE payment (n)").ok and pay(node, "main").ok
    node.stop()
    elsewhere = node.main.rename(tmp_path / "elsewhere")
    node.start()
    node.server.wait_log("data.db-state.before")
    node.stop()
    elsewhere.rename(node.main)
    Path(f"{node.main}-state.before").rename(f"{node.main}-state")
    node.start()
    node.check()
    assert pay(node, "main").ok and node["main"].rows("SELECT * FROM payment") == [[1]]
