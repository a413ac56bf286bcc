"""A host of the chaos: a mount and its applications, which a supervisor starts again whenever they end."""

import re
import signal
import subprocess
import sys

import chaos_client
from chaos_journal import Journal
from mounts import LEASH, PATIENCE_S, WITH_OWN_SQLITE, Mount, urls_of, wait_until

CLIENTS = 2
UNMOUNT_S = 2
# An owner may learn from the cluster that it has been replaced, before its own lease ends.
DISOWNED = re.compile("does not own the database any more|An exclusive mount on .* owns the database")


class MountHost:
    """The applications are not the mount's command, so it is not their death that keeps a former owner from
    committing. They end before the mount starts again, so each journal belongs to one process of the mount."""

    def __init__(self, cluster, folder, name, database, mode, *flags):
        self.name, self.folder, self.mode = name, folder, mode
        self.mount = Mount(urls_of(cluster), folder, name, *flags, prefix=cluster.network.command_prefix(name))
        self.file = self.mount / database
        self.starts = 0
        self.clients = {}
        self.journals = []
        self.violations = []
        self.expected_codes = set()

    def is_serving(self):
        return self.mount.is_running and self.mount.is_mounted()

    def keep_mount_running(self):
        if self.mount.is_running:
            # Only a lease that ends makes a mount give up once it serves.
            if self.mode != "exclusive" and self.mount.is_mounted():
                self.expected_codes.discard(1)
            return
        if self.starts:
            if self.mount.process.returncode not in self.expected_codes:
                self.violations.append(f"{self.name}.{self.starts} has ended with {self.mount.process.returncode}")
            if not wait_until(lambda: not self.mount.is_mounted(), UNMOUNT_S):
                self.violations.append(f"{self.name}.{self.starts} has stayed mounted")
            self.close()
        self.starts += 1
        self.expected_codes = {1}
        self.mount.start(waits=False)

    def supervise(self):
        self.keep_mount_running()
        for client in [client for client in self.clients if client.poll() is not None]:
            journal = self.clients.pop(client)
            if client.returncode > 0:
                self.violations.append(f"the client of {journal.path.name} has ended with {client.returncode}")
        while len(self.clients) < CLIENTS and self.is_serving():
            self.start_client()

    def start_client(self):
        seed = f"{self.name}c{len(self.journals)}"
        journal = Journal(self.folder / f"{seed}.journal")
        journal.note("mount", f"{self.name}.{self.starts}", self.mode)
        version = WITH_OWN_SQLITE if len(self.journals) % 2 else []
        self.journals.append(journal)
        command = [*version, *LEASH, sys.executable, chaos_client.__file__, self.file, seed, journal.path]
        self.clients[subprocess.Popen(command)] = journal

    def is_committing(self):
        return any(journal.lines()[-1].kind == "committing"
                   for client, journal in self.clients.items() if client.poll() is None)

    def kill_mount(self):
        self.expected_codes.add(-signal.SIGKILL)
        self.mount.process.kill()
        self.mount.process.wait(PATIENCE_S)

    def stop_mount(self):
        self.expected_codes |= {0, -signal.SIGTERM}
        self.mount.process.terminate()

    def end_clients(self):
        for client in self.clients:
            client.kill()
        while self.clients:
            self.clients.popitem()[0].wait(PATIENCE_S)

    def logged_errors(self):
        return [line for line in self.mount.log().splitlines()
                if " error " in line and not (self.mode == "exclusive" and DISOWNED.search(line))]

    def close(self):
        self.mount.close()
        self.end_clients()
