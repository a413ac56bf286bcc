"""A plugin for pytest with which glob() and rglob() pass over a directory that vanishes, as from Python 3.12.

Running nodes remove directories at any time. This is no helper, because the tests of earlier releases need it too.
"""

import contextlib
import os
import sys
from collections.abc import Iterable
from pathlib import Path


def scan_if_present(directory: Path) -> contextlib.AbstractContextManager[Iterable[os.DirEntry[str]]]:
    try:
        return os.scandir(directory)
    except FileNotFoundError:
        return contextlib.nullcontext(())


def pytest_configure() -> None:
    if sys.version_info < (3, 12):
        Path._scandir = scan_if_present
