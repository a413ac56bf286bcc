"""Runs volume_application.py under `quorate run`, on the volume of a fixture."""

import contextlib
import json
import pathlib
import sys
from collections.abc import Iterator

from deployment import Deployment, Json

from tests.harness import commands
from tests.harness.process import Process

VOLUME = "files"
APPLICATION = pathlib.Path(__file__).with_name("volume_application.py")
# The successor of a killed host waits for so long. Without a standby, a lapse only delays.
LEASE_MS = 2000


class Host(Process):
    """`cache` is relative to the cluster's directory. `files` is the description that the application last printed."""

    def __init__(self, cluster: Deployment, cache: str, token: str) -> None:
        super().__init__(cluster.directory.with_name(f"{cluster.directory.name}-{cache}.log"), cluster.directory,
                         commands.environment(**cluster.client_variables() | {"QUORATE_TOKEN": token}))
        self.command = [*commands.LEASH, cluster.binary, "run", VOLUME, "volume", "--cache", cache,
                        "--lease-ms", LEASE_MS, "--", sys.executable, APPLICATION, "volume"]
        self.files: Json = None

    def run(self, *steps: str) -> Json:
        """Returns `files`, after the host has stopped in order."""
        with self.running(*steps):
            assert self.wait_ended() == 0, self.log()
        return self.files

    @contextlib.contextmanager
    def running(self, *steps: str) -> Iterator[None]:
        """Waits until the steps are done. Afterwards, it kills a host that still runs, and removes its dead mount."""
        output = self.log_path.with_suffix(".json")
        with output.open("wb") as printed:
            self.launch([*self.command, *steps], stdout=printed)
        try:
            self.wait_for(lambda: output.read_text().endswith("\n"), what="the application")
            self.files = json.loads(output.read_text())
            yield
        finally:
            self.kill()
            commands.run("fusermount3", "-uzq", self.cwd / "volume", status=None)


def count_edits(cluster: Deployment) -> list[int]:
    """Returns the rows of edits that are not folded yet, for each process that runs."""
    index = cluster.first().call("GET", "/v1/cluster")["commit_index"]
    return [server.on(VOLUME).rows("SELECT count(*) FROM edits", consistency="local", min_index=index)[0][0]
            for server in cluster.servers() if server.is_running]
