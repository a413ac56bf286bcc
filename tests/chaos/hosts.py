"""One process of a cluster, and everything that can be done to it."""

import os
import pathlib
import subprocess

from tests.harness.commands import environment
from tests.harness.server import ServerProcess

NICENESS = int(os.environ.get("QUORATE_TEST_NICENESS", "10"))


class Host(ServerProcess):
    """A process with its own address, data folder and log. `folder` takes the log and the pid file; `volume` the
    data."""

    def __init__(self, name, network, volume, folder, shim=None):
        self.folder = pathlib.Path(folder)
        super().__init__(self.folder / f"{name}.log", self.folder)
        self.name = name
        self.volume = volume
        self.shim = shim
        self.network = network
        self.niceness = NICENESS  # what watches it should not have to wait for it
        self.address = network.address(name)
        self.http_port, self.peer_port = network.take_ports(name)
        self.arguments = None
        self.is_wanted = False   # it should run: an end that nobody asked for is noticed
        self.may_exit_until = 0  # time.monotonic(): until then its end is no fault, as a disk that fails ends a node

    @property
    def url(self):
        return f"http://{self.address}:{self.http_port}"

    @property
    def peer(self):
        return f"{self.address}:{self.peer_port}"

    def start(self, arguments=None):
        """Starts the command line given, or the last one again. Does not wait for anything."""
        self.arguments = self.arguments if arguments is None else list(map(str, arguments))
        command = [*self.network.command_prefix(self.name), "nice", "-n", self.niceness]
        if self.shim is not None:
            command += ["env", *(f"{key}={value}" for key, value in self.shim.environment().items())]
        self.environment = environment()
        self.launch([*command, *self.arguments])
        (self.folder / f"{self.name}.pid").write_text(str(self.process.pid), encoding="utf-8")
        self.is_wanted = True

    def kill(self):
        self.is_wanted = False
        super().kill()

    def begin_to_terminate(self):
        self.is_wanted = False
        super().begin_to_terminate()

    def wait_ended(self, timeout_s=None):
        """The exit code, or None if the process still runs after that time."""
        try:
            return super().wait_ended(timeout_s)
        except subprocess.TimeoutExpired:
            return None

    terminate = ServerProcess.stop

    def wipe(self):
        """Removes all its data."""
        if self.is_running:
            raise RuntimeError(f"{self.name} still runs")
        self.volume.wipe()

    def close(self):
        self.kill()
        self.volume.close()
