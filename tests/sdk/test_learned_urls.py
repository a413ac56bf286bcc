"""What the commands and both clients send to which URL. The servers are stand-ins that note each request."""

import contextlib
import http.server
import json
import ssl
import subprocess
import threading
import time

import processes
import pytest
from workers import Failed, Worker

from tests.harness.commands import quorate

IDENTITY = "/v1/cluster/identity"
OURS = {"cluster_id": "ours", "branch": 0}
RESULT = {"columns": ["a"], "types": ["integer"], "rows": [[1]], "index": 1, "truncated": False, "name": "shop"}


class StandIn(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        node = self.server
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        node.seen.append((self.command, self.path, "Authorization" in self.headers))
        if self.command == node.freezes_at:
            node.is_awake.clear()
        node.is_awake.wait(processes.PATIENCE_S)
        status, body = 200, RESULT
        if self.path == IDENTITY:
            status, body = (200, node.identity) if node.identity else (404, {})
        elif node.refusals > 0:
            node.refusals -= 1
            status, body = 503, {"code": "no_leader", "detail": "Not now.", "outcome": "not_applied", "retryable": True}
        elif self.path == "/v1/cluster":
            nodes = [{"id": url, "url": url} for url in (node.url, *node.others)]
            body = {"cluster_id": node.identity["cluster_id"], "leader": node.url, "source": node.url, "nodes": nodes}
        elif self.path == "/db/main/v2":
            status = 400 if node.chooses_database else 200
        elif self.command == "DELETE":
            status = 204
        else:
            time.sleep(node.work_s)
        text = b"" if status == 204 else json.dumps(body).encode()
        with contextlib.suppress(OSError):
            self.wfile.write(b"HTTP/1.0 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(text), text))

    do_POST = do_DELETE = do_GET


@pytest.fixture
def serve():
    def start(*others, identity=OURS, tls=None):
        node = started.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), StandIn))
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(tls / "n1.crt", tls / "n1.key")
            node.socket = context.wrap_socket(node.socket, server_side=True)
        vars(node).update(url=f"{'https' if tls else 'http'}://127.0.0.1:{node.server_port}", identity=identity,
                          others=[each.url for each in others], seen=[], refusals=0, work_s=0, freezes_at=None,
                          chooses_database=False, is_awake=threading.Event())
        node.is_awake.set()
        threading.Thread(target=node.serve_forever, args=(0.01,), daemon=True).start()
        started.callback(node.shutdown)
        started.callback(node.is_awake.set)
        return node

    with contextlib.ExitStack() as started:
        yield start


@pytest.fixture(scope="module")
def certificates(tmp_path_factory):
    """Those of the trusted CA, and of another."""
    folders = [tmp_path_factory.mktemp("certificates") for _ in range(2)]
    for folder in folders:
        quorate("certs", "--out", folder, "n1")
    return folders


class Commands:
    """Has the calls of a Worker that these tests use. Each is a run of its own."""

    def __init__(self, urls, cache, ca=""):
        self.variables = {"QUORATE_URL": ",".join(urls), "QUORATE_TOKEN": "secret", "QUORATE_CA": str(ca),
                          "XDG_CACHE_HOME": str(cache)}

    def call(self, call, *given):
        words = ["sql", *given] if call == "query" else ["db", "release", "shop"]
        done = quorate(*words, env=self.variables, status=None)
        if done.returncode != 0:
            raise Failed({"text": done.stderr, "kind": "exit"})


@pytest.fixture(params=["commands", "python", "typescript"])
def client_of(request, commands, certificates, tmp_path):
    """Returns a client that was given one node, and has learned the others."""
    def start(node):
        ca = certificates[0] / "ca.crt"
        if request.param == "commands":
            client = Commands([node.url], tmp_path, ca)
        else:
            command = ["env", f"NODE_EXTRA_CA_CERTS={ca}", *commands[request.param]]
            client = started.enter_context(
                Worker(command, request.param, [node.url], token="secret", ca=str(ca), learn_members=True))
        client.call("query", "SELECT 1")
        return client

    with contextlib.ExitStack() as started:
        yield start


def logins_at(node):
    return [path for _, path, has_login in node.seen if has_login]


def test_only_a_verified_member_gets_the_login(serve, client_of, certificates):
    trusted, untrusted = certificates
    strangers = [serve(identity=each, tls=trusted) for each in (OURS | {"cluster_id": "x"}, OURS | {"branch": 1}, None)]
    strangers += [serve(), serve(tls=untrusted)]
    member = serve(tls=trusted)
    given = serve(*strangers, member, tls=trusted)
    client = client_of(given)
    given.refusals = 1000
    client.call("query", "SELECT 1")
    assert [logins_at(each) for each in strangers] == [[]] * len(strangers)
    assert member.seen[0] == ("GET", IDENTITY, False)
    assert set(logins_at(member)) - {"/v1/cluster"} == {"/db/main/v1/query"}


def test_a_lone_node_is_soon_asked_for_others_again(serve, client_of):
    given, joined = serve(), serve()
    client = client_of(given)
    given.others = [joined.url]
    time.sleep(1.1)
    client.call("query", "SELECT 1")
    given.refusals = 1000
    client.call("query", "SELECT 1")
    assert "/db/main/v1/query" in logins_at(joined)


def test_an_open_shell_soon_asks_a_lone_node_again(serve, tmp_path):
    given, joined = serve(), serve()
    with subprocess.Popen([processes.BINARY, "sql"], env=Commands([given.url], tmp_path).variables,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1) as shell:
        def query():
            shell.stdin.write("SELECT 1;\n")
            assert any(" 1 " in line for line in shell.stdout)

        query()
        given.others = [joined.url]
        time.sleep(1.1)
        query()
        given.refusals = 1000
        query()
    assert "/db/main/v1/query" in logins_at(joined)


def test_long_work_is_no_silence(serve, client_of):
    other = serve()
    given = serve(other)
    client = client_of(given)
    given.seen, given.work_s = [], 1.5
    client.call("query", "SELECT 1")
    assert [method for method, _, _ in given.seen + other.seen].count("POST") == 1


def test_a_change_without_a_key_goes_to_one_node_that_responds(serve, client_of):
    second, third = serve(), serve()
    given = serve(second, third)
    client = client_of(given)
    given.is_awake.clear()
    # Until then, its last response counts as a sign of life.
    time.sleep(0.3)
    second.freezes_at = third.freezes_at = "DELETE"

    def thaw():
        processes.wait_until(lambda: logins_at(second) + logins_at(third), processes.PATIENCE_S)
        time.sleep(1.5)
        second.is_awake.set()
        third.is_awake.set()

    threading.Thread(target=thaw, daemon=True).start()
    client.call("manage", "delete_database", ["shop"])
    deletions = [[method for method, _, _ in node.seen].count("DELETE") for node in (given, second, third)]
    assert deletions in ([0, 1, 0], [0, 0, 1])


@pytest.mark.parametrize("reason", ["the URL chooses a database", "it leads to another cluster now", "damaged file"])
def test_kept_members_serve_no_data_if(serve, tmp_path, reason):
    member = serve()
    given = serve(member)
    given.chooses_database = reason == "the URL chooses a database"
    client = Commands([given.url], tmp_path)
    client.call("query", "SELECT 1")
    [kept] = (tmp_path / "quorate/members").iterdir()
    assert member.url in kept.read_text() and "secret" not in kept.read_text()
    if reason == "damaged file":
        kept.write_text(kept.read_text()[:-9])
    elif not given.chooses_database:
        given.identity, given.others = OURS | {"cluster_id": "new"}, []
    given.refusals = 1
    client.call("query", "SELECT 1")
    assert set(logins_at(member)) <= ({"/v1/cluster"} if given.chooses_database else set())


def test_the_next_command_does_not_wait_for_a_silent_node_again(serve, tmp_path):
    silent, other = serve(), serve()
    silent.is_awake.clear()
    for _ in range(2):
        Commands([silent.url, other.url], tmp_path).call("query", "SELECT 1")
    assert len(logins_at(silent)) == 1
