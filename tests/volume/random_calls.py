"""random_calls.py SEED COUNT VOLUME LOCAL PID: makes the same random calls in both directories, and compares their
results. Then it kills the host PID, with files still open, and prints the states that the next host may have.

random_calls.py DIRECTORY: prints its state."""

import ctypes
import hashlib
import json
import mmap
import os
import random
import signal
import stat
import sys

LIBC = ctypes.CDLL(None, use_errno=True)
AT_FDCWD, RENAME_EXCHANGE, PUNCH_HOLE = -100, 2, 3
NAMES = ["a", "b", "c", "d", "d/a", "d/b", "e", "e/a", "e/d", "e/d/a", os.fsdecode(b"\xff\n")]
SIZES = [0, 1, 100, 4096, 8191, 8192, 8193, 20_000, 70_000]


def state_of(path):
    status = os.lstat(path)
    if stat.S_ISLNK(status.st_mode):
        return os.readlink(path)
    attributes = {name: os.getxattr(path, name).hex() for name in os.listxattr(path) if name.startswith("user.")}
    if stat.S_ISDIR(status.st_mode):
        return [status.st_mode, attributes, {name: state_of(f"{path}/{name}") for name in os.listdir(path)}]
    with open(path, "rb") as file:
        return [status.st_mode, attributes, status.st_nlink, status.st_size, hashlib.sha256(file.read()).hexdigest()]


def call_libc(function, *arguments):
    if function(*arguments) != 0:
        raise OSError(ctypes.get_errno(), function.__name__)


def write_mapped(descriptor, at, data):
    if data and at + len(data) <= os.fstat(descriptor).st_size:
        with mmap.mmap(descriptor, 0) as mapping:
            mapping[at:at + len(data)] = data


def reopen(files, slot, name, flags):
    former, files[slot] = files[slot], os.open(name, os.O_RDWR | os.O_CREAT | flags, 0o644)
    os.close(former)


def read_uncached(descriptor, size, at):
    os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
    return os.pread(descriptor, size, at)


def draw(chance):
    """Returns calls that wait if they succeed, and others. Each gets the open files."""
    name, other = chance.sample(NAMES, 2)
    slot, at, size = chance.randrange(4), chance.choice(SIZES), chance.choice(SIZES)
    data, mode = chance.randbytes(size), 0o700 | chance.randrange(0o100)
    flags = chance.choice([0, os.O_TRUNC, os.O_EXCL])
    waiting = {
        "mkdir": lambda _: os.mkdir(os.path.dirname(name) or name),
        "rmdir": lambda _: os.rmdir(name),
        "unlink": lambda _: os.unlink(name),
        "link": lambda _: os.link(name, other, follow_symlinks=False),
        "symlink": lambda _: os.symlink(other, name),
        "chmod": lambda _: os.chmod(name, mode),
        "setxattr": lambda _: os.setxattr(name, f"user.{slot}", data[:50]),
        "truncate": lambda files: os.ftruncate(files[slot], size),
        "fsync": lambda files: os.fsync(files[slot]),
        "fallocate": lambda files: os.posix_fallocate(files[slot], at, size),
        "punch": lambda files: call_libc(LIBC.fallocate, files[slot], PUNCH_HOLE, *map(ctypes.c_long, (at, size))),
    }
    # The kernel skips a rename between two links of one file.
    others = {
        "rename": lambda _: os.rename(name, other),
        "exchange": lambda _: call_libc(LIBC.renameat2, AT_FDCWD, os.fsencode(name), AT_FDCWD, os.fsencode(other),
                                        RENAME_EXCHANGE),
        "open": lambda files: reopen(files, slot, name, flags),
        "write": lambda files: os.pwrite(files[slot], data, at),
        "map": lambda files: write_mapped(files[slot], at, data),
        "read": lambda files: read_uncached(files[slot], size, at),
    }
    return list(waiting.items()), list(others.items())


class Side:
    def __init__(self, path):
        os.mkdir(path)
        self.path, self.files = path, [os.open(f"{path}/a", os.O_RDWR | os.O_CREAT) for _ in range(4)]

    def call(self, function):
        os.chdir(self.path)
        try:
            return 0, function(self.files)
        except OSError as error:
            return error.errno, None


def main(seed, count, volume, local, host):
    chance, sides = random.Random(int(seed)), [Side(local), Side(volume)]

    def succeeds(name, function):
        expected, found = (side.call(function) for side in sides)
        assert expected == found, f"{name}: {str(expected)[:200]} in a local directory, but {str(found)[:200]}"
        return expected[0] == 0

    for _ in range(int(count)):
        succeeds(*chance.choice(chance.choice(draw(chance))))
    assert state_of(volume) == state_of(local)
    while not succeeds(*chance.choice(draw(chance)[0])):
        continue
    states = [state_of(local)]
    # The kernel does not split these.
    for _ in range(chance.randrange(8)):
        slot, at, data = chance.randrange(4), 4096 * chance.randrange(9), chance.randbytes(100)
        succeeds("write", lambda files, slot=slot, at=at, data=data: os.pwrite(files[slot], data, at))
        states.append(state_of(local))
    os.kill(int(host), signal.SIGKILL)
    return states


if __name__ == "__main__":
    print(json.dumps(state_of(sys.argv[1]) if len(sys.argv) == 2 else main(*sys.argv[1:])))
