"""The real binary as a fixture."""

import itertools
import os
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
# A feature's tests import those of others by their names alone.
sys.path[1:1] = sorted({str(file.parent) for file in pathlib.Path(__file__).resolve().parent.glob("*/test_*.py")})

import contract  # noqa: E402  (the harness is found only now)
import pytest  # noqa: E402
import requests  # noqa: E402
from row_client import Rows  # noqa: E402

from tests.harness import commands  # noqa: E402
from tests.harness.paths import BINARY, ROOT  # noqa: E402, F401  (passed on)
from tests.harness.preloading import cheap_passwords  # noqa: E402
from tests.harness.server import ServerProcess  # noqa: E402
from tests.harness.waiting import eventually  # noqa: E402

# A PostgreSQL server, as a URI; `./dev test api` starts one.
POSTGRES = os.environ.get("QUORATE_TEST_POSTGRES")


class Server(ServerProcess):
    """One quorate process on three nodes in `folder`. Survives its process: start() again after stop() or kill()."""

    ENGINE = "sqlite"
    NODES = ["n1", "n2", "n3"]

    def __init__(self, folder, *flags, environment=None):
        self.folder = pathlib.Path(folder)
        variables = commands.environment(**cheap_passwords() | (environment or {}))
        super().__init__(self.folder / "server.log", self.folder, variables)
        self.flags = flags
        self.url = None
        self.session = requests.Session()
        self.session.hooks["response"].append(contract.check_requests_response)

    # --- the process ---

    def start(self, wait_ready=True):
        arguments = [BINARY, "serve", *self.flags]
        if "--listen" not in self.flags:
            arguments += ["--listen", "127.0.0.1:0"]
        if "--db" not in self.flags:
            arguments += ["--data-dir", self.folder]
        self.listen(arguments)
        self.host, port = self.url.split("//")[1].split(":")
        self.port = int(port)
        if wait_ready:
            self.wait_ready()
        return self

    def is_ready(self):
        """With this server's session, so that the response is checked."""
        return self.get("/readyz").status_code == 200

    terminate = ServerProcess.begin_to_terminate
    wait = ServerProcess.wait_ended

    def restart(self):
        assert self.stop() == 0
        return self.start()

    def database(self, node):
        return self.folder / node / "data.db"

    # --- requests ---

    def post(self, path, body, **kwargs):
        return self.session.post(self.url + path, json=body, timeout=60, **kwargs)

    def post_raw(self, path, data, content_type="application/json", **headers):
        return self.session.post(self.url + path, data=data, headers={"Content-Type": content_type, **headers},
                                 timeout=60)

    def get(self, path, **kwargs):
        return self.session.get(self.url + path, timeout=60, **kwargs)

    def put(self, path, body, **kwargs):
        return self.session.put(self.url + path, json=body, timeout=60, **kwargs)

    def write(self, *statements, **fields):
        """One transaction; each statement is an SQL text, a pair (sql, params) or the whole object. Returns the
        response."""
        return self.post("/v1/transactions", {"statements": [as_statement(s) for s in statements], **fields})

    def must_write(self, *statements, **fields):
        response = self.write(*statements, **fields)
        assert response.status_code == 200, response.text
        return response.json()

    def query(self, sql, params=None, **fields):
        body = {"sql": sql, **fields}
        if params is not None:
            body["params"] = params
        return self.post("/v1/query", body)

    def rows(self, sql, params=None, **fields):
        response = self.query(sql, params, **fields)
        assert response.status_code == 200, response.text[:1000]
        return response.json()["rows"]

    def are_same(self, first, again):
        """Whether two answers to requests with one key are the same."""
        return first == again

    def position(self):
        """(term, index). A transaction that is refused while it is prepared leaves it alone; an election does not."""
        return self.get("/v1/cluster").json()["term"], self.query("SELECT 1").json()["index"]

    def verify(self):
        response = self.post("/v1/cluster/verify", {"timeout_ms": 60000})
        assert response.status_code == 200, response.text
        return response.json()

    def wait_caught_up(self, timeout_s=30):
        """Until every node has applied all that is committed."""
        def caught_up():
            cluster = self.get("/v1/cluster").json()
            return all(n["state"] == "running" and n["applied_index"] == cluster["commit_index"]
                       for n in cluster["nodes"]) and cluster
        return eventually(caught_up, lambda: f"{self.get('/v1/cluster').text}\n{self.log()}", timeout_s)


class PostgresServer(Server):
    """A process that serves a new PostgreSQL database. Tests define their tables in the words of both databases, but for
    columns that count up."""

    ENGINE = "postgres"
    NODES = ["postgres"]
    _numbers = itertools.count(1)

    def __init__(self, folder, *flags, uri=None, **kwargs):
        """`uri` names the database, if it is not to be a new one."""
        if uri is None:
            name = f"api_{os.getpid()}_{next(self._numbers)}"
            commands.run("psql", "-q", POSTGRES, "-c", f"CREATE DATABASE {name}")
            uri = f"{POSTGRES.rpartition('/')[0]}/{name}"
        self.uri = uri
        super().__init__(folder, "--engine", "postgres", "--db", uri, *flags, **kwargs)

    def write(self, *statements, **fields):
        def translated(statement):
            statement = as_statement(statement)
            counting = "BIGINT GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY"
            return {**statement, "sql": statement["sql"].replace("INTEGER PRIMARY KEY", counting)}
        return super().write(*map(translated, statements), **fields)

    def position(self):
        """PostgreSQL's own work moves the index."""
        return super().position()[0], 0

    def are_same(self, first, again):
        """PostgreSQL only tells how far it is now."""
        return without_index(first) == without_index(again)


def without_index(answer):
    if isinstance(answer, list):
        return [without_index(line) for line in answer]
    return {name: value for name, value in answer.items() if name not in ("index", "term")}


def as_statement(statement):
    if isinstance(statement, dict):
        return statement
    if isinstance(statement, str):
        return {"sql": statement}
    sql, params = statement
    return {"sql": sql, "params": params}


def assert_problem(response, status, code, **members):
    """The response is that problem, complete and well-formed."""
    assert response.status_code == status, response.text[:1000]
    assert response.headers["Content-Type"] == "application/problem+json"
    assert response.headers["Quorate-Index"].isdigit()
    problem = response.json()
    assert problem["code"] == code, problem
    assert problem["type"] == "/problems/" + code
    assert problem["status"] == status
    assert problem["title"] and problem["detail"]
    assert isinstance(problem["retryable"], bool)
    assert problem["outcome"] in ("not_applied", "applied", "unknown")
    assert problem["request_id"] == response.headers["X-Request-Id"]
    assert ("Retry-After" in response.headers) == (status in (429, 503))
    for name, value in members.items():
        assert problem.get(name) == value, problem
    return problem


def assert_position_unchanged(server, before):
    term, index = server.position()
    if term == before[0]:  # else there was an election in between, on a very busy machine
        assert index == before[1]


@pytest.fixture
def make_server(tmp_path):
    """make_server(*flags) starts a server of its own; all are ended afterwards, and must not have crashed."""
    servers = []

    def make(*flags, folder="data", start=True, **kwargs):
        path = tmp_path / folder
        path.mkdir(exist_ok=True)
        server = Server(path, *flags, **kwargs)
        servers.append(server)
        return server.start() if start else server

    yield make
    for server in servers:
        if server.is_running:
            assert server.stop() == 0, server.log()


def pytest_configure(config):
    config.addinivalue_line("markers", "sqlite_only: what it tests only exists with SQLite, in a module for all engines")


def pytest_generate_tests(metafunc):
    """A module with ALL_ENGINES = True runs once for each engine."""
    if "shared_server" in metafunc.fixturenames:
        is_for_all = getattr(metafunc.module, "ALL_ENGINES", False) and POSTGRES is not None
        is_sqlite_only = any(mark.name == "sqlite_only" for mark in metafunc.definition.iter_markers())
        engines = [Server, PostgresServer] if is_for_all and not is_sqlite_only else [Server]
        metafunc.parametrize("shared_server", engines, ids=[engine.ENGINE for engine in engines], indirect=True,
                             scope="module")


@pytest.fixture(scope="module")
def shared_server(request, tmp_path_factory):
    """One server for all tests of a module; use `server`, which also checks that it is still alive."""
    kind = request.param
    server = kind(tmp_path_factory.mktemp("shared")).start()
    yield server
    assert server.stop() == 0, server.log()


@pytest.fixture
def server(shared_server):
    yield shared_server
    assert shared_server.is_running, shared_server.log()


@pytest.fixture
def table(server, request):
    """An empty table of its own for each test; its name."""
    name = "t_" + "".join(c if c.isalnum() else "_" for c in request.node.name)[:60]
    server.must_write({"sql": f"DROP TABLE IF EXISTS {name}"},
                      f"CREATE TABLE {name} (id INTEGER PRIMARY KEY, value TEXT, version INTEGER NOT NULL DEFAULT 1)")
    return name


@pytest.fixture
def rows(server, table):
    return Rows(server, table)


@pytest.fixture
def make_table(server, request):
    """make_table(definition) creates a table of that definition; {} in it stands for its quoted name."""
    made = []

    def make(definition, name=None):
        name = name or f"t{len(made)}_" + "".join(c if c.isalnum() else "_" for c in request.node.name)[:60]
        quoted = '"' + name.replace('"', '""') + '"'
        made.append(quoted)
        server.must_write(f"DROP TABLE IF EXISTS {quoted}", definition.replace("{}", quoted))
        return Rows(server, name)

    yield make
    for quoted in reversed(made):
        server.must_write(f"DROP TABLE IF EXISTS {quoted}")
