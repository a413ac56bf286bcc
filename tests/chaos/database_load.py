"""Clients of further databases, and an admin who creates, forks and deletes them meanwhile.

A life is one database from its creation to its deletion; a name has many. Each life has a number, and one list in the
table `item`. Its first row marks it, and follows the rows that it has inherited as a fork. So the last row says which
life a request has reached, and an append that reaches another one is refused.
"""

import dataclasses
import itertools
import json
import random
import time
import zlib
from collections.abc import Iterator
from typing import Any

from . import history
from .client import UNKNOWN, Answer, Broken, Connection, NotSent
from .cluster import Cluster
from .history import FAIL, OK, HistoryWriter, Operation
from .hosts import Host
from .load import Client, Load
from .workloads import Request, Shared, write

TABLE = "CREATE TABLE IF NOT EXISTS item (life INTEGER, value INTEGER, filling BLOB)"
ROWS = "SELECT life, value FROM item ORDER BY rowid"
APPEND = "INSERT INTO item SELECT ?, ?, randomblob(500) WHERE (SELECT life FROM item ORDER BY rowid DESC LIMIT 1) = ?"
READ_SHARE = 0.4
DELETED_SHARE = 0.05  # of the requests go to the database that was deleted last
FORK_SHARE = 0.5
# The oldest databases are seldom deleted, so that some live through several faults.
ELDERS, ELDER_SHARE = 2, 0.03
ADMIN_PAUSE_S = 0.7
ADMIN_TIMEOUT_S = 15
PATIENCE_S = 240
RETRY_S = 0.2


def content(rows: list[list[Any]]) -> dict[str, Any]:
    """Which life these rows are of, its list, and a checksum of all other rows."""
    life = rows[-1][0] if rows else None
    others = [row for row in rows if row[0] != life or row[1] is None]
    elements = [value for owner, value in rows if owner == life and value is not None]
    return {"life": life, "elements": elements, "others": zlib.crc32(json.dumps(others).encode())}


@dataclasses.dataclass(slots=True)
class Life:
    number: int
    name: str
    index: int = 0  # the highest that a client has seen in it
    # False once a request of the admin may still be on its way, and could hit the name's next life.
    is_name_reusable: bool = True

    @property
    def arguments(self) -> dict[str, Any]:
        return {"key": self.number, "name": self.name}

    def path(self, route: str) -> str:
        return f"/db/{self.name}/v1/{route}"


class Lives(Shared):
    """The workload. Only the admin changes `living` and `deleted`, and replaces the list to do so."""

    def __init__(self) -> None:
        super().__init__()
        self.living: list[Life] = []
        self.deleted: Life | None = None

    def learn(self, operation: Operation) -> None:
        for life in self.living:
            if life.number == operation.key == operation.result.get("life"):
                life.index = max(life.index, operation.index or 0)

    def next_request(self, rng: random.Random) -> Request:
        life = self.deleted if self.deleted and rng.random() < DELETED_SHARE else rng.choice(self.living)
        if rng.random() < READ_SHARE:
            fields = rng.choice(({"consistency": "linearizable"}, {"consistency": "local", "min_index": life.index}))
            body = {"sql": ROWS, "timeout_ms": rng.choice(self.timeouts_ms), **fields}
            return Request(history.LIST_READ, {**life.arguments, **fields}, life.path("query"), body,
                           lambda answer: content(answer["rows"]))
        value = self.next_number()
        request = write(rng, self, history.LIST_APPEND, {**life.arguments, "value": value},
                        [(ROWS,), (APPEND, life.number, value, life.number)],
                        lambda receipt: content(receipt["results"][0]["rows"]))
        request.body["statements"][1]["expect_rows"] = 1
        request.path = life.path("transactions")
        return request


class Admin(Client):
    """Keeps `count` databases, and replaces one after the other. Repeats each request until it is decided."""

    def __init__(self, load: Load, lives: Lives, count: int, rng: random.Random) -> None:
        super().__init__(-1, load, (), lives, rng)
        self._lives = lives
        self._count = count
        self._numbers: Iterator[int] = itertools.count(1)

    def fill(self) -> None:
        while len(self._lives.living) < self._count:
            self._create_one()

    def run(self) -> None:
        try:
            while not self._load.is_stopping:
                living = self._lives.living
                candidates = living if self._rng.random() < ELDER_SHARE else living[ELDERS:] or living
                self._delete_one(self._rng.choice(candidates))
                self._load.pause(self._rng.expovariate(2 / ADMIN_PAUSE_S))
                self._create_one()
                self._load.pause(self._rng.expovariate(2 / ADMIN_PAUSE_S))
        except Exception as error:  # handed to the one who stops the load
            self.error = error

    def _create_one(self) -> None:
        number, former = next(self._numbers), self._lives.deleted
        life = Life(number, former.name if former and former.is_name_reusable else f"db{number}")
        living = self._lives.living
        source = self._rng.choice(living) if living and self._rng.random() < FORK_SHARE else None
        op = self._begin(history.DATABASE_CREATE, {**life.arguments, "source": source and source.number})
        answer, in_doubt = self.insist("PUT", f"/v1/databases/{life.name}", {"from": source.name} if source else {},
                                       (201, 409))
        op.complete_ns = time.monotonic_ns()
        rows = self.query(life, ROWS if source else "SELECT name FROM sqlite_schema").body["rows"]
        mark = {"statements": [{"sql": TABLE}, {"sql": f"INSERT INTO item VALUES ({number}, NULL, NULL)"}]}
        marked, is_mark_in_doubt = self.insist("POST", life.path("transactions"), mark, key=f"mark {number}")
        life.index = marked.body["index"]
        life.is_name_reusable = not in_doubt and not is_mark_in_doubt
        op.result = {"status": answer.status, "in_doubt": in_doubt, "rows": rows}
        self._load.writer.add(op)
        self._lives.living = [*living, life]

    def _delete_one(self, life: Life) -> None:
        """Reads it first, so that a lost write cannot vanish with it."""
        self.record_read(history.LIST_READ, life, consistency="linearizable")
        op = self._begin(history.DATABASE_DELETE, life.arguments)
        answer, in_doubt = self.insist("DELETE", f"/v1/databases/{life.name}", None, (204, 404))
        op.complete_ns = time.monotonic_ns()
        probe, _ = self.insist("POST", life.path("query"), {"sql": "SELECT 1"}, (200, 404))
        op.result = {"status": answer.status, "in_doubt": in_doubt, "is_found": probe.is_ok}
        self._load.writer.add(op)
        life.is_name_reusable &= not in_doubt
        self._lives.deleted = life
        self._lives.living = [other for other in self._lives.living if other is not life]

    def _begin(self, kind: str, arguments: dict[str, Any], process: str = "") -> Operation:
        return Operation(kind, self.number, process, arguments, time.monotonic_ns(), 0, OK)

    def query(self, life: Life, sql: str, host: Host | None = None, **fields: Any) -> Answer:
        return self.insist("POST", life.path("query"), {"sql": sql, **fields}, host=host)[0]

    def record_read(self, kind: str, life: Life, process: str = "", host: Host | None = None, **fields: Any) -> int:
        """Returns the index of the reading."""
        op = self._begin(kind, {**life.arguments, **fields}, process)
        body = self.query(life, ROWS, host, **fields).body
        op.complete_ns, op.index, op.result = time.monotonic_ns(), body["index"], content(body["rows"])
        self._load.writer.add(op)
        return body["index"]

    def insist(self, method: str, path: str, body: Any, statuses: tuple[int, ...] = (200,), key: str = "",
               host: Host | None = None) -> tuple[Answer, bool]:
        """Returns the answer with one of these statuses, and whether an earlier attempt may have an effect. Raises
        on any other refusal that is final."""
        in_doubt = False
        deadline = time.monotonic() + PATIENCE_S
        while time.monotonic() < deadline:
            asked = host or self._choose_host()
            op = self._begin(history.DATABASE_RETRY, {"request": f"{method} {path}"}, asked.name)
            connection = Connection(asked.address, asked.http_port, ADMIN_TIMEOUT_S)
            try:
                answer = connection.request(method, path, body, {"Idempotency-Key": key} if key else None)
                if answer.status in statuses:
                    return answer, in_doubt
                if answer.status < 500 and answer.status != 429:
                    raise RuntimeError(f"{method} {path} {body} on {asked.name}: {answer.status} {answer.body}")
                op.code, op.result = answer.code, {"detail": (answer.body or {}).get("detail")}
                in_doubt |= answer.outcome == UNKNOWN
            except NotSent:
                op.code = "not_sent"
            except Broken as error:
                op.code, in_doubt = f"broken: {error}", True
            finally:
                connection.close()
            op.complete_ns, op.outcome = time.monotonic_ns(), FAIL
            self._load.writer.add(op)
            time.sleep(RETRY_S)
        raise RuntimeError(f"{method} {path} was not decided in {PATIENCE_S} s: {op.describe()}")


class DatabaseLoad(Load):
    """Runs beside the Load of `main`, with a history of its own. `count` must be at least 2."""

    def __init__(self, cluster: Cluster, writer: HistoryWriter, seed: int, clients: int, rate: float,
                 count: int) -> None:
        super().__init__(cluster, writer, seed, 0, rate)
        self._lives = lives = Lives()
        self._admin = Admin(self, lives, count, random.Random(f"{seed} admin"))
        self.clients = [Client(number, self, (lives,), lives, random.Random(f"{seed} tenant {number}"))
                        for number in range(clients)]

    def setup(self) -> None:
        self._admin.fill()

    def start(self) -> None:
        super().start()
        self._admin.start()

    def stop(self) -> None:
        super().stop()
        self._admin.join(PATIENCE_S + ADMIN_TIMEOUT_S)
        if self._admin.is_alive():
            raise RuntimeError("the admin hangs")
        if self._admin.error is not None:
            raise self._admin.error

    def read_final_state(self) -> None:
        for life in self._lives.living:
            index = self._admin.record_read(history.LIST_READ, life, consistency="linearizable")
            for name, host, fields in self.cluster.readers():
                self._admin.record_read(history.FINAL_READ, life, name, host, consistency="local", min_index=index,
                                        **fields)
        begin, databases = time.monotonic_ns(), self.cluster.databases()
        if databases is None:
            raise RuntimeError("no node lists the databases")
        self.writer.add(Operation(history.DATABASE_LIST, -1, "", {}, begin, time.monotonic_ns(), OK,
                                  result={"names": [database["name"] for database in databases]}))
        if unequal := self.cluster.unequal_databases():
            raise RuntimeError(f"verify: {unequal}")
