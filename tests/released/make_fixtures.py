"""Has the binary of a release write the fixtures of that release.

    /usr/bin/python3 tests/released/make_fixtures.py BINARY COMMIT FIRST_PORT [NAME...]

Each fixture is an archive in tests/released/COMMIT: the files of all nodes, and manifest.json with what clients were
told. A release needs ten ports for each fixture, below 20000, that no other one has. A fixture that continues
an earlier one keeps the ports of that.
"""

import argparse
import json
import pathlib
import re
import shutil
import tarfile
import tempfile
import time
from collections.abc import Callable

import shop
from deployment import BACKUPS, HISTORY_FLAGS, PORTS_PER_FIXTURE, Deployment
from joined import STORED_DIRECTORY, move_settings
from key_scenarios import keys_stopped
from recording import Recording
from stored import Stored
from upgrade_scenarios import UPGRADES
from volume_scenarios import volume_killed, volume_stopped

from tests.harness.commands import run

NOTES = """CREATE TABLE note (id INTEGER PRIMARY KEY, text); CREATE INDEX note_text ON note (lower(text));
INSERT INTO note (text) SELECT 'Note ' || value FROM generate_series(1, 300); DELETE FROM note WHERE id % 7 = 0"""
# The tests must find the history for as long as the release is supported.
KEEP_S = 50 * 365 * 24 * 3600


def embedded_stopped(recording: Recording) -> None:
    """With users, a downloaded backup, and a backup directory that has log after its snapshot."""
    cluster = recording.cluster
    recording.begin(with_users=True)
    if recording.has_backups:
        cluster.stop()
        cluster.start(*BACKUPS)
        cluster.wait_until(lambda: any(path.is_file() for path in cluster.directory.glob("backups/**/*")))
        time.sleep(1)
    for _ in range(2):
        recording.write_round()
        if recording.has_backups:
            recording.note_moment()
    (cluster.directory / "backup.db").write_bytes(recording.download_backup())
    cluster.stop()


def embedded_killed(recording: Recording) -> None:
    """No database has the last round, nor the change of the mode. Each ends at another entry."""
    cluster = recording.cluster
    recording.begin()
    failures = []
    for node in ("n1", "n3", "n2"):
        failures.append(recording.prepare_power_failure(cluster["all"], node))
        recording.write_round()
    cluster["all"].call("PUT", "/v1/cluster/mode", json={"mode": "dual_write"})
    recording.manifest["mode"] = "dual_write"
    recording.write_round()
    cluster.kill()
    for lose_writes in failures:
        lose_writes()


def embedded_restored(recording: Recording) -> None:
    """Killed during a restore. n1 has the restored database, n2 has it ready to install, and n3 has it in its log."""
    cluster = recording.cluster
    recording.begin()
    # A node copies only a file that is longer than its pages, and n3 is to stop at that copy.
    backup = recording.download_backup() + bytes(65_536)
    cluster["all"].write("DELETE FROM stock", "DROP TABLE reading")
    [log] = [lock.parent for lock in cluster.directory.glob("n3/*/lock")]
    # A directory where the node wants to put a file stops it at that step.
    obstacles = [cluster.directory / "n2/data.db.restore", log.with_name(log.name + ".replacement-snapshot")]
    for obstacle in obstacles:
        (obstacle / "occupied").mkdir(parents=True)
    receipt = cluster["all"].call("POST", "/v1/restore", data=backup,
                                  headers={"Content-Type": "application/octet-stream"})
    # A restore forgets all keys.
    recording.manifest.update(index=receipt["index"], keys=[])
    time.sleep(1)
    cluster.kill()
    for obstacle in obstacles:
        shutil.rmtree(obstacle)


def processes_stopped(recording: Recording) -> None:
    recording.begin()
    recording.write_round()
    recording.cluster.wait_settled()
    recording.cluster.stop()


def processes_killed(recording: Recording) -> None:
    recording.begin(with_users=True)
    recording.crash_unevenly()


def witness_killed(recording: Recording) -> None:
    """n2 lags. The last round is in the logs of n1 and the witness, and in no database."""
    cluster = recording.cluster
    recording.begin()
    cluster.wait_until(lambda: cluster.wait_settled()["leader"] == "n1")
    cluster["n2"].kill()
    recording.write_round()
    lose_writes = recording.prepare_power_failure(cluster["n1"], "n1")
    recording.write_round()
    cluster.kill()
    lose_writes()


def shared_witness_stopped(recording: Recording) -> None:
    cluster = recording.cluster
    recording.begin()
    cluster.wait_until(lambda: len(cluster.wait_settled()["nodes"]) == 3)
    recording.write_round()
    cluster.stop()


def record_history(recording: Recording) -> None:
    """With users, an encrypted backup, a history, and a webhook whose receiver has not been there yet."""
    cluster = recording.cluster
    recording.begin(with_users=True)
    cluster.stop()
    recording.create_backup_key()
    cluster.start(*HISTORY_FLAGS)
    server = cluster.first()
    server.call("PUT", "/v1/history", json={"tables": ["customer", "purchase", "stock"], "keep_seconds": KEEP_S})
    after = server.call("GET", "/v1/cluster")["commit_index"]
    webhook = {"url": f"http://127.0.0.1:{cluster.receiver_port}/stock", "tables": ["stock"]}
    recording.manifest["webhook"] = server.call("PUT", "/v1/webhooks/stock", json=webhook)
    cluster.wait_until(lambda: server.call("GET", "/v1/cluster").get("backup", {}).get("index"))
    for _ in range(2):
        recording.write_round()
        recording.note_moment()
    paths = [f"/v1/changes?after={after}", "/v1/tables/customer/rows/4/versions",
             f"/v1/tables/stock/rows?as_of={recording.manifest['moments'][0]['index']}"]
    recording.manifest["history"] = {path: server.call("GET", path) for path in paths}


def history_stopped(recording: Recording) -> None:
    record_history(recording)
    recording.cluster.stop()


def history_killed(recording: Recording) -> None:
    record_history(recording)
    recording.write_round()
    recording.cluster.kill()


def join_three(cluster: Deployment) -> None:
    words = ["cluster", "init"]
    for number, process in enumerate(cluster.servers()):
        if number > 0:
            words = cluster.run("cluster", "token").split()[1:]
        usual = process.command
        process.command = [usual[0], *words, *usual[-2:]]
        process.start("--data-dir", process.name, "--peer-listen", f"127.0.0.1:{cluster.first_port + 5 + number}")
        process.command = usual
        cluster.log_in(cluster.wait_until(lambda: re.findall(r"QUORATE_TOKEN=(\S+)", cluster["n1"].log()))[0])
        cluster.run("node", "wait", "--count", str(number + 1))


def joined_killed(recording: Recording) -> None:
    """With further databases, forks, a deleted database, a mounted one that has an owner, and a backup of them all.
    One database is older than the backup."""
    cluster, manifest = recording.cluster, recording.manifest
    join_three(cluster)
    recording.begin(with_users=True)
    server = cluster.first()
    cluster.run("db", "create", "shop")
    for statements in (shop.SCHEMA, *shop.writes(1)):
        server.on("shop").write(*statements)
    cluster.stop()
    cluster.start(*BACKUPS)
    cluster.wait_backed_up(manifest["index"])
    recording.write_through_killed_mount(NOTES)
    for fork, source in (("staging", "shop"), ("of-main", "main"), ("copy.db", "app.db")):
        cluster.run("db", "create", fork, "--from", source)
    cluster.run("db", "create", "gone")
    manifest["before_deletion"] = server.on("gone").write("CREATE TABLE farewell AS SELECT 'goodbye'")["index"]
    cluster.wait_backed_up(manifest["before_deletion"])
    assert server.request("DELETE", "/v1/databases/gone").ok
    cluster.run("user", "set", "tenant", "--database", "shop", "--role", "read")
    manifest["tenant_token"] = cluster.run("token", "create", "tenant", "--database", "shop")
    for number, name in enumerate(("shop", "staging"), 2):
        for statements in shop.writes(number):
            server.on(name).write(*statements)
    recording.write_with_key("POST", "/db/shop/v1/tables/customer/rows", json={"name": "Once"})
    recording.write_round()
    recording.note_databases()
    cluster.wait_backed_up(manifest["index"])
    cluster.kill()
    move_settings(cluster.directory, str(cluster.directory), STORED_DIRECTORY)


SCENARIOS = [("embedded", embedded_stopped), ("embedded", embedded_killed), ("embedded", embedded_restored),
             ("processes", processes_stopped), ("processes", processes_killed), ("witness", witness_killed),
             ("shared-witness", shared_witness_stopped)]
HISTORY_SCENARIOS = [("embedded", history_stopped), ("processes", history_killed)]


def without_owner(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = member.mtime = 0
    member.uname = member.gname = ""
    return member


def write_fixture(recording: Recording, scenario: Callable[[Recording], None], target: pathlib.Path) -> None:
    cluster = recording.cluster
    try:
        scenario(recording)
    finally:
        cluster.close()
    manifest = {"layout": cluster.layout, "first_port": cluster.first_port, **recording.manifest}
    (cluster.directory / "manifest.json").write_text(json.dumps(manifest))
    path = target / f"{scenario.__name__}.tar.xz"
    with tarfile.open(path, "w:xz", preset=8) as archive:
        archive.add(cluster.directory, ".", filter=without_owner)
    print(f"{path.name}: {path.stat().st_size} bytes")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda path: pathlib.Path(path).absolute())
    parser.add_argument("commit")
    parser.add_argument("first_port", type=int)
    parser.add_argument("names", nargs="*", help="only these fixtures")
    arguments = parser.parse_args()
    options = run(arguments.binary, "serve", "--help").stdout
    target = pathlib.Path(__file__).with_name(arguments.commit)
    target.mkdir(exist_ok=True)
    scenarios = SCENARIOS + (HISTORY_SCENARIOS if "--webhook-hosts" in options else [])
    commands = re.findall(r"^ +(\w+)  ", run(arguments.binary, "--help").stdout, re.MULTILINE)
    if "mount" in commands:
        scenarios.append(("joined", joined_killed))
    if "volume" in commands:
        scenarios += [("embedded", volume_stopped), ("processes", volume_killed), ("embedded", keys_stopped)]
    if arguments.commit == "9742d606":
        scenarios += UPGRADES
    for number, (start, scenario) in enumerate(scenarios):
        if arguments.names and scenario.__name__ not in arguments.names:
            continue
        with tempfile.TemporaryDirectory() as scratch:
            directory = pathlib.Path(scratch) / "data"
            if (start, scenario) in UPGRADES:
                stored = Stored(start, directory, arguments.binary)
                recording = Recording(stored, options)
                recording.manifest = stored.manifest | {"continues": start}
            else:
                directory.mkdir()
                port = arguments.first_port + number * PORTS_PER_FIXTURE
                recording = Recording(Deployment(arguments.binary, directory, start, port), options)
            write_fixture(recording, scenario, target)


if __name__ == "__main__":
    main()
