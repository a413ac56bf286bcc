"""What one client has done and seen. Each line has the time of CLOCK_MONOTONIC, which all processes share, and then:

mount LABEL MODE               the process of a mount that the client uses: shared, linearizable or exclusive
version NUMBER                 the client's SQLite
committing NAME                before a transfer's commit is sent
acknowledged NAME              after it has succeeded
read LAST FINGERPRINT BEGAN    the ledger's length and the balances, and the time before the transaction began
error CODE MESSAGE
"""

import pathlib
import time
from typing import NamedTuple


class Line(NamedTuple):
    time_ns: int
    kind: str
    words: list


class Journal:
    def __init__(self, path):
        self.path = pathlib.Path(path)

    def note(self, *words):
        with open(self.path, "a") as file:
            print(time.monotonic_ns(), *words, file=file)

    def lines(self):
        return parse(self.path.read_text())


def parse(text):
    """A last line without its end is still being written, or its writer was killed."""
    return [Line(int(time_ns), kind, words) for time_ns, kind, *words in map(str.split, text.split("\n")[:-1])]
