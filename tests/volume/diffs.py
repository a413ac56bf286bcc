"""One node with a backup, and a SQLite file on a mount or in a volume."""

import contextlib
import json

import requests
from volumes import PATIENCE_S, Cluster, Host, Mount, quorate, urls_of, wait_until

from tests.harness.commands import run


@contextlib.contextmanager
def backed_up_node(folder, shim=None):
    flags = ["--backup-to", str(folder / "backup"), "--backup-every-ms", "200"]
    with contextlib.closing(Cluster(folder, size=1, flags=flags)) as cluster:
        cluster["n1"].shim = shim
        cluster.start()
        assert wait_until(lambda: quorate(cluster, "db", "log", "main", check=False).returncode == 0, PATIENCE_S, 0.2)
        yield cluster


class Place:
    """Its kind is "mount" or "volume". Close it in any case."""

    def __init__(self, cluster, folder, name, kind):
        self.cluster, self.name, self.url = cluster, name, urls_of(cluster)
        if kind == "mount":
            quorate(cluster, "db", "create", name)
            self.host = Mount(self.url, folder, "mnt")
            self.path, self.file = self.host / name, []
        else:
            self.host = Host(self.url, folder, "data", name)
            self.path, self.file = self.host / "app.db", ["--file", "app.db"]

    def close(self):
        self.host.close()

    def index(self):
        return requests.get(f"{self.url}/v1/cluster", timeout=PATIENCE_S).json()["commit_index"]

    def run(self, command, *words, **options):
        return quorate(self.cluster, "db", command, self.name, *words, **options)

    def lines(self, command, *words):
        return [json.loads(line) for line in self.run(command, *words, "--format", "json").stdout.split("\n")[:-1]]

    def sqlite(self, script, check=True):
        """The shell continues after an error."""
        return run("sqlite3", self.path, input=script, status=0 if check else None)
