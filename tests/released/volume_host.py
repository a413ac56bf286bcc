"""Runs volume_application.py under `quorate run`, on the volume of a fixture."""

import contextlib
import json
import pathlib
import subprocess
import sys
from collections.abc import Iterator

from deployment import PATIENCE_S, Deployment, Json, environment

VOLUME = "files"
APPLICATION = pathlib.Path(__file__).with_name("volume_application.py")
# The successor of a killed host waits for so long. Without a standby, a lapse only delays.
LEASE_MS = 2000


class Host:
    """`cache` is relative to the cluster's directory. `files` is the description that the application last printed."""

    def __init__(self, cluster: Deployment, cache: str, token: str) -> None:
        self.cluster = cluster
        self.cache = cache
        self.token = token
        self.log_path = cluster.directory.with_name(f"{cluster.directory.name}-{cache}.log")
        self.files: Json = None

    def run(self, *steps: str) -> Json:
        """Returns `files`, after the host has stopped in order."""
        with self.running(*steps) as process:
            assert process.wait(PATIENCE_S) == 0, self.log()
        return self.files

    @contextlib.contextmanager
    def running(self, *steps: str) -> Iterator[subprocess.Popen[bytes]]:
        """Waits until the steps are done. Afterwards, it kills a host that still runs, and removes its dead mount."""
        cluster, output = self.cluster, self.log_path.with_suffix(".json")
        command = ["setpriv", "--pdeathsig", "KILL", str(cluster.binary), "run", VOLUME, "volume",
                   "--cache", self.cache, "--lease-ms", str(LEASE_MS),
                   "--", sys.executable, str(APPLICATION), "volume", *steps]
        with self.log_path.open("wb") as log, output.open("wb") as printed:
            process = subprocess.Popen(command, cwd=cluster.directory, stdin=subprocess.DEVNULL, stdout=printed,
                                       stderr=log,
                                       env=environment() | cluster.client_variables() | {"QUORATE_TOKEN": self.token})
        try:
            cluster.wait_until(lambda: output.read_text().endswith("\n") or process.poll() is not None)
            assert output.read_text(), self.log()
            self.files = json.loads(output.read_text())
            yield process
        finally:
            process.kill()
            subprocess.run(["fusermount3", "-uzq", cluster.directory / "volume"], check=False, timeout=PATIENCE_S)
            process.wait(PATIENCE_S)

    def log(self) -> str:
        return self.log_path.read_text(errors="replace")


def count_edits(cluster: Deployment) -> list[int]:
    """Returns the rows of edits that are not folded yet, for each process that runs."""
    index = cluster.first().call("GET", "/v1/cluster")["commit_index"]
    return [server.on(VOLUME).rows("SELECT count(*) FROM edits", consistency="local", min_index=index)[0][0]
            for server in cluster.servers() if server.is_running()]
