"""`quorate run --import`."""

import contextlib
import fcntl
import os
import select
import shlex
import signal
import sqlite3
import stat
import struct
import subprocess
import sys

import pytest
import sample_files
from sample_files import describe
from volumes import BINARY, PATIENCE_S, SHORT_LEASE_MS, environment, quorate, urls_of

WITHOUT_OVERRIDE = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"]


@pytest.fixture
def data(tmp_path):
    return sample_files.create(tmp_path / "data")


@pytest.fixture
def refusal(host):
    """Returns the log of an import that fails, and leaves the directory as it was."""
    def run(path, **options):
        before = describe(path)
        refused = host("--import", path=path, waits=False, **options)
        assert refused.wait_ended() == 1, refused.log()
        assert describe(path) == before
        return refused.log()
    return run


def mounted_files(owner):
    return owner.run(sys.executable, sample_files.__file__).stdout.splitlines()


def test_every_kind_of_file_moves_in_and_out(cluster, name, host, data, tmp_path):
    before = describe(data)
    data.chmod(0o751)
    owner = host("--import", path=data)
    assert owner.log().count("points outside") == 1 and "outside points outside" in owner.log()
    assert describe(tmp_path / "data.before-quorate") == before
    assert mounted_files(owner) == before
    quorate(cluster, "volume", "export", name, tmp_path / "out")
    assert describe(tmp_path / "out") == before
    assert stat.S_IMODE((tmp_path / "out").stat().st_mode) == 0o751
    assert (tmp_path / "out/sparse").stat().st_blocks * 512 < 1_000_000
    owner.stop()
    assert mounted_files(owner.start()) == before


def test_a_killed_application_keeps_its_wal_but_no_pipe(host, connect, tmp_path):
    (data := tmp_path / "data").mkdir()
    os.mkfifo(data / "pipe")
    writer = connect(data / "app.db")
    writer.run("PRAGMA journal_mode=WAL", "CREATE TABLE t AS SELECT 7")
    writer.process.kill()
    writer.process.wait(PATIENCE_S)
    assert (data / "app.db-shm").exists()
    for tenant in ("acme", "acme-shm"):
        with contextlib.closing(sqlite3.connect(data / tenant)) as database:
            database.execute("CREATE TABLE t AS SELECT 8")
    owner = host("--import", path=data)
    assert connect(owner / "acme-shm").value("SELECT * FROM t") == 8
    assert "pipe is a socket or a pipe" in owner.log()
    assert connect(owner / "app.db").value("SELECT * FROM t") == 7


def test_what_cannot_work_is_refused_before_a_volume_exists(cluster, name, refusal, data, tmp_path):
    with contextlib.closing(sqlite3.connect(data / "app.db")):
        assert f"app.db is in use by process {os.getpid()}" in refusal(data)
    # As in another container, no visible descriptor has this path.
    os.link(data / "a", tmp_path / "alias")
    with (tmp_path / "alias").open("r+b") as file:
        fcntl.fcntl(file, fcntl.F_OFD_SETLK, struct.pack("hhqqi", fcntl.F_RDLCK, 0, 0, 0, 0))
        assert "/a is in use" in refusal(data)
    assert "read-only directory" in refusal(data, prefix=WITHOUT_OVERRIDE)
    data.chmod(0o555)
    assert "move the originals out" in refusal(data, prefix=WITHOUT_OVERRIDE)
    assert f'"{name}"' not in quorate(cluster, "db", "list", "--format", "json").stdout


@pytest.mark.parametrize("links", [
    {"app.db": "../disk/app.db"},
    {"app.db": "../disk/missing"},
    {"uploads": "{top}/disk"},
    {"a": "sub/b", "sub/b": "../../disk/app.db"},
    {"a": "sub/up/../disk", "sub/up": ".."},
    {"a": "../disk/back"},
    {"app.db": "/dev/shm/app.db"},
], ids=["file", "dangling", "directory", "chain", "dots after a link", "out and back", "database among system files"])
def test_a_link_that_leaves_the_directory_is_refused(cluster, name, refusal, tmp_path, links):
    (data := tmp_path / "data").joinpath("sub").mkdir(parents=True)
    (tmp_path / "disk").mkdir()
    (tmp_path / "disk/app.db").touch()
    (tmp_path / "disk/back").symlink_to(data / "sub")
    for link, target in links.items():
        (data / link).symlink_to(target.format(top=tmp_path))
    assert f"add `--local ./{next(iter(links))}`" in refusal(data)
    assert f'"{name}"' not in quorate(cluster, "db", "list", "--format", "json").stdout


def test_the_advice_for_a_link_can_be_pasted_into_a_shell(host, refusal, tmp_path):
    (data := tmp_path / "data").mkdir()
    (data / "ann's [1] files*").symlink_to(tmp_path)
    advice = refusal(data).rpartition("add `")[2].partition("`")[0]
    host("--import", *shlex.split(advice), path=data)


def test_links_that_stay_inside_or_that_local_names_are_imported(host, take_over, tmp_path):
    (data := tmp_path / "data").joinpath("sub").mkdir(parents=True)
    links = {"sub/logs": tmp_path, "whole": data / "sub", "chain": "whole/../whole", "loop": "loop", "new": "sub/new",
             "quiet": "/dev/null"}
    for link, target in links.items():
        (data / link).symlink_to(target)
    owner = host("--import", "--local", "./sub/logs", path=data, lease_ms=SHORT_LEASE_MS)
    assert take_over(owner).run("readlink", *links).stdout.split() == [str(each) for each in links.values()]


def test_an_existing_volume_is_accepted_only_if_it_is_equal(host, refusal, data, tmp_path):
    before = describe(data)
    host("--import", path=data).stop()
    # As after a kill between the last commit and the first move.
    subprocess.run(["cp", "-aT", tmp_path / "data.before-quorate", data], check=True)

    def put(path, offset, content):
        status = path.stat()
        with path.open("r+b") as file:
            os.pwrite(file.fileno(), content, offset)
        os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns))

    for offset, wrong, right in [(5_000_001, b"I", b"i"), (5_000_001, bytes(6), b"island"), (8_000_000, b"x", b"\0")]:
        put(data / "sparse", offset, wrong)
        assert f"never overwrites one. {data}/sparse has other bytes" in refusal(data)
        put(data / "sparse", offset, right)
    (data / "z").touch()
    assert "z is missing in the volume" in refusal(data)
    (data / "z").unlink()
    assert mounted_files(host("--import", path=data)) == before
    assert describe(tmp_path / "data.before-quorate-2") == describe(tmp_path / "data.before-quorate") == before


def test_an_interrupted_move_of_the_originals_is_completed(host, refusal, data, tmp_path):
    before = describe(data)
    host("--import", path=data).stop()
    (tmp_path / "data.before-quorate").rename(data / ".quorate-moving")
    (data / ".quorate-moving/sub").rename(data / "sub")
    assert "An earlier import" in refusal(data, volume="mistyped")
    host("--import", path=data)
    assert describe(tmp_path / "data.before-quorate") == before


def test_an_unfinished_import_serves_nobody_and_is_replaced(cluster, name, host, refusal, data, tmp_path):
    (data / "sub/closed/too-large").write_bytes(b"x" * 12_000_000)
    quorate(cluster, "db", "create", name, "--max-size", "18MiB")
    assert "too-large does not fit" in refusal(data)
    assert "not complete" in quorate(cluster, "volume", "export", name, tmp_path / "out", check=False).stderr
    assert not (tmp_path / "out").exists()
    (data / "sub/closed/too-large").unlink()
    (data / "a").rename(data / "renamed")
    before = describe(data)
    assert mounted_files(host("--import", path=data)) == before


def test_a_change_during_the_import_is_noticed(cluster, name, host, data, tmp_path):
    # This pipe holds one line. So once the line after the scan's warning is in it, the import stops before it verifies.
    reading, writing = os.pipe2(os.O_DIRECT)
    fcntl.fcntl(reading, fcntl.F_SETPIPE_SZ, 1)
    importing = subprocess.Popen(["timeout", "-s", "KILL", str(PATIENCE_S), BINARY, "run", name, data, "--import",
                                  "--url", urls_of(cluster), "--cache", tmp_path / "cache", "--", "true"],
                                 stdin=subprocess.DEVNULL, stderr=writing, env=environment())
    os.close(writing)
    with importing, open(reading, "rb", 0) as log:
        lines = iter(lambda: log.read(select.PIPE_BUF), b"")
        assert any(b"points outside" in line for line in lines)
        assert select.select([log], [], [], PATIENCE_S)[0]
        (data / "sub/late").touch()
        assert b"sub has changed during the import" in b"".join(lines)
    assert importing.returncode == 1
    assert host("--import", path=data).shell("ls sub").split() == ["closed", "late"]


def test_a_killed_import_is_repeated(host, data, tmp_path):
    (data / "big").write_bytes(os.urandom(6_000_000))
    before = describe(data)
    importing = host("--import", path=data, waits=False, lease_ms=SHORT_LEASE_MS)
    importing.wait_log("Importing ")
    importing.process.send_signal(signal.SIGKILL)
    importing.wait_ended()
    assert mounted_files(importing.start()) == before
    assert describe(tmp_path / "data.before-quorate") == before


def test_the_originals_of_a_mount_point_stay_within_it(host, refusal, data, tmp_path):
    before = describe(data)
    (data / "lost+found").mkdir()
    (point := tmp_path / "parent/point").mkdir(parents=True)
    bound = ["unshare", "--mount", "sh", "-ec", 'mount --bind "$0" "$1"; shift; exec "$@"', data, point]
    assert "point is a mount point" in refusal(point.parent, prefix=bound)
    for flags in (["--import"], []):
        owner = host(*flags, path=point, prefix=bound, command=["test", "-f", "{dir}/twin"], waits=False)
        assert owner.wait_ended() == 0, owner.log()
    assert describe(data / ".before-quorate") == before


def test_the_originals_stay_within_if_the_parent_is_read_only(host, tmp_path):
    (data := tmp_path / "parent/data").mkdir(parents=True)
    (data / "file").write_text("kept")
    data.parent.chmod(0o555)
    owner = host("--import", path=data, prefix=WITHOUT_OVERRIDE)
    assert owner.shell("ls -A") == "file\n"
    owner.stop()
    assert (data / ".before-quorate/file").read_text() == "kept"


def test_nobody_gains_access_by_the_loss_of_an_acl(host, tmp_path):
    tags = (1, 2, 4, 16, 32)  # the owner, a named user, the group, the mask, others
    (data := tmp_path / "data").mkdir()
    for file, permissions in {"a": (6, 6, 0, 6, 0), "b": (6, 0, 4, 4, 4), "c": (6, 6, 4, 6, 4)}.items():
        (data / file).touch()
        entries = [struct.pack("<HHI", *each, 1234) for each in zip(tags, permissions, strict=True)]
        os.setxattr(data / file, "system.posix_acl_access", struct.pack("<I", 2) + b"".join(entries))
    owner = host("--import", path=data)
    assert owner.shell("stat -c %a a b c").split() == ["600", "600", "644"]
    assert owner.log().count("has an ACL") == 3
