"""An episode whose answers and final content are also compared with plain SQLite."""

import dataclasses
import pathlib
import sqlite3
import threading
import time
from typing import Any

from tests.chaos.client import Answer

from .clients import RETRY_DELAY_S, Client
from .cluster import Cluster, Finding
from .comparison import SETUP, TICK, Comparison, Exchange
from .episode import Episode
from .files import copy_database
from .history import Kill, Request
from .outcomes import outcome_of
from .transactions import transaction

ANSWER_TIMEOUT_S = 120
# These are about the cluster. Every other answer is about the transaction.
PASSING = {
    "overloaded",
    "no_leader",
    "node_unavailable",
    "deadline_exceeded",
    "leadership_lost",
    "shutting_down",
}


def is_definite(answer: Answer | None) -> bool:
    return answer is not None and answer.body is not None and answer.code not in PASSING


def require_same_version(cluster: Cluster) -> None:
    body = {"sql": "SELECT sqlite_version()", "consistency": "local"}
    answer = cluster.ask_any("POST", "/v1/query", body, timeout_s=ANSWER_TIMEOUT_S)
    if answer is None or not answer.is_ok:
        raise RuntimeError(f"the server does not tell its version of SQLite: {answer and answer.body}")
    [[version]] = answer.body["rows"]
    if version != sqlite3.sqlite_version:
        raise RuntimeError(
            f"the server has SQLite {version}, but Python has {sqlite3.sqlite_version}: "
            "build the target sqlite_shared, and set QUORATE_BINARY to the server"
        )


def copy_of_one_node(cluster: Cluster, folder: pathlib.Path) -> pathlib.Path:
    """The nodes must have stopped."""
    copy = folder / "compared.db"
    copy_database(cluster.database_files()["n1"], copy)
    return copy


class ComparedClient(Client):
    """Learns the outcome of every transaction that it sends, and keeps it in `exchanges`."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.draw.is_repeatable = True
        self.exchanges: list[Exchange] = []
        self.must_give_up = threading.Event()

    def run(self) -> None:
        try:
            while not self.must_stop.is_set() and self.finding is None:
                request, draft = transaction(self.draw, self.schema)
                answer = self.exchange({**request.body, "statements": [TICK, *request.statements]})
                if answer.is_ok:
                    self.schema.adopt(draft)
                else:
                    self.schema.learn(draft, answer.body.get("detail", ""))
        except TimeoutError as error:
            self.finding = self.finding or Finding("response", str(error))
        finally:
            for connection in self.connections.values():
                connection.close()

    def exchange(self, body: dict[str, Any]) -> Answer:
        request = Request("/v1/transactions", body, key=f"{self.name}-{len(self.exchanges)}")
        answer, is_one_lost = self.insist(request)
        if is_one_lost and not answer.is_ok:
            # An attempt without a response may still commit, unless another one takes its key.
            other, _ = self.insist(dataclasses.replace(request, body={"statements": [TICK]}))
            if not other.is_ok:
                answer, _ = self.insist(request, self.exchanges[-1].started)
        return answer

    def insist(self, request: Request, started: float | None = None) -> tuple[Answer, bool]:
        """Returns the definite answer, and whether an attempt got no response."""
        started = started or time.monotonic()
        is_one_lost = False
        while not is_definite(answer := self.send_once(request)):
            is_one_lost |= answer is None
            if self.must_give_up.wait(RETRY_DELAY_S) or time.monotonic() > started + ANSWER_TIMEOUT_S:
                raise TimeoutError(f"no definite answer, but {answer and answer.body}, to {request}")
        if answer.code != "idempotency_key_reused":
            self.exchanges.append(Exchange(request, outcome_of(answer.body), started, time.monotonic()))
        return answer, is_one_lost


class ComparedEpisode(Episode):
    client_class = ComparedClient
    disturb_every_s = (1, 4)
    stop_timeout_s = 3 * ANSWER_TIMEOUT_S

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.comparison = Comparison(self.folder)

    def prepare(self) -> None:
        require_same_version(self.cluster)
        self.clients[0].exchange({"statements": SETUP})

    def watch(self, end: float) -> Finding | None:
        finding: Finding | None = super().watch(end)
        for client in self.clients if finding else ():
            client.must_give_up.set()
        return finding

    def compare(self) -> Finding | None:
        exchanges = [each for client in self.clients for each in client.exchanges]
        finding = self.comparison.check_concurrent(exchanges) or self.comparison.check_content(
            copy_of_one_node(self.cluster, self.folder)
        )
        self.totals += self.comparison.counts
        return finding

    def steps(self) -> list[Request | Kill]:
        """In the order of the comparison, once that has been made."""
        steps: list[Request | Kill] = []
        kills = list(self.kills)
        for exchange in self.comparison.done:
            while kills and kills[0][0] < exchange.started:
                steps.append(kills.pop(0)[1])
            steps.append(exchange.request)
        return steps or super().steps()
