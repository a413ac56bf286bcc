"""One instance of an application, with a standby."""

import pathlib
import signal
import sys
import time

import pytest
from mounts import PATIENCE_S, SqliteError, is_alive, quorate, rows, wait_until, write

# It notes its process, and then each number that it has committed.
COUNTER = """
import os, sqlite3, sys, time
database = sqlite3.connect(sys.argv[1], isolation_level=None)
database.execute("CREATE TABLE IF NOT EXISTS t (n INTEGER PRIMARY KEY, process)")
with open(sys.argv[2], "w", buffering=1) as notes:
    print(os.getpid(), file=notes)
    while True:
        print(database.execute("INSERT INTO t VALUES (NULL, ?)", (os.getpid(),)).lastrowid, file=notes)
        time.sleep(0.005)
"""


@pytest.fixture
def instance(mount, name, tmp_path, ending):
    def start(*flags):
        label = f"m{len(ending)}"
        notes = tmp_path / f"{label}.notes"
        notes.touch()
        # The shell stays, so the application is not the mount's own child.
        started = mount("--exclusive", "--database", name, *flags, "--", "sh", "-c", '"$@"; exit', "sh", sys.executable,
                        "-c", COUNTER, tmp_path / label / name, notes, waits=False)
        started.pid = lambda: int(notes.read_text().split()[0])
        started.commits = lambda: list(map(int, notes.read_text().split()[1:]))
        return started
    return start


def wait_for_commits(host):
    count = len(host.commits())
    assert wait_until(lambda: len(host.commits()) > count + 10, PATIENCE_S), host.log()
    return host


def has_pending_kill(pid):
    """A process cannot end while the mount has one of its requests."""
    try:
        lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    except (FileNotFoundError, ProcessLookupError):
        return False
    status = dict(line.split(":\t", 1) for line in lines)
    return int(status["ShdPnd"], 16) >> (signal.SIGKILL - 1) & 1


def check_one_after_the_other(cluster, name, first, second):
    stored = rows(cluster, name, "SELECT process, min(n), max(n), count(*) FROM t GROUP BY process ORDER BY 2")
    assert [row[0] for row in stored] == [first.pid(), second.pid()]
    (_, _, last_of_first, count), (_, first_of_second, _, _) = stored
    assert count == last_of_first == first_of_second - 1
    # Its last commit may not have been acknowledged.
    assert first.commits() in (list(range(1, count)), list(range(1, count + 1)))


def test_a_standby_continues_after_the_owner_is_killed(cluster, name, instance):
    owner = wait_for_commits(instance())
    standby = instance()
    standby.wait_log("Standing by")
    assert wait_until(lambda: "standby" in quorate(cluster, "status", check=False).stdout, PATIENCE_S)
    assert not standby.is_mounted()
    owner.kill()
    killed = time.monotonic()
    assert wait_until(lambda: not is_alive(owner.pid()), PATIENCE_S)
    wait_for_commits(standby)
    assert time.monotonic() - killed > 3, "it has not waited for the lease"
    check_one_after_the_other(cluster, name, owner, standby)


def test_an_owner_that_was_paused_commits_nothing_more(cluster, name, instance):
    owner = wait_for_commits(instance())
    standby = instance()
    owner.process.send_signal(signal.SIGSTOP)
    wait_for_commits(standby)
    assert has_pending_kill(owner.pid()) or not is_alive(owner.pid())
    owner.process.send_signal(signal.SIGCONT)
    assert owner.process.wait(PATIENCE_S) == 1
    assert wait_until(lambda: not is_alive(owner.pid()), PATIENCE_S)
    wait_for_commits(standby)
    check_one_after_the_other(cluster, name, owner, standby)


def test_a_stopped_owner_hands_over_without_its_lease(cluster, name, instance):
    owner = wait_for_commits(instance("--lease-ms", "60000"))
    standby = instance()
    standby.wait_log("Standing by")
    assert owner.stop() == 128 + signal.SIGTERM
    assert wait_until(standby.commits, 50)
    check_one_after_the_other(cluster, name, owner, standby)


def test_the_owner_outlasts_its_leader(cluster, instance):
    owner = wait_for_commits(instance("--lease-ms", "15000"))
    standby = instance()
    standby.wait_log("Standing by")
    leader = cluster.leader()
    leader.kill()
    wait_for_commits(owner)
    leader.start()
    cluster.wait_ready()
    wait_for_commits(owner)
    assert not standby.is_mounted()


def test_an_owner_without_a_leader_ends_its_command(cluster, instance):
    owner = wait_for_commits(instance())
    followers = cluster.others(cluster.leader())
    for node in followers:
        node.pause()
    try:
        assert owner.process.wait(PATIENCE_S) == 1
    finally:
        for node in followers:
            node.resume()
    assert "The lease has ended" in owner.log()
    assert wait_until(lambda: not is_alive(owner.pid()) and not owner.is_mounted(), PATIENCE_S)


def test_other_writers_are_refused_until_the_database_is_released(cluster, name, instance, mount, connect):
    owner = wait_for_commits(instance("--lease-ms", "15000"))
    assert write(cluster, name, "DELETE FROM t").json()["reason"] == "database_owned"
    shared = mount()
    other = connect(shared / name)
    assert other.value("SELECT count(*) FROM t") > 10
    with pytest.raises(SqliteError, match="SQLITE_IOERR"):
        other.run("DELETE FROM t")
    shared.wait_log("An exclusive mount on")
    assert "add --force" in quorate(cluster, "db", "release", name, check=False).stderr
    quorate(cluster, "db", "release", name, "--force")
    assert owner.process.wait(PATIENCE_S) == 1
    assert write(cluster, name, "DELETE FROM t").ok


def test_an_owner_that_only_reads_notices_that_it_was_released(cluster, name, mount, connect):
    owner = mount("--exclusive", "--database", name, "--lease-ms", "15000")
    connect(owner / name).run("CREATE TABLE t (a)", "BEGIN", "SELECT a FROM t")
    quorate(cluster, "db", "release", name, "--force")
    assert owner.process.wait(PATIENCE_S) == 1 and "does not own the database any more" in owner.log()


def test_the_command_has_its_environment_and_gives_its_exit_code(cluster, name, mount):
    host = mount("--exclusive", "--database", name, "--", "sh", "-c", 'echo "zone $TZ, token $QUORATE_TOKEN."; exit 7',
                 waits=False, TZ="Asia/Tokyo")
    assert host.process.wait(PATIENCE_S) == 7
    assert "zone Asia/Tokyo, token ." in host.log() and not host.is_mounted()
    missing = mount("--exclusive", "--database", name, "--", "no-such-program", waits=False)
    assert missing.process.wait(PATIENCE_S) == 1 and "Cannot run no-such-program" in missing.log()
    assert write(cluster, name, "CREATE TABLE t (a)").ok
