"""Who may write to a volume, what copies of it keep, and how it is shown."""

import contextlib
import pathlib
import sqlite3
import time
from collections.abc import Callable, Iterator

import backups
import pytest
import requests
from conftest import Server, assert_problem
from page_client import OCTETS, Mount
from tenants import ADMIN, create, must, send, serving_tenants, tenant, write
from test_database_commands import run
from volume_client import (COLLECT, DONE, OTHER_EPOCH, OTHER_OWNER, OTHER_VERSION, Block, Host, Inode, Name,
                           new_owner)

CREATE = bytes(2)


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with serving_tenants(tmp_path_factory.mktemp("volumes")) as running:
        yield running


@pytest.fixture
def owner(server: Server) -> Iterator[Host]:
    host = new_owner(server, max_bytes=2048)
    host.commit(Inode(2, 5), Block(2, 0, b"first"), Name(1, b"file", 2))
    yield host
    must(send(server, "DELETE", f"/v1/databases/{host.name}"))


def assert_refused(response: requests.Response, reason: str) -> None:
    assert_problem(response, 409, "precondition_failed", reason=reason)


def export(host: Host) -> bytes:
    return host.server.get(f"/db/{host.name}/v1/backup").content


def restore(server: Server, name: str, file: bytes) -> requests.Response:
    return server.post_raw(f"/db/{name}/v1/restore", file, OCTETS)


def test_only_the_very_last_commit_may_be_repeated(owner: Host) -> None:
    first, rival = owner.prepare(Block(2, 0, b"a")), owner.prepare(Block(2, 0, b"b"))
    version = owner.state.version
    assert [owner.step(each) for each in (first, COLLECT, CREATE, first, rival)] == [DONE] * 4 + [OTHER_VERSION]
    assert owner.state.version == version + 1
    owner.commit()
    assert owner.step(first) == OTHER_VERSION and owner.blocks((2, 0)) == [b"a"]


def test_a_volume_passes_on_after_a_release_or_a_lease(server: Server, owner: Host) -> None:
    other = Host(server, owner.name)
    other.release()
    assert {other.take(), other.take(is_probe=True), other.step(other.prepare()), other.move()} == {OTHER_OWNER}
    assert owner.move() == DONE and owner.state.is_move_requested
    owner.release()
    assert other.take(is_probe=True) == DONE and other.query().state.owner == 0
    other.report()
    assert other.take(lease_ms=1) == DONE and not other.state.is_move_requested
    assert owner.step(owner.prepare()) == OTHER_OWNER
    time.sleep(0.01)
    assert owner.take() == DONE
    assert other.step(other.prepare()) == OTHER_OWNER


def test_nothing_else_writes_even_without_an_owner(server: Server, owner: Host, tmp_path: pathlib.Path) -> None:
    owner.release()
    mount = Mount(server, owner.name)
    for response in (write(server, owner.name, "DELETE FROM names"), mount.own(),
                     mount.send(mount.prepare("DELETE FROM names")),
                     server.post_raw(f"/db/{owner.name}/v1/scripts", "DROP TABLE names", "application/sql"),
                     server.put(f"/db/{owner.name}/v1/history", {"all_tables": True})):
        assert_refused(response, "database_is_volume")
    (tmp_path / "1_first.sql").write_text("CREATE TABLE migrated (a);")
    run("migrate", str(tmp_path), "--all", QUORATE_URL=server.url, QUORATE_TOKEN=ADMIN)
    assert owner.directory().changes == [Name(1, b"file", 2), Inode(2, 5)]


def test_a_database_in_use_does_not_become_a_volume(server: Server) -> None:
    create(server, "tables")
    for name in ("owned", "recorded"):
        must(server.put(f"/v1/databases/{name}", {}))
    mount = Mount(server, "owned")
    must(mount.own())
    must(server.put("/db/recorded/v1/history", {"all_tables": True}))
    for name in ("main", "tables", "owned", "recorded"):
        host = Host(server, name)
        for response in (host.post(CREATE), host.post(b"\0", "/query"), server.get(f"/db/{name}/v1/volume")):
            assert_refused(response, "not_a_volume")
        assert "is_volume" not in must(server.get(f"/v1/databases/{name}"))
    must(mount.release(force="true"))
    must(write(server, "owned", "CREATE TABLE t (a)"))


def test_forks_and_imports_are_volumes_without_an_owner(server: Server, owner: Host) -> None:
    forked = server.put("/v1/databases/fork", {"from": owner.name, "max_bytes": 2048})
    imported = send(server, "PUT", "/v1/databases/import?max_bytes=2048", {"Content-Type": OCTETS}, data=export(owner))
    for database in map(must, (forked, imported)):
        copy = Host(server, database["name"])
        assert database["is_volume"] and copy.query().state.owner == 0
        assert_refused(write(server, copy.name, "DELETE FROM names"), "database_is_volume")
        assert copy.take() == DONE and copy.changes().changes == owner.changes().changes
        copy.commit(Inode(3))


def test_a_restore_changes_the_epoch_and_keeps_the_present_owner(server: Server, owner: Host) -> None:
    file, second = export(owner), Host(server, owner.name)
    owner.release()
    second.report()
    second.take()
    second.commit(Block(2, 0, b"later"))
    must(restore(server, owner.name, file))
    assert second.step(second.prepare()) == OTHER_EPOCH
    assert owner.take() == OTHER_OWNER and owner.state == second.state
    server.restart()
    server.session.headers["Authorization"] = f"Bearer {ADMIN}"
    assert owner.query().state == second.state
    second.release()
    assert owner.take() == DONE and owner.blocks((2, 0)) == [b"first"]


def test_a_cluster_from_a_backup_has_the_volume_and_its_owner(make_server: Callable[..., Server],
                                                              tmp_path: pathlib.Path) -> None:
    lost = make_server("--backup-to", tmp_path / "backups", *backups.EVERY)
    host = new_owner(lost)
    host.commit(Block(2, 0, b"kept"))
    backups.wait_for_backup(lost)
    lost.stop()
    run("restore", "--from", str(tmp_path / "backups"), "--db", str(tmp_path / "restored.db"))
    host.server = make_server("--db", tmp_path / "restored.db", folder="restored")
    assert host.step(host.prepare()) == OTHER_EPOCH and host.state.owner == host.number
    assert host.blocks((2, 0)) == [b"kept"]


def test_a_restore_keeps_the_kind_of_a_database(server: Server, owner: Host) -> None:
    create(server, "plain")
    for name, source in (("plain", owner), ("main", owner), (owner.name, Host(server, "plain"))):
        response = restore(server, name, export(source))
        assert response.status_code in (400, 413) and "Nothing was changed" in response.text


def test_a_file_that_another_program_has_changed_is_refused(server: Server, owner: Host,
                                                            tmp_path: pathlib.Path) -> None:
    original, file = export(owner), tmp_path / "changed.db"

    def restore_after(sql: str) -> requests.Response:
        file.write_bytes(original)
        with contextlib.closing(sqlite3.connect(file)) as database:
            database.executescript(sql)
        return restore(server, owner.name, file.read_bytes())

    for sql, cause in (("PRAGMA user_version = 3", "format 3"), ("DROP INDEX names_by_version", "schema"),
                       ("PRAGMA user_version = 1", "schema"), ("DROP TABLE edits", "schema"),
                       ("CREATE TRIGGER t AFTER INSERT ON names BEGIN DELETE FROM blocks; END", "schema")):
        assert cause in assert_problem(restore_after(sql), 400, "malformed_request")["detail"]
    for sql in ("UPDATE names SET name = CAST('../file' AS BLOB)", "UPDATE contents SET bytes = x'01'",
                "UPDATE names SET version = 99", "DELETE FROM volume"):
        must(restore_after(sql))
        with pytest.raises(AssertionError, match="The volume is damaged"):
            owner.changes()
    listed = {each["name"]: each for each in must(server.get("/v1/volumes"))["volumes"]}
    assert "damaged" in listed[owner.name]["error"]


def test_an_admin_of_the_database_suffices_and_is_required(server: Server) -> None:
    database = must(server.put("/v1/databases/theirs", {}))
    admin, writer = (Host(server, "theirs", tenant(server, role, theirs=role)) for role in ("admin", "write"))
    assert_problem(writer.post(CREATE), 403, "not_permitted")
    admin.create(is_importing=True)
    admin.report()
    assert admin.take() == DONE and writer.query().state.is_importing
    assert admin.step(admin.prepare(ends_import=True)) == DONE and not admin.state.is_importing
    assert "theirs" in run("status", QUORATE_URL=server.url, QUORATE_TOKEN=admin.who["Authorization"].split()[1])
    must(server.put("/v1/users/write/databases/theirs", {"role": "read", "tables": {"contents": "none"}}))
    assert_problem(writer.post(b"\0", "/query"), 403, "not_permitted")
    assert admin.post(COLLECT, f"?id={database['id']}").ok
    assert_problem(admin.post(COLLECT, "?id=0000000000000002"), 404, "not_found", reason="unknown_database")


def test_only_a_volumes_own_users_are_its_standbys(server: Server, owner: Host) -> None:
    report = {"mode": "standby", "volume": must(server.get(f"/v1/databases/{owner.name}"))["id"]}
    must(server.put("/v1/databases/elsewhere", {}))
    stranger = tenant(server, "stranger", elsewhere="admin")
    assert_problem(server.put("/v1/mounts/00000000000000a1", report, headers=stranger), 403, "not_permitted")
    must(server.put("/v1/mounts/00000000000000a2", report, headers=tenant(server, "keeper", **{owner.name: "admin"})))
    assert [each["id"] for each in must(server.get(f"/db/{owner.name}/v1/volume"))["standbys"]] == ["00000000000000a2"]


def test_only_a_volumes_admins_report_its_failure(server: Server, owner: Host) -> None:
    report = {"mode": "exclusive", "volume": must(server.get(f"/v1/databases/{owner.name}"))["id"]}
    failed = {**report, "leaving": True, "application": {"state": "exited", "exit_code": 9, "failures": 7}}
    for number, (role, status) in enumerate([("write", 403), ("admin", 200)], 1):
        who, path = tenant(server, f"{role}r", **{owner.name: role}), f"/v1/mounts/{0xb0 + number:016x}"
        must(server.put(path, report, headers=who))
        assert server.put(path, failed, headers=who).status_code == status
        health = must(server.get(f"/db/{owner.name}/v1/volume"))["health"]
        assert (health.get("reason") == "application_failing") == (status == 200)


@pytest.mark.parametrize("mark", ["0x51766f6c", "0X0051766F6C", "+1366716268", "'01366716268 text'", "1366716268.5"])
def test_sql_cannot_mark_a_database_as_a_volume(server: Server, mark: str) -> None:
    response = server.post("/v1/transactions", {"statements": [{"sql": f"PRAGMA Application_Id = {mark}"}]})
    assert not response.ok and "marks a volume" in response.text


def test_the_status_and_the_metrics_show_hosts_and_size(server: Server, owner: Host) -> None:
    Host(server, owner.name).report(mode="standby", host="web2", lag_ms=250)
    shown = must(server.get(f"/db/{owner.name}/v1/volume"))
    assert (shown["files"], shown["bytes"], shown["max_bytes"], shown["owner"]["host"]) == (1, 5, 2048, "web1")
    assert [(each["host"], each["lag_ms"]) for each in shown["standbys"]] == [("web2", 250)]
    assert owner.name not in server.get(f"/v1/volumes?after={owner.name}").text
    assert "web2" not in server.get("/v1/mounts").text
    status = run("status", "--wait", "60", QUORATE_URL=server.url, QUORATE_TOKEN=ADMIN)
    line, = (line for line in status.splitlines() if owner.name in line)
    assert all(part in line for part in ("web1", "web2", "2.0 KiB"))
    assert any(f'quorate_volume_bytes{{volume="{owner.name}"}} 5\n' in server.get("/metrics").text for _ in range(60))
