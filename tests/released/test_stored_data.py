"""Today's binary opens what earlier releases stored. Only the API is asked, so no test depends on today's formats."""

import pytest
import shop
from stored import FIXTURES

from tests.harness.commands import quorate
from tests.harness.paths import BINARY



@pytest.mark.parametrize("fixture", FIXTURES)
def test_everything_is_there_and_the_cluster_continues(unpack, fixture):
    cluster = unpack(fixture)
    cluster.start()
    cluster.check_all()

    server = cluster.servers()[-1]
    [[last_customer]] = server.rows("SELECT seq FROM sqlite_sequence WHERE name = 'customer'")
    for statements in shop.writes(9):
        assert server.write(*statements)["index"] > cluster.manifest["index"]
    assert server.rows("SELECT id FROM customer WHERE name = 'Zoë 9'") == [[last_customer + 1]]
    assert server.rows("SELECT count(*) FROM purchase WHERE note = 'is cancelled'") == [[0]], "foreign keys cascade"
    assert server.rows("SELECT count(*) FROM review WHERE review MATCH 'chair AND 9'") == [[1]]
    cluster.manifest["rows"] = {sql: server.rows(sql) for sql in shop.QUERIES}

    cluster.stop()
    cluster.start()
    cluster.check_all()
    settings = cluster.first().call("GET", "/v1/settings")["settings"]
    assert "compatibility" not in [each["name"] for each in settings]
    assert cluster.first().call("GET", "/v1/cluster")["settings"]["problems"] == []
    cluster.stop()


@pytest.mark.parametrize("fixture", FIXTURES)
def test_values_that_another_sqlite_has_computed_leave_copies_equal_and_indexes_whole(unpack, fixture):
    cluster = unpack(fixture)
    cluster.start()
    cluster.wait_settled()
    assert cluster.verify()["differences"] == []
    cluster.first().write("UPDATE price SET x = x + 1 WHERE id % 3 = 1", "DELETE FROM price WHERE id % 5 = 0")
    for server in cluster.servers():
        assert server.rows("PRAGMA integrity_check", consistency="local") == [["ok"]]
    assert cluster.verify()["equal"] is True


def note_closed(database):
    """Describes the files as a release does when it stops. Unpacking has given them other inodes and times."""
    files = [database.with_name(database.name + suffix) for suffix in ("", "-wal", "-state", "-state-wal")]
    lines = [f"{each.st_ino} {each.st_size} {each.st_ctime_ns // 10**9}.{each.st_ctime_ns % 10**9}\n"
             for each in (file.stat() for file in files if file.exists()) if each.st_size]
    database.with_name(database.name + ".closed").write_text("".join(lines))


@pytest.mark.parametrize("layout", ["embedded_stopped", "processes_stopped"])
@pytest.mark.parametrize("release", ["de06dacc", "fde1d31b", "9703e153"])
def test_only_the_database_that_somebody_else_has_changed_is_doubted(unpack, release, layout):
    cluster = unpack(f"{release}/{layout}")
    databases = sorted(cluster.directory.rglob("data.db"))
    assert len(databases) == 3
    for database in databases:
        note_closed(database)
    databases[0].touch()
    cluster.start()
    cluster.wait_settled()
    assert sum(process.log().count("was changed while") for process in cluster.processes.values()) == 1


@pytest.mark.parametrize("fixture", [name for name in FIXTURES if name.endswith("/embedded_stopped")])
def test_a_downloaded_backup_can_be_restored(unpack, fixture):
    cluster = unpack(fixture)
    cluster.start()
    cluster["all"].write("DELETE FROM customer", "DROP TABLE stock")
    cluster["all"].call("POST", "/v1/restore", data=(cluster.directory / "backup.db").read_bytes(),
                        headers={"Content-Type": "application/octet-stream"})
    cluster.check_rows(cluster.manifest["rows"])


def run(cluster, *arguments):
    return quorate(*arguments, cwd=cluster.directory).stdout


def check_restored(cluster, rows, *target):
    run(cluster, "restore", "--from", "backups", *target, "--db", "restored.db")
    server = cluster.servers()[0]
    server.command = [str(BINARY), "serve", *server.command[-2:]]
    server.url = server.url.replace("https:", "http:")
    server.start("--db", "restored.db")
    cluster.wait_ready(server)
    assert {sql: server.rows(sql) for sql in rows} == rows


@pytest.mark.parametrize("by", ["index", "time"])
def test_a_backup_directory_restores_a_moment(unpack, by):
    cluster = unpack("661975b/embedded_stopped")
    moment = cluster.manifest["moments"][0]
    assert moment["rows"] != cluster.manifest["rows"]
    check_restored(cluster, moment["rows"], "--to", str(moment[by]))


def test_a_backup_directory_restores_its_end_with_the_users(unpack):
    cluster = unpack("661975b/embedded_stopped")
    run(cluster, "backup", "verify", "--from", "backups")
    check_restored(cluster, cluster.manifest["rows"])
    cluster.check_users()


def test_a_backup_directory_is_continued(unpack):
    cluster = unpack("661975b/embedded_stopped")
    cluster.start("--backup-to", "backups", "--backup-every-ms", "50")
    server = cluster["all"]
    index = server.write("DELETE FROM stock")["index"]
    rows = {sql: server.rows(sql) for sql in shop.QUERIES}

    def is_backed_up():
        lines = server.request("GET", "/metrics").text.splitlines()
        return any(line.startswith("quorate_backup_index ") and float(line.split()[1]) >= index for line in lines)
    cluster.wait_until(is_backed_up)
    cluster.stop()
    check_restored(cluster, rows)
