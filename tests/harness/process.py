"""Starts, watches and ends a program that keeps running: a node, a mount, a volume's host or another server."""

import contextlib
import os
import signal
import subprocess
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from . import commands
from .waiting import PATIENCE_S, eventually, wait_until

LOG_TAIL_CHARACTERS = 4000
PAUSE_TIMEOUT_S = 10


class Process:
    """Outlives its process: it can be launched again, and its log then continues. Not for several threads at once.

    As a context manager, it kills the process at the end.
    """

    # How long it may take to end.
    STOP_TIMEOUT_S = PATIENCE_S

    def __init__(self, log_path: Path, cwd: Path | None = None, environment: Mapping[str, str] | None = None) -> None:
        self.log_path = log_path
        self.cwd = cwd
        self.environment = dict(commands.environment() if environment is None else environment)
        self.process: Any = None  # the last subprocess.Popen
        self.is_paused = False
        self.log_begins = 0
        self._has_own_session = False

    def __enter__(self) -> Any:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def launch(self, command: Iterable[object], **options: Any) -> Any:
        """Returns self, and waits for nothing. `options` are those of Popen. With `start_new_session`, kill() ends the
        whole process group."""
        if self.is_running:
            raise RuntimeError(f"The process of {self.log_path} runs already.")
        with self.log_path.open("ab") as log:
            self.log_begins = log.tell()
            defaults = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, "env": self.environment}
            self.process = subprocess.Popen(list(map(str, command)), cwd=self.cwd, **defaults | options)
        self.is_paused, self._has_own_session = False, options.get("start_new_session", False)
        return self

    @property
    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    @property
    def is_answering(self) -> bool:
        return self.is_running and not self.is_paused

    @property
    def exit_code(self) -> int | None:
        return None if self.process is None else self.process.poll()

    # --- Its log ---

    def log(self) -> str:
        return self._log_from(0)

    def log_since_start(self) -> str:
        return self._log_from(self.log_begins)

    def log_tail(self, characters: int = LOG_TAIL_CHARACTERS) -> str:
        return self._log_from(0)[-characters:]

    def _log_from(self, offset: int) -> str:
        if not self.log_path.exists():
            return ""
        with self.log_path.open("rb") as log:
            log.seek(offset)
            return log.read().decode(errors="replace")

    # --- Waiting ---

    def wait_for(self, condition: Callable[[], object], timeout_s: float = PATIENCE_S, what: str = "that") -> Any:
        """Returns the first value of `condition` that is true. Fails as soon as the process has ended without it."""
        __tracebackhide__ = True

        def explain() -> str:
            return f"Waited for {what}. {self.log_path} ends with:\n{self.log_tail()}"

        def attempt() -> object:
            was_running = self.is_running
            if not (value := condition()) and not was_running:
                raise AssertionError(f"The process has ended with {self.exit_code}. {explain()}")
            return value
        return eventually(attempt, explain, timeout_s)

    def wait_log(self, *parts: str, timeout_s: float = PATIENCE_S) -> str:
        """Returns the first line of log() that has all of these parts."""
        __tracebackhide__ = True

        def find() -> str | None:
            return next((line for line in self.log().splitlines() if all(part in line for part in parts)), None)
        return self.wait_for(find, timeout_s, f"a line with {parts}")

    def wait_ended(self, timeout_s: float | None = None) -> int:
        """Returns the exit code. Raises subprocess.TimeoutExpired if it still runs."""
        return self.process.wait(self.STOP_TIMEOUT_S if timeout_s is None else timeout_s)

    # --- Signals ---

    def begin_to_terminate(self) -> None:
        self.process.send_signal(signal.SIGTERM)

    def stop(self, timeout_s: float | None = None) -> int:
        """SIGTERM; returns the exit code."""
        self.begin_to_terminate()
        return self.wait_ended(timeout_s)

    def kill(self) -> None:
        """SIGKILL: no chance to finish anything. Returns when it has ended."""
        if self.process is not None:
            if self._has_own_session:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(self.process.pid, signal.SIGKILL)
            self.process.kill()
            self.process.wait(self.STOP_TIMEOUT_S)
        self.is_paused = self._has_own_session = False

    def pause(self) -> None:
        """SIGSTOP: the process stands still and its connections stay open. Returns when every thread has stopped."""
        self.process.send_signal(signal.SIGSTOP)
        self.is_paused = True
        if not wait_until(lambda: not self.is_running or has_stopped(self.process.pid), PAUSE_TIMEOUT_S, 0.001):
            raise RuntimeError(f"The process of {self.log_path} does not stop.")

    def resume(self) -> None:
        if self.is_paused and self.is_running:
            self.process.send_signal(signal.SIGCONT)
        self.is_paused = False


def has_stopped(pid: int) -> bool:
    for status in Path(f"/proc/{pid}/task").glob("*/stat"):
        try:
            state = status.read_text(encoding="utf-8").rsplit(") ", 1)[1][0]
        except OSError:  # that thread has ended
            continue
        if state not in "TtZX":
            return False
    return True
