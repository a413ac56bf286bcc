"""Today's binary continues the history, the webhooks and the encrypted backup that an earlier release stored."""

import sys

import pytest
import shop
from deployment import HISTORY_FLAGS
from stored import FIXTURES
from test_stored_data import check_restored, run

from tests.harness.paths import ROOT

sys.path.append(str(ROOT / "tests/api"))

from webhook_receiver import Receiver

KEY = ("--backup-key-file", "backup.key")
pytestmark = pytest.mark.parametrize("fixture", [name for name in FIXTURES if "/history_" in name])


def test_the_history_is_read_continued_and_undone(unpack, fixture):
    cluster = unpack(fixture)
    cluster.start()
    cluster.wait_settled()
    for server in cluster.servers():
        for path, before in cluster.manifest["history"].items():
            found = server.call("GET", path)
            [name] = {"events", "versions", "rows"} & before.keys()
            assert before[name] and all(item in found[name] for item in before[name]), (server.name, path)
    server = cluster.first()
    stock = server.rows("SELECT * FROM stock")
    deletion = server.write("DELETE FROM stock")["transaction_id"]
    server.call("POST", "/v1/undo", json={"transaction_id": deletion})
    assert server.rows("SELECT * FROM stock") == stock


def test_the_webhook_delivers_what_it_owes_with_its_secret(unpack, fixture):
    cluster = unpack(fixture)
    [feed] = [page for path, page in cluster.manifest["history"].items() if path.startswith("/v1/changes")]
    owed = [event["index"] for event in feed["events"]
            if any(change["table"] == "stock" for change in event.get("changes", []))]
    with Receiver(cluster.receiver_port) as receiver:
        cluster.start(*HISTORY_FLAGS)
        last = cluster.first().write("DELETE FROM stock")["index"]
        receiver.wait(lambda: any(message.payload["data"]["index"] == last for message in receiver.accepted))
        assert owed and [message.payload["data"]["index"] for message in receiver.accepted][:len(owed)] == owed
        assert all(message.is_signed_by(cluster.manifest["webhook"]["secret"]) for message in receiver.accepted)


@pytest.mark.parametrize("target", ["past", "continued"])
def test_the_encrypted_backup_is_restored(unpack, fixture, target):
    cluster = unpack(fixture)
    index, rows = (cluster.manifest["moments"][0][field] for field in ("index", "rows"))
    if target == "continued":
        cluster.start(*HISTORY_FLAGS)
        # A copy gets a new backup, which reaches back only to its first snapshot.
        cluster.wait_backed_up(1)
        server = cluster.first()
        index = server.write("DELETE FROM stock")["index"]
        rows = {sql: server.rows(sql) for sql in shop.QUERIES}
        cluster.wait_until(lambda: server.call("GET", "/v1/cluster").get("backup", {}).get("index", 0) >= index)
        cluster.stop()
    run(cluster, "backup", "verify", "--from", "backups", *KEY, *cluster.own_backup())
    check_restored(cluster, rows, "--to", str(index), *KEY, *cluster.own_backup())
