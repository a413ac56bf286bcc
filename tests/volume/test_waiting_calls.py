"""Which calls wait for the cluster with `--sync commit`, and which never reach it or the host."""

import os
import signal

from unsent import Unsent, interpreter
from volumes import PATIENCE_S, wait_until

WAITING = [
    "open('empty', 'w').close()",
    "os.close(os.open('read-only', os.O_CREAT | os.O_RDONLY))",
    "f = os.open('f', os.O_CREAT | os.O_RDWR); os.write(f, b'a'); os.fsync(f)",
    "os.write(f, b'b'); os.fdatasync(f)",
    "os.write(f, b'c'); os.close(os.dup(f))",
    "os.write(os.open('f', os.O_WRONLY | os.O_SYNC), b'd')",
    "os.open('f', os.O_WRONLY | os.O_TRUNC)",
    "os.ftruncate(f, 5000)",
    "os.posix_fallocate(f, 0, 9000)",
    "m = mmap.mmap(f, 9000); m[8000] = 1; m.flush()",
    "g = os.open('f', os.O_RDWR); m[1] = 2; os.close(g)",
    "os.chmod('f', 0o600)",
    "os.utime('f', (1, 2))",
    "os.setxattr('f', 'user.a', b'1')",
    "os.removexattr('f', 'user.a')",
    "os.mkdir('d')",
    "os.link('f', 'd/link')",
    "os.symlink('f', 'symlink')",
    "os.rename('d/link', 'empty')",
    "os.unlink('empty')",
    "os.rmdir('d')",
    "os.pwrite(os.open('unknown-wal', os.O_CREAT | os.O_RDWR), b'cipher', 5000)",
    "os.write(os.open('unknown-journal', os.O_CREAT | os.O_RDWR), bytes(28))",
]


def test_these_calls_return_once_the_cluster_has_them(cluster, host, connect):
    owner = host()
    unsent, application = Unsent(cluster, owner, connect), interpreter(connect, owner)
    for call in WAITING:
        before = unsent.version()
        application.run(call)
        assert unsent.count() == 0 and unsent.version() > before, call

    def leaves_something_unsent():
        application.run("os.write(f, b'an append')")
        return unsent.count() > 0
    assert wait_until(leaves_something_unsent, PATIENCE_S)


def test_with_sync_fsync_only_flushes_wait(cluster, host, connect):
    owner = host("--sync", "fsync")
    unsent, application = Unsent(cluster, owner, connect), interpreter(connect, owner)
    flushing = [call for call in WAITING if any(word in call for word in ("sync(", "O_SYNC", "flush", "unknown"))]
    for call in flushing:
        application.run(f"open('f', 'a').write(9000 * 'x'); {call}")
        assert unsent.count() == 0, call
    for node in cluster:
        node.pause()
    application.run(*(call for call in WAITING if call not in flushing))
    application.send("os.fsync(f)")
    assert not application.has_result(0.2)
    for node in cluster:
        node.resume()
    assert application.result() == []


def test_held_calls_ignore_signals_and_do_not_hold_others(cluster, host, connect):
    owner = host()
    database = connect(owner / "app.db")
    database.run("CREATE TABLE t AS SELECT zeroblob(200000) AS a")
    held, other = interpreter(connect, owner), interpreter(connect, owner)
    held.run("import ctypes, signal, threading; signal.signal(signal.SIGUSR1, lambda *_: None)",
             "def sync(name): result.append(ctypes.CDLL(None).fsync(os.open(name, os.O_CREAT | os.O_WRONLY)))",
             "threads = [threading.Thread(target=sync, args=[f'held{n}']) for n in range(60)]")
    for node in cluster:
        node.pause()
    held.send("[each.start() for each in threads]; sync('held'); [each.join() for each in threads]")
    assert wait_until(lambda: len(other.run("result = os.listdir()")) == 62, PATIENCE_S)
    held.process.send_signal(signal.SIGUSR1)
    # A copy of a database is no commit, nor is any write to it while its last page is missing.
    other.run("pages = open('app.db', 'rb').read()", "os.write(os.open('copy', os.O_CREAT | os.O_WRONLY), pages)",
              "os.write(os.open('other-copy', os.O_CREAT | os.O_RDWR), pages[:-4096])")
    assert database.value("SELECT length(a) FROM t") == 200000
    assert not held.has_result()
    for node in cluster:
        node.resume()
    assert held.result() == [0] * 61


def test_a_transaction_over_two_file_systems_commits_after_the_volume_has_its_part(cluster, host, connect, tmp_path):
    owner = host()
    writer = connect(tmp_path / "main.db")
    writer.run(f"ATTACH '{owner / 'app.db'}' AS app", "CREATE TABLE t (a)", "CREATE TABLE app.u (a)", "BEGIN",
               "INSERT INTO t VALUES (1)", "INSERT INTO u VALUES ('the new row')")
    for node in cluster:
        node.pause()
    writer.send("COMMIT")
    assert wait_until(lambda: owner.run("grep", "-q", "the new row", "app.db", check=False).returncode == 0, PATIENCE_S)
    assert not writer.has_result(0.2)
    # Deleting the super-journal is the commit.
    assert list(tmp_path.glob("main.db-mj*"))
    for node in cluster:
        node.resume()
    assert writer.result() == []


def test_cached_reads_do_not_reach_the_host(host, connect):
    owner = host()
    readers = {mode: connect(owner / mode) for mode in ("delete", "wal")}
    for mode, reader in readers.items():
        reader.run(f"PRAGMA journal_mode = {mode}", "CREATE TABLE t AS SELECT 7 AS a")

    def read():
        return [reader.run("PRAGMA shrink_memory", "SELECT a FROM t") for reader in readers.values()]

    def reads_without_the_host(reader):
        """The kernel may drop a page at any time, so there are several attempts."""
        assert read() == [[[7]]] * 2
        owner.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, owner.process.pid, os.WSTOPPED)
        reader.run("PRAGMA shrink_memory")
        reader.send("SELECT a FROM t")
        has_result = reader.has_result(2)
        owner.process.send_signal(signal.SIGCONT)
        return reader.result() == [[7]] and has_result
    read()
    for reader in readers.values():
        assert wait_until(lambda reader=reader: reads_without_the_host(reader), PATIENCE_S)
