"""The faults of the soak, and the recovery from each.

A restart would hide a leak, so nothing is killed on the first machine. It has the preferred leader, and owns the
project between faults, so its processes also do the most work.
"""

import random
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

from tests.harness.machines import Machine
from tests.harness.waiting import PATIENCE_S, wait_until
from tests.machines.compose_project import UNIT
from tests.machines.soak_setup import MOUNT_UNIT
from tests.machines.soak_writer import SoakWriter
from tests.machines.steps import STATUS_OF

COMMANDS = {
    "killed host": f"systemctl kill --signal KILL {UNIT}",
    "killed node": "systemctl kill --signal KILL quorate",
    "killed mount": f"systemctl kill --signal KILL {MOUNT_UNIT}",
    "restarted Docker": "systemctl restart docker",
}
KINDS = ["power loss", "cut link", "killed leader", *COMMANDS]
HARMLESS_TO_PROCESSES = {"cut link", "restarted Docker"}
# Long enough for an election and a takeover.
OUTAGE_S = (10, 30)
POLL_S = 3


class Faults:
    """The seed decides their order, their victims and their lengths. Each kind comes once before any comes again."""

    def __init__(self, machines: list[Machine], writers: list[SoakWriter], seed: int, stopping: threading.Event,
                 report: Callable[[str], None]) -> None:
        self._machines, self._writers, self._stopping, self._report = machines, writers, stopping, report
        self._spared, *self._others = machines
        self._random = random.Random(seed)
        self._kinds = self._shuffled_kinds()
        # The fault that is under way, until the recovery from it.
        self.current = ""
        self.recoveries_s: list[float] = []
        self._troubles = 0

    def inject_next(self) -> None:
        """Counts a step that fails or takes too long as trouble, and continues."""
        kind = next(self._kinds)
        victim = self._random.choice(self._machines if kind in HARMLESS_TO_PROCESSES else self._others)
        outage_s = self._random.uniform(*OUTAGE_S)
        self.give_volume_to(victim)
        self.current = kind if kind == "killed leader" else f"{kind} on {victim.name}"
        self._report(f"fault: {self.current}")
        try:
            self._inject(kind, victim, outage_s)
        except (AssertionError, OSError, subprocess.TimeoutExpired) as error:
            self._note_trouble(f"the fault itself failed: {error}")
        ended = time.monotonic()
        if self._wait_recovered():
            self.recoveries_s.append(time.monotonic() - ended)
            self._report(f"recovered {self.recoveries_s[-1]:.0f} s after its end")
        self.give_volume_to(self._spared)
        self.current = ""

    def finish(self) -> bool:
        """Returns whether everything serves, and no step of the run had trouble."""
        return self._wait_recovered() and not self._troubles

    def give_volume_to(self, machine: Machine) -> None:
        script = f"""{STATUS_OF} {UNIT} | grep -E '^(Mounted|Continuing)' ||
            {{ quorate volume move wiki --to {machine.name}; false; }}"""
        runs = "pgrep -f ^/bin/httpd"
        if not wait_until(lambda: self._succeeds(machine, f"{script}\n{runs}"), poll_s=POLL_S):
            self._note_trouble(f"{machine.name} did not take over the project in {PATIENCE_S:g} s")

    def summary(self) -> str:
        slowest_s = max(self.recoveries_s, default=0)
        return (f"faults: {len(self.recoveries_s)} recoveries, the slowest in {slowest_s:.0f} s; "
                f"{self._troubles} steps failed or took too long")

    def _wait_recovered(self) -> bool:
        """Until every writer has progressed, and the status passes."""
        # One write may have been under way.
        goals = {writer: writer.acknowledged + 2 for writer in self._writers}

        def stalled() -> list[str]:
            return [writer.label for writer, goal in goals.items() if writer.acknowledged < goal]

        if wait_until(lambda: not stalled() and self._succeeds(self._spared, "quorate status"), poll_s=POLL_S):
            return True
        status = self._spared.peek("quorate status")
        self._note_trouble(f"no recovery in {PATIENCE_S:g} s. Stalled writers: {stalled()}\n{status}")
        return False

    def _inject(self, kind: str, victim: Machine, outage_s: float) -> None:
        if kind == "power loss":
            victim.cut_power()
            self._stopping.wait(outage_s)
            victim.power_on()
        elif kind == "cut link":
            victim.cut_link()
            self._stopping.wait(outage_s)
            victim.restore_link()
        elif kind == "killed leader":
            self._kill_leader(outage_s)
        else:
            victim.run(COMMANDS[kind])

    def _kill_leader(self, outage_s: float) -> None:
        """While the spared machine is cut off, one of the others leads. Both of their nodes are killed."""
        self._spared.cut_link()
        try:
            self._stopping.wait(outage_s)
            for machine in self._others:
                machine.run(COMMANDS["killed node"])
        finally:
            self._spared.restore_link()

    def _shuffled_kinds(self) -> Iterator[str]:
        while True:
            yield from self._random.sample(KINDS, len(KINDS))

    def _succeeds(self, machine: Machine, script: str) -> bool:
        try:
            return machine.peek(f"{script}\necho succeeded").endswith("succeeded\n")
        except (AssertionError, subprocess.TimeoutExpired):
            return False

    def _note_trouble(self, text: str) -> None:
        self._troubles += 1
        self._report(f"TROUBLE: {text}")
