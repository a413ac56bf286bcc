"""Turns a node's real files into what a power cut may leave of them, by the records of power_cut.c."""

import os
import pathlib
import random
import shutil

from tests.harness.preloading import library_of

from .volumes import Folder

SECTOR_BYTES = 512
# How likely a sector that was not flushed is on the disk. One of these is drawn for each file.
SURVIVAL = (0.0, 0.0, 0.5, 0.97, 1.0)

# A file is its former inode, so that hard links stay links.
Tree = dict[str, "int | Tree"]


def compile_library() -> pathlib.Path:
    return library_of(pathlib.Path(__file__).with_suffix(".c"))


def tear(flushed: bytes, written: bytes, chance: random.Random) -> bytes:
    """Each sector, and the size, is as flushed or as written."""
    survival = chance.choice(SURVIVAL)
    size = len(written if chance.random() < survival else flushed)
    torn = bytearray(flushed[:size].ljust(size, b"\0"))
    for at in range(0, min(size, len(written)), SECTOR_BYTES):
        if chance.random() < survival:
            sector = written[at:min(at + SECTOR_BYTES, size)]
            torn[at:at + len(sector)] = sector
    return bytes(torn)


class PowerSupply:
    """The disk below one process, to be given to its Host as `shim`. All that `data` has now is durable."""

    def __init__(self, library: pathlib.Path, data: pathlib.Path) -> None:
        self.library = library
        self.data = data.resolve()
        self.records = self.data.with_name(self.data.name + "-durable")
        # Flushes of files whose names end like this have no effect.
        self.forgets = ""
        # The number of the flush before which the next process is killed; 0: none.
        self.cut_at = 0
        self.held: list[int] = []
        self._record_all()

    def environment(self) -> dict[str, str]:
        return {"LD_PRELOAD": str(self.library), "POWER_DATA_DIR": str(self.data), "POWER_CUT_AT": str(self.cut_at),
                "POWER_DURABLE_DIR": str(self.records), "POWER_FORGETS": self.forgets}

    def cut(self, chance: random.Random) -> None:
        """The process must have ended."""
        present = {path.stat().st_ino: path for path in [self.data, *self.data.rglob("*")]}
        files: dict[int, bytes] = {}
        tree = self._surviving(self.data.stat().st_ino, present, files, chance)
        Folder(self.data).wipe()  # It may be a mount point.
        self._write(self.data, tree, files, {})
        self._record_all()

    def close(self) -> None:
        while self.held:
            os.close(self.held.pop())

    def _flushed(self, inode: int) -> bytes:
        record = self.records / str(inode)
        return record.read_bytes() if record.exists() else b""

    @staticmethod
    def _names(directory: pathlib.Path) -> str:
        return "".join(f"{'d' if path.is_dir() else 'f'} {path.stat().st_ino} {path.name}\n"
                       for path in sorted(directory.iterdir()))

    def _surviving(self, directory: int, present: dict[int, pathlib.Path], files: dict[int, bytes],
                   chance: random.Random) -> Tree:
        """A directory has either its flushed names or its latest ones. Adds what is left of its files to `files`."""
        is_latest = directory in present and chance.random() < 0.5
        tree: Tree = {}
        for line in (self._names(present[directory]) if is_latest else self._flushed(directory).decode()).splitlines():
            kind, number, name = line.split(" ", 2)
            inode = int(number)
            if kind == "d":
                tree[name] = self._surviving(inode, present, files, chance)
                continue
            tree[name] = inode
            if inode not in files:
                flushed = self._flushed(inode)
                files[inode] = tear(flushed, present[inode].read_bytes(), chance) if inode in present else flushed
        return tree

    def _write(self, directory: pathlib.Path, tree: Tree, files: dict[int, bytes],
               written: dict[int, pathlib.Path]) -> None:
        directory.mkdir(exist_ok=True)
        for name, entry in tree.items():
            if not isinstance(entry, int):
                self._write(directory / name, entry, files, written)
            elif entry in written:
                (directory / name).hardlink_to(written[entry])
            else:
                written[entry] = directory / name
                written[entry].write_bytes(files[entry])

    def _record_all(self) -> None:
        """The files stay open, so that no new one gets the inode of a deleted one."""
        self.close()
        shutil.rmtree(self.records, ignore_errors=True)
        self.records.mkdir()
        for path in [self.data, *self.data.rglob("*")]:
            self.held.append(os.open(path, os.O_PATH))
            content = self._names(path).encode() if path.is_dir() else path.read_bytes()
            (self.records / str(path.stat().st_ino)).write_bytes(content)
