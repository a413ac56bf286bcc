"""`quorate recover`: going on with one of several copies."""

import pathlib
import shutil
import signal
import sqlite3
import subprocess

import pytest

from conftest import BINARY

from tests.harness.commands import quorate
from tests.harness.preloading import library_of

WAIT_S = 60
NODES = ("n1", "n2", "n3")


def change_file(path, *statements):
    """As another program would, while the node is stopped."""
    database = sqlite3.connect(path)
    for statement in statements:
        database.execute(statement)
    database.commit()
    database.close()


def stop_with_three_contents(server):
    """Row 1 has another value on every node."""
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, value)", "INSERT INTO item VALUES (1, 0)")
    server.wait_caught_up()
    assert server.stop() == 0
    for number, node in enumerate(NODES, 1):
        change_file(server.database(node), f"UPDATE item SET value = {number}")
    return server


def test_nodes_whose_copies_were_all_changed_leave_the_choice_to_the_operator(make_server):
    server = stop_with_three_contents(make_server()).start()
    server.wait_log("run `quorate recover` to choose a copy")
    assert server.stop() == 0
    assert [value_in(server.database(node)) for node in NODES] == [1, 2, 3]
    must_recover(server.folder, "--keep", "n3", "--yes")
    server.start()
    server.wait_caught_up()
    assert server.rows("SELECT value FROM item") == [[3]] and server.verify()["equal"] is True


def recover(folder, *arguments, environment=None):
    return quorate("recover", "--data-dir", folder, *arguments, status=None, env=environment)


def must_recover(folder, *arguments):
    result = recover(folder, *arguments)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def files_below(folder):
    """Without the locks, and the empty files that SQLite leaves beside a database that it has read."""
    return {path: path.read_bytes() for path in pathlib.Path(folder).rglob("*")
            if path.is_file() and path.name != "lock" and not path.name.endswith("-shm") and path.stat().st_size}


def value_in(path):
    database = sqlite3.connect(f"file:{path}?mode=ro", uri=True)
    try:
        return database.execute("SELECT value FROM item WHERE id = 1").fetchone()[0]
    finally:
        database.close()


def test_an_operator_chooses_between_copies_that_differ(make_server):
    server = make_server()
    body = {"statements": [{"sql": "CREATE TABLE other (id INTEGER PRIMARY KEY)"}]}
    first = server.post("/v1/transactions", body, headers={"Idempotency-Key": "once"}).json()
    former = server.get("/v1/cluster").json()["cluster_id"]
    refused = recover(server.folder)
    assert refused.returncode == 1 and "Another process uses" in refused.stderr, "while the server runs"
    stop_with_three_contents(server)

    before = files_below(server.folder)
    listed = must_recover(server.folder)
    for number, node in enumerate(NODES, 1):
        assert f"Copy of n{number}: {server.database(node)}" in listed
        lost = listed.split(f"Keeping the copy of {node} loses:")[1].split("Keeping")[0]
        for other in NODES:
            assert (f"1 row of table item as {other} has it" in lost) == (other != node)
    assert f"cluster {former}" in listed and "Nothing was changed" in listed
    assert recover(server.folder, "--keep", "n2").returncode == 1, "nobody has confirmed it"
    assert recover(server.folder, "--keep", "n4", "--yes").returncode == 2
    assert recover(server.folder, "--keep", "n2", "--yes", "--cluster-id", former).returncode == 2
    assert files_below(server.folder) == before

    told = must_recover(server.folder, "--keep", "n2", "--yes")
    server.start()
    assert server.wait_caught_up()["cluster_id"] != former
    assert server.verify()["equal"] is True
    assert server.rows("SELECT value FROM item") == [[2]]
    again = server.post("/v1/transactions", body, headers={"Idempotency-Key": "once"})
    assert again.json()["index"] == first["index"], "what was answered once is still known"
    # The others are still there.
    for number, node in ((1, "n1"), (3, "n3")):
        [folder] = (server.folder / node).glob("data.db.before-*")
        assert str(folder) in told and value_in(folder / "data.db") == number


def test_a_recovery_can_be_killed_at_any_moment_and_repeated(make_server, tmp_path):
    library = library_of(pathlib.Path(__file__).with_name("die_at_call.c"))
    origin = stop_with_three_contents(make_server(folder="origin"))
    decided = 0
    for call in range(1, 200):
        server = make_server(folder=f"killed{call}", start=False)
        shutil.copytree(origin.folder, server.folder, dirs_exist_ok=True)
        killed = recover(server.folder, "--keep", "n3", "--yes",
                         environment={"LD_PRELOAD": str(library), "DIE_AT_CALL": str(call)})
        if killed.returncode == 0:
            break
        assert killed.returncode == -signal.SIGKILL, killed.stderr
        if (server.folder / "n3" / "data.db-log.recovered").exists():
            decided += 1
        if decided == 1:
            refused = subprocess.run([str(BINARY), "serve", "--listen", "127.0.0.1:0", "--data-dir", str(server.folder)],
                                     text=True, capture_output=True, timeout=WAIT_S)
            assert refused.returncode == 2 and "quorate recover" in refused.stderr, "it must be finished first"
            assert "--keep" in recover(server.folder).stderr
        kept = server.database("n3")
        must_recover(server.folder, "--keep", str(kept), "--yes")
        assert value_in(kept) == 3
        for number, node in ((1, "n1"), (2, "n2")):
            assert [value_in(path) for path in (server.folder / node).rglob("data.db")] == [number]
        if call % 16 == 0:
            server.start()
            server.wait_caught_up()
            assert server.rows("SELECT value FROM item") == [[3]] and server.verify()["equal"] is True
            assert server.stop() == 0
        shutil.rmtree(server.folder)
    assert killed.returncode == 0 and call > 10 and decided > 5


def damage(log):
    """In the middle: what follows is intact, so that it cannot be what a crash has left half done."""
    [segment] = log.glob("*.segment")
    content = bytearray(segment.read_bytes())
    content[300] ^= 0xff
    segment.write_bytes(content)


def one_node(make_server):
    """A server with a single node; its database, and the copy of it before row 2 was written."""
    server = make_server(start=False)
    database = server.folder / "shop.db"
    server.flags = ("--db", str(database))
    server.start()
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, value)", "INSERT INTO item VALUES (1, 1)")
    assert server.stop() == 0
    earlier = server.folder / "earlier.db"
    shutil.copy(database, earlier)
    server.start()
    server.must_write("INSERT INTO item VALUES (2, 2)")
    assert server.stop() == 0
    return server, database, earlier


def test_a_damaged_log_does_not_end_a_sound_database(make_server):
    server, database, _ = one_node(make_server)
    damage(pathlib.Path(f"{database}-log"))
    refused = subprocess.run([str(BINARY), "serve", "--listen", "127.0.0.1:0", *server.flags], text=True,
                             capture_output=True, timeout=WAIT_S)
    assert refused.returncode != 0 and "damaged" in refused.stderr and "quorate recover" in refused.stderr
    listed = must_recover(server.folder, *server.flags)
    assert "log damaged" in listed and "nothing that another copy here has" in listed
    must_recover(server.folder, *server.flags, "--keep", str(database), "--yes")
    server.start()
    assert server.rows("SELECT value FROM item ORDER BY id") == [[1], [2]]


@pytest.mark.parametrize("without_log", [False, True])
def test_what_only_the_log_has_is_applied_or_counted(make_server, without_log):
    server, database, earlier = one_node(make_server)
    shutil.copy(earlier, database)  # as a power cut may leave it
    more = ["--without-log"] if without_log else []
    listed = must_recover(server.folder, *server.flags, "--keep", "n1", "--yes", *more)
    assert "not in the database yet" in listed
    server.start()
    assert server.rows("SELECT value FROM item ORDER BY id") == ([[1]] if without_log else [[1], [2]])


def test_entries_that_do_not_fit_a_changed_copy_are_dropped_and_counted(make_server):
    server, database, earlier = one_node(make_server)
    shutil.copy(earlier, database)
    change_file(database, "UPDATE item SET value = 7")
    assert "do not fit this copy" in must_recover(server.folder, *server.flags, "--keep", "n1", "--yes")
    server.start()
    server.must_write("INSERT INTO item VALUES (3, 3)")
    assert server.rows("SELECT value FROM item ORDER BY id") == [[7], [3]]


def test_keys_survive_the_recovery_of_a_node_whose_state_is_behind(make_server):
    server, database, _ = one_node(make_server)
    state = pathlib.Path(f"{database}-state")
    former = state.read_bytes()
    server.start()
    request = ("/v1/transactions", {"statements": [{"sql": "INSERT INTO item (value) VALUES (3)"}]})
    first = server.post(*request, headers={"Idempotency-Key": "once"}).json()
    assert server.stop() == 0
    state.write_bytes(former)  # as a power cut may leave it
    must_recover(server.folder, *server.flags, "--keep", "n1", "--yes")
    server.start()
    assert server.post(*request, headers={"Idempotency-Key": "once"}).json()["index"] == first["index"]
    assert server.rows("SELECT value FROM item ORDER BY id") == [[1], [2], [3]]


def test_what_a_damaged_log_has_lost_is_counted(make_server):
    server, database, earlier = one_node(make_server)
    position = sqlite3.connect(earlier).execute("SELECT applied_index FROM _cluster_meta").fetchone()[0]
    assert position > 1
    database.unlink()
    shutil.copy(earlier, database)
    log = pathlib.Path(f"{database}-log")
    [segment] = log.glob("*.segment")
    content = segment.read_bytes()
    # The frame after those that the earlier database had: the first one of the second start.
    frames = [at for at in range(len(content)) if content.startswith(b"QLog1\r\n\xff", at)]
    frames.pop()  # the seal behind them
    spoilt = bytearray(content)
    for frame in frames[-3:-1]:
        spoilt[frame + 40] ^= 0xff
    segment.write_bytes(spoilt)
    listed = must_recover(server.folder, *server.flags)
    assert "of its own that cannot be applied" in listed, listed


def test_recover_explains_what_it_cannot_do(make_server, tmp_path):
    missing = recover(tmp_path / "nowhere")
    assert missing.returncode == 2 and "There is no database" in missing.stderr
    plain = tmp_path / "plain.db"
    change_file(plain, "CREATE TABLE t (id)")
    result = recover(tmp_path, "--db", str(plain), "--keep", str(plain), "--yes")
    assert result.returncode == 1 and "never belonged to a cluster" in result.stderr
    one, other = make_server(folder="one"), make_server(folder="other")
    assert one.stop() == 0 and other.stop() == 0
    result = recover(tmp_path, "--db", str(one.database("n1")), "--db", str(other.database("n2")))
    assert result.returncode == 2 and "Name only the copies of one cluster" in result.stderr
