"""Hosts of volumes as processes, on a cluster of processes. A dead mount hangs whoever has it open, so only other
processes open its files, and each wait for them has a limit."""

import contextlib
import os
import pathlib
import signal
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "mount"))

from chaos_faults import send_signal
from mounts import (  # noqa: F401  (passed on)
    BINARY,
    LEASH,
    PATIENCE_S,
    WITH_OWN_SQLITE,
    Cluster,
    Connection,
    Mount,
    SqliteError,
    check_equal,
    children_of,
    environment,
    is_alive,
    post,
    quorate,
    rows,
    urls_of,
    wait_until,
    write,
)

# A busy machine does not make this one lapse.
LONG_LEASE_MS = 60_000
# For an owner that is killed, since its successor waits for so long. Without a standby, a lapse only delays.
SHORT_LEASE_MS = 2_000
MOUNTED, STANDING_BY = "Mounted on ", "Standing by."


def descendants_of(pid):
    return [each for child in children_of(pid) for each in (child, *descendants_of(child))]


def free_ports(cluster):
    """Returns two ports of the loopback interface, which no other test gets while the cluster lasts."""
    return cluster.network.take_ports("host")


class Host(Mount):
    """One `quorate run`. In its command, {dir} stands for its directory. With `lease_ms=None`, it has the default
    lease. It can be started again, with its cache. Close it in any case."""

    def __init__(self, urls, folder, name, volume, *flags, command=(), lease_ms=LONG_LEASE_MS, path=None, prefix=(),
                 **options):
        super().__init__(urls, folder, name, **options)
        self.name, self.volume, self.path = name, volume, pathlib.Path(path or self.path)
        with contextlib.suppress(FileExistsError):
            self.path.mkdir()
        self.command = [*prefix, *LEASH, BINARY, "run", volume, self.path, "--url", urls, "--cache", self.cache, *flags]
        if lease_ms and "--lease-ms" not in flags:
            self.command += ["--lease-ms", lease_ms]
        if command:
            self.command += ["--", *(str(word).replace("{dir}", str(self.path)) for word in command)]

    def start(self, waits=True):
        """Waits until it owns the volume."""
        super().start(waits=False)
        return self.wait_owner() if waits else self

    # With the output of its command.
    log = Mount.log_since_start

    def is_owner(self):
        log = self.log()
        return self.is_running and log.rfind(MOUNTED) > log.rfind(STANDING_BY) and self.is_mounted()

    def is_standby(self):
        log = self.log()
        return self.is_running and log.rfind(STANDING_BY) > log.rfind(MOUNTED)

    def wait_owner(self):
        self.wait_for(self.is_owner, what="the volume")
        return self

    def wait_standby(self):
        self.wait_for(self.is_standby, what="a standby")
        return self

    def run(self, *command, check=True, timeout_s=PATIENCE_S, **variables):
        """Runs a program in its directory, and returns a CompletedProcess."""
        words = list(map(str, [*LEASH, "env", "-C", self.path, *command]))
        process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                   text=True, errors="surrogateescape", env=environment(**variables))
        try:
            output, errors = process.communicate(timeout=timeout_s)
        except subprocess.TimeoutExpired:
            # A process in a held request dies only with the mount.
            process.kill()
            self.close()
            raise
        assert not check or process.returncode == 0, f"{command}: {process.returncode}\n{output}\n{errors}"
        return subprocess.CompletedProcess(words, process.returncode, output, errors)

    def shell(self, script, **options):
        """Returns its output. Each of its commands must succeed."""
        return self.run("sh", "-ec", script, **options).stdout

    def python(self, source, *arguments, **options):
        """Returns its output."""
        return self.run(sys.executable, "-c", source, *arguments, **options).stdout

    def processes(self):
        return [self.process.pid, *descendants_of(self.process.pid)] if self.is_running else []

    def kill(self):
        """Kills `quorate run` alone. Its command must end with it, and an owner leaves a dead mount."""
        processes = self.processes()
        self.process.kill()
        self.wait_ended()
        assert wait_until(lambda: not any(map(is_alive, processes)), PATIENCE_S), "a process outlives its host"

    def close(self):
        send_signal(self.processes(), signal.SIGKILL)
        if self.is_mounted():
            unmount = ["umount", "-c", "-f", "-l"] if os.geteuid() == 0 else ["fusermount3", "-u", "-z"]
            subprocess.run([*unmount, self.path], check=False, timeout=PATIENCE_S)
        super().close()


def wait_any_owner(*hosts):
    """Returns the host that owns the volume."""
    owner = wait_until(lambda: next(filter(Host.is_owner, hosts), None), PATIENCE_S)
    assert owner, "\n".join(host.log() for host in hosts)
    return owner
