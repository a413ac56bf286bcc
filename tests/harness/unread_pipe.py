"""A named pipe for a process's output, which a test reads only when it chooses to."""

import contextlib
import os
from pathlib import Path

from .waiting import eventually


class UnreadPipe:
    def __init__(self, path: Path) -> None:
        self.path = path
        self._received = b""
        self._reader: int | None = None
        os.mkfifo(path)
        self.open()

    def __enter__(self) -> "UnreadPipe":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def open(self) -> None:
        self._reader = os.open(self.path, os.O_RDONLY | os.O_NONBLOCK)

    def close(self) -> None:
        """Writes then fail."""
        if self._reader is not None:
            os.close(self._reader)
        self._reader = None

    def fill(self) -> None:
        """Adds empty lines, until writes block."""
        writer = os.open(self.path, os.O_WRONLY | os.O_NONBLOCK)
        for size in (4096, 1):
            with contextlib.suppress(BlockingIOError):
                while True:
                    os.write(writer, b"\n" * size)
        os.close(writer)

    def read_until(self, part: str) -> str:
        """Returns all that has been read so far, once a whole line has this part."""
        def has_arrived() -> bool:
            assert self._reader is not None
            with contextlib.suppress(BlockingIOError):
                while chunk := os.read(self._reader, 1 << 20):
                    self._received += chunk
            return part.encode() in self._received and self._received.endswith(b"\n")

        eventually(has_arrived, lambda: f"No line has {part}: {self._received[-2000:]!r}")
        return self._received.decode()
