"""A readable record of what happens in a lab."""

import textwrap
import time
from pathlib import Path


class Transcript:
    """Appends to its file. Any thread may use it."""

    def __init__(self, path: Path) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        self._path, self._began = path, time.monotonic()

    def note(self, text: str) -> None:
        self._append(f"\n--- {time.monotonic() - self._began:.1f} s: {text}\n")

    def command(self, machine: str, script: str, output: str, status: int) -> None:
        lines = [f"{machine}# " + script.strip().replace("\n", "\n  > "), textwrap.indent(output.rstrip(), "    ")]
        if status:
            lines.append(f"    (exit status {status})")
        self._append("".join(f"{line}\n" for line in lines if line))

    def _append(self, text: str) -> None:
        with self._path.open("a", encoding="utf-8") as file:
            file.write(text)
