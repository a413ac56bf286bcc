"""volume_demo.py QUORATE: shows an application that keeps its database and its uploads when its host is killed.

Only child processes open the mounted files, because a dead mount hangs whoever has one open.
"""

import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

PROGRAM = Path(__file__).resolve().parents[1] / "deploy/uploads.py"
PATIENCE_S = 60
POLL_S = 0.05
UPLOADS = 5
UPLOAD_BYTES = 100_000


class DemoError(Exception):
    """Something did not happen as the demo says."""


@dataclass(frozen=True)
class Process:
    name: str
    handle: subprocess.Popen[bytes]
    log: Path

    def find(self, pattern: str) -> list[str]:
        return re.findall(pattern, self.log.read_text(errors="replace"), re.MULTILINE)

    def wait_for_url(self) -> str:
        listening = r"^listening on (\S+)\n"
        self.wait_until(lambda: self.find(listening), "listen")
        return self.find(listening)[-1]

    def wait_until(self, holds: Callable[[], object], what: str) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not holds():
            if self.handle.poll() is not None or time.monotonic() > deadline:
                raise DemoError(f"{self.name} did not {what}:\n{self.log.read_text(errors='replace')}")
            time.sleep(POLL_S)


@contextlib.contextmanager
def running(name: str, directory: Path, *command: str | Path) -> Iterator[Process]:
    log = directory / f"{name}.log"
    # The user's settings and token are for another cluster.
    environment = {key: value for key, value in os.environ.items() if not key.startswith("QUORATE_")}
    with log.open("wb") as output:
        handle = subprocess.Popen(command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, stdout=output,
                                  stderr=output, start_new_session=True)
    try:
        yield Process(name, handle, log)
    finally:
        handle.terminate()
        try:
            handle.wait(PATIENCE_S)
        finally:
            handle.kill()


def missing_for_mounts() -> str | None:
    try:
        os.close(os.open("/dev/fuse", os.O_RDWR))
    except OSError as error:
        return f"/dev/fuse cannot be opened ({error.strerror})"
    return None if shutil.which("fusermount3") else "fusermount3 is missing (Debian's package fuse3)"


def say(text: str) -> None:
    print(f"   {text}", flush=True)


def request(url: str, body: bytes | None = None) -> bytes:
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, body, PATIENCE_S) as response:
            return bytes(response.read())
    except OSError as error:
        raise DemoError(f"{url}: {error}") from error


def show_takeover(binary: Path, directory: Path, processes: contextlib.ExitStack) -> None:
    server = processes.enter_context(running("server", directory, binary, "serve", "--listen", "127.0.0.1:0"))
    cluster = server.wait_for_url()

    def start_host(name: str) -> Process:
        say(f"$ quorate run uploads {name} -- python3 {PROGRAM.name} {name} 127.0.0.1:0")
        # A killed host leaves a dead mount.
        processes.callback(lambda: subprocess.run(["fusermount3", "-uzq", directory / name], capture_output=True))
        return processes.enter_context(running(
            name, directory, binary, "run", "uploads", name, "--url", cluster, "--cache", f"{name}.cache",
            "--", sys.executable, PROGRAM, name, "127.0.0.1:0"))

    print("\n1. A web application that knows only files and SQLite runs on a volume of three nodes")
    first = start_host("host1")
    url = first.wait_for_url()
    files = [os.urandom(UPLOAD_BYTES) for _ in range(UPLOADS)]
    paths = [request(url, file).decode().strip() for file in files]
    say(f"host1 has accepted {UPLOADS} uploads: {', '.join(paths)}")

    print("\n2. A second host runs the same command, and waits")
    second = start_host("host2")
    second.wait_until(lambda: second.find("Standing by"), "stand by")
    say("host2: Standing by.")

    print("\n3. The first host accepts one more upload, and is killed at once")
    files.append(os.urandom(UPLOAD_BYTES))
    paths.append(request(url, files[-1]).decode().strip())
    first.handle.kill()
    killed = time.monotonic()
    say(f"$ kill -9 {first.handle.pid}")
    url = second.wait_for_url()
    say(f"host2 took over after {time.monotonic() - killed:.1f} s.")

    print("\n4. The application has every row and every file")
    if [request(url + path) for path in paths] != files:
        raise DemoError("an upload has changed")
    say(f"host2 serves all {len(files)} uploads, byte for byte.")


def main() -> int:
    if missing := missing_for_mounts():
        print(f"Skipping the demo of volumes: {missing}.\n")
        return 0
    print("An unchanged application survives the loss of its host. See for yourself:")
    try:
        with tempfile.TemporaryDirectory(prefix="quorate-demo-") as directory, contextlib.ExitStack() as processes:
            show_takeover(Path(sys.argv[1]).absolute(), Path(directory), processes)
    except DemoError as error:
        # A container may have the device, and still lack the capability to mount.
        if "Cannot mount: FUSE has refused" in str(error):
            print(f"\nSkipping the demo of volumes, because {error}")
            return 0
        print(f"\nFAILED: {error}")
        return 1
    print()
    return 0


if __name__ == "__main__":
    sys.exit(main())
