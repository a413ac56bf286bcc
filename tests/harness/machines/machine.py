"""One machine of a lab: its shell, its link and its power."""

import contextlib
import shlex
import subprocess
from pathlib import Path

from ..commands import run
from ..paths import ROOT
from ..process import Process
from ..waiting import PATIENCE_S, eventually, wait_until
from . import cgroups
from .switch import GATEWAY, SUBNET, Switch, enter_network
from .transcript import Transcript
from .workspace import Workspace

SYSTEM = ROOT / "build/tools/machine/system"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"
# Each attempt starts several processes.
POLL_S = 0.3
JOURNAL_LINES = 60


class Machine:
    """Machine 1 is named m1, and has the address 10.0.0.1. Its files last as long as the lab.

    All machines of a lab have the same directory /shared, as if from a file server. A cut link does not affect it.
    """

    def __init__(self, number: int, workspace: Workspace, switch: Switch, transcript: Transcript) -> None:
        self.name, self.address = f"m{number}", f"{SUBNET}.{number}"
        self._cgroup, self._switch, self._transcript = workspace.cgroup / self.name, switch, transcript
        directory = workspace.directory / self.name
        directory.mkdir()
        self._boot = Process(directory / "console.log", directory, {
            "PATH": PATH, "NAME": self.name, "ADDRESS": self.address, "GATEWAY": GATEWAY, "NUMBER": str(number),
            "SYSTEM": str(SYSTEM.resolve()), "SWITCH": str(switch.process.pid)})
        self._init_pid = ""

    def run(self, script: str, status: int | None = 0, timeout_s: float = PATIENCE_S) -> str:
        """Runs the script in `bash -e`, as root in /root, after /root/.profile. Returns its output and errors.

        Fails unless it exits with `status`. None accepts every status. Start daemons with systemd-run.
        """
        __tracebackhide__ = True
        done = self._shell(script, timeout_s)
        self._transcript.command(self.name, script, done.stdout, done.returncode)
        assert status in (None, done.returncode), self._explain(script, done)
        return done.stdout

    def peek(self, script: str) -> str:
        """As run(), but it accepts every status, and leaves the transcript alone."""
        return self._shell(script, PATIENCE_S).stdout

    def wait_for(self, script: str, timeout_s: float = PATIENCE_S) -> str:
        """Repeats the script until it succeeds. The transcript shows only the last attempt."""
        __tracebackhide__ = True
        attempts = []

        def succeeds() -> bool:
            attempts.append(self._shell(script, timeout_s))
            return attempts[-1].returncode == 0

        wait_until(succeeds, timeout_s, POLL_S)
        done = attempts[-1]
        self._transcript.command(self.name, script, done.stdout, done.returncode)
        assert done.returncode == 0, f"For {timeout_s:g} s, {self._explain(script, done)}"
        return done.stdout

    def has_address(self, address: str) -> bool:
        """For IPv4. It starts no process, so it can be asked many times a second."""
        with contextlib.suppress(OSError):
            return f"-- {address}\n" in Path(f"/proc/{self._init_pid}/net/fib_trie").read_text()
        return False

    def processes_of(self, unit: str) -> list[int]:
        """Returns the ids that a service's processes have on this computer. Any thread may call it, at any time."""
        with contextlib.suppress(OSError):
            return [int(pid) for listing in self._cgroup.glob(f"payload/system.slice/**/{unit}.service/cgroup.procs")
                    for pid in listing.read_text().split()]
        return []

    def path_of(self, path: str) -> Path:
        """Returns where this computer sees a file of the machine, until that halts."""
        return Path(f"/proc/{self._init_pid}/root{path}")

    def enter_network(self) -> None:
        """Moves the calling thread into its network, for good."""
        enter_network(Path(f"/proc/{self._init_pid}/ns/net"))

    def put(self, path: str, content: Path | str) -> None:
        """Writes a text, or a copy of a file of this computer, and creates the directories above it."""
        data = content.read_bytes() if isinstance(content, Path) else content.encode()
        run(*self._login(), f"install -D -m 644 /dev/stdin {shlex.quote(path)}", input=data, text=False)
        self._transcript.command(self.name, f"(gets the file {path})", "", 0)

    def cut_link(self) -> None:
        """The switch drops all its frames. The machine still has a carrier."""
        self._transcript.note(f"{self.name} is cut off")
        self._switch.disconnect(self.name)

    def restore_link(self) -> None:
        self._transcript.note(f"{self.name} is connected again")
        self._switch.connect(self.name)

    def cut_power(self) -> None:
        """Its peers get no reset. Unlike a real power cut, this keeps what was written but not flushed."""
        self._transcript.note(f"{self.name} loses power")
        self._halt()

    def reboot(self) -> None:
        """Shuts it down in order, and powers it on."""
        self._transcript.note(f"{self.name} reboots")
        # The shell may be killed before systemctl returns.
        self.run("systemctl reboot", status=None)
        self.finish_reboot()

    def finish_reboot(self) -> None:
        """After `systemctl reboot`."""
        self._boot.wait_for(lambda: not self._boot.is_running, 2 * PATIENCE_S, "the shutdown")
        self._halt()
        self.power_on()

    def power_on(self) -> None:
        """Returns once Docker runs. Other units may still be starting, or waiting for other machines."""
        self._boot.launch([*cgroups.inside(self._cgroup), "unshare", "--net", Path(__file__).with_name("boot.sh")])
        self._init_pid = self._boot.wait_for(self._find_init, what="systemd")
        eventually(lambda: self._shell("systemctl is-active docker", PATIENCE_S).returncode == 0, self._boot.log_tail,
                   poll_s=POLL_S)
        self._transcript.note(f"{self.name} has booted, at {self.address}")

    def _halt(self) -> None:
        self._switch.remove(self.name)
        cgroups.destroy(self._cgroup)
        self._boot.kill()

    def _find_init(self) -> str:
        with contextlib.suppress(FileNotFoundError):
            return (self._cgroup / "payload/init.scope/cgroup.procs").read_text().partition("\n")[0]
        return ""

    def _login(self) -> list[str]:
        assert self._boot.is_running, f"{self.name} is off."
        return [*cgroups.inside(self._cgroup / "payload/login"), "nsenter", "--target", self._init_pid, "--all",
                "env", "-i", "-C", "/root", "HOME=/root", "LANG=C.UTF-8", f"PATH={PATH}", "bash", "-lec"]

    def _shell(self, script: str, timeout_s: float) -> subprocess.CompletedProcess[str]:
        return run(*self._login(), script, status=None, timeout_s=timeout_s, stderr=subprocess.STDOUT, errors="replace")

    def _explain(self, script: str, done: subprocess.CompletedProcess[str]) -> str:
        journal = self._shell(f"journalctl --no-pager --lines {JOURNAL_LINES}", PATIENCE_S).stdout
        return f"`{script}` on {self.name} exited with {done.returncode}:\n{done.stdout}\nIts journal:\n{journal}"
