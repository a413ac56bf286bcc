"""Clients make keyed transfers through Quorate while the servers of a sharded PostgreSQL are killed. On Citus, each
transfer must be applied once. With postgres_fdw, its outcome may stay unknown, but no part is applied twice."""

import argparse
import collections
import concurrent.futures
import itertools
import os
import pathlib
import random
import shutil
import tempfile
import threading
import time

from tests.harness.waiting import wait_until

from .__main__ import command_of
from .client import APPLIED, NOT_APPLIED, UNKNOWN, Broken, Connection, NotSent
from .shard_servers import ACCOUNTS, PATIENCE_S, ShardedDatabase

REQUEST_TIMEOUT_MS = 8000
RETRY_PAUSE_S = 0.1
# With postgres_fdw, a key can stay unknown for good.
ATTEMPTS = {"citus": 1000, "postgres_fdw": 10}
TRANSFERS_BETWEEN_KILLS = 50


def transfer_body(key: str, rng: random.Random) -> dict[str, object]:
    amount = rng.randint(1, 100)
    statements = []
    for account, change in zip(sorted(rng.sample(range(1, ACCOUNTS + 1), 2)), (amount, -amount), strict=True):
        statements += [
            {"sql": "UPDATE accounts SET balance = balance + ? WHERE id = ?", "params": [change, account]},
            {"sql": "INSERT INTO ledger VALUES (?, ?, ?)", "params": [account, key, change]},
        ]
    return {"statements": statements, "timeout_ms": REQUEST_TIMEOUT_MS}


class Transfers:
    """Each client retries a transfer with its key, through the processes in turn."""

    def __init__(self, addresses: list[tuple[str, int]], attempts: int) -> None:
        self.outcomes: dict[str, str] = {}
        self.responses: list[str] = []
        self.is_over = threading.Event()
        self._addresses, self._attempts = addresses, attempts

    def acknowledged(self) -> int:
        return list(self.outcomes.values()).count(APPLIED)

    def run_client(self, name: str, rng: random.Random) -> None:
        connections = [Connection(*address, PATIENCE_S) for address in self._addresses]
        turns = itertools.cycle(connections)
        for number in itertools.count():
            if self.is_over.is_set():
                break
            key = f"{name}-{number}"
            body = transfer_body(key, rng)
            for _ in range(self._attempts):
                self.outcomes[key] = self._send(next(turns), key, body)
                if self.outcomes[key] == APPLIED:
                    break
                time.sleep(RETRY_PAUSE_S)
        for connection in connections:
            connection.close()

    def _send(self, connection: Connection, key: str, body: dict[str, object]) -> str:
        try:
            answer = connection.post("/v1/transactions", body, {"Idempotency-Key": key})
        except (NotSent, Broken) as error:
            self.responses.append(f"none: {error}")
            return UNKNOWN
        is_expected = answer.status in (200, 503, 504)
        self.responses.append(f"{answer.status} {answer.outcome}" if is_expected else f"wrong: {answer.body}")
        return answer.outcome


def kill_servers(database: ShardedDatabase, transfers: Transfers, kills: int, rng: random.Random) -> None:
    def wait_for_transfers() -> None:
        goal = transfers.acknowledged() + TRANSFERS_BETWEEN_KILLS
        if not wait_until(lambda: transfers.acknowledged() >= goal, PATIENCE_S, 0.05):
            raise RuntimeError(f"the transfers have stopped: {transfers.responses[-3:]}")

    for number, server in zip(range(1, kills + 1), itertools.cycle(database.servers)):
        wait_for_transfers()
        time.sleep(rng.uniform(0, 1))
        server.kill()
        print(f"kill {number}: {server.name}, after {transfers.acknowledged()} transfers", flush=True)
        time.sleep(rng.uniform(0, 1))
        server.start()
    wait_for_transfers()


def check_transfers(database: ShardedDatabase, transfers: Transfers, may_stay_unknown: bool) -> bool:
    rows = database.coordinator.psql("SELECT transfer, id, amount FROM ledger")
    entries = collections.Counter((key, account) for key, account, _ in rows)
    parts = collections.Counter(key for key, _ in entries)
    balances: collections.Counter[str] = collections.Counter()
    for _, account, amount in rows:
        balances[account] += int(amount)
    outcomes = transfers.outcomes
    unknown = list(outcomes.values()).count(UNKNOWN)
    faults = {
        "lost": sum(outcome == APPLIED and parts[key] != 2 for key, outcome in outcomes.items()),
        "doubled": len({key for (key, _), count in entries.items() if count > 1}),
        "applied although refused": sum(outcomes[key] == NOT_APPLIED for key in parts),
        "wrong balances": sum(
            balances[account] != int(balance)
            for account, balance in database.coordinator.psql("SELECT id, balance FROM accounts")
        ),
        "wrong responses": sum(response.startswith(("wrong", "none")) for response in transfers.responses),
    }
    for response, count in collections.Counter(transfers.responses).most_common():
        print(f"{count:8} x {response}")
    print(f"{transfers.acknowledged()} transfers acknowledged, {unknown} unknown, {len(parts)} in the database")
    print(", ".join(f"{count} {name}" for name, count in faults.items()))
    return not any(faults.values()) and (may_stay_unknown or unknown == 0)


def run(options: argparse.Namespace, make_processes: type) -> int:
    """`make_processes` is the class of the processes in front of the database. Returns the exit code."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"quorate-chaos-{os.getpid()}-"))
    folder.chmod(0o755)  # for the user that PostgreSQL runs as
    print(f"seed {options.seed}, folder {folder}", flush=True)
    processes = make_processes(command_of(options.binary), folder, None)
    database = ShardedDatabase(options.shards, folder / "postgres", lambda: processes.network.take_ports("")[0])
    try:
        database.start()
        processes.serve(database.coordinator.uri)
        transfers = Transfers([(host.address, host.http_port) for host in processes.hosts], ATTEMPTS[options.shards])
        with concurrent.futures.ThreadPoolExecutor(options.clients) as pool:
            clients = [
                pool.submit(transfers.run_client, f"c{number}", random.Random(f"{options.seed}/{number}"))
                for number in range(options.clients)
            ]
            try:
                kill_servers(database, transfers, options.kills, random.Random(options.seed))
            finally:
                transfers.is_over.set()
        for client in clients:
            client.result()
        if not wait_until(database.is_settled, PATIENCE_S, 0.2):
            raise RuntimeError("prepared transactions are left on the workers")
        passed = check_transfers(database, transfers, may_stay_unknown=options.shards != "citus")
    finally:
        processes.close()
        database.close()
    if passed:
        shutil.rmtree(folder)
    else:
        print(f"kept: {folder}")
    return 0 if passed else 1
