"""Works on files in the current directory: sized_files.py write|read|delete FILES BYTES_OF_EACH"""

import concurrent.futures
import os
import random
import sys
from collections.abc import Iterator

# Each has its own directory, because the kernel locks a directory while a change of its names waits.
THREADS = 32
NOISE = random.Random(0).randbytes(1_000_000)


def chunks_of(path: str, size: int) -> Iterator[bytes]:
    for offset in range(0, size, len(NOISE)):
        length = min(len(NOISE), size - offset)
        yield (f"{path} {offset} ".encode() + NOISE[:length])[:length]


def write(directory: str, paths: list[str], size: int) -> None:
    os.mkdir(directory)
    for path in paths:
        with open(path, "xb") as file:
            file.writelines(chunks_of(path, size))


def read(directory: str, paths: list[str], size: int) -> None:
    assert sorted(entry.path for entry in os.scandir(directory)) == sorted(paths), directory
    for path in paths:
        with open(path, "rb") as file:
            assert all(file.read(len(chunk)) == chunk for chunk in chunks_of(path, size)) and not file.read(1), path


def delete(directory: str, paths: list[str], _size: int) -> None:
    for path in paths:
        os.unlink(path)
    os.rmdir(directory)


def main(action: str, files: int, size: int) -> None:
    def work(thread: int) -> None:
        paths = [f"{thread}/upload-{number:012}.jpeg" for number in range(thread, files, THREADS)]
        {"write": write, "read": read, "delete": delete}[action](str(thread), paths, size)

    with concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
        list(pool.map(work, range(min(files, THREADS))))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
