"""Makes Python's sqlite3 module use the SQLite that Quorate links, without its patches, in place of the system's."""

import ctypes
import os
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]


def load_linked_sqlite() -> None:
    """Must run before sqlite3 is imported: the loader then reuses the library of the same name.
    Does nothing unless the target sqlite_shared is built, as `./dev` does for this package."""
    binary = pathlib.Path(os.environ.get("QUORATE_BINARY", ROOT / "build/release/quorate"))
    library = binary.absolute().parent / "sqlite/libsqlite3.so.0"
    if library.exists():
        ctypes.CDLL(str(library))
