"""Compiles the small libraries that tests preload into a server."""

import functools
import hashlib
import os
import shutil
from pathlib import Path

from .commands import run
from .paths import ROOT

COMPILERS = ("clang-19", "cc")
LIBRARIES = ROOT / "build/preloaded"


def find_compiler() -> str:
    compiler = next(filter(shutil.which, COMPILERS), None)
    if compiler is None:
        raise RuntimeError(f"None of {', '.join(COMPILERS)} is installed, which the tests need.")
    return compiler


@functools.cache
def library_of(source: Path) -> Path:
    """Compiles each text of a source only once, for all tests."""
    library = LIBRARIES / f"{source.stem}-{hashlib.sha256(source.read_bytes()).hexdigest()[:16]}.so"
    if not library.exists():
        LIBRARIES.mkdir(parents=True, exist_ok=True)
        # Other processes may do the same at the same time.
        partial = library.with_suffix(f".{os.getpid()}")
        run(find_compiler(), "-shared", "-fPIC", "-O1", "-Wall", "-Wextra", "-Werror", "-o", partial, source, "-ldl")
        partial.replace(library)
    return library


def cheap_passwords() -> dict[str, str]:
    """Returns the variables with which a server sleeps for most of the time of a password's hash."""
    return {"LD_PRELOAD": str(library_of(Path(__file__).with_name("passwords.c")))}
