"""A flipped bit in any kind of file of one node changes no answer and no permission, and is repaired."""

import contextlib
import os
import random
import sqlite3
import subprocess
import threading

import pytest
import requests
from processes import BINARY, HTTP_TIMEOUT_S, PATIENCE_S, PATIENT, wait_until
from test_flipped_bits import FRAME_BYTES, PAGE_BYTES, beside, choose, repairs_of

# A busy machine may stall a majority for longer than a request's usual deadline.
FLAGS = [*PATIENT, "--default-timeout-ms", "50000"]
ROWS = 2000
# Where the WAL index has the page of the first frame.
INDEX_HEAD_BYTES = 136
# The record of the user, up to the role, which one bit turns from `read` into `admin`.
READER = b"\x03\0\0\0bob\x01"


class Shop:
    """A cluster with rows, a history, an admin, a reader, and a write with a key."""

    def __init__(self, cluster):
        self.cluster = cluster
        leader = cluster.leader()
        leader.must_write(
            "CREATE TABLE item (id INTEGER PRIMARY KEY, note TEXT)", "CREATE TABLE sale (note TEXT)",
            "CREATE TABLE large (note TEXT)", "CREATE TABLE tick (filling)",
            f"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {ROWS}) "
            "INSERT INTO item SELECT i, printf('note %06d', i) FROM n",
            "INSERT INTO large VALUES (printf('%.20000c', 'x') || 'the middle' || printf('%.20000c', 'x'))")
        assert leader.request("PUT", "/v1/history", {"tables": ["sale"]}).status_code == 200
        ada = {"role": "admin", "password": "a long password"}
        assert leader.request("PUT", "/v1/users/ada", ada).status_code == 201
        leader.session.auth = ("ada", ada["password"])
        assert leader.request("PUT", "/v1/users/bob", {"role": "read"}).status_code == 201
        admin, self.reader = (
            {"Authorization": "Bearer " + leader.request("POST", "/v1/tokens", {"user": user}).json()["token"]}
            for user in ("ada", "bob"))
        leader.session.auth = None
        for node in cluster:
            node.session.headers.update(admin)
        self.sold_at = self.sell(leader).json()["index"]
        cluster.wait_settled()

    def sell(self, node):
        body = {"statements": [{"sql": "INSERT INTO sale VALUES ('sold once')"}]}
        return node.session.post(node.url + "/v1/transactions", json=body, timeout=HTTP_TIMEOUT_S,
                                 headers={"Idempotency-Key": "the only sale"})

    def check_answers(self, node):
        """Each request may be refused for a while, but its first answer must be right."""
        def answer(send):
            def attempt():
                with contextlib.suppress(requests.ConnectionError):
                    return [response] if (response := send()).status_code != 503 else None
                return None
            found = wait_until(attempt, PATIENCE_S)
            assert found, self.cluster.log_tails()
            return found[0]

        def users(headers):
            return requests.get(node.url + "/v1/users", headers=headers, timeout=HTTP_TIMEOUT_S)
        assert answer(lambda: users(self.reader)).status_code == 403
        assert answer(lambda: users({})).status_code == 401
        assert answer(lambda: self.sell(node)).json().get("index") == self.sold_at
        sql = ("SELECT (SELECT count(*) FROM sale), (SELECT replace(note, 'x', '') FROM large), "
               "sum(note = printf('note %06d', id)) FROM item")
        assert answer(lambda: node.query(sql)).json().get("rows") == [[1, "the middle", ROWS]]

    def compare(self):
        """Stands for the daily comparison."""
        self.cluster.wait_ready().leader().request("POST", "/v1/cluster/verify")

    @contextlib.contextmanager
    def repairing(self, node):
        """By the end, this node must have been repaired, and no other."""
        before = {each: repairs_of(each) for each in self.cluster}
        yield
        assert wait_until(lambda: repairs_of(node) > before[node], PATIENCE_S), self.cluster.log_tails()
        self.cluster.wait_ready().check_equal()
        assert [each for each in self.cluster if repairs_of(each) > before[each]] == [node]


def flip_at(path, at, bit=2):
    with path.open("r+b") as file:
        file.seek(at)
        byte = file.read(1)[0]
        file.seek(at)
        file.write(bytes([byte ^ bit]))


def flip_text(node, suffix, text):
    """In its last byte, wherever the database with this suffix has its latest version."""
    wal = beside(node, suffix + "-wal")
    path = wal if wal.exists() and text in wal.read_bytes() else beside(node, suffix)
    flip_at(path, path.read_bytes().rindex(text) + len(text) - 1)


def stop_unnoticed(node):
    """Leaves no record of how the files looked, as a disk that rots changes no time stamp."""
    assert node.terminate() == 0
    beside(node, ".closed").unlink()


def segments_of(node):
    return sorted(beside(node, "-log").glob("*.segment"))


@pytest.mark.parametrize("runs", [True, False], ids=["running", "stopped"])
def test_a_flipped_bit_in_the_leaders_state_changes_nothing(make_cluster, runs):
    shop = Shop(make_cluster(flags=FLAGS))
    for text in (READER, b"the only sale", b"sold once", b"CREATE TABLE checksums"):
        damaged = shop.cluster.wait_leader("n1")
        with shop.repairing(damaged):
            if not runs:
                stop_unnoticed(damaged)
            flip_text(damaged, "-state", text)
            if not runs:
                damaged.start()
            shop.check_answers(damaged)
            shop.compare()
        shop.check_answers(damaged)


@pytest.mark.parametrize("through", ["leader", "follower"])
def test_a_key_on_a_damaged_page_is_looked_up_by_the_next_leader(make_cluster, through):
    shop = Shop(make_cluster(flags=FLAGS))
    damaged = shop.cluster["n1"]
    with shop.repairing(damaged):
        stop_unnoticed(damaged)
        state = beside(damaged, "-state")
        # The table comes before its index.
        flip_at(state, state.read_bytes().index(b"the only sale"))
        damaged.start()
        shop.cluster.wait_ready().wait_leader("n1")
        assert shop.sell(choose(shop.cluster, through)).json().get("index") == shop.sold_at


def test_nobody_gets_in_while_a_state_is_replaced(make_cluster):
    shop = Shop(make_cluster(flags=FLAGS))
    damaged = choose(shop.cluster, "follower")
    statuses, done = set(), threading.Event()

    def knock():
        while not done.is_set():
            statuses.add(requests.post(damaged.url + "/v1/query", json={"sql": "SELECT 1"},
                                       timeout=HTTP_TIMEOUT_S).status_code)
    stranger = threading.Thread(target=knock)
    stranger.start()
    try:
        with shop.repairing(damaged):
            flip_text(damaged, "-state", READER)
            shop.compare()
    finally:
        done.set()
        stranger.join()
    assert statuses - {503} == {401}


def test_a_damaged_state_reaches_no_backup(make_cluster, tmp_path):
    shop = Shop(make_cluster(flags=FLAGS))
    cluster, damaged = shop.cluster, shop.cluster["n1"]
    cluster.stop()
    beside(damaged, ".closed").unlink()
    state = beside(damaged, "-state")
    flip_at(state, state.read_bytes().index(b"the only sale"))
    cluster.flags += ["--backup-to", str(tmp_path / "backups")]
    with shop.repairing(damaged):
        cluster.start()
        assert wait_until(lambda: list((tmp_path / "backups").rglob("manifest-*")), PATIENCE_S)
        shop.compare()
    cluster.stop()
    subprocess.run([BINARY, "restore", "--from", tmp_path / "backups", "--db", tmp_path / "r.db"], check=True,
                   timeout=PATIENCE_S)
    with contextlib.closing(sqlite3.connect(tmp_path / "r.db-state")) as restored:
        assert restored.execute("SELECT count(*) FROM outcomes WHERE +key LIKE '%the only sale'").fetchone() == (1,)


def test_the_only_state_is_mended(make_cluster):
    shop = Shop(make_cluster(size=1))
    [node] = shop.cluster
    for text in (READER, b"the only sale", b"sold once", b"CREATE TABLE checksums", b"SQLite format 3"):
        stop_unnoticed(node)
        flip_text(node, "-state", text)
        node.start()
        shop.check_answers(node)
        shop.compare()
        node.wait_log("is used again")
        assert wait_until(lambda: node.request("POST", "/v1/cluster/verify").json().get("equal"), PATIENCE_S)
        shop.check_answers(node)


@pytest.mark.parametrize("role", ["leader", "follower"])
def test_a_query_that_meets_a_wrong_page_is_answered_by_another_node(make_cluster, role):
    """The first flip is in the write-ahead log, the others in the file that the repair has left."""
    shop = Shop(make_cluster(flags=FLAGS))
    for text, sql, consistency in (
            (b"note 001234", "SELECT note FROM item WHERE id = 1234", "linearizable"),
            (b"the middle", "SELECT replace(note, 'x', '') FROM large", "linearizable"),
            (b"note 000077", "SELECT note FROM item WHERE id = 77", "leader")):
        asked = choose(shop.cluster, role) if role == "leader" else shop.cluster["n2"]
        damaged = shop.cluster.leader() if consistency == "leader" else asked
        with shop.repairing(damaged):
            flip_text(damaged, "", text)
            # Readers keep their pages until something is committed.
            shop.cluster.wait_writable(asked, "INSERT INTO tick VALUES (1)")
            assert asked.rows(sql, consistency=consistency) == [[text.decode()]]
        shop.cluster.wait_leader("n1")


@pytest.mark.parametrize("suffix", ["", "-state"])
def test_a_flipped_bit_in_the_wal_index_brings_no_old_page_back(make_cluster, suffix):
    shop = Shop(make_cluster(flags=FLAGS))
    damaged = choose(shop.cluster, "follower")
    with shop.repairing(damaged):
        frame = (beside(damaged, suffix + "-wal").read_bytes().rindex(b"sold once") - 32) // FRAME_BYTES
        flip_at(beside(damaged, suffix + "-shm"), INDEX_HEAD_BYTES + 4 * frame + 2)
        shop.cluster.leader().must_write("INSERT INTO tick VALUES (1)")
        shop.check_answers(damaged)
        shop.compare()


def test_a_state_whose_wal_ends_before_its_file_is_replaced(make_cluster):
    shop = Shop(make_cluster(flags=FLAGS))
    damaged = choose(shop.cluster, "follower")
    with shop.repairing(damaged):
        damaged.kill()
        wal = beside(damaged, "-state-wal")
        frames = wal.read_bytes()
        with contextlib.closing(sqlite3.connect(beside(damaged, "-state"))) as state:
            state.execute("PRAGMA wal_checkpoint")
        wal.write_bytes(frames)
        flip_at(wal, frames.index(b"the only sale"))
        damaged.start()
        damaged.wait_log("has lost commits")
        shop.check_answers(damaged)


@pytest.mark.parametrize("role", ["leader", "follower"])
def test_a_comparison_removes_damage_from_the_log(make_cluster, role):
    shop = Shop(make_cluster(flags=FLAGS))
    damaged = choose(shop.cluster, role)
    instance = shop.cluster.instance(damaged.name)
    [segment] = segments_of(damaged)
    flip_at(segment, segment.read_bytes().index(b"the only sale"))
    shop.compare()
    assert wait_until(lambda: not segment.exists(), PATIENCE_S)
    damaged.kill()
    damaged.start()
    shop.check_answers(damaged)
    shop.cluster.wait_ready().check_equal()
    assert shop.cluster.instance(damaged.name) == instance and repairs_of(damaged) == 0


def test_a_node_that_starts_with_a_damaged_log_rejoins(make_cluster):
    shop = Shop(make_cluster(flags=FLAGS))
    damaged = shop.cluster.leader()
    instance = shop.cluster.instance(damaged.name)
    damaged.terminate()
    flip_at(segments_of(damaged)[0], 300)
    damaged.start()
    shop.check_answers(damaged)
    shop.cluster.wait_ready().check_equal()
    assert shop.cluster.instance(damaged.name) != instance and beside(damaged, "-log.damaged").exists()


def test_a_witness_with_a_damaged_log_rejoins(make_cluster):
    cluster = make_cluster(size=2, flags=FLAGS)
    witness = cluster.add_witness()
    cluster.join(witness, cluster["n1"])

    def voting_instance():
        nodes = cluster.leader().status()["nodes"]
        return next((node["instance"] for node in nodes if node["role"] == "witness"), None)
    instance = wait_until(voting_instance, PATIENCE_S)
    cluster.wait_ready(witness).leader().must_write("CREATE TABLE t (a)")
    witness.terminate()
    flip_at(min(witness.volume.path.rglob("*.segment")), 40)
    witness.start()
    assert wait_until(lambda: voting_instance() not in (None, instance), PATIENCE_S)


def test_a_leader_that_cannot_read_its_log_for_a_follower_rejoins(make_cluster):
    shop = Shop(make_cluster(flags=FLAGS))
    cluster = shop.cluster
    damaged, away = cluster.leader(), choose(cluster, "follower")
    away.terminate()
    damaged.must_write("INSERT INTO tick VALUES ('missed by one')")
    # The latest 16 MiB of the log are in memory.
    for _ in range(6):
        damaged.must_write("INSERT INTO tick VALUES (randomblob(3000000))")
    segment = segments_of(damaged)[0]
    flip_at(segment, segment.read_bytes().index(b"missed by one"))
    away.start()
    damaged.wait_log("is damaged at byte")
    cluster.wait_ready().check_equal()
    shop.check_answers(damaged)


def test_a_snapshot_that_is_damaged_while_it_is_lent_is_made_again(make_cluster):
    shop = Shop(make_cluster(flags=FLAGS))
    leader, (first, second) = shop.cluster.leader(), shop.cluster.others(shop.cluster.leader())
    leader.must_write("INSERT INTO tick VALUES (randomblob(1500000))")
    # The leader is to be the only source.
    second.terminate()
    first.terminate()
    beside(first, "").unlink()
    shop.cluster.start_node(first, "--snapshot-bytes-per-second", "300000")
    lent = beside(leader, "-log.lent")
    assert wait_until(beside(first, "-log.incoming").exists, PATIENCE_S)
    flip_at(lent, lent.stat().st_size - PAGE_BYTES)
    with lent.open("rb") as damaged:
        shop.cluster.wait_ready(first)
        second.start()
        shop.cluster.wait_ready().check_equal()
        assert os.fstat(damaged.fileno()).st_nlink == 0
    assert repairs_of(second) == 0


@pytest.mark.parametrize("stop", ["kill", "terminate"])
def test_a_flipped_bit_in_each_file_of_a_stopped_node(make_cluster, stop):
    shop = Shop(make_cluster(flags=FLAGS))
    damaged = shop.cluster["n2"]
    chance = random.Random(stop)
    flipped = set()
    while True:
        # Both write-ahead logs get a commit.
        shop.cluster.wait_writable(damaged, "UPDATE sale SET rowid = rowid + 1")
        shop.cluster.wait_settled()
        getattr(damaged, stop)()
        kinds = {path.suffix if path.suffix == ".segment" else path.name: path
                 for path in sorted(damaged.volume.path.rglob("*"))
                 if path.is_file() and path.stat().st_size > 0 and ".damaged" not in str(path)}
        if not (left := sorted(kinds.keys() - flipped)):
            break
        flipped.add(left[0])
        used = len(kinds[left[0]].read_bytes().rstrip(b"\0"))
        flip_at(kinds[left[0]], chance.randrange(max(used, 1)), 1 << chance.randrange(8))
        damaged.start()
        shop.check_answers(damaged)
        shop.compare()
        assert wait_until(lambda: shop.cluster.leader().request("POST", "/v1/cluster/verify").json().get("equal"),
                          PATIENCE_S), left[0]
    others = {"data.db-wal", "data.db-state-wal", "data.db-shm"} if stop == "kill" else {"data.db.closed"}
    assert flipped >= {"data.db", "data.db-state", ".segment", *others}


def reserved_bytes(node):
    return beside(node, "-state").read_bytes()[20]


def test_a_state_without_checksums_gets_them(make_cluster):
    """As the release before left it: first its own file, and then this release's after it has used that."""
    shop = Shop(make_cluster(size=1))
    [node] = shop.cluster
    state = beside(node, "-state")
    history = node.request("GET", "/v1/history/transactions").json()["transactions"]
    node.terminate()
    with contextlib.closing(sqlite3.connect(state)) as stamped:
        dump = "\n".join(line for line in stamped.iterdump() if "unstamped" not in line)
    state.unlink()
    for earlier_release in (dump + "PRAGMA user_version = 3; PRAGMA application_id = 3",
                            "UPDATE state SET applied_index = applied_index; INSERT INTO outcomes VALUES ('k', 0, '')"):
        with contextlib.closing(sqlite3.connect(state)) as unstamped:
            unstamped.executescript(earlier_release)
        node.start()
        shop.check_answers(node)
        shop.cluster.check_equal()
        assert node.request("GET", "/v1/history/transactions").json()["transactions"] == history != []
        assert "quarantined" not in node.log() and "not trusted" not in node.log()
        node.terminate()
        assert reserved_bytes(node) == 16
    flip_text(node, "-state", READER)
    node.start()
    node.wait_log("does not match its checksum")
    shop.check_answers(node)
