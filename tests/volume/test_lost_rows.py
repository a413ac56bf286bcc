"""Finding and reversing an application's mistake. With `pytest -s`, the first test prints its transcript."""

import contextlib
import re
import subprocess

import pytest
from diffs import Place, backed_up_node
from volumes import BINARY, PATIENCE_S, Connection, environment, quorate

from tests.chaos.shim import ShimControl, compile_shim

ORDERS = """PRAGMA journal_mode = wal; CREATE TABLE orders (id INTEGER PRIMARY KEY, customer TEXT, total REAL);
INSERT INTO orders SELECT value, 'customer ' || (value % 4), value / 4.0 FROM generate_series(1, 2000);"""
WRITES = "INSERT INTO orders (customer) VALUES ('new'); UPDATE orders SET total = total + 1 WHERE id = 4;\n" * 10


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with backed_up_node(tmp_path_factory.mktemp("node")) as started:
        yield started


@pytest.fixture
def volume(node, tmp_path, name):
    with contextlib.closing(Place(node, tmp_path, name, "volume")) as place:
        place.host.start()
        yield place


@pytest.fixture
def timed_volume(tmp_path, name):
    """Yields a volume, and the stopped clock of its node. The log then sees no pause that a busy machine causes."""
    clock = ShimControl(compile_shim(), tmp_path, "n1", tmp_path)
    with backed_up_node(tmp_path, clock) as node, contextlib.closing(Place(node, tmp_path, name, "volume")) as place:
        place.host.start()
        clock.stop_clock()
        yield place, clock


@pytest.mark.parametrize(("kind", "database"), [("mount", "shop"), ("volume", "wiki")])
def test_deleted_rows_come_back_in_four_commands(node, tmp_path, kind, database):
    def typed(command):
        done = subprocess.run(["sh", "-c", f'quorate() {{ "$0" "$@"; }}; {command} ', BINARY], cwd=tmp_path, text=True,
                              env=environment(QUORATE_URL=place.url), capture_output=True, timeout=PATIENCE_S)
        print(f"\n$ {command}\n{done.stdout}{done.stderr}", end="")
        assert done.returncode == 0
        return done.stdout

    with contextlib.closing(Place(node, tmp_path, database, kind)) as place:
        place.host.start()
        lost = "FROM orders WHERE customer = 'customer 1';"
        place.sqlite(ORDERS + WRITES)
        rows = place.sqlite(f"SELECT * {lost} DELETE {lost} {WRITES}").stdout

        line = typed(f"quorate db log {database} --deleted")
        index = int(re.fullmatch(r"\S+Z  index (\d+)  (?:mount|owner on) .* orders: 500 deleted\n", line)[1])
        diff = " ".join(["quorate db diff", database, *place.file, f"--from {index - 1} --to {index}"])
        suggested = " ".join([f"quorate db diff {database} --from {index - 1} --to {index}", *place.file])
        assert f"{suggested}\n" in place.run("log", "--deleted").stderr
        shown = typed(f"{diff} --limit 3")
        assert shown.startswith('orders: 500 deleted\n\norders\n- id=1 customer="customer 1" total=0.25\n')
        typed(f"{diff} --table orders --deleted --undo-sql > back.sql")
        place.sqlite(WRITES)
        typed(f"sqlite3 {place.path.relative_to(tmp_path)} < back.sql")

        assert place.sqlite(f"SELECT * {lost}").stdout == rows
        assert place.sqlite("SELECT count(*), sum(total * (id = 4)) FROM orders").stdout == "2030|31.0\n"
        assert place.lines("log", "--limit", 3, "--to", index) == place.lines("log", "--to", index)[-3:]
    backup = ["--from", node.folder / "backup", "--database", database]
    listed = quorate(node, "backup", "log", *backup, "--table", "orders").stdout
    assert re.search(f"index {index} .*`quorate db log {database}`", listed)


@pytest.mark.parametrize("mode", ["wal", "delete"])
def test_an_open_transaction_does_not_show(volume, mode):
    volume.sqlite(ORDERS.replace("wal", mode))
    start = volume.index()
    with contextlib.closing(Connection(volume.path)) as application:
        application.run("DELETE FROM orders WHERE id = 1", "PRAGMA cache_size = 5", "BEGIN",
                        "UPDATE orders SET customer = hex(randomblob(100))")
        # This commit of the volume includes the pages that SQLite has spilled.
        volume.host.shell("echo > other")
        assert volume.run("diff", *volume.file, "--from", start, "--limit", 0).stdout == "orders: 1 deleted\n"
        assert re.search(r"changed +app\.db .* SQLite", volume.run("diff", "--from", start).stdout)
        application.run("COMMIT")
    texts = [commit["text"] for commit in volume.lines("log", "--from", start, "--table", "orders")]
    assert texts == ["app.db: orders: 1 deleted", "app.db: orders: 1999 changed"]


@pytest.mark.parametrize("pages", [5, 2000])
def test_the_hint_names_all_commits_of_a_transaction_without_a_journal(timed_volume, pages):
    volume, clock = timed_volume
    volume.sqlite(ORDERS.replace("wal", "delete") + "CREATE INDEX by_total ON orders (total);")
    memory = f"PRAGMA journal_mode = memory; PRAGMA cache_size = {pages};"
    volume.sqlite(f"{memory} DELETE FROM orders WHERE id = 2000")
    clock.set_clock_offset_s(1.1)
    volume.sqlite(f"{memory} UPDATE orders SET customer = 'before' WHERE id = 2; DELETE FROM orders WHERE id % 2")
    clock.set_clock_offset_s(1.4)
    volume.sqlite(f"{memory} INSERT INTO orders (customer) VALUES ('later')")
    hint = volume.run("log", "--deleted").stderr.split(f"db diff {volume.name}")[1].splitlines()[0].split()
    counts = volume.run("diff", *hint, "--limit", 0).stdout
    assert re.fullmatch(r"orders: (1 changed, )?1000 deleted\n", counts)


def test_commits_with_blank_checksums_count(volume):
    """Debian's SQLite leaves them after a large ROLLBACK TO."""
    volume.sqlite(ORDERS + "CREATE TABLE t (v);")
    start = volume.index()
    with contextlib.closing(Connection(volume.path)) as application:
        application.run("PRAGMA cache_size = 5", "BEGIN", "DELETE FROM orders WHERE id = 1", "SAVEPOINT a",
                        "INSERT INTO t SELECT zeroblob(3000) FROM orders LIMIT 60",
                        "UPDATE t SET v = randomblob(3000) WHERE rowid > 20", "ROLLBACK TO a", "COMMIT",
                        "DELETE FROM orders WHERE id < 4")
        assert volume.run("diff", *volume.file, "--from", start, "--limit", 0).stdout == "orders: 3 deleted\n"
        assert [commit["tables"][0]["deleted"] for commit in volume.lines("log", "--deleted")] == [1, 2]


def test_a_commit_of_many_entries_is_listed_whole(node, tmp_path, name):
    with contextlib.closing(Place(node, tmp_path, name, "mount")) as place:
        place.host.start()
        place.sqlite("CREATE TABLE t (v); INSERT INTO t VALUES (randomblob(9000000))")
    (commit,) = place.lines("log", "--limit", 1)
    assert commit["text"] == "t: 1 inserted" and commit["bytes"] > 9_000_000
    start = ["--from", commit["index"] - 1]
    assert place.lines("log", *start) == [commit]
    assert place.lines("diff", *start)[-1]["after"] == [1, {"omitted_bytes": 9_000_000}]
    assert "8 MiB" in place.run("diff", *start, "--table", "t", "--undo-sql", check=False).stderr


def test_lost_files_are_found_and_exported(volume, tmp_path):
    volume.host.shell("mkdir -p a/b; for f in a/b/c a/d ab edited same mode x.db x.db-wal; do echo $f > $f; done")
    start = volume.index()
    volume.host.shell(r"rm -r a/b; echo EDITED > edited; cp same t; mv t same; chmod 700 mode;"
                      r"ln -s ab $(printf '\033c')")
    assert {line["path"]: line["change"] for line in volume.lines("diff", "--from", start)} == {
        "a/b": "deleted", "a/b/c": "deleted", "edited": "changed", "mode": "metadata", "\x1bc": "added"}
    assert "\x1b" not in volume.run("diff", "--from", start).stdout + volume.run("log").stdout
    deleted = [file["path"] for commit in volume.lines("log", "--deleted", "--file", "a") for file in commit["files"]]
    assert deleted == ["a/b/c", "a/b"]
    for path, cause in (("edited", "no database"), ("absent", "no regular file")):
        assert cause in volume.run("diff", "--from", start, "--file", path, check=False).stderr

    out = tmp_path / "out"
    export = ["volume", "export", volume.name, out, "/a/b/", "x.db"]
    assert "has no a/b" in quorate(volume.cluster, *export, check=False).stderr and not out.exists()
    quorate(volume.cluster, *export, "--at", start)
    files = {str(path.relative_to(out)): path.read_text() for path in out.rglob("*") if path.is_file()}
    assert files == {path: path + "\n" for path in ("a/b/c", "x.db", "x.db-wal")}


def test_renamed_files_do_not_bury_a_deleted_one(volume):
    volume.host.shell("mkdir up; for f in a b c; do echo $f > up/new; mv up/new up/$f; done; rm up/a; mv up/b trash")
    volume.host.shell("sqlite3 new.db 'CREATE TABLE t AS SELECT 1'; mv new.db built.db")
    assert [commit["text"] for commit in volume.lines("log", "--deleted")] == ["up/a deleted"]
    within = volume.lines("log", "--deleted", "--file", "up")
    assert [commit["text"] for commit in within] == ["up/a deleted", "up/b deleted"]


def test_a_name_alone_does_not_make_a_file_sqlites(volume):
    texts = ["travel", "travel-journal", "berlin-wal", "notes-shm", "a-wal-shm"]
    volume.host.shell(f"for f in {' '.join(texts)}; do echo $f > $f; done; sqlite3 a-wal 'CREATE TABLE t AS SELECT 1'")
    volume.sqlite(ORDERS + "PRAGMA journal_mode = delete; UPDATE orders SET total = 0;")
    volume.host.shell(f"sqlite3 a-wal 'DELETE FROM t'; rm {' '.join(texts[::-1])}")
    listed = [commit["text"] for commit in volume.lines("log", "--deleted")]
    assert listed == ["a-wal: t: 1 deleted", *(f"{name} deleted" for name in texts[::-1])]
    assert [commit["text"] for commit in volume.lines("log", "--deleted", "--file", "travel")] == ["travel deleted"]


def test_a_malformed_file_is_named_and_the_log_continues(volume):
    volume.sqlite(ORDERS)
    start = volume.index()
    # The table's first page becomes its own child.
    volume.host.shell(r"cp app.db good; printf '\0\0\0\2' | dd of=app.db bs=4 seek=1026 conv=notrunc")
    assert "form no tree" in volume.run("diff", *volume.file, "--from", start, check=False).stderr
    volume.host.shell("mv good app.db")
    volume.sqlite("DROP TABLE orders")
    texts = [commit["text"] for commit in volume.lines("log", *volume.file, "--from", start, "--deleted")]
    assert texts[0] == "app.db: its changes cannot be read"
    assert texts[-1] == "app.db: DROP TABLE orders; orders: 2000 deleted"
