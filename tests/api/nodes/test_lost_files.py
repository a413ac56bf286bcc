"""Files that are removed, renamed or replaced under a running node are noticed, and cost no acknowledged write."""

import re
import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
from backups import wait_for_backup
from conftest import Server
from one_node import NAMES, OneNode

from tests.harness import commands

MakeServer = Callable[..., Server]
SAVED = "It has saved a copy"


def remove(path: Path) -> None:
    shutil.rmtree(path) if path.is_dir() else path.unlink()


def rename(path: Path) -> None:
    path.rename(path.with_name("elsewhere"))


def replace(path: Path) -> None:
    """With a copy of itself, as a tool that restores files would."""
    copy = path.with_name("copy")
    shutil.copytree(path, copy) if path.is_dir() else shutil.copy(path, copy)
    remove(path)
    copy.rename(path)


def remove_segment(log: Path) -> None:
    max(log.glob("*.segment")).unlink()


def wait_for_catalog(node: OneNode) -> Path:
    """Until then, the node would rebuild a missing database from its log."""
    catalog = Path(f"{node.main}-catalog")
    node.server.wait_for(lambda: catalog.exists() and b"wiki" in catalog.read_bytes())
    return catalog


def put_log_back(node: OneNode, log: Path) -> None:
    """Follows the advice."""
    detail = node.wait_for_failure(SAVED)
    assert f"move {log} away if it exists" in detail
    node.stop()
    if log.exists():
        log.rename(log.with_name("away"))
    commands.run(*re.findall("`(mv [^`]*)`", detail)[0].split())
    node.start()


@pytest.mark.parametrize("harm", [remove, rename, replace, remove_segment])
def test_no_write_is_acknowledged_without_the_log(make_server: MakeServer, tmp_path: Path,
                                                  harm: Callable[[Path], None]) -> None:
    node = OneNode(make_server, tmp_path)
    node.check()
    harm(log := Path(f"{node.main}-log"))
    assert not node.server.write("CREATE TABLE late (a)", timeout_ms=500).ok
    put_log_back(node, log)
    node.check()
    node.wait_for_health()


def test_an_idle_node_misses_an_earlier_segment(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path, "--backup-to", tmp_path / "backups", "--backup-every-ms", 600_000)
    log = Path(f"{node.main}-log")
    node.server.must_write("CREATE TABLE filling (a)")
    node.server.wait_for(lambda: node.server.write("INSERT INTO filling VALUES (randomblob(3e6))")
                         and len(list(log.glob("*.segment"))) > 1)
    min(log.glob("*.segment")).unlink()
    put_log_back(node, log)
    node.check()


def refusal_to_start(node: OneNode) -> str:
    return commands.quorate("serve", "--db", node.main, "--listen", "127.0.0.1:0", status=None).stderr


def test_a_stop_saves_a_log_that_has_just_been_removed(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    remove(log := Path(f"{node.main}-log"))
    node.stop()
    assert SAVED in node.server.log()
    assert f"put {log}.rescued in its place" in refusal_to_start(node)
    log.rename(tmp_path / "empty-log")
    Path(f"{log}.rescued").rename(log)
    node.start()
    node.check()


def test_without_a_log_both_ways_back_name_their_loss(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    node.stop()
    remove(Path(f"{node.main}-log"))
    assert "`quorate restore` it to another path, and compare" in refusal_to_start(node)
    listed = commands.quorate("recover", "--db", node.main, status=None).stdout
    assert "any writes that only its log had" in listed and "nothing that another copy" not in listed


def test_a_renamed_data_directory_can_be_put_back(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    node.check()
    rename(node.directory)
    node.wait_for_failure("stop the server, put them back, and start it")
    node.stop()
    assert not node.directory.exists()
    (tmp_path / "elsewhere").rename(node.directory)
    node.start()
    node.check()


@pytest.mark.parametrize("part", ["", "data.db-databases"])
def test_a_removed_directory_comes_back_from_the_backup(make_server: MakeServer, tmp_path: Path, part: str) -> None:
    node = OneNode(make_server, tmp_path, backs_up=True)
    node.check()
    wait_for_backup(node.server)
    wait_for_catalog(node)
    node.server.restart()
    # The node may create files while a directory is being emptied.
    remove((node.directory / part).rename(tmp_path / "removed"))
    node.wait_for_failure("`quorate restore --from BACKUP --db FILE`")
    node.directory.mkdir(exist_ok=True)
    node.restore_backup()
    node.check()


@pytest.mark.parametrize("name", NAMES[:2])
@pytest.mark.parametrize(("suffix", "harm"), [("", remove), ("", rename), ("", replace), ("-wal", remove),
                                              ("-state", remove)])
def test_the_only_node_puts_an_open_file_back(make_server: MakeServer, tmp_path: Path, name: str, suffix: str,
                                              harm: Callable[[Path], None]) -> None:
    node = OneNode(make_server, tmp_path, "--log-retain-bytes", 1)
    request = "/v1/transactions", {"statements": [{"sql": "CREATE TABLE once (a)"}]}
    assert node[name].post(*request, headers={"Idempotency-Key": "once"}).ok
    node.check()
    harm(Path(f"{node.files[name]}{suffix}"))
    node.server.wait_log("moved, replaced or deleted")
    node.check()
    node.server.kill()
    node.start()
    node.check()
    assert node[name].post(*request, headers={"Idempotency-Key": "once"}).ok
    assert Path(f"{node.files[name]}.unused").exists() == (harm is replace)


def test_a_closed_database_is_missed_and_can_be_put_back(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path, "--database-idle-ms", 100)
    file = node.files["shop"]
    request = "/v1/transactions", {"statements": [{"sql": "CREATE TABLE once (a)"}]}
    assert node["shop"].post(*request, headers={"Idempotency-Key": "once"}).ok
    wait_for_catalog(node)
    node.server.wait_for(lambda: not Path(f"{file}-wal").exists())
    rename(file)
    node.wait_for_failure("no usable copy")
    node.server.wait_log("database shop", "stop the node, and put them back")
    node.stop()
    file.with_name("elsewhere").rename(file)
    Path(f"{file}.damaged-state").rename(f"{file}-state")
    node.start()
    node.check()
    assert node["shop"].post(*request, headers={"Idempotency-Key": "once"}).ok


def test_a_removed_catalog_is_written_again(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    catalog = wait_for_catalog(node)
    catalog.unlink()
    node.server.wait_for(catalog.exists)
    node.server.kill()
    node.start()
    node.check()


def test_an_open_database_comes_back_with_its_directory(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path, "--log-retain-bytes", 1)
    node.check()
    wait_for_catalog(node)
    remove(node.files["shop"].parent.rename(tmp_path / "removed"))
    # Until it has noticed, a database exists only in the open files of this process.
    for name in ("shop", "wiki"):
        node.server.wait_log(f"database {name} ", "moved, replaced or deleted")
    node.check()
    node.server.kill()
    node.start()
    node.check()


def test_all_files_come_back_after_the_log_was_trimmed(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path, "--log-retain-bytes", 1)
    log = Path(f"{node.main}-log")
    first = min(log.glob("*.segment"))
    node.server.must_write("CREATE TABLE filling (a)")
    node.server.wait_for(lambda: node.server.write("INSERT INTO filling VALUES (randomblob(3e6))")
                         and not first.exists())
    node.check()
    # The node must not notice a part of it first.
    node.server.pause()
    for path in list(node.directory.iterdir()):
        remove(path)
    node.server.resume()
    put_log_back(node, log)
    node.check()
    node.wait_for_health()


def test_the_only_node_names_the_way_back_without_its_catalog(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path, "--log-retain-bytes", 1)
    first = min(Path(f"{node.main}-log").glob("*.segment"))
    node.server.must_write("CREATE TABLE filling (a)")
    node.server.wait_for(lambda: node.server.write("INSERT INTO filling VALUES (randomblob(3e6))")
                         and not first.exists())
    node.stop()
    catalog = Path(f"{node.main}-catalog")
    rename(catalog)
    node.start()
    node.server.wait_log("stop the node, and put it back", "`quorate restore --from BACKUP --db FILE`")
    node.stop()
    catalog.with_name("elsewhere").rename(catalog)
    node.start()
    node.check()
