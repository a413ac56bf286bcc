"""`quorate recover` with several databases."""

import contextlib
import random
import shutil
import sqlite3

from chaos.power_cut import PowerSupply, compile_library
from processes import BINARY
from tenants import QUICK_STOP, Tenants, catalog_of, directory_of, remove_log

from tests.harness.commands import quorate


def run(*arguments):
    return quorate("recover", *arguments, status=None)


def keep(cluster, node, *arguments):
    return run(*node.command(*cluster.members_flag())[2:], "--keep", node.id, "--yes", *arguments)


def save(node, folder):
    """Returns a function that puts all of the node's files but its log back."""
    shutil.copytree(node.volume.path, folder, ignore=shutil.ignore_patterns("data.db-log*"))

    def put_back():
        for path in node.volume.path.iterdir():
            if not path.name.startswith("data.db-log"):
                shutil.rmtree(path) if path.is_dir() else path.unlink()
        shutil.copytree(folder, node.volume.path, dirs_exist_ok=True)
    return put_back


def test_files_of_the_abandoned_timeline_do_not_come_back(make_cluster):
    cluster = make_cluster(flags=QUICK_STOP)
    tenants = Tenants(cluster, "a", "b")
    tenants.create_empty("unused")
    tenants.check()
    survivor, *others = cluster["n3"], cluster["n1"], cluster["n2"]
    survivor.kill()
    for _ in range(5):
        tenants.write("a", "INSERT INTO item VALUES ('abandoned', -1, NULL)")
    tenants.create_empty("abandoned")
    cluster.stop()
    kept = keep(cluster, survivor)
    assert kept.returncode == 0 and "3 databases besides main: no damage found" in kept.stdout, kept
    cluster.start_node(survivor)
    tenants.add("b")
    # As the instructions say, but only `main` and the log.
    for node in others:
        remove_log(node)
        for path in [node.database, *node.volume.path.glob("data.db-[sw]*")]:
            path.unlink()
        cluster.start_node(node)
    tenants.check()
    tenants.add()
    tenants.check_equal()
    assert tenants.names() == {"main", "a", "b", "unused"}


def test_entries_are_dropped_only_for_the_database_that_they_do_not_fit(make_cluster, tmp_path):
    cluster = make_cluster(1, QUICK_STOP)
    [node] = cluster
    tenants = Tenants(cluster, "changed", "behind", "deleted")
    tenants.wait_checkpoint(node)
    cluster.stop()
    put_back = save(node, tmp_path / "saved")
    cluster.start()
    tenants.write("changed", "INSERT INTO item VALUES ('dropped', -1, NULL)")
    tenants.add("behind", "main")
    tenants.create("created")
    tenants.create_empty("fork", **{"from": "behind"})
    tenants.write("fork", "DELETE FROM item WHERE number = 0")
    tenants.delete("deleted")
    # After these, `main` is ahead of what the other files lack.
    cluster.stop()
    main = {path: path.read_bytes() for path in (node.database, node.database.with_name("data.db-state"))}
    put_back()
    for path, content in main.items():
        path.write_bytes(content)
    with contextlib.closing(sqlite3.connect(tenants.file(node, "changed"), isolation_level=None)) as database:
        database.execute(tenants.next_row("changed"))
    tenants.counts["changed"] += 1
    kept = keep(cluster, node)
    assert kept.returncode == 0 and kept.stdout.count("do not fit") == 1, kept
    assert "do not fit its database changed" in kept.stdout
    cluster.start()
    cluster.join(cluster.add("n2"), node)
    tenants.check()
    tenants.add()
    tenants.check_equal()
    assert tenants.names() == {"main", "changed", "behind", "created", "fork"}
    assert tenants.rows("fork") == [["behind", 1]]


def test_the_history_of_an_idle_database_tells_that_another_program_has_changed_it(make_cluster):
    cluster = make_cluster(1, QUICK_STOP)
    [node] = cluster
    tenants = Tenants(cluster, "changed")
    tenants.send("PUT", "/db/changed/v1/history", {"all_tables": True})
    tenants.add("changed")
    tenants.add("main", times=3)
    later = tenants.send("POST", "/v1/query", {"sql": "SELECT 1"}).json()["index"]
    cluster.stop()
    with contextlib.closing(sqlite3.connect(tenants.file(node, "changed"), isolation_level=None)) as database:
        database.execute(tenants.next_row("changed"))
    tenants.counts["changed"] += 1
    assert keep(cluster, node).returncode == 0
    cluster.start()
    assert "restore" in tenants.send("GET", f"/db/changed/v1/changes?after={later}").text
    tenants.add()
    tenants.check()


def test_after_a_power_cut_every_write_and_key_is_kept(make_cluster, tmp_path):
    cluster = make_cluster(1, QUICK_STOP, start=False)
    [node] = cluster
    chance = random.Random(1)
    with contextlib.closing(PowerSupply(compile_library(), node.volume.path)) as supply:
        node.shim = supply
        tenants = Tenants(cluster.start(), "a", "b", "c")
        bodies = {name: {"statements": [{"sql": tenants.next_row(name)}]} for name in tenants.counts}
        for name, body in bodies.items():
            tenants.send("POST", f"/db/{name}/v1/transactions", body, key="once")
            tenants.counts[name] += 1
        node.kill()
        supply.cut(chance)
    node.shim = None
    kept = keep(cluster, node)
    assert kept.returncode == 0 and "3 databases besides main" in kept.stdout and "do not fit" not in kept.stdout, kept
    cluster.start()
    for name, body in bodies.items():
        tenants.send("POST", f"/db/{name}/v1/transactions", body, key="once")
    tenants.check_equal()


def test_a_database_that_cannot_be_kept_is_replaced_or_given_up_by_name(make_cluster):
    cluster = make_cluster(2, QUICK_STOP)
    node, other = cluster
    tenants = Tenants(cluster, "sound", "replaced", "lost", "foreign")
    tenants.check()
    tenants.wait_checkpoint(node)
    cluster.stop()
    remove_log(node)
    tenants.replace_files(node, "replaced", {})
    tenants.replace_files(node, "foreign", tenants.read_files(node, "sound"))
    tenants.damage(node, "lost")
    listed = run("--db", node.database, "--db", other.database)
    assert "4 databases besides main: 3 faults" in listed.stdout and "database lost, which n2 has" in listed.stdout
    given_up = []
    for name in ("foreign", "lost", "replaced"):
        refused = keep(cluster, node, *given_up)
        assert refused.returncode == 1 and f"--without-database {name}. Nothing was changed" in refused.stderr, refused
        given_up += ["--without-database", name]
    assert "names no database" in keep(cluster, node, *given_up, "--without-database", "unknown").stderr
    tenants.replace_files(node, "replaced", tenants.read_files(other, "replaced"))
    kept = keep(cluster, node, *given_up[:4])
    assert kept.returncode == 0, kept
    del tenants.counts["lost"], tenants.counts["foreign"]
    cluster.start_node(node)
    tenants.add()
    tenants.check(node)
    assert tenants.names() == set(tenants.counts)
    [aside] = directory_of(node).glob("before-*")
    assert str(aside) in kept.stdout and (aside / tenants.file(node, "lost").name).exists()


def test_a_lost_catalog_and_database_are_rebuilt_from_the_log_or_refused(make_cluster):
    cluster = make_cluster(1, QUICK_STOP)
    [node] = cluster
    tenants = Tenants(cluster, "a", "b")
    cluster.stop()
    catalog_of(node).unlink(missing_ok=True)
    tenants.damage(node, "b")
    assert keep(cluster, node).returncode == 0
    cluster.start()
    tenants.add()
    tenants.check()
    cluster.stop()
    # The new log begins after the creation.
    catalog_of(node).unlink()
    refused = keep(cluster, node)
    assert refused.returncode == 1 and "--only-main. Nothing was changed" in refused.stderr, refused
    assert keep(cluster, node, "--only-main").returncode == 0
    cluster.start()
    assert tenants.names() == {"main"} and list(directory_of(node).glob("before-*/*.db"))
    del tenants.counts["a"], tenants.counts["b"]
    tenants.create("a")
    tenants.check()


def test_an_interrupted_recovery_is_finished_and_the_other_copies_move_aside(make_cluster):
    cluster = make_cluster(flags=QUICK_STOP, start=False)
    first = cluster["n1"]
    copies = [flag for node in cluster for flag in ("--db", node.database)]
    first.start([BINARY, "serve", "--listen", f"{first.address}:{first.http_port}", *copies])
    cluster.wait_ready(first)
    tenants = Tenants(cluster, "a", "b")
    assert first.terminate() == 0
    # The new catalog cannot be written, after all databases have got the new cluster's id.
    obstacle = catalog_of(cluster["n2"]).with_suffix(".db-catalog.partial")
    obstacle.mkdir()
    interrupted = run(*copies, "--keep", "n2", "--yes")
    assert interrupted.returncode == 1 and "not finished" in interrupted.stderr, interrupted
    obstacle.rmdir()
    assert run(*copies, "--keep", "n2", "--yes").returncode == 0
    assert not directory_of(first).exists() and list(first.volume.path.glob("data.db.before-*/data.db-databases/*.db"))
    first.start()
    cluster.wait_members("n1", "n2", "n3", asked=first)
    assert first.terminate() == 0
    cluster.start()
    tenants.add()
    tenants.check_equal()


def test_missing_files_do_not_prove_that_there_was_only_main(make_cluster):
    cluster = make_cluster(1, QUICK_STOP)
    [node] = cluster
    cluster.stop()
    catalog_of(node).unlink(missing_ok=True)
    assert keep(cluster, node).returncode == 0, "the whole log proves it"
    Tenants(cluster.start(), "a")
    cluster.stop()
    assert keep(cluster, node).returncode == 0
    catalog_of(node).unlink()
    shutil.rmtree(directory_of(node))
    with_cut_log = keep(cluster, node)
    remove_log(node)
    for refused in (with_cut_log, keep(cluster, node)):
        assert refused.returncode == 1 and "--only-main. Nothing was changed" in refused.stderr, refused
    assert keep(cluster, node, "--only-main").returncode == 0
