"""Follows the manual's instructions for whole tasks, with this test's paths and indexes in place of the page's."""

import os
import re
import shlex
import shutil
import socket
import subprocess

import manual
import pytest
from backups import EVERY, wait_for_backup
from conftest import BINARY, ROOT

from tools.includes import LAYERS

BACKUPS = "docs/operating/backups.md"
ONE_NODE = "docs/operating/one-node.md"
MISTAKES = "docs/guides/mistakes.md"
DROPPED = "docs/operating/lost-table.md"
TABLE = "CREATE TABLE orders (id INTEGER PRIMARY KEY AUTOINCREMENT, customer INTEGER REFERENCES customer, note TEXT);"
SHOP = f"""
    CREATE TABLE customer (id INTEGER PRIMARY KEY); CREATE TABLE audit (id INTEGER); {TABLE}
    CREATE INDEX noted ON orders (customer) WHERE note IS NOT NULL;
    CREATE TRIGGER ordered AFTER INSERT ON orders BEGIN INSERT INTO audit VALUES (new.id); END;
    INSERT INTO customer VALUES (1);
    INSERT INTO orders VALUES (1, 1, 'tea'), (2, 1, x'00ff'), (3, 1, NULL); DELETE FROM orders WHERE id = 3;"""
CONTENTS = """.dump orders
SELECT count(*) FROM audit;"""


def scripts(page, heading):
    """The commands of each block under a heading."""
    section = re.split(r"\n#+ ", (ROOT / page).read_text().split(f"# {heading}\n")[1])[0]
    return [manual.script_of(block) for block in manual.blocks(section)]


class Reader:
    """Types commands into a shell that knows only this server."""

    def __init__(self, server, folder, database="main"):
        self.server, self.folder, self.database = server, folder, database
        self.values = {"/mnt/backups": "backups", "--database shop": f"--database {database}",
                       "--from shop": f"--from {database}", "/db/shop": f"/db/{database}"}
        (folder / "bin").mkdir()
        (folder / "bin/quorate").symlink_to(BINARY)
        if database != "main":
            self.run(f"quorate db create {database}")

    def with_values(self, script):
        for theirs, ours in {**self.values, "http://127.0.0.1:8080": self.server.url}.items():
            script = script.replace(theirs, str(ours))
        return script

    def run(self, script, stdin=""):
        environment = {"PATH": f"{self.folder}/bin:{os.environ['PATH']}", "QUORATE_URL": self.server.url}
        result = subprocess.run(["bash", "-euo", "pipefail", "-c", self.with_values(script)], input=stdin, text=True,
                                capture_output=True, cwd=self.folder, env=environment, timeout=120)
        assert result.returncode == 0, f"{script}\n{result.stdout}{result.stderr}"
        return result.stdout

    def sql(self, text):
        return self.run("quorate sql --database shop --format csv", stdin=text)

    def follow(self, page, heading):
        return self.run("".join(scripts(page, heading)))


@pytest.mark.parametrize("database", ["main", "shop"])
def test_a_dropped_table_from_a_continuous_backup(database, make_server, tmp_path):
    server = make_server("--backup-to", tmp_path / "backups", *EVERY)
    wait_for_backup(server)
    reader = Reader(server, tmp_path, database)
    reader.sql(SHOP)
    before = reader.sql(CONTENTS)
    reader.sql("DROP TABLE orders; INSERT INTO customer VALUES (2);")
    wait_for_backup(server)

    reader.values |= {"log shop": f"log {database}", "diff shop": f"diff {database}"}
    find, _, write, _ = scripts(MISTAKES, "Lost rows")
    index = int(re.search(r"index (\d+) .*DROP TABLE orders", reader.run(find))[1])
    reader.values["--from 811 --to 812"] = f"--from {index - 1} --to {index}"
    reader.run(write + "quorate sql --database shop < back.sql")
    assert reader.sql(CONTENTS) == before and "CREATE TRIGGER" in before and "'orders',3" in before
    assert reader.sql("SELECT id FROM customer;").split() == ["id", "1", "2"]


@pytest.mark.parametrize(("heading", "database"), [
    ("From a file", "main"), ("From a stopped node", "main"), ("From a stopped node", "shop")])
def test_a_dropped_table_without_a_continuous_backup(heading, database, make_server, tmp_path):
    server = make_server("--db", tmp_path / "node/data.db")
    reader = Reader(server, tmp_path, database)
    reader.sql(SHOP)
    before = reader.sql(CONTENTS)
    reader.run(f"quorate db export {database} shop.db")
    identity = server.get(f"/v1/databases/{database}").json()["id"]
    assert server.stop() == 0
    shutil.copytree(tmp_path / "node", tmp_path / "stopped")
    server.start()
    file = "data.db" if database == "main" else f"data.db-databases/{identity}.db"
    reader.values["/var/lib/quorate/data.db-databases/ID.db"] = f"stopped/{file}"
    reader.sql("DROP TABLE orders;")

    reader.follow(DROPPED, heading)
    reader.follow(DROPPED, "Copy the table back")
    assert reader.sql(CONTENTS) == before


def test_a_dropped_table_from_the_history(make_server, tmp_path):
    reader = Reader(make_server(), tmp_path, "shop")
    reader.run("quorate history on --all --database shop")
    reader.sql(SHOP + "UPDATE orders SET id = 7, note = 'moved' WHERE id = 1;")
    before = reader.sql("SELECT * FROM orders;")
    reader.sql(f"DROP TABLE orders; {TABLE}")

    reader.follow(DROPPED, "From the history")
    assert reader.sql("SELECT * FROM orders;") == before and "moved" in before


def test_one_node_is_restored_and_grows(make_server, tmp_path):
    def serve(script):
        script = script.replace("/mnt/", "").replace(" /disk", " disk")
        return make_server(*shlex.split(script)[2:], folder=".")

    def nodes(server):
        return [node["id"] for node in server.wait_caught_up()["nodes"]]

    start = scripts(ONE_NODE, "Running one node")[0]
    (tmp_path / "data").mkdir()
    subprocess.run(["sqlite3", tmp_path / "data/shop.db", "CREATE TABLE t (x); INSERT INTO t VALUES (1)"], check=True)
    server = serve(start)
    wait_for_backup(server)
    server.must_write("INSERT INTO t VALUES (2)")
    assert nodes(server) == ["n1"] and server.stop() == 0

    shutil.rmtree(tmp_path / "data")
    Reader(server, tmp_path).follow(ONE_NODE, "What one node survives")
    assert serve(start).stop() == 0
    server = serve(scripts(ONE_NODE, "Adding nodes later")[0])
    server.wait_for(lambda: nodes(server) == ["n1", "n2", "n3"])
    server.wait_for(lambda: server.query("SELECT x FROM t", consistency="local", node="n3").ok)
    assert server.rows("SELECT x FROM t", consistency="local", node="n3") == [[1], [2]]


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


def test_a_machine_joins_existing_data(make_server, tmp_path):
    server = make_server("--db", "data/shop.db", "--backup-to", "backups", folder=".")
    wait_for_backup(server)
    reader = Reader(server, tmp_path)
    reader.sql(SHOP)
    reader.run("quorate user set ada --role admin --password", stdin="a long password\n")
    token = reader.run("quorate token create ada --login ada", stdin="a long password\n").strip()
    assert server.stop() == 0

    reader.values |= {"10.0.0.1:8080": free_address(), "10.0.0.1:7101": free_address(), "10.0.0.1": "127.0.0.1"}
    last = scripts(ONE_NODE, "Adding nodes later")[-1]
    certs, serve = reader.with_values(last).replace("\\\n", "").splitlines()
    reader.run(certs)
    reader.server = make_server(*shlex.split(serve)[2:], folder=".", start=False).start(wait_ready=False)
    login = f"export QUORATE_CA=certs/ca.crt QUORATE_TOKEN={token}\n"
    join = reader.run(login + "quorate node wait --count 1; quorate cluster token").split()
    addresses = ["--address", "127.0.0.1", "--listen", url := free_address(), "--peer-listen", free_address()]
    with subprocess.Popen([BINARY, *join[join.index("cluster"):], *addresses], cwd=tmp_path) as second:
        try:
            query = f"quorate node wait --count 2; quorate sql --url https://{url} --format csv 'SELECT id FROM orders'"
            assert reader.run(login + query).split() == ["id", "1", "2"]
        finally:
            second.terminate()


def test_a_file_from_the_backup_is_restored(make_server, tmp_path):
    server = make_server(*EVERY)
    reader = Reader(server, tmp_path)
    reader.values |= {"/mnt/backups": tmp_path / "backups", "export shop": "export main",
                      "2026-05-01T12:00": "2020-01-01T12:00"}
    reader.follow(BACKUPS, "Continuous backup")
    wait_for_backup(server)
    reader.sql(SHOP)
    before = reader.sql(CONTENTS)
    index = server.must_write("DELETE FROM orders")["index"]
    wait_for_backup(server)
    reader.values |= {"2026-05-01T12:30:00Z": index - 1}

    for source, file in (("Point-in-time recovery", "past.db"), ("Back up to a file", "present.db")):
        reader.values["shop.db"] = file
        reader.follow(BACKUPS, source)
        server.must_write("DELETE FROM audit")
        reader.follow(BACKUPS, "Restore a file")
        assert reader.sql(CONTENTS) == before
    wait_for_backup(server)
    reader.follow(BACKUPS, "The restore check")


@pytest.mark.skipif(not os.access("/dev/fuse", os.W_OK), reason="there is no FUSE")
@pytest.mark.parametrize(("heading", "host", "file"), [
    ("Lost rows", "mount mnt --exclusive --database shop", "mnt/shop"),
    ("Lost rows on a volume", "run wiki mnt", "mnt/app.db")])
@pytest.mark.parametrize("mistake", ["DELETE FROM orders", "DROP TABLE orders"])
def test_an_application_gets_its_lost_rows_back(heading, host, file, mistake, make_server, tmp_path):
    server = make_server("--db", "data.db", "--backup-to", tmp_path / "backups", *EVERY)
    wait_for_backup(server)
    reader = Reader(server, tmp_path)
    reader.values = {"/mnt/quorate": "mnt", "/var/lib/wiki": "mnt"}

    def hosted(script):
        script = f"export QUORATE_URL={server.url}\n{script}"
        return reader.run(f"quorate {host} --lease-ms 60000 --cache cache -- bash -ec {shlex.quote(script)}")

    hosted(f"""sqlite3 {file} 'CREATE TABLE orders (id INTEGER PRIMARY KEY); INSERT INTO orders VALUES (1), (2), (3);
                               {mistake}; CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY);
                               INSERT INTO orders VALUES (4)'""")
    find, *repair = "".join(scripts(MISTAKES, heading)).splitlines()
    index = int(re.search(r"index (\d+) .*orders: 3 deleted", reader.run(find))[1])
    reader.values["--from 811 --to 812"] = f"--from {index - 1} --to {index}"
    printed = hosted("\n".join([*repair, f"sqlite3 {file} 'SELECT group_concat(id) FROM orders'"]))
    assert printed.split()[-1] == "1,2,3,4" and len(repair) <= 3


def test_a_mistake_is_reversed_from_the_history(make_server, tmp_path):
    reader = Reader(make_server(), tmp_path)
    switch_on, undo = scripts("docs/guides/undo.md", "Undo")
    reader.run(switch_on)
    reader.sql(SHOP)
    before = reader.sql(CONTENTS)
    reader.values["5be0c7a19d3f4e62a8c1f07b3d9e2a54"] = reader.server.must_write("DELETE FROM orders")["transaction_id"]
    assert "orders: 2 deleted" in reader.run(undo)
    assert reader.sql(CONTENTS) == before


def test_the_vector_searches(make_server, tmp_path):
    text = "".join(block.text for block in manual.blocks((ROOT / "docs/guides/vectors.md").read_text()))
    assert Reader(make_server(), tmp_path).sql(text).split() == ["title", "Dune", "title", "Heat"]


def test_the_messages_in_troubleshooting_exist():
    sources = "".join(file.read_text() for part in LAYERS for file in (ROOT / part).rglob("*.[ch]pp"))
    # The binary adds SQLite's messages. It is not enough, because the compiler may turn a short text into code.
    texts = re.sub(r'"\s*\n\s*"', "", sources).encode() + BINARY.read_bytes()
    messages = re.findall(r"^\| `([^`]+)` \|", (ROOT / "docs/operating/troubleshooting.md").read_text(), re.MULTILINE)
    gone = [message for message in messages if any(part.strip().encode() not in texts for part in message.split("..."))]
    assert len(messages) > 20
    assert not gone, "Nothing prints these any more. Quote the new wording in docs/operating/troubleshooting.md."
