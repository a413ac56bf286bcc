"""Makes Python's sqlite3 module use the SQLite that Quorate links, without its patches, in place of the system's."""

import ctypes

from tests.harness.paths import BINARY


def load_linked_sqlite() -> None:
    """Must run before sqlite3 is imported: the loader then reuses the library of the same name.
    Does nothing unless the target sqlite_shared is built, as `./dev` does for this package."""
    library = BINARY.parent / "sqlite/libsqlite3.so.0"
    if library.exists():
        ctypes.CDLL(str(library))
