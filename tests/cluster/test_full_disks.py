"""Nodes with disks of their own, of which some are full: what grows is refused or goes on without them, reads go on, and
rows can be deleted."""

import os
import subprocess
import threading
import time

import pytest

from processes import PATIENCE_S, PATIENT

from tests.harness.waiting import wait_until

DISK_BYTES = 48 * 1024 * 1024
ROW_BYTES = 100_000
LEFT_BYTES = 4 * 1024 * 1024  # what a node needs for a moment as soon as space gets low
INSERT = ("INSERT INTO t (v) VALUES (randomblob(?))", [ROW_BYTES])
SMALL_ROWS = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500) "
              "INSERT INTO t (v) SELECT randomblob(900) FROM n")
DELETE_ONE = "DELETE FROM t WHERE id = (SELECT max(id) FROM t)"
DELETE_ON_EVERY_PAGE = "DELETE FROM t WHERE id % 4 = 0"


@pytest.fixture
def make_small_cluster(make_cluster):
    """make_small_cluster(flags) starts three nodes with 48 MiB each. A witness is the first of `strangers`."""
    mounted = []

    def make(*flags, witness=False):
        cluster = make_cluster(2 if witness else 3, flags=[*PATIENT, *flags], start=False)
        witnesses = [cluster.add_witness()] if witness else []
        for node in [*cluster, *witnesses]:
            node.volume.path.mkdir(exist_ok=True)
            done = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "tmpfs", node.volume.path],
                                  capture_output=True, text=True)
            if done.returncode != 0:
                pytest.skip("a small file system cannot be mounted here: " + done.stderr.strip())
            mounted.append(node.volume.path)
        cluster.start()
        cluster.wait_leader("n1").must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", *[INSERT] * 20)
        cluster.wait_settled()
        for node in witnesses:
            node.start(node.command("--join", cluster["n1"].peer, "--join", cluster["n2"].peer))
            cluster.wait_ready(node)
            assert wait_until(lambda: state_of(cluster, node.id)["role"] == "witness", PATIENCE_S)
        return cluster

    yield make
    for path in mounted:
        subprocess.run(["umount", "--lazy", path], check=True)


def fill(node):
    """At once, or the node would give its reserve to this file."""
    disk = os.statvfs(node.volume.path)
    with (node.volume.path / "filler").open("wb") as file:
        os.posix_fallocate(file.fileno(), 0, disk.f_bavail * disk.f_frsize - LEFT_BYTES)


def make_room(node):
    (node.volume.path / "filler").unlink()


def enlarge(*nodes):
    for node in nodes:
        subprocess.run(["mount", "-o", f"remount,size={20 * DISK_BYTES}", node.volume.path], check=True)


def state_of(cluster, name):
    return next(node for node in cluster["n1"].status()["nodes"] if node["id"] == name)


@pytest.mark.parametrize("full, flags", [(["n3", "n2", "n1"], []), (["n2", "n3"], []), (["n3"], ["--mode", "dual_write"])],
                         ids=["all", "the followers'", "one of dual_write"])
def test_what_a_full_disk_keeps_from_growing_can_shrink(make_small_cluster, full, flags):
    cluster = make_small_cluster(*flags)
    before = cluster["n1"].status()
    for name in full:
        fill(cluster[name])

    def is_refused():
        response = cluster["n1"].write(INSERT)
        assert response.status_code in (200, 507), response.text
        return response.status_code == 507
    assert wait_until(is_refused, PATIENCE_S), "it must not grow without end"
    count = cluster["n1"].rows("SELECT count(*) FROM t")[0][0]
    for node in cluster:
        assert node.rows("SELECT count(*) FROM t", consistency="local", min_index=1)[0][0] <= count
        assert node.rows("SELECT count(*) FROM t", consistency="linearizable") == [[count]]
    cluster.wait_writable(cluster["n1"], "DELETE FROM t WHERE id <= 10")
    cluster.wait_writable(cluster["n2"], "UPDATE t SET v = NULL WHERE id <= 15")
    after = cluster["n1"].status()
    assert (after["leader"], after["term"]) == (before["leader"], before["term"])

    for name in full:
        make_room(cluster[name])
    cluster.wait_writable(cluster["n1"], "INSERT INTO t (v) VALUES (randomblob(1000000))")
    cluster.check_equal()


def test_the_others_go_on_without_a_follower_whose_disk_is_full(make_small_cluster):
    cluster = make_small_cluster()
    enlarge(cluster["n1"], cluster["n2"])
    fill(cluster["n3"])
    for _ in range(200):  # more than it had in reserve and can free
        cluster["n1"].must_write(INSERT)
    time.sleep(1)
    assert 20 <= cluster["n3"].rows("SELECT count(*) FROM t", consistency="local")[0][0] < 220
    assert "is down" not in cluster["n3"].log()
    enlarge(cluster["n3"])
    cluster.check_equal()


INDEXES = [f"CREATE INDEX i{number} ON t ({columns})" for number, columns in enumerate(["v", "v DESC", "v, id DESC"])]
SCATTERED_ROWS = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100) "
                  "INSERT INTO t (v) SELECT randomblob(400) FROM n")


@pytest.mark.parametrize("indexes, insert, times, disk", [([], INSERT, 460, "64m"), (INDEXES, SCATTERED_ROWS, 220, "58m")],
                         ids=["large rows", "small changes to many pages"])
def test_a_follower_that_catches_up_has_room_for_what_fits(make_small_cluster, indexes, insert, times, disk):
    """Three copies of it do not fit: in the log, in SQLite's write-ahead log and in the database."""
    cluster = make_small_cluster()
    enlarge(cluster["n1"], cluster["n2"])
    subprocess.run(["mount", "-o", f"remount,size={disk}", cluster["n3"].volume.path], check=True)
    if indexes:
        cluster["n1"].must_write("DELETE FROM t", *indexes)
    cluster["n3"].kill()
    for _ in range(times):
        cluster["n1"].must_write(insert)
    cluster.start_node(cluster["n3"])
    cluster.check_equal()


def test_a_leader_whose_disk_is_full_makes_way(make_small_cluster):
    cluster = make_small_cluster()
    fill(cluster["n1"])
    for _ in range(60):  # more than it had in reserve
        cluster.wait_writable(cluster["n2"], INSERT)
    assert cluster["n2"].status()["leader"] != "n1"
    make_room(cluster["n1"])
    cluster.wait_leader("n1").must_write(INSERT)
    cluster.check_equal()


def test_a_leader_that_has_no_room_for_what_is_decided_makes_way(make_small_cluster):
    """Only n2's disk is too small for the restored content; it must not lead, and the others go on."""
    cluster = make_small_cluster()
    backup = cluster["n1"].request("GET", "/v1/backup").content
    enlarge(cluster["n1"], cluster["n3"])
    fill(cluster["n2"])
    response = cluster["n1"].session.post(cluster["n1"].url + "/v1/restore", data=backup, timeout=60,
                                          headers={"Content-Type": "application/octet-stream"})
    assert response.status_code == 200, response.text
    for node in (cluster["n1"], cluster["n3"]) * 10:
        cluster.wait_writable(node, "INSERT INTO t (v) VALUES (1)")
    make_room(cluster["n2"])
    cluster.check_equal()


@pytest.mark.parametrize("down", [[], ["n3"]], ids=["none has", "only one that is down has"])
def test_a_change_that_the_followers_have_no_room_for_is_refused(make_small_cluster, down):
    cluster = make_small_cluster()
    enlarge(*(cluster[name] for name in ["n1", *down]))
    for _ in range(10):
        cluster["n1"].must_write(*[INSERT] * 10)
    cluster.wait_settled()
    for name in down:
        cluster[name].kill()
    response = cluster["n1"].write(("UPDATE t SET v = randomblob(?)", [ROW_BYTES]))
    assert response.status_code == 507, response.text
    for _ in range(10):
        cluster["n1"].must_write(DELETE_ONE)
    for name in down:
        cluster.start_node(cluster[name])
    cluster.check_equal()


@pytest.mark.parametrize("witness", [False, True], ids=["three nodes", "with a witness"])
def test_an_entry_that_the_others_turn_out_to_have_no_room_for_blocks_nothing(make_small_cluster, witness):
    cluster = make_small_cluster(witness=witness)
    others = [*cluster.others(cluster["n1"]), *cluster.strangers]
    enlarge(cluster["n1"])
    for node in others:
        node.pause()  # so that the leader does not hear of it in time
        fill(node)
    threading.Timer(0.5, lambda: [node.resume() for node in others]).start()
    response = cluster["n1"].write(("INSERT INTO t (v) VALUES (randomblob(?))", [12_000_000]))
    assert response.status_code in (503, 507), response.text
    cluster.wait_writable(cluster["n1"], DELETE_ONE)
    assert cluster["n1"].rows("SELECT max(length(v)) FROM t") == [[ROW_BYTES]]
    enlarge(*others)
    assert wait_until(lambda: cluster["n1"].request("POST", "/v1/cluster/verify").json().get("equal"), PATIENCE_S)


@pytest.mark.parametrize("responds, fuller, refusals", [(False, "n1", (507,)), (True, "n1", (507,)), (False, "n2", (507, 503))],
                         ids=["down", "waiting for a snapshot", "the follower is full first"])
def test_full_disks_do_not_keep_the_log_for_a_node_that_is_away(make_small_cluster, responds, fuller, refusals):
    """An entry that only the leader has room for waits until the log is dropped, which may be after its deadline."""
    cluster = make_small_cluster()
    (cluster[fuller].volume.path / "filler").write_bytes(bytes(2_000_000))
    assert wait_until(lambda: cluster["n1"].write(INSERT).status_code == 507, PATIENCE_S)
    cluster["n3"].kill()
    if responds:
        cluster["n3"].volume.wipe()
        cluster.start_node(cluster["n3"])
    change_rows(cluster, 300, refusals)  # 30 MB, which is more than there is room for


def test_full_disks_do_not_keep_the_log_for_a_snapshot_that_cannot_be_received(make_small_cluster):
    cluster = make_small_cluster("--log-retain-bytes", "1048576")
    cluster["n3"].kill()
    change_rows(cluster, 30)
    leave_little_room(cluster["n3"])
    enlarge(cluster["n1"])
    cluster.start_node(cluster["n3"])
    assert wait_until(lambda: "no room for so much more" in state_of(cluster, "n3").get("detail", ""), PATIENCE_S)
    # Writes wait for n2 while its disk is full, until the leader gives up on n3.
    change_rows(cluster, 600, refusals=(503, 507))


def change_rows(cluster, times, refusals=(507,)):
    deadline = time.monotonic() + 2 * PATIENCE_S
    changed = 0
    while changed < times:
        update = ("UPDATE t SET v = randomblob(?) WHERE id = ?", [ROW_BYTES, 1 + changed % 20])
        response = cluster["n1"].write(update)
        assert response.status_code in (200, *refusals), response.text
        changed += response.status_code == 200
        assert time.monotonic() < deadline, f"only {changed} changes"


def test_a_follower_without_room_for_a_large_change_says_so_and_catches_up_later(make_small_cluster):
    cluster = make_small_cluster()
    enlarge(cluster["n1"], cluster["n3"])
    for _ in range(20):
        cluster["n1"].must_write(*[INSERT] * 10)
    cluster["n1"].must_write(("UPDATE t SET v = randomblob(?)", [ROW_BYTES]))

    def says_so():
        cluster["n1"].must_write(DELETE_ONE)
        node = state_of(cluster, "n2")
        return node["state"] == "catching_up" and "no room for the latest changes" in node.get("detail", "")
    assert wait_until(says_so, PATIENCE_S), state_of(cluster, "n2")
    cluster["n2"].kill()
    cluster.start_node(cluster["n2"])
    assert wait_until(says_so, PATIENCE_S), state_of(cluster, "n2")
    time.sleep(3)  # time enough to give up
    assert "is down" not in cluster["n2"].log()
    enlarge(cluster["n2"])
    cluster.check_equal()
    assert wait_until(lambda: "detail" not in state_of(cluster, "n2"), PATIENCE_S), state_of(cluster, "n2")


def test_a_snapshot_that_does_not_fit_is_not_begun(make_small_cluster):
    cluster = make_small_cluster()
    assert wait_until(lambda: cluster["n1"].write(INSERT).status_code == 507, PATIENCE_S)
    cluster["n3"].kill()
    cluster["n3"].volume.wipe()
    cluster.start_node(cluster["n3"])
    assert wait_until(lambda: "are free beside" in state_of(cluster, "n3").get("detail", ""), PATIENCE_S), \
        state_of(cluster, "n3")
    assert not list(cluster["n1"].volume.path.glob("*lent*"))
    enlarge(*cluster)
    cluster.check_equal()


def leave_little_room(*nodes):
    """Shrinks their disks, also by what they free in response."""
    for _ in range(3):
        for node in nodes:
            disk = os.statvfs(node.volume.path)
            size = (disk.f_blocks - disk.f_bavail) * disk.f_frsize + 2 * LEFT_BYTES
            subprocess.run(["mount", "-o", f"remount,size={size}", node.volume.path], check=True)
        time.sleep(1)


def load_small_rows(cluster, *then_full):
    """Writes 40 MB."""
    enlarge(*cluster)
    for _ in range(80):
        cluster["n1"].must_write(SMALL_ROWS)
    cluster.wait_settled()
    leave_little_room(*(cluster[name] for name in then_full))


@pytest.mark.parametrize("full, mode", [(["n2", "n3"], "quorum"), (["n3"], "dual_write")])
def test_a_small_change_to_more_pages_than_fit_is_refused(make_small_cluster, full, mode):
    cluster = make_small_cluster()
    load_small_rows(cluster, *full)
    response = cluster["n1"].write(DELETE_ON_EVERY_PAGE, mode=mode)
    assert response.status_code == 507, response.text
    assert response.json()["node"] in full
    cluster["n1"].must_write(DELETE_ONE, mode=mode)
    cluster["n1"].must_write("DROP TABLE t", mode=mode)  # frees all pages, but need not write them
    cluster.check_equal()


def test_a_node_that_has_no_room_to_apply_its_log_does_not_stay_leader(make_small_cluster):
    cluster = make_small_cluster()
    load_small_rows(cluster, "n2")
    cluster["n1"].must_write(DELETE_ON_EVERY_PAGE)
    assert wait_until(lambda: "no room" in state_of(cluster, "n2").get("detail", ""), PATIENCE_S)
    assert cluster["n1"].write(DELETE_ONE, mode="dual_write").status_code == 507
    cluster["n1"].request("POST", "/v1/cluster/leader", {"node": "n2"})
    cluster.wait_writable(cluster["n3"], DELETE_ONE)
    enlarge(cluster["n2"])
    cluster.check_equal()


def test_a_node_that_is_out_of_dual_write_limits_nothing(make_small_cluster):
    cluster = make_small_cluster("--mode", "dual_write", "--dual-write-degrade", "true")
    enlarge(cluster["n1"], cluster["n2"])
    cluster["n3"].kill()
    assert wait_until(lambda: state_of(cluster, "n3")["out_of_dual_write"], PATIENCE_S)
    cluster["n1"].must_write(*[INSERT] * 250)


def test_a_full_witness_is_relieved_when_the_missing_node_is_back(make_small_cluster):
    cluster = make_small_cluster(witness=True)
    witness = cluster.strangers[0]
    enlarge(*cluster)
    cluster["n2"].kill()
    fill(witness)
    while (response := cluster["n1"].write(INSERT)).status_code == 200:
        time.sleep(0.02)  # the witness reports ten times a second
    assert (response.status_code, response.json().get("node")) == (507, witness.id), response.text
    cluster["n1"].must_write(DELETE_ONE)
    cluster.start_node(cluster["n2"])
    for _ in range(150):  # more than the witness has room for, and less than makes the leader compact anyway
        cluster.wait_writable(cluster["n1"], INSERT)
    last = cluster["n1"].status()["commit_index"]
    assert wait_until(lambda: state_of(cluster, witness.id)["match_index"] >= last, PATIENCE_S)
    cluster["n1"].kill()
    cluster.wait_writable(cluster["n2"], DELETE_ONE)


def test_a_witness_with_room_keeps_the_log_when_the_leader_has_none(make_small_cluster):
    cluster = make_small_cluster(witness=True)
    enlarge(cluster["n2"], *cluster.strangers)
    cluster["n2"].kill()
    cluster["n1"].must_write("INSERT INTO t (v) VALUES ('kept')")
    fill(cluster["n1"])
    time.sleep(22)  # the leader keeps its own log for 20 s
    cluster["n1"].kill()
    cluster.start_node(cluster["n2"])
    cluster.wait_writable(cluster["n2"], "DELETE FROM t WHERE v = 'kept'")


def test_a_log_that_nobody_needs_any_more_goes_without_another_write(make_small_cluster):
    cluster = make_small_cluster()
    cluster["n3"].kill()

    def segments():
        return sorted((cluster["n1"].volume.path / "data.db-log").glob("0*"))
    while len(segments()) < 2:
        cluster["n1"].must_write(("UPDATE t SET v = randomblob(?) WHERE id = 1", [ROW_BYTES]))
    first = segments()[0]
    leave_little_room(cluster["n2"], cluster["n1"])
    assert wait_until(lambda: not first.exists(), PATIENCE_S)
