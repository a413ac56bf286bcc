"""A webhook that release de06dacc stored, and whose receiver has only the first part of a transaction.

To record the fixture: QUORATE_BINARY=THAT_RELEASE python3 tests/api/history/test_webhook_upgrade.py
"""

import hashlib
import json
import pathlib
import tarfile
import tempfile

from conftest import ROOT, Server
from test_webhook_parts import fill, wait_for_row
from test_webhooks import FLAGS, Hooks
from webhook_receiver import Message, Receiver

FIXTURE = ROOT / "tests/api/history/webhook_between_parts.tar.xz"
ROWS = 25000
KEEP_SECONDS = 100 * 365 * 86400


def fingerprints(messages: list[Message]) -> list[list[str]]:
    return [[message.id, hashlib.sha256(message.body).hexdigest()] for message in messages]


def record() -> None:
    with tempfile.TemporaryDirectory() as name, Receiver() as receiver:
        folder = pathlib.Path(name)
        server = Server(folder, *FLAGS, "--db", "data.db").start()
        hooks = Hooks(server)
        hooks.set_history(all_tables=True, keep_seconds=KEEP_SECONDS)
        table = hooks.table()
        receiver.respond = lambda _: 503 if receiver.messages else 200
        hooks.put("stored", receiver.url, tables=[table])
        fill(hooks, table, ROWS)
        hooks.wait("stored", state="retrying")
        assert server.stop() == 0
        server.log_path.unlink()
        with tarfile.open(FIXTURE, "w:xz") as archive:
            for file in sorted(folder.iterdir()):
                archive.add(file, file.name)
            receiver.respond = lambda _: 200
            server.start()
            (folder / "messages.json").write_text(json.dumps(fingerprints(wait_for_row(receiver, ROWS))))
            archive.add(folder / "messages.json", "messages.json")
        assert server.stop() == 0


def test_its_parts_keep_their_ids_and_bodies(tmp_path: pathlib.Path) -> None:
    with tarfile.open(FIXTURE) as archive:
        archive.extractall(tmp_path)
    expected = json.loads((tmp_path / "messages.json").read_text())
    with Receiver() as receiver:
        # Only this port is allowed, so nothing goes to the stored URL.
        server = Server(tmp_path, "--db", "data.db", "--webhook-hosts", receiver.url.removeprefix("http://")).start()
        try:
            tables = server.get("/v1/webhooks/stored").json()["tables"]
            moved = server.put("/v1/webhooks/stored", {"url": receiver.url, "tables": tables}).json()
            assert "part_bytes" not in moved
            assert fingerprints(wait_for_row(receiver, ROWS)) == expected and len(expected) == 3
        finally:
            assert server.stop() == 0


if __name__ == "__main__":
    record()
