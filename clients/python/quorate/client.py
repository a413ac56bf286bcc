"""The client of a Quorate cluster."""

from __future__ import annotations

import base64
import copy
import datetime
import json
import os
import ssl
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, TypeVar

from .calls import Calls, post_of, server_timeout_ms
from .databases import PAGE_DATABASES, Database, checked_name, data_prefix, database_path, to_database, to_point_in_time
from .errors import Error, error_of
from .history import Event, Filters, Undo, as_list, changes_path, to_conditions, to_event, to_undo
from .members import Members
from .nodes import Deadline, Method, Node, split_urls
from .retries import Retries
from .subscription import SILENCE_S, Feed, Subscription
from .tables import Table
from .transactions import ATTEMPTS, Transaction, run_with_retries
from .values import Params, Result, Row, Rows, from_column, to_json, to_result, unique_names

T = TypeVar("T")

# Servers keep idempotency keys for a day unless told otherwise. After that, a repeated write would be a new one.
MAX_TIMEOUT_S = 3600.0
PUT = Method("PUT", 201)
DELETE = Method("DELETE", 204)


class Client:
    """Reads and writes on whichever node can serve it. Thread-safe: one is enough for a program.

    urls               those of all nodes, as a list or with commas between them. Without them, the client reads
                       QUORATE_URL, and then QUORATE_TOKEN, QUORATE_CA and QUORATE_DATABASE for omitted options
    database           the one to read and write, instead of "main". It adds /db/NAME to the URLs
    token              to log in, or else `user` and `password`
    timeout_s          of a call with all its attempts: at most an hour, and less than the server's --key-retention-ms
    attempt_timeout_s  of one attempt, and of the wait for the next rows of a stream
    consistency        what reads must see: "linearizable", "leader", or "local", which every node can serve by itself.
                       With all of them, you see your own writes, and never go back in time
    ca                 a file with the certificates of the authorities to trust, instead of the system's
    learn_members      also uses the nodes that the cluster names. Then only `database` chooses the database, not a URL
    """

    def __init__(self, urls: str | Iterable[str] | None = None, *, token: str | None = None, user: str | None = None,
                 password: str = "", timeout_s: float = 30.0, attempt_timeout_s: float = 10.0,
                 consistency: str = "linearizable", ca: str | None = None, database: str | None = None,
                 learn_members: bool = False) -> None:
        if not 0 < timeout_s <= MAX_TIMEOUT_S:
            raise ValueError(f"timeout_s must be above 0 and at most {MAX_TIMEOUT_S:.0f}")
        if urls is None:
            urls = os.environ.get("QUORATE_URL", "")
            token = _variable("QUORATE_TOKEN") if token is None and user is None else token
            ca = _variable("QUORATE_CA") if ca is None else ca
            database = _variable("QUORATE_DATABASE") if database is None else database
        if learn_members and database is None:
            database = "main"
        headers = {"Content-Type": "application/json"}
        if token is not None:
            headers["Authorization"] = f"Bearer {token.strip()}"
        elif user is not None:
            headers["Authorization"] = f"Basic {base64.b64encode(f'{user}:{password}'.encode()).decode()}"
        members = Members(split_urls(urls), ssl.create_default_context(cafile=ca), headers if learn_members else None)
        self._calls = Calls(Retries(members, attempt_timeout_s), headers, timeout_s=timeout_s,
                            attempt_timeout_s=attempt_timeout_s, consistency=consistency,
                            prefix="" if database is None else data_prefix(database))

    def query(self, sql: str, params: Params = None) -> Rows:
        """The rows of a SELECT, at most 100,000. `stream` has no limit."""
        return _rows_in(self._calls.send(post_of("/v1/query", self._reading(sql, params))).body)

    def stream(self, sql: str, params: Params = None) -> Iterator[Row]:
        """The rows of a SELECT of any size, as they arrive. Raises an Error if the result is cut off."""
        request = self._reading(sql, params)

        def begin(node: Node, deadline: Deadline) -> tuple[Any, Iterator[Any]]:
            lines = self._lines(node, request, deadline)
            return next(lines), lines

        head, lines = self._calls.retries.run(begin, self._calls.deadline())
        self._calls.remember(head["index"])
        columns = unique_names(head["columns"])
        for count, line in enumerate(lines):
            if isinstance(line, list):
                yield dict(zip(columns, line))
            elif "error" in line:
                raise error_of(line["error"]["status"], line["error"])
            elif line["rows"] == count:
                return

    def execute(self, sql: str, params: Params = None, *, key: str | None = None, **options: Any) -> Result:
        """Runs one statement as a transaction, with the options of a statement: see `transaction`."""
        own = {} if params is None else {"params": params}
        return self.transaction([{"sql": sql, **own, **options}], key=key)[0]

    def transaction(self, statements: Iterable[Mapping[str, Any]], *, key: str | None = None,
                    **options: Any) -> list[Result]:
        """Applies all statements, or none. Returns a result for each.

        A statement has `sql` and, as needed, `params` or `params_batch`, `expect_rows` and `allow_no_rows`. The options
        are `mode` and `foreign_keys`. The server's /openapi.yaml explains all of them.

        However often it has to be sent, a transaction takes effect once. With a `key` of your own, this also holds for
        further calls with the same key, for as long as the server keeps it.
        """
        call = post_of("/v1/transactions", {**options, "statements": list(statements)})
        receipt = self._calls.write_once(call, key).body
        return [to_result(each, receipt["index"], receipt["transaction_id"]) for each in receipt["results"]]

    def begin(self, *, read_only: bool = False, foreign_keys: str | None = None) -> Transaction:
        """An interactive transaction, for `with`. From its first statement to its end, other writes wait.

        One that is `read_only` reads a snapshot instead, and nobody waits.
        """
        return Transaction(self._calls, read_only=read_only, foreign_keys=foreign_keys)

    def run_transaction(self, work: Callable[[Transaction], T], *, read_only: bool = False,
                        foreign_keys: str | None = None, attempts: int = ATTEMPTS) -> T:
        """Calls `work` as the body of `with self.begin()`, and returns its result.

        After a SerializationConflict, and no other error, it calls `work` again in a new transaction, up to `attempts`
        times in all. So `work` must have no other effects that cannot be repeated.
        """
        return run_with_retries(lambda: self.begin(read_only=read_only, foreign_keys=foreign_keys), work, attempts)

    def table(self, name: str) -> Table:
        """The rows of a table, without SQL. It sends no request."""
        return Table(self._calls, name)

    def subscribe(self, tables: str | Iterable[str] | None = None, *, filters: Filters | None = None,
                  after: str | int | None = None, rows: bool = False,
                  silence_s: float = SILENCE_S) -> Subscription[Event]:
        """The changes of tables that have a history: every transaction once, whole and in order, whichever nodes fail.

        tables     unless given, all that have a history and that you may read
        filters    for one table, conditions by column as in the rows API: {"status": "eq.open", "total": ["gte.10"]}
        after      the `position` of an event, or the `log_index` of a read or a write. It wins over `rows`
        rows       begins with the current rows. Without either, it begins when you ask for the first event
        silence_s  a node that sends nothing for so long, not even a progress mark, is left for the next one
        """
        names = None if tables is None else as_list(tables)
        conditions = to_conditions(filters or {})

        def take(event: Any) -> Event:
            nonlocal after
            after = event.get("position", after)
            self._calls.remember(event.get("index", 0))
            return to_event(event)

        def request(_: Deadline) -> tuple[str, None]:
            return self._calls.prefix + changes_path(names, conditions, after, rows), None

        return self._follow(Feed(request, take), silence_s)

    def live(self, sql: str, params: Params = None, *, silence_s: float = SILENCE_S) -> Subscription[Rows]:
        """The rows of a SELECT, and again whenever they have changed. Results in between may be left out."""
        last = None

        def take(event: Any) -> Rows | None:
            nonlocal last
            if event["type"] != "result":
                return None
            self._calls.remember(event["index"])
            # Each new connection begins with the result, changed or not.
            text = json.dumps([event["columns"], event["rows"]])
            if text == last:
                return None
            last = text
            return _rows_in({**event, "rows": [map(from_column, row) for row in event["rows"]]})

        def request(deadline: Deadline) -> tuple[str, bytes]:
            return self._calls.prefix + "/v1/live", _to_body(self._reading(sql, params), deadline)

        return self._follow(Feed(request, take), silence_s)

    def undo(self, transaction_id: str, *, index: int | None = None, dry_run: bool = False,
             skip_conflicts: bool = False, trust_keys: bool = False, key: str | None = None) -> Undo:
        """Puts the rows that a transaction changed back as they were, in a new transaction, which takes effect once.

        Raises UndoConflict if some of them have changed again; with `skip_conflicts`, it restores the others. A
        `dry_run` changes nothing, and tells what would happen. With the transaction's `index`, no search is needed.
        With `trust_keys`, a reference whose row is uncertain means the row that has the key.
        """
        body = {"transaction_id": transaction_id, "dry_run": dry_run, "skip_conflicts": skip_conflicts}
        if trust_keys:
            body["trust_keys"] = True
        call = post_of("/v1/undo", body if index is None else {**body, "index": index}, json.loads)
        return to_undo((self._calls.send(call) if dry_run else self._calls.write_once(call, key)).body)

    def for_database(self, name: str) -> Client:
        """A client of another database, which shares the connections and options of this one. It sends no request."""
        other = copy.copy(self)
        other._calls = copy.copy(self._calls)
        other._calls.prefix = data_prefix(name)
        return other

    def list_databases(self) -> list[Database]:
        """All databases that you may see, by name."""
        path = f"/v1/databases?limit={PAGE_DATABASES}"
        pages = [self._manage(path)]
        while pages[-1]["next"] is not None:
            pages.append(self._manage(f"{path}&after={pages[-1]['next']}"))
        return [to_database(each) for page in pages for each in page["databases"]]

    def get_database(self, name: str) -> Database:
        """Raises an Error with the reason "unknown_database" if there is none that you may see."""
        return to_database(self._manage(database_path(name)))

    def create_database(self, name: str, *, max_bytes: int | None = None) -> Database:
        """Creates an empty database. Raises an Error with the reason "database_exists" if the name is taken.

        If the outcome of that error is "unknown", an earlier attempt of this call may have created it.
        """
        return to_database(self._manage(database_path(name), PUT, {"max_bytes": max_bytes}))

    def fork_database(self, name: str, source: str, *, at: str | int | datetime.datetime | None = None,
                      max_bytes: int | None = None, copy_timeout_s: float = MAX_TIMEOUT_S) -> Database:
        """Creates a database as a copy of `source`, and otherwise works like `create_database`.

        at              a time or a `log_index`, to copy from the server's continuous backup
        copy_timeout_s  takes the place of `attempt_timeout_s`
        """
        body = {"from": checked_name(source), "at": to_point_in_time(at), "max_bytes": max_bytes}
        return to_database(self._manage(database_path(name), PUT, body, copy_timeout_s))

    def delete_database(self, name: str) -> None:
        """Deletes it on all nodes. Raises an Error with the reason "unknown_database" if there is none."""
        try:
            self._manage(database_path(name), DELETE)
        except Error as error:
            # Then an earlier attempt has probably deleted it, and it is gone in any case.
            if (error.reason, error.outcome) != ("unknown_database", "unknown"):
                raise

    def close(self) -> None:
        """Closes idle connections, which otherwise happens by itself. Leaving `with` calls it."""
        for node in self._calls.retries.members.nodes:
            node.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _manage(self, path: str, change: Method | None = None, fields: Mapping[str, Any] | None = None,
                attempt_timeout_s: float | None = None) -> Any:
        body = None if fields is None else to_json({name: each for name, each in fields.items() if each is not None})

        def attempt(node: Node, deadline: Deadline) -> Any:
            own = deadline if attempt_timeout_s is None else Deadline(attempt_timeout_s)
            with node.post(path, self._calls.headers, body, own, change=change) as response:
                return response.json(bytes if change == DELETE else json.loads)

        return self._calls.retries.run(attempt, self._calls.deadline())

    def _follow(self, feed: Feed[T], silence_s: float) -> Subscription[T]:
        calls = self._calls
        return Subscription(feed, calls.retries, calls.headers, timeout_s=calls.timeout_s,
                            attempt_timeout_s=calls.attempt_timeout_s, silence_s=silence_s)

    def _reading(self, sql: str, params: Params) -> Mapping[str, Any]:
        return {"sql": sql, "params": params, **self._calls.read_options()}

    def _lines(self, node: Node, request: Mapping[str, Any], deadline: Deadline) -> Iterator[Any]:
        headers = {**self._calls.headers, "Accept": "application/x-ndjson"}
        with node.post(self._calls.prefix + "/v1/query", headers, _to_body(request, deadline), deadline) as response:
            yield from response.lines(self._calls.attempt_timeout_s)


def _variable(name: str) -> str | None:
    return os.environ.get(name, "").removeprefix("\ufeff").rstrip("\r\n") or None


def _to_body(request: Mapping[str, Any], deadline: Deadline) -> bytes:
    return to_json({**request, "timeout_ms": server_timeout_ms(deadline)})


def _rows_in(answer: Mapping[str, Any]) -> Rows:
    return Rows(answer["columns"], answer["rows"], answer["index"])
