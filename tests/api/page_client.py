"""A client for /v1/pages that does a mount's work without FUSE. protocol/pages has the encodings."""

import contextlib
import ctypes
import dataclasses
import enum
import io
import itertools
import pathlib
import secrets
import sqlite3
import struct
import tempfile
from collections.abc import Iterable, Iterator
from typing import Any

import requests
from conftest import Server

Pages = dict[int, bytes]
OCTETS = "application/octet-stream"

_xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
_xxh3.argtypes = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64]
_xxh3.restype = ctypes.c_uint64


class Action(enum.IntEnum):
    LOCK = 0
    RELEASE = 1
    PART = 2
    COMMIT = 3
    SETTLE = 4


def checksum_of(number: int, page: bytes) -> int:
    return _xxh3(struct.pack("<Q", _xxh3(page, len(page), 0)), 8, number)


def digest_of(pages: Pages) -> int:
    return sum(itertools.starmap(checksum_of, pages.items())) % 2**64


def with_bytes(page: bytes, offset: int, new: bytes) -> bytes:
    return page[:offset] + new + page[offset + len(new):]


def pages_in(file: pathlib.Path) -> Pages:
    """Returns the pages as all nodes have them: without the fields of page 1 that each writes for itself."""
    data = with_bytes(with_bytes(file.read_bytes(), 24, bytes(4)), 72, bytes(28))
    size, = struct.unpack_from(">H", data, 16)
    size = 65536 if size == 1 else size
    return {start // size + 1: data[start:start + size] for start in range(0, len(data), size)}


@contextlib.contextmanager
def file_of(pages: Pages) -> Iterator[pathlib.Path]:
    with tempfile.TemporaryDirectory() as directory:
        file = pathlib.Path(directory) / "pages.db"
        file.write_bytes(b"".join(page for _, page in sorted(pages.items())))
        yield file


def after_script(pages: Pages, sql: str) -> Pages:
    """Returns all pages after the application's own SQLite has run `sql` on them."""
    with file_of(pages) as file:
        with contextlib.closing(sqlite3.connect(file)) as database:
            database.executescript("PRAGMA synchronous = OFF;" + sql)
        return pages_in(file)


class Decoder(io.BytesIO):
    def get(self, code: str) -> Any:
        return struct.unpack("<" + code, self.read(struct.calcsize("<" + code)))[0]

    def numbers(self, code: str) -> list[int]:
        return [self.get(code) for _ in range(self.get("I"))]

    def string(self) -> bytes:
        return self.read(self.get("I"))


@dataclasses.dataclass
class Reply:
    epoch: int
    digest: int
    page_bytes: int
    page_count: int
    changed: list[int] | None
    checksums: list[int]
    pages: Pages


@dataclasses.dataclass
class Outcome:
    is_committed: bool
    digest: int
    owner: tuple[int, int, bytes]
    progress: bytes


def reply_in(response: requests.Response) -> Reply:
    assert response.status_code == 200, response.text
    body = Decoder(response.content)
    reply = Reply(*map(body.get, "QQII"), body.numbers("I") if body.get("?") else None, body.numbers("Q"),
                  {body.get("I"): body.string() for _ in range(body.get("I"))})
    assert not body.read()
    return reply


def outcome_in(response: requests.Response) -> Outcome:
    assert response.status_code == 200, response.text
    body = Decoder(response.content)
    outcome = Outcome(body.get("?"), body.get("Q"), (body.get("Q"), body.get("I"), body.string()), body.get("16s"))
    assert not body.read()
    return outcome


@dataclasses.dataclass
class Step:
    action: int
    epoch: int
    mount: int
    sequence: int
    lock: int
    digest_before: int
    digest_after: int
    pages: list[tuple[int, bytes]]
    is_owner: bool = False
    keeps_lock: bool = False
    progress: bytes | None = None

    def but(self, **changes: Any) -> "Step":
        return dataclasses.replace(self, **changes)

    def encode(self) -> bytes:
        has_held_lock = False
        return b"".join([
            struct.pack("<BQQ?QQ???", self.action, self.epoch, self.mount, self.is_owner, self.sequence, self.lock,
                        has_held_lock, self.keeps_lock, self.progress is not None),
            self.progress or b"",
            struct.pack("<QQI", self.digest_before, self.digest_after, len(self.pages)),
            *(struct.pack("<II", number, len(page)) + page for number, page in self.pages),
        ])


class Mount:
    """One mount's view of one database. `who` is its login, if that is not the session's."""

    def __init__(self, server: Server, name: str, who: dict[str, str] | None = None) -> None:
        self.server, self.name, self.who = server, name, who or {}
        self.number = secrets.randbits(64) | 1
        self.id = f"{self.number:016x}"
        self._sequences = itertools.count(1)

    def post(self, route: str, body: bytes) -> requests.Response:
        return self.server.post_raw(f"/db/{self.name}{route}", body, OCTETS, **self.who)

    def query(self, since: int | None = None, checksums_from: int = 0, wanted: Iterable[int] = ()) -> requests.Response:
        numbers = list(wanted)
        return self.post("/v1/pages/query", struct.pack(
            f"<?QII{len(numbers)}I", since is not None, since or 0, checksums_from, len(numbers), *numbers))

    def state(self) -> Reply:
        return reply_in(self.query())

    def fetch(self) -> Pages:
        pages: Pages = {}
        count = self.state().page_count
        while len(pages) < count:
            pages |= reply_in(self.query(wanted=range(len(pages) + 1, count + 1)[:4096])).pages
        return pages

    def step_between(self, before: Pages, after: Pages) -> Step:
        changed = [(number, page) for number, page in sorted(after.items()) if before.get(number) != page]
        return Step(Action.COMMIT, self.state().epoch, self.number, next(self._sequences), secrets.randbits(64) | 1,
                    digest_of(before), digest_of(after), changed)

    def prepare(self, sql: str) -> Step:
        """Returns the commit of `sql`, built on the database as it is now."""
        before = self.fetch()
        return self.step_between(before, after_script(before, sql))

    def send(self, step: Step) -> requests.Response:
        return self.post("/v1/pages", step.encode())

    def commit(self, step: Step) -> None:
        outcome = outcome_in(self.send(step))
        assert (outcome.is_committed, outcome.digest) == (True, step.digest_after)

    def own(self, lease_ms: int = 60_000) -> requests.Response:
        body = {"mount": self.id, "host": "web1", "lease_ms": lease_ms}
        return self.server.put(f"/db/{self.name}/v1/owner", body, headers=self.who)

    def release(self, **params: str) -> requests.Response:
        return self.server.session.delete(f"{self.server.url}/db/{self.name}/v1/owner", params=params,
                                          headers=self.who, timeout=60)

    def report(self, **fields: Any) -> requests.Response:
        return self.server.put(f"/v1/mounts/{self.id}", {"mode": "exclusive", **fields}, headers=self.who)
