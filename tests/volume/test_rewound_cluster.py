"""The cluster goes back to an earlier state, and the hosts have survived."""

import contextlib
import os
import shutil
import signal

import pytest
import requests
from hosted import DIARY, check_fails, outage, wait_command
from volumes import PATIENCE_S, SHORT_LEASE_MS, Cluster, post, quorate, wait_until

NEWER_FILES = """
echo newer > file; mkdir -p below/empty; echo added > below/added; chmod 640 below/added; ln below/added hard
ln -s below/added soft; truncate -s 1M sparse; echo end >> sparse; rm gone
"""
LISTING = "cd {}; find . -mindepth 1 -printf '%p %y %m %n %l %T@\\n' | sort; find . -type f | sort | xargs cksum"


@pytest.fixture
def cluster(tmp_path):
    flags = ["--backup-to", str(tmp_path / "backup"), "--backup-every-ms", "200"]
    with contextlib.closing(Cluster(tmp_path / "cluster", size=1, flags=flags)) as started:
        yield started.start()


def copy_node(cluster, copy):
    cluster.stop()
    shutil.copytree(cluster["n1"].volume.path, copy)
    cluster.start()


def put_back(cluster, copy):
    cluster.stop()
    shutil.rmtree(cluster["n1"].volume.path)
    shutil.copytree(copy, cluster["n1"].volume.path)
    cluster.start()


def test_a_paused_standby_keeps_nothing_that_was_discarded(cluster, host, standby, tmp_path):
    first = host(lease_ms=SHORT_LEASE_MS)
    first.shell("echo copied > file")
    copy_node(cluster, tmp_path / "copy")
    first.shell("echo discarded > file; echo discarded > other")
    paused = standby()
    paused.process.send_signal(signal.SIGSTOP)
    first.close()
    put_back(cluster, tmp_path / "copy")
    second = host()
    # The version passes the standby's only after the change that matters.
    second.shell("echo committed > file; for number in $(seq 20); do echo > $number; done")
    assert second.stop() == 0
    paused.process.send_signal(signal.SIGCONT)
    assert paused.wait_owner().shell("cat file; ls | grep -c other || true") == "committed\n0\n"


def directories_set_aside(host):
    return list(host.cache.glob("*set-aside*"))


def with_newer_files(cluster, name, owner):
    """Returns a function that restores the volume to the time before them."""
    owner.shell("echo older > file; touch gone")
    backup = requests.get(f"{cluster.leader().url}/db/{name}/v1/backup", timeout=PATIENCE_S).content
    owner.shell(NEWER_FILES)
    binary = {"Content-Type": "application/octet-stream"}
    return lambda: post(cluster, name, "/v1/restore", data=backup, headers=binary).raise_for_status()


def test_a_running_owner_sets_its_files_aside(cluster, name, host, connect):
    owner = host(command=DIARY)
    wait_command(owner)
    restore = with_newer_files(cluster, name, owner)
    connect(owner / "app.db").run("PRAGMA journal_mode = WAL", "CREATE TABLE t AS SELECT 7")
    owner.shell("rm app.db-shm")
    newer = owner.shell(LISTING.format("."))
    restore()
    wait_command(owner, 2)
    [aside] = directories_set_aside(owner)
    assert owner.shell("cat file") == "older\n" and f"They are now in {aside}." in owner.log()
    assert owner.shell(LISTING.format(aside)) == newer
    assert connect(aside / "app.db").value("SELECT * FROM t") == 7


def test_an_owner_that_was_stopped_during_the_outage_does_so_at_its_next_start(cluster, host, tmp_path):
    owner = host(command=DIARY, lease_ms=SHORT_LEASE_MS)
    wait_command(owner)
    owner.shell("echo older > file; touch gone")
    copy_node(cluster, tmp_path / "copy")
    owner.shell(NEWER_FILES)
    with outage(cluster):
        owner.process.terminate()
        check_fails(owner, "without a last commit")
    put_back(cluster, tmp_path / "copy")
    assert owner.start().shell("cat file") == "older\n"
    [aside] = directories_set_aside(owner)
    assert (aside / "file").read_text() == "newer\n" and not (aside / "gone").exists()


def move_to_another_cluster(cluster, name, host):
    """Replaces the cluster with a new one at the same address, which has an empty volume of that name."""
    cluster.stop()
    shutil.rmtree(cluster["n1"].volume.path)
    cluster["n1"].volume.path.mkdir()
    cluster.start()
    assert host().stop() == 0


@pytest.mark.parametrize("is_standby", [False, True])
@pytest.mark.parametrize("is_replaced", [False, True])
def test_a_host_that_stopped_in_order_keeps_what_the_cluster_has_lost(cluster, name, host, standby, connect, tmp_path,
                                                                      is_standby, is_replaced):
    owner = host(lease_ms=SHORT_LEASE_MS)
    copy_node(cluster, tmp_path / "copy")
    restore = with_newer_files(cluster, name, owner)
    connect(owner / "app.db").run("PRAGMA journal_mode = WAL", "CREATE TABLE t AS SELECT 7")
    owner.shell("rm app.db-shm")
    newer = owner.shell(LISTING.format("."))
    survivor = standby() if is_standby else owner
    if is_standby:
        with outage(cluster):
            assert survivor.stop() == 0
            owner.close()
    else:
        assert owner.stop() == 0
    if is_replaced:
        move_to_another_cluster(cluster, name, host)
        restore()
    else:
        put_back(cluster, tmp_path / "copy")
    assert survivor.start().shell("cat file || true") == ("older\n" if is_replaced else "")
    [aside] = directories_set_aside(survivor)
    assert survivor.shell(LISTING.format(aside)) == newer
    assert connect(aside / "app.db").value("SELECT * FROM t") == 7


def test_so_it_does_if_a_new_cluster_has_passed_its_version(cluster, name, host):
    owner = host()
    restore = with_newer_files(cluster, name, owner)
    assert owner.stop() == 0
    move_to_another_cluster(cluster, name, host)
    restore()
    first = host()
    first.shell("for number in $(seq 100); do echo > $number; done")
    assert first.stop() == 0
    [aside] = directories_set_aside(owner.start())
    assert (aside / "file").read_text() == "newer\n"


@pytest.mark.parametrize("is_killed", [False, True])
def test_so_does_a_standby_that_was_killed_or_keeps_running(cluster, name, host, standby, is_killed):
    owner = host(lease_ms=SHORT_LEASE_MS)
    restore = with_newer_files(cluster, name, owner)
    number = owner.shell("stat -c %i file").strip()
    survivor = standby()
    survivor.process.send_signal(signal.SIGKILL if is_killed else signal.SIGSTOP)
    owner.close()
    move_to_another_cluster(cluster, name, host)
    restore()
    if is_killed:
        survivor.kill()
    else:
        survivor.process.send_signal(signal.SIGCONT)
        # The new cluster's volume has another id.
        check_fails(survivor, "has been deleted")
    [aside] = directories_set_aside(survivor.start())
    assert (aside / (number if is_killed else "file")).read_text() == "newer\n"


@pytest.mark.parametrize("is_restored", [False, True])
def test_a_running_standby_keeps_what_the_cluster_has_lost(cluster, host, standby, tmp_path, is_restored):
    owner = host(lease_ms=SHORT_LEASE_MS)
    owner.shell("echo older > file; touch gone; chmod 751 .")
    copy = tmp_path / "copy"
    if is_restored:
        # A node that stops completes its backup.
        cluster.stop()
        copy.mkdir()
        quorate(cluster, "restore", "--from", tmp_path / "backup", "--db", copy / "data.db")
        cluster.start()
    else:
        copy_node(cluster, copy)
    owner.shell(NEWER_FILES)
    survivor = standby()
    cluster.stop()
    owner.close()
    put_back(cluster, copy)
    assert survivor.wait_owner().shell("cat file") == "older\n"
    [aside] = directories_set_aside(survivor)
    assert (aside / "file").read_text() == "newer\n" and aside.stat().st_mode & 0o777 == 0o751


def test_so_it_does_without_room_for_a_new_note(cluster, host, standby, tmp_path):
    owner = host(lease_ms=SHORT_LEASE_MS)
    survivor = standby()
    copy_node(cluster, tmp_path / "copy")
    number = owner.shell("echo newer > file; stat -c %i file").strip()
    assert wait_until(lambda: (survivor.cache / "files" / number).exists() and
                      (survivor.cache / "files" / number).read_text() == "newer\n", PATIENCE_S)
    (survivor.cache / "note.new").mkdir()
    cluster.stop()
    owner.close()
    put_back(cluster, tmp_path / "copy")
    [aside] = directories_set_aside(survivor.wait_owner())
    assert (aside / number).read_text() == "newer\n"


@pytest.mark.parametrize("has_note", [False, True])
def test_the_cache_of_an_earlier_release_is_kept_under_numbers(cluster, name, host, tmp_path, has_note):
    """Such a host writes no note, and leaves one that it finds."""
    owner = host(lease_ms=SHORT_LEASE_MS)
    owner.shell("echo older > file; touch gone")
    copy_node(cluster, tmp_path / "copy")
    number = owner.shell(NEWER_FILES + "stat -c %i file").strip()
    assert owner.stop() == 0
    if has_note:
        os.utime(owner.cache / "note", (0, 0))
    else:
        (owner.cache / "note").unlink()
    put_back(cluster, tmp_path / "copy")
    [aside] = directories_set_aside(owner.start())
    assert (aside / number).read_text() == "newer\n"


def test_a_standby_that_has_only_missed_changes_sets_nothing_aside(host, standby):
    owner = host()
    stopped = standby()
    assert stopped.stop() == 0
    owner.shell("echo missed > file")
    assert not directories_set_aside(stopped.start(waits=False).wait_standby())


def test_a_killed_owner_keeps_the_bytes_under_numbers(cluster, name, host):
    owner = host(lease_ms=SHORT_LEASE_MS)
    restore = with_newer_files(cluster, name, owner)
    number, sparse = owner.shell("stat -c %i file sparse").split()
    owner.kill()
    restore()
    assert owner.start().shell("cat file") == "older\n" and "under numbers" in owner.log()
    [aside] = directories_set_aside(owner)
    assert (aside / number).read_text() == "newer\n"
    assert (aside / sparse).read_bytes() == bytes(2**20) + b"end\n" and (aside / sparse).stat().st_blocks < 1024


def test_a_host_without_room_for_them_changes_nothing(cluster, name, host):
    owner = host(lease_ms=SHORT_LEASE_MS)
    restore = with_newer_files(cluster, name, owner)
    # It has nothing left to commit, so this may succeed.
    with outage(cluster):
        owner.stop()
    restore()
    command = owner.command
    owner.command = ["prlimit", "--fsize=500000", *command]
    check_fails(owner.start(waits=False), "cannot be set aside")
    assert not directories_set_aside(owner)
    owner.command = command
    [aside] = directories_set_aside(owner.start())
    assert (aside / "file").read_text() == "newer\n"


@pytest.mark.parametrize("is_killed", [False, True])
def test_nothing_is_set_aside_without_need(cluster, name, host, is_killed):
    """The owner has stopped in order before the restore, or else there is no restore."""
    owner = host(lease_ms=SHORT_LEASE_MS)
    restore = with_newer_files(cluster, name, owner)
    if is_killed:
        owner.kill()
    else:
        assert owner.stop() == 0
        restore()
    assert not directories_set_aside(owner.start())


def test_an_owner_that_is_gone_is_silent_at_the_first_look(cluster, name, host):
    host().kill()
    cluster.stop()
    assert cluster.start().leader().request("GET", f"/db/{name}/v1/volume").json()["owner"]["is_silent"]
