"""A flipped bit in any page of any node, or a bad state file, stays there and is repaired without an operator."""

import contextlib
import re
import shutil
import sqlite3

import pytest
from processes import PATIENCE_S, PATIENT, content_of_file, wait_until

PAGE_BYTES = 4096
FRAME_BYTES = 24 + PAGE_BYTES
STATEMENTS = [
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code INT UNIQUE, note TEXT)",
    "CREATE TABLE large (id INTEGER PRIMARY KEY, note TEXT)",
    "CREATE TABLE total (notes INT)",
    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 30000) "
    "INSERT INTO item SELECT i, 7000000 + i, printf('note %0100d', i) FROM n",
    "INSERT INTO large VALUES (1, printf('%.20000c', 'x')), (2, printf('%.200000c', 'y'))",
    "DELETE FROM large WHERE id = 2",
]
# What a leader would write from damaged pages differs from what it writes from sound ones.
SUM_UP = (
    "INSERT INTO total SELECT (SELECT sum(substr(note, 6)) + sum(note LIKE 'note %') FROM item) "
    "+ (SELECT length(replace(note, 'x', '')) FROM large)"
)
TOTAL = 30000 * 30001 // 2 + 30000


def beside(node, suffix):
    return node.database.with_name(node.database.name + suffix)


def fill(cluster):
    for statement in STATEMENTS:
        cluster.leader().must_write(statement)
    cluster.wait_settled()


def places_in(node):
    """For each kind of page, the number of one and the offset of a byte in it."""
    with contextlib.closing(sqlite3.connect(f"file:{node.database}?mode=ro", uri=True)) as database:
        def page_of(name, kind):
            sql = "SELECT max(pageno) FROM dbstat WHERE name = ? AND pagetype = ?"
            return database.execute(sql, (name, kind)).fetchone()[0]
        used = {number for number, in database.execute("SELECT pageno FROM dbstat")}
        free = set(range(1, database.execute("PRAGMA page_count").fetchone()[0] + 1)) - used
        meta, leaf = page_of("_cluster_meta", "leaf"), page_of("item", "leaf")
        return {
            "header": (1, 47),
            "schema": (1, read_page(node, 1).index(b"code INT")),
            "meta": (meta, read_page(node, meta).index(node.status()["cluster_id"].encode())),
            "interior": (page_of("item", "internal"), 11),
            "leaf": (leaf, read_page(node, leaf).index(b"note 0")),
            "index": (page_of("sqlite_autoindex_item_1", "leaf"), PAGE_BYTES - 4),
            "overflow": (page_of("large", "overflow"), 100),
            "free": (max(free), 100),
        }


def locate(node, number):
    """The file and the offset at which SQLite finds the page."""
    wal = beside(node, "-wal")
    data = wal.read_bytes() if wal.exists() else b""
    frames = [at + 24 for at in range(32, len(data) - FRAME_BYTES + 1, FRAME_BYTES)
              if data[at + 8:at + 16] == data[16:24] and int.from_bytes(data[at:at + 4]) == number]
    return (wal, frames[-1]) if frames else (node.database, (number - 1) * PAGE_BYTES)


def read_page(node, number):
    path, at = locate(node, number)
    with path.open("rb") as file:
        file.seek(at)
        return file.read(PAGE_BYTES)


def flip_in_file(path, at):
    with path.open("r+b") as file:
        file.seek(at)
        byte = file.read(1)[0]
        file.seek(at)
        file.write(bytes([byte ^ 1]))


def flip(node, number, offset):
    path, at = locate(node, number)
    flip_in_file(path, at + offset)


def has_byte(node, number, offset, byte):
    with contextlib.suppress(FileNotFoundError):
        return read_page(node, number)[offset:offset + 1] == byte
    return False


def repairs_of(node):
    repair = rf"info (?:database [^:]*: )?Node {node.name} installs a snapshot"
    return len(re.findall(repair, node.log_path.read_text()))


def choose(cluster, role):
    return cluster.leader() if role == "leader" else cluster.others(cluster.leader())[0]


@pytest.mark.parametrize("runs", [True, False], ids=["running", "stopped"])
@pytest.mark.parametrize("role", ["leader", "follower"])
def test_a_flipped_bit_in_any_page_stays_on_its_node_and_is_repaired(make_cluster, role, runs):
    cluster = make_cluster(flags=PATIENT)
    fill(cluster)
    for kind in places_in(cluster.leader()):
        damaged = choose(cluster, role)
        repairs = {node: repairs_of(node) for node in cluster.others(damaged)}
        place = number, offset = places_in(damaged)[kind]
        right = read_page(damaged, number)[offset:offset + 1]
        if not runs:
            damaged.terminate()
        flip(damaged, *place)
        if not runs:
            cluster.start_node(damaged)
        cluster.wait_writable(cluster.others(damaged)[0], SUM_UP)
        if runs:
            # Stands for the daily comparison.
            cluster.wait_ready().leader().request("POST", "/v1/cluster/verify")
        assert wait_until(lambda at=(damaged, *place, right): has_byte(*at), PATIENCE_S), kind
        cluster.wait_ready().wait_settled()
        assert {node: repairs_of(node) for node in repairs} == repairs, kind
    cluster.check_equal()
    assert cluster.leader().rows("SELECT DISTINCT notes FROM total") == [[TOTAL]]
    cluster.stop()
    first, *others = (content_of_file(node) for node in cluster)
    assert others == [first, first]


def test_a_flipped_bit_costs_a_few_pages_and_is_repaired_while_another_node_is_away(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    fill(cluster)
    damaged, away = cluster.others(cluster.leader())
    place = places_in(damaged)["leaf"]
    away.terminate()
    # The first comparison lacks a node, and the second must not wait for it.
    for _ in range(2):
        damaged.terminate()
        flip(damaged, *place)
        cluster.start_node(damaged)
        fetched, total = map(int, re.search(r"fetched (\d+) of its (\d+)", damaged.wait_log("has fetched")).groups())
        assert total > 3_000_000 and PAGE_BYTES <= fetched <= 16 * PAGE_BYTES
        cluster.wait_ready(damaged)


def test_a_query_that_meets_damage_has_it_repaired(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    fill(cluster)
    damaged = choose(cluster, "follower")
    number, _ = places_in(damaged)["leaf"]
    damaged.terminate()
    beside(damaged, ".closed").unlink()
    flip(damaged, number, 0)
    cluster.start_node(damaged)
    cluster.wait_ready()

    def count():
        return damaged.query("SELECT count(*) FROM item NOT INDEXED", consistency="local").json().get("rows")
    assert count() is None
    assert wait_until(count, PATIENCE_S) == [[30000]]


def test_when_all_copies_are_damaged_none_is_spread(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    fill(cluster)
    number, offset = places_in(cluster.leader())["overflow"]
    cluster.stop()
    for step, node in enumerate(cluster):
        flip(node, number, offset + step)
    pages = [read_page(node, number) for node in cluster]
    for node in cluster:
        cluster.start_node(node)

    def names_the_way_out():
        statuses = [node.status() for node in cluster]
        return any("quorate recover" in each.get("detail", "") for one in statuses if one for each in one["nodes"])
    assert wait_until(names_the_way_out, PATIENCE_S)
    assert [read_page(node, number) for node in cluster] == pages


def test_a_flipped_bit_in_any_page_of_the_only_copy_changes_no_result(make_cluster):
    cluster = make_cluster(size=1, flags=["--shutdown-delay-ms", "off"])
    fill(cluster)
    [node] = cluster
    places = places_in(node)
    for kind in ("interior", "leaf", "index", "overflow", "free"):
        node.terminate()
        flip(node, *places[kind])
        cluster.start_node(node)
        node.wait_unready("do not match their checksums")
        node.terminate()
        flip(node, *places[kind])
        cluster.start_node(node)
        cluster.wait_writable(node, SUM_UP)
    cluster.check_equal()
    assert node.rows("SELECT DISTINCT notes FROM total") == [[TOTAL]]


@pytest.mark.parametrize("role", ["leader", "follower"])
def test_a_bad_state_file_is_replaced(make_cluster, tmp_path, role):
    stranger = make_cluster(size=1)
    stranger.stop()
    cluster = make_cluster(flags=[*PATIENT, "--log-retain-bytes", "1"])
    cluster.stop()
    for node in cluster:
        shutil.copy(beside(node, "-state"), tmp_path / node.name)
    cluster.start()
    fill(cluster)
    password = "a long password"
    assert cluster.leader().request("PUT", "/v1/users/ada", {"role": "admin", "password": password}).status_code == 201
    for node in cluster:
        node.session.auth = ("ada", password)
    assert cluster.leader().request("POST", "/v1/tokens", {"user": "ada", "note": "mine"}).status_code == 201
    tokens = cluster.leader().request("GET", "/v1/tokens").json()
    spoilers = {
        "wrong": lambda _, state: flip_in_file(state, state.read_bytes().index(b"mine")),
        "lost": lambda _, state: state.unlink(),
        "unreadable": lambda _, state: flip_in_file(state, 0),
        "foreign": lambda _, state: shutil.copy(beside(stranger["n1"], "-state"), state),
        "old": lambda node, state: shutil.copy(tmp_path / node.name, state),
    }
    for kind, spoil in spoilers.items():
        cluster.wait_settled()
        damaged = choose(cluster, role)
        repairs = {node: repairs_of(node) for node in cluster.others(damaged)}
        damaged.terminate()
        spoil(damaged, beside(damaged, "-state"))
        cluster.start_node(damaged)
        cluster.wait_ready()
        assert wait_until(lambda node=damaged: node.request("GET", "/v1/tokens").json() == tokens, PATIENCE_S), kind
        cluster.wait_ready().check_equal()
        assert {node: repairs_of(node) for node in repairs} == repairs, kind
