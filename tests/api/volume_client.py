"""A client for /v1/volume that does a host's work without FUSE. protocol/volumes has the encodings."""

import dataclasses
import secrets
import stat
import struct
from typing import Any, NamedTuple

import requests
from conftest import Server
from page_client import OCTETS, Decoder

BLOCK = 8192
DONE, OTHER_OWNER, OTHER_EPOCH, OTHER_VERSION = range(4)
COLLECT = b"\5"


def string(value: bytes) -> bytes:
    return struct.pack("<I", len(value)) + value


class Cut(NamedTuple):
    inode: int
    first: int = 0
    end: int = 2**32 - 1

    def encode(self) -> bytes:
        return struct.pack("<BQII", 0, *self)


class Block(NamedTuple):
    inode: int
    number: int
    data: bytes

    def encode(self) -> bytes:
        return struct.pack("<BQI", 1, self.inode, self.number) + string(self.data)


class Inode(NamedTuple):
    inode: int
    size: int = 0
    mode: int = stat.S_IFREG

    def encode(self) -> bytes:
        return struct.pack("<BQI", 2, self.inode, self.mode) + (struct.pack("<8xQ40x", self.size) if self.mode else b"")


class Name(NamedTuple):
    directory: int
    name: bytes
    inode: int

    def encode(self) -> bytes:
        return struct.pack("<BQ", 3, self.directory) + string(self.name) + struct.pack("<Q", self.inode)


Change = Cut | Block | Inode | Name


@dataclasses.dataclass
class State:
    epoch: int
    version: int
    horizon: int
    last_inode: int
    files: int
    size: int
    max_bytes: int
    owner: int
    lease_ms: int
    host: bytes
    is_move_requested: bool
    is_importing: bool


@dataclasses.dataclass
class Reply:
    state: State
    changes: list[Change]
    checksums: dict[tuple[int, int], int]
    is_complete: bool
    next_after: int
    next_place: tuple[int, int]
    next_name: bytes


def body_of(response: requests.Response) -> Decoder:
    assert response.status_code == 200, response.text
    return Decoder(response.content)


def state_in(body: Decoder) -> State:
    return State(*map(body.get, "QQQQQQQQI"), body.string(), *map(body.get, "??"))


def change_in(body: Decoder) -> Change:
    kind, inode = map(body.get, "BQ")
    if kind == 0:
        return Cut(inode, *map(body.get, "II"))
    if kind == 1:
        return Block(inode, body.get("I"), body.string())
    if kind == 3:
        return Name(inode, body.string(), body.get("Q"))
    mode = body.get("I")
    return Inode(inode, body.get("8xQ40x") if mode else 0, mode)


class Host:
    """`state` and `has_garbage` are those of its last step. `who` is its login, if that is not the session's."""

    def __init__(self, server: Server, name: str, who: dict[str, str] | None = None) -> None:
        self.server, self.name, self.who = server, name, who or {}
        self.number = secrets.randbits(64) | 1

    def post(self, body: bytes, route: str = "") -> requests.Response:
        return self.server.post_raw(f"/db/{self.name}/v1/volume{route}", body, OCTETS, **self.who)

    def step(self, encoded: bytes) -> int:
        body = body_of(self.post(encoded))
        verdict, self.has_garbage, self.state = body.get("B"), body.get("?"), state_in(body)
        return verdict

    def create(self, is_importing: bool = False) -> int:
        return self.step(struct.pack("<B?", 0, is_importing))

    def take(self, lease_ms: int = 60_000, is_probe: bool = False) -> int:
        owner = struct.pack("<QI", self.number, lease_ms) + string(b"web1")
        return self.step(b"\1" + owner + struct.pack("<16x?", is_probe))

    def prepare(self, *changes: Change, ends_import: bool = False) -> bytes:
        head = struct.pack("<BQQQ?I", 2, self.state.epoch, self.number, self.state.version, ends_import, len(changes))
        return head + b"".join(change.encode() for change in changes)

    def commit(self, *changes: Change) -> None:
        assert self.step(self.prepare(*changes)) == DONE

    def release(self) -> int:
        return self.step(struct.pack("<BQ", 3, self.number))

    def move(self) -> int:
        return self.step(struct.pack("<BQ", 4, self.number))

    def report(self, **fields: Any) -> None:
        database = self.server.get(f"/v1/databases/{self.name}", headers=self.who).json()
        body = {"mode": "exclusive", "host": "web1", "volume": database["id"], **fields}
        assert self.server.put(f"/v1/mounts/{self.number:016x}", body, headers=self.who).status_code == 200

    def query(self, encoded: bytes = b"\0") -> Reply:
        body = body_of(self.post(encoded, "/query"))
        return Reply(state_in(body), [change_in(body) for _ in range(body.get("I"))],
                     {(body.get("Q"), body.get("I")): body.get("Q") for _ in range(body.get("I"))},
                     body.get("?"), body.get("Q"), (body.get("Q"), body.get("I")), body.string())

    def changes(self, after: int = 0, with_blocks: bool = True) -> Reply:
        return self.query(struct.pack("<BQ?8x", 1, after, with_blocks))

    def checksums(self, start: tuple[int, int] = (0, 0)) -> Reply:
        return self.query(struct.pack("<BQI", 2, *start))

    def blocks(self, *places: tuple[int, int]) -> list[bytes]:
        wanted = b"".join(struct.pack("<QI", *place) for place in places)
        return [block.data for block in self.query(struct.pack("<BI", 3, len(places)) + wanted).changes]

    def directory(self, start: bytes = b"") -> Reply:
        return self.query(struct.pack("<BQ", 4, 1) + string(start))

    def value(self, sql: str) -> Any:
        return self.server.post(f"/db/{self.name}/v1/query", {"sql": sql}).json()["rows"][0][0]


def new_owner(server: Server, name: str = "", **settings: Any) -> Host:
    """Of a new volume."""
    host = Host(server, name or f"volume-{secrets.token_hex(4)}")
    assert server.put(f"/v1/databases/{host.name}", settings).status_code == 201
    assert host.create() == DONE
    host.report()
    assert host.take() == DONE
    return host
