"""Calls the Python client as each line of its input says, and prints the results as JSON. Calls run side by side."""

import concurrent.futures
import dataclasses
import json
import math
import sys
from typing import Any

import quorate

CALLERS = 16
db = quorate.Client(**json.loads(sys.argv[1]))
subscriptions = []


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
                                          construct)}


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
