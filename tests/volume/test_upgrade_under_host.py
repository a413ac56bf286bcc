"""A cluster of the last release, whose binary QUORATE_LAST_RELEASE names, is upgraded under that release's host."""

import contextlib
import http.client
import os
import pathlib
import sys
from concurrent.futures import ThreadPoolExecutor

from test_edits import CHANGE_ROWS, FILL
from test_rewound_cluster import copy_node, directories_set_aside, put_back
from volumes import BINARY, PATIENCE_S, SHORT_LEASE_MS, Cluster, Host, check_equal, free_ports, urls_of

# isort: split
from test_upgrade_under_mount import FLAGS, restart

from tests.harness.paths import ROOT
from tests.harness.write_loop import WriteLoop
from tests.machines.writer import fetch

PAUSE_S = 0.02
CHECK_INTEGRITY = "import sqlite3; print(*sqlite3.connect('uploads.db').execute('PRAGMA integrity_check').fetchone())"


class Uploader(WriteLoop):
    """Keeps uploading to deploy/uploads.py, which stores a file and a row for each upload."""

    def __init__(self, port):
        self._port = port
        super().__init__(lambda text: self._fetch("/", text), ThreadPoolExecutor(1).submit, PAUSE_S)

    def lost(self):
        return [path for text, path in self.acknowledged if self._fetch(path.strip()) != text]

    def _fetch(self, path, body=None):
        return fetch(http.client.HTTPConnection("127.0.0.1", self._port, timeout=PATIENCE_S), path, body)


def test_all_nodes_and_then_all_hosts_are_upgraded_under_writes(tmp_path):
    last_release = pathlib.Path(os.environ["QUORATE_LAST_RELEASE"])
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path, flags=FLAGS)))
        port, _ = free_ports(cluster)
        application = [sys.executable, ROOT / "deploy/uploads.py", "{dir}", f"127.0.0.1:{port}"]
        first, second = hosts = [Host(urls_of(cluster), tmp_path, name, "files", command=application)
                                 for name in ("first", "second")]
        uploader = stack.enter_context(contextlib.closing(Uploader(port)))
        for node in cluster:
            node.binary = last_release
        for host in hosts:
            stack.callback(host.close)
            host.command[host.command.index(BINARY)] = last_release
        cluster.start()
        first.start()
        second.start(waits=False).wait_standby()
        uploader.wait_for_progress()

        for node in cluster:
            restart(cluster, node, BINARY)
            uploader.wait_for_progress()
        # The standby goes first. When the owner stops, it takes over.
        for host, owner in (second, first), (first, second):
            host.stop()
            owner.wait_owner()
            host.command[host.command.index(last_release)] = BINARY
            host.start(waits=False).wait_standby()
            uploader.wait_for_progress()
        processes = [each.process.pid for each in (*cluster, *hosts)]
        assert all(os.path.samefile(f"/proc/{pid}/exe", BINARY) for pid in processes)

        # The first host continues from the cache that the last release wrote as an owner.
        second.stop()
        first.wait_owner()
        uploader.wait_for_progress()
        uploader.close()
        assert uploader.lost() == []
        assert not any(map(directories_set_aside, hosts))
        assert first.python(CHECK_INTEGRITY) == "ok\n"
        check_equal(cluster, "files")


def test_nodes_and_hosts_of_both_releases_share_a_volume(tmp_path):
    last_release = pathlib.Path(os.environ["QUORATE_LAST_RELEASE"])
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path, flags=FLAGS)))
        for node in cluster:
            node.binary = last_release
        old, new = (stack.enter_context(contextlib.closing(Host(urls_of(cluster), tmp_path, name, "files")))
                    for name in ("old", "new"))
        old.command[old.command.index(BINARY)] = last_release
        cluster.start()
        old.start().python(CHANGE_ROWS, FILL, 0)
        new.start(waits=False).wait_standby()
        total = 0
        # The nodes go forward under the old host, and back under the new one.
        for owner, standby, binary in ((old, new, BINARY), (new, old, last_release)):
            for node in cluster:
                restart(cluster, node, binary)
                total += 10
                assert owner.python(CHANGE_ROWS, "", 5) == f"{total} ok\n"
            owner.stop()
            assert standby.wait_owner().python(CHANGE_ROWS, "", 0) == f"{total} ok\n"
            owner.start(waits=False).wait_standby()
        check_equal(cluster, "files")


def test_the_newer_files_of_that_release_are_set_aside(tmp_path):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path / "cluster", size=1))).start()
        host = Host(urls_of(cluster), tmp_path, "old", "files", lease_ms=SHORT_LEASE_MS)
        stack.callback(host.close)
        program = host.command.index(BINARY)
        host.command[program] = os.environ["QUORATE_LAST_RELEASE"]
        host.start().shell("echo older > file")
        copy_node(cluster, tmp_path / "copy")
        number = host.shell("echo newer > file; stat -c %i file").strip()
        host.stop()
        put_back(cluster, tmp_path / "copy")
        host.command[program] = BINARY
        [aside] = directories_set_aside(host.start())
        # A host of 0.5 does not note the names of its files.
        assert [path.read_text() for path in (aside / "file", aside / number) if path.exists()] == ["newer\n"]
