"""What a volume stores, returns and frees. tests/volume runs `quorate run` itself."""

import contextlib
import dataclasses
import pathlib
import random
import sqlite3

from conftest import Server, assert_problem
from page_client import OCTETS
from tenants import must
from volume_client import BLOCK, COLLECT, Block, Change, Cut, Host, Inode, Name, new_owner


@dataclasses.dataclass
class Tree:
    sizes: dict[int, int] = dataclasses.field(default_factory=lambda: {1: 0})
    names: dict[bytes, int] = dataclasses.field(default_factory=dict)
    blocks: dict[tuple[int, int], bytes] = dataclasses.field(default_factory=dict)
    version: int = dataclasses.field(default=0, compare=False)

    def apply(self, change: Change) -> None:
        match change:
            case Cut(inode, first, end):
                self.blocks = {at: data for at, data in self.blocks.items() if not (inode, first) <= at < (inode, end)}
            case Block(inode, number, data):
                self.blocks[inode, number] = data
            case Inode(inode, _, 0):
                self.sizes.pop(inode, None)
                self.apply(Cut(inode))
            case Inode(inode, size):
                self.sizes[inode] = size
            case Name(_, name, 0):
                self.names.pop(name, None)
            case Name(_, name, inode):
                self.names[name] = inode

    def follow(self, host: Host) -> "Tree":
        while True:
            reply = host.changes(self.version)
            for change in reply.changes:
                self.apply(change)
            self.version = reply.next_after
            if reply.is_complete:
                return self


def random_changes(dice: random.Random) -> list[Change]:
    inode, first, name = dice.randint(2, 3), dice.randrange(200), bytes([dice.randint(252, 255)])
    blocks = [Block(inode, first + number, dice.randbytes(8)) for number in range(200)]
    return dice.choice([blocks, blocks[:2], [Block(inode, first, b"")], [Cut(inode, first)],
                        [Cut(inode, first, first + dice.randrange(90)), *blocks[1:3]], [Inode(inode, mode=0)],
                        [Inode(inode, first), Name(1, name, inode)], [Name(1, name, 0)]])


def test_readers_see_what_random_commits_leave(server: Server) -> None:
    owner, dice, model, standby = new_owner(server), random.Random(1), Tree(), Tree()
    reads_with_garbage = 0
    for _ in range(250):
        changes = random_changes(dice)
        owner.commit(*changes)
        for change in changes:
            model.apply(change)
        assert (owner.state.files, owner.state.size) == (len(model.sizes) - 1, sum(model.sizes.values()))
        if dice.random() < 0.25:
            reads_with_garbage += owner.has_garbage
            assert standby.follow(owner) == model == Tree().follow(owner)
            assert list(owner.checksums().checksums) == sorted(model.blocks)
            places = [(2, number) for number in range(0, 400, 3)]
            assert owner.blocks(*places) == [model.blocks.get(place, b"") for place in places]
    assert reads_with_garbage > 10
    assert {type(change) for change in owner.changes(1, with_blocks=False).changes} == {Inode, Name}
    while owner.has_garbage:
        owner.step(COLLECT)
    assert owner.value("SELECT count(*) FROM contents") == len(model.blocks)
    assert must(server.post(f"/db/{owner.name}/v1/cluster/verify", {}))["equal"]


def test_the_largest_commit_passes_whatever_the_limit_and_is_freed_in_steps(server: Server) -> None:
    owner = new_owner(server, max_bytes=1000)
    blocks = [Block(2, number, b"x" * BLOCK) for number in range(510)]
    assert_problem(owner.post(owner.prepare(*blocks, Block(2, 510, b"x" * 33))), 400, "malformed_request")
    owner.commit(*blocks, Block(2, 510, b"x" * 32))
    assert owner.state.max_bytes == owner.query().state.max_bytes == 1000
    assert not owner.changes().is_complete and len(Tree().follow(owner).blocks) == 511

    owner.commit(Inode(2, mode=0))
    assert owner.value("SELECT count(*) FROM blocks") > 490 and owner.checksums().checksums == {}
    for _ in range(5):
        owner.commit(Block(3, 0, b"journal"))
        owner.commit(Cut(3))
    assert owner.value("SELECT count(*) FROM cuts") == 1
    owner.step(COLLECT)
    assert not owner.has_garbage
    must(server.post(f"/db/{owner.name}/v1/vacuum", {}))
    assert len(server.get(f"/db/{owner.name}/v1/backup").content) < 100_000
    owner.commit(Block(4, 0, b"later"))
    assert owner.blocks((4, 0)) == [b"later"]


def test_long_lists_come_in_pages(server: Server) -> None:
    owner, numbers = new_owner(server), range(17_000)
    names = [Name(1, b"%05d" % number, 2) for number in numbers]
    owner.commit(Inode(2), *names, *(Block(2, number, b"x") for number in numbers))
    first = owner.directory()
    assert not first.is_complete and (first.changes + owner.directory(first.next_name).changes)[::2] == names
    first = owner.checksums()
    assert not first.is_complete
    assert [*first.checksums, *owner.checksums(first.next_place).checksums] == [(2, number) for number in numbers]


def test_old_tombstones_are_forgotten(server: Server, tmp_path: pathlib.Path) -> None:
    owner, file = new_owner(server), tmp_path / "aged.db"
    owner.commit(Name(1, b"older", 0), Name(1, b"newer", 0))
    older = owner.state.version - 1
    file.write_bytes(server.get(f"/db/{owner.name}/v1/backup").content)
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript(f"UPDATE volume SET version = {older + 2**20 - 1}")
    must(server.post_raw(f"/db/{owner.name}/v1/restore", file.read_bytes(), OCTETS))
    owner.step(COLLECT)
    assert owner.state.horizon == 0
    owner.commit()
    assert (owner.state.horizon, owner.changes(1).changes) == (older, [Name(1, b"newer", 0)])
