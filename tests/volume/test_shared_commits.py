"""With `--sync response`, the transactions of several processes share a commit. Its undo must not reverse them all."""

import contextlib

import pytest
from diffs import Place, backed_up_node
from volumes import Connection, Host, free_ports

from tests.harness.waiting import eventually

ATTEMPTS = 20
SCHEMA = """CREATE TABLE member (id INTEGER PRIMARY KEY); CREATE TABLE visit (n);
INSERT INTO member SELECT value FROM generate_series(1, 100);"""


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with backed_up_node(tmp_path_factory.mktemp("node")) as started:
        yield started


@pytest.fixture
def volume(node, tmp_path, name):
    with contextlib.closing(Place(node, tmp_path, name, "volume")) as place:
        relay = "127.0.0.1:{}:{}".format(*free_ports(node))
        place.host = Host(place.url, tmp_path, "data", name, "--sync", "response", "--port", relay)
        place.host.start()
        yield place


def share_a_commit(volume, write):
    """Repeats `write(id)`, which adds a visit and deletes that member, until one commit has both. Returns its index,
    and the member's id."""
    def deletions_since(start):
        commits = volume.lines("log", "--from", start)
        return [commit for commit in commits if "member: 1 deleted" in commit["text"]]

    eventually(lambda: any("member" in commit["text"] for commit in volume.lines("log")), volume.host.log)
    for member in range(1, ATTEMPTS + 1):
        start = volume.index()
        write(member)
        [commit] = eventually(lambda start=start: deletions_since(start), volume.host.log)
        if "visit: 1 inserted" in commit["text"]:
            return commit["index"], member
    raise AssertionError("the transactions never shared a commit")


def check_undo(volume, index, member):
    words = ["diff", *volume.file, "--from", index - 1, "--to", index, "--undo-sql"]
    whole = volume.run(*words, check=False)
    assert "visit" not in whole.stdout, "the script reverses the other process's write"
    assert whole.returncode != 0 and "several clients" in whole.stderr and not whole.stdout
    for narrowed in (["--table", "member"], ["--deleted"]):
        volume.sqlite(volume.run(*words, *narrowed).stdout)
        found = volume.sqlite(f"SELECT id FROM member WHERE id = {member}; SELECT n FROM visit WHERE n = {member};")
        assert found.stdout.split() == [str(member)] * 2, narrowed
        volume.sqlite(f"DELETE FROM member WHERE id = {member}")


@pytest.mark.parametrize("mode", ["delete", "truncate", "wal"])
def test_it_is_undone_only_if_it_is_narrowed(volume, mode):
    with contextlib.closing(Connection(volume.path)) as one, contextlib.closing(Connection(volume.path)) as other:
        def write(member):
            other.run(f"INSERT INTO visit VALUES ({member})")
            one.run(f"DELETE FROM member WHERE id = {member}")

        volume.sqlite(SCHEMA)
        for connection in (one, other):
            connection.run(f"PRAGMA journal_mode = {mode}", "SELECT * FROM visit")
        check_undo(volume, *share_a_commit(volume, write))


@pytest.mark.parametrize("checkpoint", ["PASSIVE", "TRUNCATE"])
def test_a_wal_that_restarts_within_it_hides_no_transaction(volume, checkpoint):
    with contextlib.closing(Connection(volume.path)) as one, contextlib.closing(Connection(volume.path)) as other:
        def write(member):
            other.run(f"INSERT INTO visit VALUES ({member})", f"PRAGMA wal_checkpoint({checkpoint})")
            one.run(f"DELETE FROM member WHERE id = {member}")

        volume.sqlite(f"PRAGMA journal_mode = wal; {SCHEMA}")
        for connection in (one, other):
            connection.run("SELECT * FROM visit")
        check_undo(volume, *share_a_commit(volume, write))


def test_a_wal_that_is_deleted_within_it_hides_no_transaction(volume):
    """Each process is the last to close the database, as with PHP."""
    def write(member):
        volume.sqlite(f"INSERT INTO visit VALUES ({member})")
        volume.sqlite(f"DELETE FROM member WHERE id = {member}")

    volume.sqlite(f"PRAGMA journal_mode = wal; {SCHEMA}")
    check_undo(volume, *share_a_commit(volume, write))
