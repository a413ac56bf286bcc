"""A volume's files, moves and restores, as JSON. Reports and steps stand in for hosts."""

import concurrent.futures
import json
import socket
import stat
import time

import pytest
from backups import wait_for_backup
from conftest import Server
from volume_client import COLLECT, DONE, OTHER_OWNER, Block, Cut, Host, Inode, Name, new_owner

from tests.harness.waiting import eventually

MIB = 2**20


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    folder = tmp_path_factory.mktemp("routes")
    running = Server(folder, "--backup-to", folder / "backups", "--backup-every-ms", 100).start()
    wait_for_backup(running)
    yield running
    assert running.stop() == 0


def files_of(server, name, **query):
    return server.get(f"/v1/volumes/{name}/files", params=query)


def names_in(server, name, **query):
    return [each["name"] for each in files_of(server, name, **query).json()["files"]]


def refusal(response, status):
    assert response.status_code == status, response.text
    return response.json()["detail"]


def last_index(server, name):
    return int(server.get(f"/db/{name}/v1/volume").headers["Quorate-Index"])


def test_a_directory_is_listed_in_pages_whatever_its_names(server):
    owner, odd = new_owner(server), "a\\\\b \\xff\\x0a ä"
    owner.commit(Inode(2, mode=stat.S_IFDIR), Name(1, b"a\\b \xff\n " + "ä".encode(), 2))
    owner.commit(Inode(3, 7), Name(1, b"file", 3))
    wanted = [f"{number:03}" for number in range(400)]
    owner.commit(*(Name(2, name.encode(), 3) for name in wanted))
    assert [(each["name"], each["type"], each["bytes"]) for each in files_of(server, owner.name).json()["files"]] == [
        (odd, "directory", 0), ("file", "file", 7)]
    first = files_of(server, owner.name, path=odd).json()
    second = files_of(server, owner.name, path=f"/{odd}/", after=first["next"]).json()
    assert [each["name"] for each in first["files"] + second["files"]] == wanted and second["next"] is None
    for path in "fil", "file", "..", "x" * 300:
        assert "has no directory" in refusal(files_of(server, owner.name, path=path), 404)
    for path in "\\", "\\x4", "\\xzz", "\\n":
        assert "backslash" in refusal(files_of(server, owner.name, path=path), 400)


@pytest.mark.parametrize(("name", "status"), [("main", 409), ("plain", 409), ("missing", 404)])
def test_other_databases_are_refused(server, name, status):
    server.put("/v1/databases/plain", {})
    refusal(files_of(server, name), status)
    refusal(server.post(f"/v1/volumes/{name}/move", {}), status)
    refusal(server.post(f"/v1/volumes/{name}/restore", {"at": 1}), status)


def test_a_move_needs_a_ready_standby_and_names_it(server):
    owner = new_owner(server)
    path, chosen, other = f"/v1/volumes/{owner.name}/move", Host(server, owner.name), Host(server, owner.name)
    assert "has no standby" in refusal(server.post(path, {}), 409)

    def move(standby, body, **fields):
        standby.report(mode="standby", host=f"{standby.number}", **fields)
        return server.post(path, body)

    eventually(lambda: "It lacks an image." in refusal(move(chosen, {}, problem="It lacks an image."), 409))
    assert "with that id" in refusal(move(other, {"to": "0" * 15 + "1"}), 409)
    assert not owner.query().state.is_move_requested
    eventually(lambda: move(chosen, {"to": f"{chosen.number:016x}"}).status_code == 204)
    assert owner.query().state.is_move_requested and owner.release() == DONE
    chosen.report(mode="standby", host="chosen")
    assert (other.take(), chosen.take()) == (OTHER_OWNER, DONE)


def test_a_restore_waits_for_the_owner_and_keeps_its_last_write(server):
    owner = new_owner(server)
    owner.commit(Inode(2), Name(1, b"then", 2))
    at = last_index(server, owner.name)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        restoring = pool.submit(server.post, f"/v1/volumes/{owner.name}/restore", {"at": at})
        eventually(lambda: owner.query().state.is_move_requested)
        assert "already in progress" in refusal(server.post(f"/v1/volumes/{owner.name}/restore", {"at": at}), 429)
        owner.commit(Inode(3), Name(1, b"while stopping", 3))
        owner.release()
    fork = restoring.result().json()["fork"]
    assert names_in(server, owner.name) == ["then"] and names_in(server, fork) == ["then", "while stopping"]
    assert owner.query().state.owner == 0 and server.get(f"/db/{fork}/v1/volume").json()["health"]["ok"]
    eventually(lambda: server.get(f"/db/{owner.name}/v1/volume").json()["standbys"] == [])


def test_a_restore_goes_on_without_its_client_and_is_no_owner_to_move(server):
    owner = new_owner(server)
    at = last_index(server, owner.name)
    owner.commit(Inode(2), Name(1, b"later", 2))
    body = json.dumps({"at": at})
    with socket.create_connection((server.host, server.port)) as client:
        client.sendall(f"POST /v1/volumes/{owner.name}/restore HTTP/1.1\r\nHost: {server.host}\r\n"
                       f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        eventually(lambda: owner.query().state.is_move_requested)
    assert "being restored" in refusal(server.post(f"/v1/volumes/{owner.name}/move", {}), 409)
    # The server notices that at its second look, and looks once a second.
    time.sleep(3)
    owner.release()
    eventually(lambda: names_in(server, owner.name) == [] and owner.query().state.owner == 0)


def test_the_status_names_a_restore_that_holds_the_volume(server):
    owner = new_owner(server)
    owner.report(directory="(restore)")
    eventually(lambda: "has been interrupted" in server.get(f"/db/{owner.name}/v1/volume").json()["health"]["detail"])


def test_a_point_that_cannot_be_restored_leaves_the_owner_alone(server):
    host = Host(server, "late")
    plain = int(server.put("/v1/databases/late", {}).headers["Quorate-Index"])
    host.create(is_importing=True)
    host.report()
    host.take()
    importing = last_index(server, "late")
    assert host.step(host.prepare(ends_import=True)) == DONE
    for body, status, words in [({"at": plain}, 409, "not a volume"), ({"at": importing}, 409, "import"),
                                ({"at": "2999-01-01T00:00:00Z"}, 400, "future"), ({}, 400, "required"),
                                ({"at": "noon"}, 400, "must be an index"), ({"to": 1}, 400, "at")]:
        assert words in refusal(server.post("/v1/volumes/late/restore", body), status)
    state = host.query().state
    assert state.owner == host.number and not state.is_move_requested
    assert not [each for each in server.get("/v1/volumes").json()["volumes"] if each["name"].startswith("late.")]


@pytest.mark.parametrize("is_busy", [False, True])
def test_the_space_of_deleted_files_comes_back(make_server, is_busy):
    server = make_server()
    owner = new_owner(server)

    def write(inode, megabytes):
        for start in range(0, megabytes * 128, 256):
            owner.commit(*(Block(inode, each, each.to_bytes(4) * 2048) for each in range(start, start + 256)))
        owner.commit(Inode(inode, megabytes * MIB), Name(1, b"%d" % inode, inode))

    def size():
        return server.get(f"/v1/databases/{owner.name}").json()["bytes"]

    write(2, 48)
    write(3, 2)
    assert size() > 50 * MIB
    owner.commit(Name(1, b"2", 0), Cut(2), Inode(2, mode=0))
    for _ in range(1000 if is_busy else 100):
        if owner.has_garbage:
            owner.commit() if is_busy else owner.step(COLLECT)
    eventually(lambda: size() < 20 * MIB)
    assert owner.blocks((3, 1), (3, 255)) == [each.to_bytes(4) * 2048 for each in (1, 255)]
    assert server.post(f"/db/{owner.name}/v1/cluster/verify", {}).json()["equal"]
