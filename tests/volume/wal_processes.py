"""Processes with a real SQLite, inside and outside a host's command, that stop at a chosen system call."""

import contextlib
import enum
import itertools
import json
import os
import pathlib
import select
import shutil
import signal
import socket
import subprocess
import sys
import tempfile

from ownership import kill_and_release
from volumes import LEASH, PATIENCE_S, Host, free_ports, quorate, urls_of

# isort: split
from sqlite_builds import python_with

from tests.harness.preloading import library_of

HERE = pathlib.Path(__file__).resolve().parent
# The interpreter and the module of each.
BUILDS = {
    "debian": ([sys.executable], "sqlite3"),
    "apsw-newest": (python_with("apsw_newest"), "apsw"),
    "sqlcipher": (python_with("sqlite_ciphers"), "sqlcipher3"),
}
# A raw key spares the key derivation. Other builds ignore it.
SET_KEY = f"PRAGMA key = \"x'{'5a' * 32}'\""
READY, BYPASSES = "Ready for workers.", "-wal bypasses FUSE."
NUMBERS = itertools.count()


class Calls(enum.IntFlag):
    WRITE, TRUNCATE, SYNC, LOCK, UNLINK, COMMIT = (1 << bit for bit in range(6))
    ANY = 63


class Violation(Exception):
    pass


class Refusal(Violation):
    """An error of SQLite, with its primary code, or of the system, with 0."""

    def __init__(self, code, error):
        super().__init__(error)
        self.code = code


def kill(process):
    """Takes a pidfd, which cannot name a later process, and closes it."""
    with contextlib.suppress(ProcessLookupError):
        signal.pidfd_send_signal(process, signal.SIGKILL)
    has_ended = select.select([process], [], [], PATIENCE_S)[0]
    os.close(process)
    assert has_ended, "a killed process does not end"


class Worker:
    """One process of wal_worker.py. At its stop, it calls `at_stop`, and continues unless that raises."""

    def __init__(self, address, at_stop=None):
        self.channel, self.at_stop = socket.socket(socket.AF_UNIX), at_stop
        self.channel.settimeout(PATIENCE_S)
        self.channel.connect("\0" + address)
        self.lines = self.channel.makefile()
        self.process = os.pidfd_open(self.call("identify"))

    def call(self, method, *arguments):
        self.channel.sendall(json.dumps([method, *arguments]).encode() + b"\n")
        while True:
            line = self.lines.readline()
            if not line:
                raise Violation(f"A process has died in {method}{arguments}.")
            reply = json.loads(line)
            if reply != "stopped":
                break
            self.at_stop(self)
            self.channel.send(b"c")
        if "error" in reply:
            raise Refusal(reply["code"], f"{method}{arguments}: {reply['error']}")
        return reply["result"]

    def run(self, *statements):
        return self.call("run", *statements)

    def close(self):
        kill(self.process)
        self.lines.close()
        self.channel.close()


class Stage:
    """A volume's host, and its workers. Close it in any case."""

    def __init__(self, cluster, folder, volume, build, sync, binary=None, **variables):
        self.cluster, self.volume, self.sync = cluster, volume, sync
        self.workers, self.children, self.client, self.server = [], [], None, None
        self.inside, self.outside = (f"quorate-wal-{os.getpid()}-{next(NUMBERS)}" for _ in range(2))
        python, module = BUILDS[build]
        program = ["env", f"LD_PRELOAD={library_of(HERE / 'stop_at_call.c')}", *python, HERE / "wal_worker.py", module]
        self.public, private = free_ports(cluster)
        relay = ["--port", f"127.0.0.1:{self.public}:{private}"] if sync == "response" else []
        self.host = Host(urls_of(cluster), folder, volume, volume, "--sync", sync, *relay,
                         command=[*program, self.inside], **variables)
        if binary:
            self.host.command[self.host.command.index("run") - 1] = binary
        with contextlib.ExitStack() as stack:
            self.listener = stack.enter_context(socket.create_server(("127.0.0.1", private)))
            # An export flushes its whole file system.
            self.scratch = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/dev/shm")))
            forker = stack.enter_context(subprocess.Popen([*LEASH, *program, self.outside], stdout=subprocess.PIPE))
            stack.callback(forker.kill)
            assert READY.encode() in forker.stdout.readline()
            self.inspector = stack.enter_context(contextlib.closing(Worker(self.outside)))
            stack.callback(self.end_workers)
            stack.callback(self.host.close)
            self.start_host()
            self.closing = stack.pop_all()

    def start_host(self):
        self.host.start().wait_log(READY)
        if self.sync == "response":
            self.client = socket.create_connection(("127.0.0.1", self.public), PATIENCE_S)
            self.server = self.listener.accept()[0]

    def replace_host(self, keeps_cache):
        kill_and_release(self.cluster, self.host)
        self.end_workers()
        if not keeps_cache:
            shutil.rmtree(self.host.cache)
        self.start_host()

    def start_worker(self, is_inside, at_stop=None):
        self.workers.append(Worker(self.inside if is_inside else self.outside, at_stop))
        return self.workers[-1]

    def end_worker(self, worker):
        self.workers.remove(worker)
        worker.close()

    def fork(self, worker):
        self.children.append(os.pidfd_open(worker.call("fork")))

    def end_children(self):
        while self.children:
            kill(self.children.pop())

    def end_workers(self):
        while self.workers:
            self.end_worker(self.workers[-1])
        self.end_children()

    def acknowledge(self):
        """Returns once the cluster must have all that has happened."""
        if self.sync != "response":
            self.inspector.call("sync", str(self.host.path))
            return
        with contextlib.suppress(OSError):
            self.server.send(b"x")
            if self.client.recv(1) == b"x":
                return
        raise Violation("The relay has passed no response.")

    @contextlib.contextmanager
    def exported(self, file, *options):
        """Yields a worker that has opened the cluster's copy of this database."""
        copy = self.scratch / "export"
        quorate(self.cluster, "volume", "export", self.volume, copy, *options)
        try:
            self.inspector.call("connect", f"file:{copy / file}")
            self.inspector.run(SET_KEY, "PRAGMA synchronous = OFF")
            yield self.inspector
        finally:
            self.inspector.call("close")
            shutil.rmtree(copy)

    def has_bypassed(self):
        return BYPASSES in self.host.log_path.read_text(errors="replace")

    def close(self):
        self.closing.close()
