"""mount_demo.py QUORATE: shows an unchanged program that moves to another mount when its host is killed.

Only child processes open the mounted files, because a dead mount hangs whoever has one open.
"""

import contextlib
import json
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

PROGRAM = Path(__file__).resolve().parents[1] / "deploy/counter.py"
DATABASE = "app.db"
PATIENCE_S = 60
POLL_S = 0.05
SHOWN_COMMITS = 5


class DemoError(Exception):
    """Something did not happen as the demo says."""


@dataclass(frozen=True)
class Process:
    name: str
    handle: subprocess.Popen[bytes]
    log: Path

    def find(self, pattern: str) -> list[str]:
        return re.findall(pattern, self.log.read_text(errors="replace"), re.MULTILINE)

    def commits(self) -> list[int]:
        return [int(number) for number in self.find(r"^committed (\d+)\n")]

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


def show_commits(host: Process) -> None:
    host.wait_until(lambda: len(host.commits()) >= SHOWN_COMMITS, "commit")
    say(f"{host.name}: committed {', '.join(map(str, host.commits()))}")


def stored_numbers(url: str) -> set[int]:
    query = json.dumps({"sql": "SELECT number FROM counter"}).encode()
    request = urllib.request.Request(f"{url}/db/{DATABASE}/v1/query", query, {"Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=PATIENCE_S) as response:
        return {number for number, in json.load(response)["rows"]}


def show_takeover(binary: Path, directory: Path, processes: contextlib.ExitStack) -> None:
    server = processes.enter_context(running("server", directory, binary, "serve", "--listen", "127.0.0.1:0"))
    listening = r"^listening on (\S+)\n"
    server.wait_until(lambda: server.find(listening), "start")
    [url] = server.find(listening)

    def start_host(name: str) -> Process:
        say(f"$ quorate mount {name} --exclusive --database {DATABASE} -- python3 {PROGRAM.name} {name}/{DATABASE}")
        return processes.enter_context(running(
            name, directory, binary, "mount", name, "--url", url, "--cache", f"{name}.cache", "--exclusive",
            "--database", DATABASE, "--", sys.executable, PROGRAM, f"{name}/{DATABASE}"))

    print("\n1. A program that knows only Python's sqlite3 runs on a mount of three nodes")
    first = start_host("host1")
    show_commits(first)

    print("\n2. A second host runs the same command, and waits")
    second = start_host("host2")
    second.wait_until(lambda: second.find("Standing by"), "stand by")
    say("host2: Standing by.")

    print("\n3. The first host is killed, and the program continues on the second")
    say(f"$ kill -9 {first.handle.pid}")
    first.handle.kill()
    killed = time.monotonic()
    second.wait_until(second.commits, "take over")
    say(f"host1's last commit was {first.commits()[-1]}. host2 took over after {time.monotonic() - killed:.1f} s.")
    show_commits(second)

    print("\n4. The cluster has every acknowledged write")
    acknowledged = first.commits() + second.commits()
    # After a lost row, the second host would use its number again.
    if len(set(acknowledged)) < len(acknowledged) or not stored_numbers(url).issuperset(acknowledged):
        raise DemoError(f"the cluster has lost one of the commits {acknowledged}")
    say(f"A query over HTTP finds all {len(acknowledged)} rows that the two hosts have committed.")


def main() -> int:
    if missing := missing_for_mounts():
        print(f"Skipping the demo of mounts: {missing}.\n")
        return 0
    print("An unchanged SQLite program survives the loss of its host. See for yourself:")
    try:
        with tempfile.TemporaryDirectory(prefix="quorate-demo-") as directory, contextlib.ExitStack() as processes:
            show_takeover(Path(sys.argv[1]).absolute(), Path(directory), processes)
    except DemoError as error:
        # A container may have the device, and still lack the capability to mount.
        if "Cannot mount: FUSE has refused" in str(error):
            print(f"\nSkipping the demo of mounts, because {error}")
            return 0
        print(f"\nFAILED: {error}")
        return 1
    print()
    return 0


if __name__ == "__main__":
    sys.exit(main())
