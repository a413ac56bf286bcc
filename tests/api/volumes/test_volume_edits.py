"""The log of a volume's edits."""

import contextlib
import ctypes
import pathlib
import random
import sqlite3
import struct
from collections.abc import Callable
from typing import NamedTuple

import backups
import pytest
from conftest import Server, assert_problem
from tenants import must
from test_database_commands import run
from test_volumes import export, restore
from volume_client import BLOCK, DONE, OTHER_EPOCH, Block, Cut, Host, Inode, Name, new_owner, string

Place = tuple[int, int]
# The low half of its result comes first.
_xxh128 = ctypes.CDLL("libxxhash.so.0").XXH3_128bits
_xxh128.argtypes, _xxh128.restype = [ctypes.c_char_p, ctypes.c_size_t], ctypes.c_uint64


def checksum_of(data: bytes) -> int:
    data = data.rstrip(b"\0")
    return _xxh128(data, len(data)) | 1


def splice(at: int, size: int, source: tuple[int, int], new: bytes, copied: tuple[int, int]) -> bytes:
    """With one step. `source` is an inode and an offset, and `copied` an offset and a size."""
    return struct.pack("<HHQQ", at, size, *source) + string(new) + struct.pack("<HH", *copied)


class Script(NamedTuple):
    place: Place
    splices: bytes
    result: bytes

    def encode(self) -> bytes:
        return struct.pack("<BQIQ", 4, *self.place, checksum_of(self.result)) + string(self.splices)


class Edit(NamedTuple):
    """Writes the result's first four bytes, and copies the next four from the start of the source."""
    place: Place
    source: Place
    result: bytes

    def encode(self) -> bytes:
        source = self.source[0], self.source[1] * BLOCK
        return Script(self.place, splice(0, 8, source, self.result[:4], (0, 4)), self.result).encode()


def edited_volume(server: Server) -> Host:
    """Only the log of edits has the present bytes of its file."""
    owner = new_owner(server)
    owner.commit(Inode(2, 8), Block(2, 0, b"zero"), Name(1, b"file", 2))
    owner.commit(Edit((2, 0), (2, 0), b"one zero"))
    assert owner.blocks((2, 0)) == [b"one zero"]
    return owner


def restore_after(owner: Host, sql: str, file: pathlib.Path) -> None:
    file.write_bytes(export(owner))
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript(sql)
    must(restore(owner.server, owner.name, file.read_bytes()))
    assert owner.step(owner.prepare()) == OTHER_EPOCH


def test_edits_outlast_changes_of_their_sources(server: Server) -> None:
    owner, dice, model = new_owner(server), random.Random(1), {}
    places = [(inode, number) for inode in (2, 3, 4) for number in range(8)]
    for _ in range(60):
        changes = []
        for kind in dice.choices([Edit, Block, Cut, Inode], [30, 4, 2, 1], k=3):
            place, source = dice.choices(places, k=2)
            model[place] = dice.randbytes(4) + model.get(source, bytes(4))[:4]
            if kind in (Edit, Block):
                changes.append(Edit(place, source, model[place]) if kind is Edit else Block(*place, model[place]))
            else:
                changes.append(Cut(*place) if kind is Cut else Inode(place[0], mode=0))
                model = {at: data for at, data in model.items() if at[0] != place[0] or (kind is Cut and at < place)}
        if dice.random() < 0.3:
            wrong = Edit((2, 0), (9, 0), b"not zero")
            assert_problem(owner.post(owner.prepare(*changes, wrong)), 400, "malformed_request")
        owner.commit(*changes)
        assert owner.blocks(*places) == [model.get(place, b"") for place in places]
        assert list(owner.checksums().checksums.items()) == [(at, checksum_of(model[at])) for at in sorted(model)]
        assert {row[:2]: row.data for row in owner.changes().changes if isinstance(row, Block)} == model


def test_a_full_log_is_folded_unnoticed(server: Server) -> None:
    owner, data = new_owner(server), b"edit" + bytes(4)
    for inode in (2, 3, 4):
        assert owner.value("SELECT count(*) FROM blocks") == 0
        version = owner.state.version
        owner.commit(*(Edit((inode, number), (9, 0), data) for number in range(700)))
        assert owner.changes(version).changes == [Block(inode, number, data) for number in range(700)]
    assert (owner.value("SELECT count(*) FROM blocks"), len(owner.checksums().checksums)) == (1537, 2100)


def test_malformed_edits_change_nothing(server: Server) -> None:
    owner, sound = edited_volume(server), splice(0, 4, (0, 0), b"one ", (0, 0))
    # Each would leave the block as it is, so its checksum is not what refuses it.
    for splices in (sound[:-1], sound + b"\0", sound * 1025,
                    splice(0, 0, (0, 0), b"", (0, 0)),
                    splice(0, 3, (0, 0), b"one ", (0, 0)),
                    splice(0, 5, (0, 0), b"one ", (0, 0)),
                    splice(BLOCK - 3, 4, (9, 0), b"", (0, 4)),
                    splice(8, 4, (0, 0), b"", (0, 4)),
                    splice(8, 4, (9, 0), b"", (1, 4)),
                    splice(8, 4, (9, 2**64 - 2), b"", (0, 4))):
        commit = owner.prepare(Block(3, 0, b"lost"), Script((2, 0), splices, b"one zero"))
        assert_problem(owner.post(commit), 400, "malformed_request")
    owner.commit(Script((2, 0), sound * 1024, b"one zero"))
    assert owner.blocks((2, 0), (3, 0)) == [b"one zero", b""]


def test_a_repeated_commit_does_not_edit_twice(server: Server) -> None:
    owner = edited_volume(server)
    commit = owner.prepare(Edit((2, 0), (2, 0), b"two one "))
    assert [owner.step(commit), owner.step(commit)] == [DONE, DONE] and owner.blocks((2, 0)) == [b"two one "]


def test_forks_and_restores_continue_the_log_on_their_own(server: Server) -> None:
    owner = edited_volume(server)
    file, fork = export(owner), Host(server, f"{owner.name}-fork")
    must(server.put(f"/v1/databases/{fork.name}", {"from": owner.name}))
    owner.commit(Edit((2, 0), (2, 0), b"lostone "))
    assert owner.blocks((2, 0)) == [b"lostone "]
    must(restore(server, owner.name, file))
    assert owner.step(owner.prepare()) == OTHER_EPOCH and fork.take() == DONE
    for host, data in ((owner, b"mineone "), (fork, b"forkone ")):
        host.commit(Edit((2, 0), (2, 0), data))
        assert host.blocks((2, 0)) == [data]


def test_edits_outlast_a_restart_and_are_in_the_backup(make_server: Callable[..., Server],
                                                       tmp_path: pathlib.Path) -> None:
    lost = make_server("--backup-to", tmp_path / "backups", *backups.EVERY)
    owner = edited_volume(lost)
    lost.restart()
    owner.commit(Edit((2, 0), (2, 0), b"two one "))
    backups.wait_for_backup(lost)
    lost.stop()
    run("restore", "--from", str(tmp_path / "backups"), "--db", str(tmp_path / "restored.db"))
    owner.server = make_server("--db", tmp_path / "restored.db", folder="restored")
    assert owner.blocks((2, 0)) == [b"two one "]


@pytest.mark.parametrize("sql", ["UPDATE edits SET changes = substr(changes, 1, 40)", "UPDATE edits SET changes = x''",
                                 "DELETE FROM blocks"])
def test_a_damaged_log_gives_no_bytes(server: Server, tmp_path: pathlib.Path, sql: str) -> None:
    owner = edited_volume(server)
    restore_after(owner, sql, tmp_path / "damaged.db")
    with pytest.raises(AssertionError, match="The volume is damaged"):
        owner.blocks((2, 0))


def test_the_first_edit_upgrades_a_volume_of_format_1(server: Server, tmp_path: pathlib.Path) -> None:
    owner, edit = edited_volume(server), Edit((2, 0), (2, 0), b"new zero")
    restore_after(owner, "DROP TABLE edits; PRAGMA user_version = 1", tmp_path / "former.db")
    assert_problem(owner.post(owner.prepare(edit, edit)), 400, "malformed_request")
    owner.commit(Block(2, 1, b"whole"))
    assert owner.blocks((2, 0), (2, 1)) == [b"zero", b"whole"]
    owner.commit(edit)
    assert owner.blocks((2, 0)) == [b"new zero"]
    must(restore(server, owner.name, export(owner)))
