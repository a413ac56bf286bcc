"""Receivers with limits, broken responses and a private CA."""

import json
import pathlib
import ssl
import subprocess
from collections.abc import Iterator

import pytest
from conftest import BINARY, Server, assert_problem
from test_webhooks import FLAGS, Hooks
from webhook_receiver import Handler, Message, Receiver

from tests.harness.commands import quorate


@pytest.fixture(scope="module")
def certificates(tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    folder = tmp_path_factory.mktemp("receivers")
    for name in ("ours", "foreign"):
        quorate("certs", "--out", folder / name, "n1")
    return folder


@pytest.fixture(scope="module")
def hooks(tmp_path_factory: pytest.TempPathFactory, certificates: pathlib.Path) -> Iterator[Hooks]:
    server = Server(tmp_path_factory.mktemp("parts"), *FLAGS, "--webhook-ca", certificates / "ours/ca.crt").start()
    yield Hooks(server)
    assert server.stop() == 0


def fill(hooks: Hooks, table: str, rows: int) -> None:
    hooks.server.must_write(
        f"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {rows}) "
        f"INSERT INTO {table} SELECT i, 'some text' FROM n"
    )


def wait_for_row(receiver: Receiver, key: int) -> list[Message]:
    receiver.wait(lambda: any(key in message.keys for message in receiver.accepted[-1:]))
    return receiver.accepted


def test_no_body_is_larger_than_64_kib(hooks: Hooks) -> None:
    table = hooks.table()
    with Receiver() as receiver:
        assert hooks.put("usual", receiver.url, tables=[table])["part_bytes"] == 65536
        fill(hooks, table, 12000)
        parts = wait_for_row(receiver, 12000)
    assert [key for part in parts for key in part.keys] == list(range(1, 12001))
    assert all(65000 < len(part.body) <= 65536 for part in parts[:-1])


def test_smaller_parts_unblock_a_webhook_and_have_other_ids(hooks: Hooks) -> None:
    table = hooks.table()
    with Receiver() as receiver:
        receiver.respond = lambda message: 413 if len(message.body) > 2000 else 200
        hooks.put("limited", receiver.url, tables=[table])
        fill(hooks, table, 1000)
        assert "part_bytes" in hooks.wait("limited", state="retrying")["last_error"]
        hooks.put("limited", receiver.url, tables=[table], part_bytes=2000)
        parts = wait_for_row(receiver, 1000)
        assert hooks.put("limited", receiver.url, tables=[table])["part_bytes"] == 2000
    assert [key for part in parts for key in part.keys] == list(range(1, 1001))
    assert receiver.messages[0].id not in {part.id for part in parts}


@pytest.mark.parametrize("size", [1023, 2**24 + 1, "64KiB"])
def test_other_sizes_are_refused(hooks: Hooks, size: object) -> None:
    response = hooks.server.put("/v1/webhooks/odd", {"url": "http://127.0.0.1:1", "part_bytes": size})
    assert "part_bytes" in assert_problem(response, 400, "malformed_request")["detail"]


@pytest.mark.parametrize(
    "rest",
    [b"Content-Length: 100\r\n\r\nshort", b"Transfer-Encoding: chunked\r\n\r\n5\r\nsh"],
    ids=["length", "chunks"],
)
def test_the_status_counts_although_the_body_is_cut_short(hooks: Hooks, rest: bytes) -> None:
    class Abrupt(Handler):
        def do_POST(self) -> None:
            message = Message(self.path, {}, self.rfile.read(int(self.headers["Content-Length"])))
            with self.server.changed:
                self.wfile.write(b"HTTP/1.1 %d X\r\n" % (200 if self.server.messages else 500) + rest)
                self.server.messages.append(message)
                self.server.changed.notify_all()
            self.close_connection = True

    table = hooks.table()
    with Receiver() as receiver:
        receiver.RequestHandlerClass = Abrupt
        hooks.put("abrupt", receiver.url, tables=[table])
        for key in (1, 2):
            hooks.insert(table, key)
        receiver.wait(lambda: len(receiver.messages) >= 3)
    assert [message.keys for message in receiver.messages] == [[1], [1], [2]]


@pytest.mark.parametrize("issuer", ["ours", "foreign"])
def test_a_private_ca_certifies_only_its_receivers(hooks: Hooks, certificates: pathlib.Path, issuer: str) -> None:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificates / issuer / "n1.crt", certificates / issuer / "n1.key")
    table = hooks.table()
    with Receiver() as receiver:
        accept = receiver.get_request

        def accept_tls() -> tuple[ssl.SSLSocket, object]:
            connection, address = accept()
            return tls.wrap_socket(connection, server_side=True), address

        receiver.get_request = accept_tls
        hooks.put(issuer, receiver.url.replace("http:", "https:"), tables=[table])
        hooks.insert(table, 1)
        if issuer == "ours":
            assert json.loads(receiver.wait_accepted(1)[0].body)["type"] == "transaction"
        else:
            assert "certificate" in hooks.wait(issuer, state="retrying")["last_error"]
            assert not receiver.messages


@pytest.mark.parametrize("command", [["config", "check"], ["serve"]])
def test_a_ca_file_without_a_certificate_is_refused(tmp_path: pathlib.Path, command: list[str]) -> None:
    (tmp_path / "ca.crt").write_text("nothing")
    arguments = [BINARY, *command, "--listen", "127.0.0.1:0", "--webhook-ca", "ca.crt"]
    ended = subprocess.run(arguments, cwd=tmp_path, capture_output=True, text=True, timeout=60, check=False)
    assert ended.returncode != 0 and "has no certificate" in ended.stderr
