"""A plugin for pytest that fails a test if any process has written a sanitizer's report meanwhile.

Each process reports to a file of its own, so neither its exit code nor its output matters. The plugin also deselects
the tests that unsuitable.toml lists.
"""

import os
import re
import shutil
import tempfile
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest
import tomllib

from tests.harness.commands import run

HERE = Path(__file__).resolve().parent
UNSUITABLE = tomllib.loads((HERE / "unsuitable.toml").read_text())
FRAME = re.compile(r"^( +#\d+ )\{(.*) (0x[0-9a-f]+)\}$", re.MULTILINE)
SYMBOLIZER_TIME_S = 120
WITH_FOREIGN_PROC = ("test_a_writer_beside_a_checkpoint_is_no_checkpoint",
                     "test_such_a_writer_in_another_container_is_held")
# Looking up symbols takes seconds, and a process that is killed meanwhile would lose its report. With the value 2,
# the product cannot replace the handler that reports a crash.
COMMON_OPTIONS = "symbolize=0:stack_trace_format='    #%n {%m %o}':handle_abort=2:handle_segv=2"
OPTIONS = {
    # Some tests preload a library.
    "ASAN_OPTIONS": "verify_asan_link_order=0",
    "UBSAN_OPTIONS": "print_stacktrace=1",
    "TSAN_OPTIONS": "halt_on_error=0:second_deadlock_stack=1:atexit_sleep_ms=0",
}


def symbolize(report: str) -> str:
    frames = "".join(f'"{module}" {offset}\n' for _, module, offset in FRAME.findall(report))
    done = run(os.environ["ASAN_SYMBOLIZER_PATH"], "--pretty-print", "--basenames", input=frames, status=None,
               timeout_s=SYMBOLIZER_TIME_S)
    names = iter(done.stdout.split("\n\n"))
    return FRAME.sub(lambda frame: f"{frame[1]}{next(names, '')} ({Path(frame[2]).name}+{frame[3]})", report)


class ReportFiles:
    """Each worker of pytest has its own, which its processes inherit."""

    def __init__(self) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="quorate-sanitizer-"))
        self.shown: set[tuple[Path, int, int]] = set()
        # Some tests start processes as another user.
        self.directory.chmod(0o1777)
        for name, options in OPTIONS.items():
            given = os.environ.get(name, "")
            os.environ[name] = f"{COMMON_OPTIONS}:{options}:{given}:log_path={self.directory / 'process'}"

    def take_new_text(self) -> str:
        """A file that has changed counts as new: processes in containers can have the same id, and so replace it."""
        texts = []
        for file in sorted(self.directory.iterdir()):
            status = file.stat()
            if (version := (file, status.st_mtime_ns, status.st_size)) not in self.shown:
                self.shown.add(version)
                texts.append(f"A sanitizer has written {file.name}:\n{file.read_text(errors='replace')}")
        return "\n".join(texts)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(self, call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
        """The teardown has ended the test's processes, and after the last test also those that tests share."""
        result = (yield).get_result()
        if call.when == "teardown" and (text := self.take_new_text()):
            result.outcome = "failed"
            result.longrepr = f"{result.longreprtext}\n{symbolize(text)}".strip()

    def pytest_unconfigure(self) -> None:
        shutil.rmtree(self.directory)


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(ReportFiles())


@pytest.fixture(autouse=True)
def relayed_faults(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """This test sends SIGABRT and SIGSEGV to a mount, whose own handlers must pass them on."""
    if request.node.name == "test_every_signal_arrives_once":
        for name in OPTIONS:
            monkeypatch.setenv(name, os.environ[name] + ":handle_abort=1:handle_segv=1")


@pytest.fixture(autouse=True)
def foreign_proc(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """In these, /proc is that of another PID namespace, so the check for leaks cannot find its threads."""
    if request.node.name in WITH_FOREIGN_PROC:
        monkeypatch.setenv("ASAN_OPTIONS", os.environ["ASAN_OPTIONS"] + ":detect_leaks=0")


def is_unsuitable(item: pytest.Item) -> bool:
    file = f"{item.path.parent.name}/{item.path.name}"
    return file in UNSUITABLE or f"{file}::{item.name.partition('[')[0]}" in UNSUITABLE


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    config.hook.pytest_deselected(items=list(filter(is_unsuitable, items)))
    items[:] = [item for item in items if not is_unsuitable(item)]
