"""`quorate volume`."""

import contextlib
import datetime
import json
import os
import pathlib
import pty
import re
import socket
import stat
import subprocess
import sys

import pytest
import sample_files
from volumes import BINARY, PATIENCE_S, Cluster, environment, quorate, urls_of, wait_any_owner, wait_until

# Each number goes into one file, then into another, and is then acknowledged.
COUNTER = [sys.executable, "-uc", """
import itertools, os, sys, time
os.chdir(sys.argv[1])
while not os.path.exists("go"):
    time.sleep(0.05)
for number in itertools.count():
    for name in ("first", "second"):
        with open(name, "a") as file:
            print(f"{os.getpid()}-{number}", file=file)
    sys.stdout.write(f"acknowledged {os.getpid()}-{number}\\n")
    time.sleep(0.02)
""", "{dir}"]


@pytest.fixture(scope="module")
def backed_up(tmp_path_factory):
    flags = ["--backup-to", str(tmp_path_factory.mktemp("backup")), "--backup-every-ms", "200"]
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("backed_up"), size=1, flags=flags)) as started:
        started.start()
        assert wait_until(lambda: "up to date" in quorate(started, "status", check=False).stdout, PATIENCE_S, 0.2)
        yield started


def refusal(cluster, *words):
    done = quorate(cluster, "volume", *words, check=False)
    assert done.returncode == 1, done.stdout + done.stderr
    return done.stderr


def acknowledged(*hosts):
    return {number for host in hosts for number in re.findall(r"acknowledged (\S+)\n", host.log())}


def forks_of(cluster, name):
    databases = json.loads(quorate(cluster, "db", "list", "--format", "json").stdout)
    return [each["name"] for each in databases if each["name"].startswith(f"{name}.")]


def test_list_and_ls(cluster, name, host, tmp_path):
    host("--import", path=sample_files.create(tmp_path / "data"))
    assert f" {name} " in quorate(cluster, "volume", "list").stdout
    lines = quorate(cluster, "volume", "ls", name).stdout.splitlines()
    listed = {line.split(maxsplit=3)[3]: line.split()[:2] for line in lines}
    assert listed["sub"] == ["drwxr-s---", "0"] and listed["sparse"][1] == "9000000"
    assert {"inside -> sub/closed", r"odd \xff\x9b\x1b[2J\x0a\\ \xe2\x80\xae ä"} < set(listed)
    for path in ("/sub/closed/", "sub/./closed/large"):
        assert re.fullmatch(r"-\S+ +300001 \S+Z \S*large\n", quorate(cluster, "volume", "ls", name, path).stdout)
    for path in ("su", "a/b", "inside/large"):
        assert f"has no {path}" in refusal(cluster, "ls", name, path)


def test_other_databases_are_refused(cluster, name, tmp_path):
    assert name in refusal(cluster, "ls", name)
    quorate(cluster, "db", "create", name)
    for words in (["ls"], ["move"], ["export", tmp_path / "out"], ["restore", "--at", "1", "--yes"]):
        assert re.search("(no|not a) volume", refusal(cluster, words[0], name, *words[1:]))
    assert not (tmp_path / "out").exists()


def test_an_export_is_one_instant_and_grants_nothing(cluster, name, host, tmp_path):
    (outside := tmp_path / "outside").touch(0o600)
    untouched = outside.stat()
    owner = host(command=COUNTER)
    owner.shell(f"head -c 5000000 /dev/urandom >program; chmod 6755 program; ln -s {outside} link; "
                "chown -h 1234 link; ln -P link twin; touch go")
    before = wait_until(lambda: acknowledged(owner), PATIENCE_S)
    (out := tmp_path / "out").mkdir()
    quorate(cluster, "volume", "export", name, out)
    first, second = ((out / each).read_text().split() for each in ("first", "second"))
    assert second in (first, first[:-1]) and before <= set(second)
    assert stat.S_IMODE((out / "program").stat().st_mode) == 0o755
    assert (out / "twin").is_symlink() and outside.stat() == untouched
    assert "is not empty" in refusal(cluster, "export", name, out)
    assert sorted(os.listdir(out)) == ["first", "go", "link", "program", "second", "twin"]


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give files away")
def test_an_export_by_root_keeps_the_user_who_ran_the_host(cluster, name, host, tmp_path):
    owner = host(prefix=["setpriv", "--regid=4321", "--clear-groups"])
    owner.shell("touch theirs roots; chgrp 4321 theirs; chgrp 0 roots")
    quorate(cluster, "volume", "export", name, tmp_path / "out")
    assert {each.name: each.stat().st_gid for each in (tmp_path / "out").iterdir()} == {"theirs": 4321, "roots": 0}


def test_an_export_fills_a_new_file_system(cluster, name, host, tmp_path):
    host().shell("touch file")
    (tmp_path / "out/lost+found").mkdir(parents=True)
    quorate(cluster, "volume", "export", name, tmp_path / "out")
    assert sorted(os.listdir(tmp_path / "out")) == ["file", "lost+found"]


def test_a_move_needs_a_standby_and_waits_for_it(cluster, name, host, standby):
    first = host(command=["sleep", "infinity"])
    first.shell("echo kept >file")
    assert "has no standby" in refusal(cluster, "move", name)
    assert first.is_owner()
    second = standby(command=["sleep", "infinity"])
    assert quorate(cluster, "volume", "move", name).stdout.startswith(f"moved {name} from ")
    assert second.wait_owner().shell("cat file") == "kept\n"
    first.wait_standby().stop()
    second.stop()
    assert "has no owner" in refusal(cluster, "move", name)


def test_a_move_goes_to_the_chosen_standby(cluster, name, host, standby):
    hosts = [host(), standby(), standby()]
    for unclear in ("elsewhere", socket.gethostname()):
        assert f":{hosts[2].path}" in refusal(cluster, "move", name, "--to", unclear)
    assert hosts[0].is_owner()
    # A host that has just left the volume lets the others go first, unless it is chosen.
    for chosen in (hosts[2], hosts[0], hosts[1]):
        quorate(cluster, "volume", "move", name, "--to", f"{socket.gethostname()}:{chosen.wait_standby().path}")
        chosen.wait_owner()


def test_a_host_keeps_no_descriptors_from_before_a_move(cluster, name, host, standby):
    first, second = host(), standby()
    for owner, successor in (first, second), (second, first), (first, second):
        before = sockets_of(owner)
        quorate(cluster, "volume", "move", name)
        successor.wait_owner()
        assert before and not before & sockets_of(owner.wait_standby())


def sockets_of(host):
    targets = set()
    for link in pathlib.Path(f"/proc/{host.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            targets.add(str(link.readlink()))
    return {each for each in targets if each.startswith("socket:")}


def test_without_a_backup_a_restore_changes_nothing(cluster, name, host):
    owner = host()
    assert "backup" in refusal(cluster, "restore", name, "--at", "1", "--yes")
    assert owner.is_owner() and owner.log().count("Mounted on") == 1 and forks_of(cluster, name) == []


def restore_at_a_terminal(cluster, name, at, typed):
    ours, theirs = pty.openpty()
    with open(ours, "wb", 0) as keyboard, open(theirs, "rb") as terminal:
        keyboard.write(f"{typed}\n".encode())
        return subprocess.run([BINARY, "volume", "restore", name, "--at", at, "--url", urls_of(cluster)], text=True,
                              stdin=terminal, capture_output=True, env=environment(), timeout=5 * PATIENCE_S)


def test_a_restore_asks_and_its_fork_has_every_acknowledged_write(backed_up, name, host, standby, tmp_path):
    hosts = [start(urls=urls_of(backed_up), command=COUNTER) for start in (host, standby)]
    hosts[0].shell("echo then >file; sleep 0.2")
    at = datetime.datetime.now(datetime.UTC).strftime("%FT%T.%fZ")
    hosts[0].shell("sleep 0.2; echo now >file; touch go")
    hosts[0].wait_log("acknowledged")
    quorate(backed_up, "volume", "export", name, tmp_path / "then", "--at", at)
    assert os.listdir(tmp_path / "then") == ["file"] and (tmp_path / "then/file").read_text() == "then\n"

    assert "Add --yes" in refusal(backed_up, "restore", name, "--at", at)
    assert "Nothing was restored" in restore_at_a_terminal(backed_up, name, at, "yes").stderr
    assert forks_of(backed_up, name) == []
    done = restore_at_a_terminal(backed_up, name, at, name)
    assert done.returncode == 0, done.stderr
    assert any(each.is_mounted() for each in hosts), done.stderr
    (fork,) = forks_of(backed_up, name)
    assert fork in done.stdout
    assert wait_any_owner(*hosts).shell("cat *") == "then\n"
    quorate(backed_up, "volume", "export", fork, tmp_path / "now")
    assert acknowledged(*hosts) <= set((tmp_path / "now/second").read_text().split())


@pytest.mark.skipif(os.geteuid() != 0, reason="a mount namespace needs root")
def test_a_restore_finds_an_owner_in_another_mount_namespace(backed_up, name, host):
    owner = host(urls=urls_of(backed_up), prefix=["unshare", "--mount"], waits=False)
    owner.wait_log("Mounted on")
    at = datetime.datetime.now(datetime.UTC).strftime("%FT%T.%fZ")
    assert quorate(backed_up, "volume", "restore", name, "--at", at, "--yes").stderr == ""
    owner.wait_for(lambda: owner.log().count("Mounted on") == 2)
