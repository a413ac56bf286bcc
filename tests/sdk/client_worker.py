"""Calls the Python client as each line of its input says, and prints the results as JSON. Calls run side by side."""

import concurrent.futures
import contextlib
import dataclasses
import json
import math
import sys
from typing import Any

import quorate

CALLERS = 16
db = quorate.Client(**json.loads(sys.argv[1]))
subscriptions = []
transactions = []


def count(sql):
    return sum(1 for _ in db.stream(sql))


def copy(select, insert):
    """Writes the values of a row as they were read."""
    [row] = db.query(select)
    db.execute(insert, list(row.values()))


def insert(sql, rows):
    db.execute(sql, params_batch=rows)


def subscribe(options: dict) -> None:
    subscriptions.append(db.subscribe(**options))


def live(sql: str, params: list) -> None:
    subscriptions.append(db.live(sql, params))


def take() -> Any:
    """The next item of the subscription, or None at its end."""
    return next(subscriptions[-1], None)


def unsubscribe() -> None:
    subscriptions[-1].close()


def undo(transaction_id: str, options: dict) -> quorate.Undo:
    return db.undo(transaction_id, **options)


def on(database: str, call: str, *given: Any) -> Any:
    """Calls a method of the client of another database."""
    return getattr(db.for_database(database), call)(*given)


def manage(call: str, given: list, options: dict | None = None) -> Any:
    return getattr(db, call)(*given, **options or {})


def construct(urls: list, options: dict) -> None:
    quorate.Client(urls, **options)


def begin(read_only: bool = False) -> None:
    transactions.append(db.begin(read_only=read_only))


def tx(call: str, *given: Any) -> Any:
    """Calls a method of the latest transaction."""
    return getattr(transactions[-1], call)(*given)


def receipt() -> dict:
    return {"transaction_id": transactions[-1].transaction_id, "log_index": transactions[-1].log_index}


def runs() -> int:
    return len(transactions)


def run(steps: list, attempts: int = 10, read_only: bool = False) -> Any:
    """Returns the rows of the last step. Each is SQL, or has `throw`, `ignoring` or, in the first run, `outside`."""
    def work(transaction: quorate.Transaction) -> Any:
        transactions.append(transaction)
        rows = None
        for step in steps:
            if isinstance(step, str):
                rows = transaction.query(step)
            elif "throw" in step:
                raise RuntimeError(step["throw"])
            elif "ignoring" in step:
                with contextlib.suppress(quorate.Error):
                    transaction.execute(step["ignoring"])
            elif len(transactions) == 1:
                db.execute(step["outside"])
        return rows
    return db.run_transaction(work, attempts=attempts, read_only=read_only)


def transfer(source: int, target: int, note: str) -> None:
    """Writes balances that it has read, so a lost update shows."""
    def work(transaction: quorate.Transaction) -> None:
        for account, amount in ((source, -1), (target, 1)):
            [row] = transaction.query("SELECT balance FROM account WHERE id = ?", [account])
            transaction.execute("UPDATE account SET balance = ? WHERE id = ?", [row["balance"] + amount, account])
        transaction.execute("INSERT INTO transfer VALUES (?, ?, ?)", [source, target, note])
    db.run_transaction(work, attempts=100)


def audit(accounts: int) -> int:
    """The sum of the balances, read one by one."""
    def work(transaction: quorate.Transaction) -> int:
        return sum(transaction.query("SELECT balance FROM account WHERE id = :id", {"id": account})[0]["balance"]
                   for account in range(accounts))
    return db.run_transaction(work, read_only=True, attempts=100)


def echo(sql: str, read_only: bool) -> Any:
    """Reads a row in a transaction, and passes its values as parameters."""
    with db.begin(read_only=read_only) as transaction:
        [row] = transaction.query(sql)
        return transaction.query("SELECT " + ", ".join(f"? AS {name}" for name in row), list(row.values()))


def streamed(sql: str) -> list:
    return list(db.stream(sql))


def columns(sql: str) -> list:
    return db.query(sql).columns


def table(name: str, call: str, given: list, options: dict) -> Any:
    result = getattr(db.table(name), call)(*restore(given), **options)
    return list(result) if call == "list" else result


def restore(value: Any) -> Any:
    """The reverse of `describe`."""
    if isinstance(value, dict):
        return {name: restore(member) for name, member in value.items()}
    if isinstance(value, list):
        return [restore(member) for member in value]
    kind, _, text = value.partition(" ") if isinstance(value, str) else ("", "", "")
    return {"bytes": bytes.fromhex, "integer": int}[kind](text) if kind in ("bytes", "integer") else value


def describe(value: Any) -> Any:
    """What JavaScript's JSON has no form for, as text that tells its type."""
    if dataclasses.is_dataclass(value):
        return describe(vars(value))
    if isinstance(value, dict):
        return {name: describe(member) for name, member in value.items()}
    if isinstance(value, list):
        return [describe(member) for member in value]
    if isinstance(value, bytes):
        return f"bytes {value.hex()}"
    if isinstance(value, int) and abs(value) >= 2**53:
        return f"integer {value}"
    return "infinity" if value == math.inf else value


CALLS = {call.__name__: call for call in (count, copy, insert, subscribe, live, take, unsubscribe, undo, on, manage,
                                          construct, begin, tx, receipt, runs, run, transfer, audit, echo, streamed,
                                          columns, table)}


def serve(line):
    request = json.loads(line)
    call = CALLS.get(request["call"]) or getattr(db, request["call"])
    try:
        answer = {"result": call(*request["arguments"])}
    except Exception as error:
        answer = {"error": {"text": str(error), "kind": type(error).__name__, **vars(error)}}
    sys.stdout.write(json.dumps(describe({"id": request["id"], **answer})) + "\n")
    sys.stdout.flush()


with concurrent.futures.ThreadPoolExecutor(CALLERS) as callers:
    for request_line in sys.stdin:
        callers.submit(serve, request_line)
