"""Subscribers that move between processes see every transaction once, whole and in order, whoever dies meanwhile."""

import contextlib
import http.client
import itertools
import json
import random
import sqlite3
import threading

import requests
from processes import PATIENCE_S, wait_until

# Found only once `processes` has set the path.
from api.event_stream import EventStream, Refused  # isort: skip

TABLES = ["CREATE TABLE item (name TEXT PRIMARY KEY, writer INT)", "CREATE TABLE twin (name TEXT PRIMARY KEY)"]
# A process that is paused accepts connections, and then says nothing.
SILENCE_S = 1


class Client(threading.Thread):
    """Repeats step() with any node, until it is stopped. Failures of nodes are expected; all others are kept."""

    def __init__(self, cluster, seed):
        super().__init__(daemon=True)
        self.nodes, self.rng, self.seed = list(cluster), random.Random(seed), seed
        self.stopping = threading.Event()
        self.failure = None

    def run(self):
        while not self.stopping.wait(0.005):
            try:
                self.step(self.rng.choice(self.nodes))
            except (OSError, http.client.HTTPException):
                continue
            except BaseException as error:
                self.failure = error
                return

    def stop(self):
        self.stopping.set()
        self.join()
        assert self.failure is None, self.failure


class Writer(Client):
    """Sends several transactions at once, so that they share log entries."""

    def __init__(self, cluster, seed):
        super().__init__(cluster, seed)
        self.numbers = itertools.count()
        self.acknowledged = []

    def step(self, node):
        names = [f"{self.seed}/{next(self.numbers)}" for _ in range(3)]
        inserts = (f"INSERT INTO item VALUES (?, {self.seed})", "INSERT INTO twin VALUES (?)")
        lines = [{"statements": [{"sql": sql, "params": [name]} for sql in inserts]} for name in names]
        body = "".join(json.dumps(line) + "\n" for line in lines)
        headers = {"Content-Type": "application/x-ndjson"}
        response = requests.post(node.url + "/v1/transactions", body, headers=headers, timeout=SILENCE_S)
        if response.status_code == 200:
            self.acknowledged += [
                name for name, outcome in zip(names, response.iter_lines(), strict=False) if b'"results"' in outcome
            ]


class Subscriber(Client):
    """Takes a few events from a node, by stream or by long poll, and then moves on."""

    def __init__(self, cluster, seed, position, **params):
        super().__init__(cluster, seed)
        self.position, self.params = position, params
        self.events = []

    def step(self, node):
        count = self.rng.choice([1, 2, 50, 200])
        try:
            (self.listen if self.rng.random() < 0.7 else self.poll)(node.url + "/v1/changes", count)
        except Refused as refused:
            assert refused.problem["retryable"], refused

    def listen(self, url, count):
        with EventStream(url, self.params, {"Last-Event-ID": self.position}, timeout=SILENCE_S) as stream:
            for event in itertools.islice(stream, count):
                if event["type"] == "error":
                    raise Refused(event["status"], event)
                self.position = stream.last_id
                self.events += [] if event["type"] == "progress" else [event]
                if self.stopping.is_set():
                    return

    def poll(self, url, count):
        params = {**self.params, "after": self.position, "limit": count, "wait_ms": 100}
        response = requests.get(url, params, timeout=SILENCE_S)
        if response.status_code != 200:
            raise Refused(response.status_code, response.json())
        self.events += response.json()["events"]
        self.position = response.json()["next"]

    def has_passed(self, index):
        return self.failure or ("-" not in self.position and int(self.position.partition("_")[0]) >= index)


def ask(node, method, path, **arguments):
    """Repeats the request until the node has a final response."""

    def final():
        response = node.session.request(method, node.url + path, timeout=PATIENCE_S, **arguments)
        return [response] if response.status_code != 503 else None

    return wait_until(final, PATIENCE_S)[0]


def all_events(node, position):
    events, has_more = [], True
    while has_more:
        page = ask(node, "GET", "/v1/changes", params={"after": position}).json()
        events, position, has_more = events + page["events"], page["next"], page["has_more"]
    return events


def names_in(events):
    return [event["changes"][0]["key"]["name"] for event in events if event["type"] == "transaction"]


def cause_failures(cluster, writers, tmp_path):
    """Returns the names that were in the backup which it has restored."""

    def let_them_write():
        goal = sum(len(writer.acknowledged) for writer in writers) + 30
        assert wait_until(lambda: sum(len(writer.acknowledged) for writer in writers) >= goal, PATIENCE_S)

    let_them_write()
    backup = tmp_path / "backup.db"
    backup.write_bytes(ask(cluster.leader(), "GET", "/v1/backup").content)
    away = cluster.others(cluster.leader())[0]
    away.kill()
    let_them_write()
    headers = {"Content-Type": "application/octet-stream"}
    assert ask(cluster.leader(), "POST", "/v1/restore", data=backup.read_bytes(), headers=headers).status_code == 200
    for fault in (None, "kill", "pause", "kill"):
        if fault:
            cluster.wait_ready()
            away = cluster.leader()
            getattr(away, fault)()
        let_them_write()
        away.resume() if fault == "pause" else cluster.start_node(away)
    cluster.wait_ready()
    with contextlib.closing(sqlite3.connect(backup)) as database:
        return [name for (name,) in database.execute("SELECT name FROM item")]


def check_oldest_position(cluster, start, events):
    assert ask(cluster["n1"], "PUT", "/v1/history", json={"keep_bytes": 4096}).status_code == 200
    cluster.wait_settled()
    for node in cluster:
        oldest = ask(node, "GET", "/v1/changes", params={"after": start}).json()["oldest_index"]
        assert all_events(node, oldest) == [event for event in events if event["index"] > oldest] != []
        assert ask(node, "GET", "/v1/changes", params={"after": oldest - 1}).status_code == 410


def test_subscribers_miss_nothing_through_kills_pauses_and_a_restore(make_cluster, tmp_path):
    cluster = make_cluster(flags=["--feed-progress-ms", "100"])
    cluster["n1"].must_write(*TABLES)
    start = str(ask(cluster["n1"], "PUT", "/v1/history", json={"all_tables": True}).json()["index"])
    writers = [Writer(cluster, seed) for seed in range(3)]
    subscribers = [Subscriber(cluster, seed, start) for seed in range(2)]
    selective = Subscriber(cluster, 2, start, tables="item", writer="eq.1")
    with contextlib.ExitStack() as stack:
        for client in [*writers, *subscribers, selective]:
            client.start()
            stack.callback(client.stop)
        restored = cause_failures(cluster, writers, tmp_path)
        for writer in writers:
            writer.stop()
        # A request that its writer has given up on may still be committed, but not after this.
        last = cluster.wait_writable(
            cluster["n1"],
            "CREATE TRIGGER IF NOT EXISTS closed BEFORE INSERT ON item BEGIN SELECT raise(ABORT, 'closed'); END",
        )["index"]
        assert wait_until(lambda: all(each.has_passed(last) for each in [*subscribers, selective]), PATIENCE_S)
    events = subscribers[0].events
    assert subscribers[1].events == events
    assert all(all_events(node, start) == events for node in cluster)
    names = names_in(events)
    assert len(set(names)) == len(names)
    assert names_in(selective.events) == [name for name in names if name.startswith("1/")]
    for writer in writers:
        acknowledged = set(writer.acknowledged)
        assert [name for name in names if name in acknowledged] == writer.acknowledged
    assert all(
        [change["table"] for change in event["changes"]] == ["item", "twin"] for event in events if "changes" in event
    )
    restore = max(number for number, event in enumerate(events) if event["type"] == "restore")
    stored = ask(cluster["n1"], "POST", "/v1/query", json={"sql": "SELECT name FROM item"}).json()["rows"]
    assert sorted(restored + names_in(events[restore:])) == sorted(name for [name] in stored)
    check_oldest_position(cluster, start, events)


def test_streams_on_a_node_that_is_cut_off_end_with_a_retryable_error(make_cluster):
    cluster = make_cluster()
    node = cluster.leader()
    node.must_write(*TABLES)
    assert ask(node, "PUT", "/v1/history", json={"all_tables": True}).status_code == 200
    with EventStream(node.url + "/v1/changes") as feed, EventStream(node.url + "/v1/live?sql=SELECT+1") as query:
        query.take()
        for other in cluster.others(node):
            other.kill()
        # No majority decides it, so no subscriber may see it.
        assert node.write("INSERT INTO twin VALUES ('undecided')", timeout_ms=200).status_code != 200
        for stream in (feed, query):
            error = stream.take()
            assert (error["type"], error["retryable"]) == ("error", True)
