"""GET /v1/volume/files and /v1/volume/file. Steps stand in for hosts."""

import http.client
import stat

import pytest
from volume_client import BLOCK, Block, Inode, Name, new_owner

ADMIN = ("ada", "correct horse battery")


def file_of(server, name, path, **options):
    return server.get(f"/db/{name}/v1/volume/file", params={"path": path}, **options)


def test_a_file_comes_with_its_holes_and_its_exact_size(server):
    owner = new_owner(server)
    owner.commit(Block(3, 0, b"first"), Block(3, 256, b"x" * BLOCK), Block(3, 300, b"end"), Inode(3, 300 * BLOCK + 5),
                 Inode(2, mode=stat.S_IFDIR), Inode(4), Name(1, b"up", 2), Name(2, b"a\xff", 3), Name(1, b"empty", 4))
    wanted = b"first".ljust(256 * BLOCK, b"\0") + (b"x" * BLOCK).ljust(44 * BLOCK, b"\0") + b"end\0\0"
    assert file_of(server, owner.name, "up/a\\xff").content == wanted
    empty = file_of(server, owner.name, "empty")
    assert (empty.status_code, empty.content) == (200, b"")
    for path in "", "up", "up/a", "empty/x", "..":
        assert file_of(server, owner.name, path).status_code == 404
    assert file_of(server, "main", "x").status_code == 409


def test_a_file_that_changes_is_cut_off(server):
    owner = new_owner(server)
    owner.commit(Inode(2, 2**28), Name(1, b"large", 2))
    connection = http.client.HTTPConnection(server.host, server.port, timeout=60)
    connection.request("GET", f"/db/{owner.name}/v1/volume/file?path=large")
    response = connection.getresponse()
    assert response.read(1) == b"\0"
    owner.commit(Inode(2, 2**28 + 1))
    with pytest.raises(http.client.IncompleteRead):
        response.read()
    connection.close()


def test_only_an_admin_of_the_volume_reads_its_files(make_server):
    server = make_server()
    for name in "wiki", "blog":
        new_owner(server, name).commit(Block(2, 0, b"hi"), Inode(2, 2), Name(1, b"a", 2))
    assert server.put(f"/v1/users/{ADMIN[0]}", {"role": "admin", "password": ADMIN[1]}).ok
    roles = {"wiki": {"role": "admin"}, "blog": {"role": "read"}}
    assert server.put("/v1/users/bob", {"role": "none", "password": ADMIN[1], "databases": roles}, auth=ADMIN).ok
    server.session.auth = ("bob", ADMIN[1])
    assert [each["name"] for each in server.get("/db/wiki/v1/volume/files").json()["files"]] == ["a"]
    assert file_of(server, "wiki", "a").content == b"hi"
    assert file_of(server, "blog", "a").status_code == server.get("/db/blog/v1/volume/files").status_code == 403
