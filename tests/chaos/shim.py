"""The preloaded library of shim.c, and the files by which it is told what to do."""

import pathlib
import struct
import time

from tests.harness.preloading import library_of


def compile_shim():
    return library_of(pathlib.Path(__file__).with_name("shim.c"))


class ShimControl:
    """What one process is made to see of its disk and of its wall clock. `data` is the directory that it writes."""

    def __init__(self, library, folder, name, data):
        self.library = library
        self.data = pathlib.Path(data).resolve()
        self.fsync_file = pathlib.Path(folder) / f"{name}.fsync-fails"
        self.hang_file = pathlib.Path(folder) / f"{name}.hangs"
        self.crawl_file = pathlib.Path(folder) / f"{name}.crawls"
        self.kill_file = pathlib.Path(folder) / f"{name}.kill"
        self.clock_file = pathlib.Path(folder) / f"{name}.clock-offset"
        self.set_clock_offset_s(0)

    def environment(self):
        return {"LD_PRELOAD": str(self.library), "CHAOS_DATA_DIR": str(self.data),
                "CHAOS_FSYNC_FILE": str(self.fsync_file), "CHAOS_HANG_FILE": str(self.hang_file),
                "CHAOS_KILL_FILE": str(self.kill_file), "CHAOS_CLOCK_FILE": str(self.clock_file),
                "CHAOS_CRAWL_FILE": str(self.crawl_file)}

    def fail_fsync(self, below=""):
        """From now on; only for files below that path, if one is given."""
        self.fsync_file.write_text(str(below), encoding="utf-8")

    def heal_fsync(self):
        self.fsync_file.unlink(missing_ok=True)

    def hang(self, prefix=""):
        """Writing and flushing waits from now on; only for files whose path begins so, if a prefix is given."""
        self.hang_file.write_text(str(prefix), encoding="utf-8")

    def crawl(self, prefix=""):
        """As hang(), but each call only takes 50 ms longer."""
        self.crawl_file.write_text(str(prefix), encoding="utf-8")

    def heal_hang(self):
        """Also ends a crawl."""
        self.hang_file.unlink(missing_ok=True)
        self.crawl_file.unlink(missing_ok=True)

    def kill_before_write(self, number):
        """Counts from 1. The process must not write during this call."""
        self.kill_file.write_text(str(number), encoding="utf-8")

    def set_clock_offset_s(self, offset_s):
        """Takes effect at once, also in a process that runs: the file is mapped, so it is changed in place."""
        with open(self.clock_file, "r+b" if self.clock_file.exists() else "wb", buffering=0) as file:
            file.write(struct.pack("=q", int(offset_s * 1e9)))

    def stop_clock(self):
        """From now on, only its offset moves the wall clock."""
        with open(self.clock_file, "r+b", buffering=0) as file:
            file.seek(8)
            file.write(struct.pack("=q", time.time_ns()))
