"""Some machines on one network."""

import contextlib
import os
import threading
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from typing import TypeVar

from ..waiting import PATIENCE_S
from .machine import SYSTEM, Machine
from .switch import Switch
from .transcript import Transcript
from .workspace import Workspace

Value = TypeVar("Value")


class Lab(contextlib.AbstractContextManager["Lab"]):
    """Several can run at once. Each appends its commands, their output and its faults to its transcript."""

    def __init__(self, transcript: Path) -> None:
        assert os.geteuid() == 0, "Machines need root."
        assert SYSTEM.is_dir(), "Machines need their system. Run `./dev prepare release machines`."
        self._transcript = Transcript(transcript)
        self._workspace = Workspace()
        self._switch = Switch(self._workspace.cgroup / "switch")
        self.machines: list[Machine] = []

    def boot(self, count: int) -> list[Machine]:
        """Adds so many new machines."""
        for _ in range(count):
            self.machines.append(Machine(len(self.machines) + 1, self._workspace, self._switch, self._transcript))
            self.machines[-1].power_on()
        return self.machines[-count:]

    def as_client(self, work: Callable[[], Value]) -> Future[Value]:
        """Starts `work` in a thread whose sockets, threads and programs are at 10.0.0.254. No other thread can reach
        the machines."""
        future: Future[Value] = Future()

        def enter_and_work() -> None:
            try:
                self._switch.enter()
                future.set_result(work())
            except BaseException as error:
                future.set_exception(error)

        threading.Thread(target=enter_and_work, daemon=True).start()
        return future

    def note(self, text: str) -> None:
        self._transcript.note(text)

    def __exit__(self, *_: object) -> None:
        self._workspace.close()
        self._switch.process.wait(PATIENCE_S)
