"""Runs a program to its end, with a time limit."""

import os
import shlex
import subprocess
from typing import Any

from .paths import BINARY
from .waiting import PATIENCE_S

# A command with this prefix ends with the thread that started it, however that ends.
LEASH = ["setpriv", "--pdeathsig", "KILL"]


def environment(**more: object) -> dict[str, str]:
    """Returns this process's variables without those that configure Quorate, and with `more`."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("QUORATE_", "OTEL_"))}
    return inherited | {name: str(value) for name, value in more.items()}


def run(*command: object, status: int | None = 0, timeout_s: float = PATIENCE_S,
        **options: Any) -> subprocess.CompletedProcess[Any]:
    """Fails with the program's output unless it exits with `status`. None accepts every status.

    `options` are those of subprocess.run. By default, the program gets `environment()` and no input, and its output
    is captured as text.
    """
    __tracebackhide__ = True
    words = [os.fsdecode(word) if isinstance(word, bytes) else str(word) for word in command]
    defaults = {"env": environment(), "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    if options.get("input") is None:
        defaults["stdin"] = subprocess.DEVNULL
    done = subprocess.run(words, timeout=timeout_s, check=False, **defaults | options)
    if status not in (None, done.returncode):
        raise AssertionError(f"{shlex.join(words)} exited with {done.returncode}, not {status}:\n"
                             f"{done.stdout or ''}{done.stderr or ''}")
    return done


def quorate(*arguments: object, **options: Any) -> subprocess.CompletedProcess[Any]:
    """Runs the binary under test, with the options of `run`."""
    __tracebackhide__ = True
    return run(BINARY, *arguments, **options)
