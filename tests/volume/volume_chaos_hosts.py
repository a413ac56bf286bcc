"""A host of the chaos: `quorate run` with the application, a supervisor that starts it again, and its users."""

import pathlib
import signal
import sys

import chaos_journal
import uploads_application
from uploads_client import UploadsClient
from volumes import WITH_OWN_SQLITE, Host, urls_of

CLIENTS = 2
CAUSES_OF_A_FAILED_STOP = ("no longer owns the volume", "stops without a last commit")
APPLICATION = ["env", f"PYTHONPATH={pathlib.Path(chaos_journal.__file__).parent}", sys.executable, "-S",
               uploads_application.__file__]


class SupervisedHost(Host):
    # The cuts of chaos_links.py treat it as such a mount.
    mode = "exclusive"

    def __init__(self, cluster, folder, name, sync, *flags, lease_ms, has_own_sqlite, has_health=False, **variables):
        public, private = cluster.network.take_ports(name)
        listening = self.address = (cluster.network.address(name), public)
        if sync == "response":
            flags, listening = (*flags, "--port", f"{self.address[0]}:{public}:{private}"), ("127.0.0.1", private)
        if has_health:
            flags = (*flags, "--health", "http://{}:{}/".format(*listening))
        command = [*(WITH_OWN_SQLITE if has_own_sqlite else []), *APPLICATION, "{dir}", *listening, folder]
        super().__init__(urls_of(cluster), folder, name, folder.name, "--sync", sync, *flags, command=command,
                         lease_ms=lease_ms, prefix=cluster.network.command_prefix(name), SYNC=sync, **variables)
        self.clients, self.violations, self.expected_codes = [], [], set()

    def start_clients(self, rng, rate):
        self.clients = [UploadsClient(self.address, rng.random(), CLIENTS / rate) for _ in range(CLIENTS)]

    def is_serving(self):
        return self.is_owner()

    def is_committing(self):
        return any(client.is_waiting for client in self.clients)

    def wait_response(self, within_s):
        """Right after a response, a fault is most likely to lose what was acknowledged."""
        self.clients[0].has_response.clear()
        self.clients[0].has_response.wait(within_s)

    def has_ended_as_expected(self):
        """If the next fault cuts off a host that is stopping, that host must fail, and say why."""
        if self.process.returncode == 1 and -signal.SIGTERM in self.expected_codes:
            return any(cause in self.log()[-300:] for cause in CAUSES_OF_A_FAILED_STOP)
        return self.process.returncode in self.expected_codes

    def supervise(self):
        if self.is_running:
            return
        if self.process is not None and not self.has_ended_as_expected():
            self.violations.append(f"{self.name} has ended with {self.process.returncode}: {self.log()[-300:]}")
        self.expected_codes = set()
        self.start(waits=False)

    def kill(self):
        self.expected_codes.add(-signal.SIGKILL)
        super().kill()

    def begin_to_stop(self):
        self.expected_codes |= {0, -signal.SIGTERM, 128 + signal.SIGTERM}
        self.process.terminate()

    def end_clients(self):
        for client in self.clients:
            client.close()
