"""Transactions over several requests, from many clients that want the same rows, while the leader is killed again and again.
Half of them use the libSQL protocol. Then checks that what they saw is what one transaction after the other would have
shown, in the order of the log, and that no query or constraint error rests on a write that was lost.

`./dev chaos-interactive --transactions 10000`"""

import argparse
import dataclasses
import itertools
import pathlib
import random
import sys
import tempfile
import threading
import time

import processes
import requests

REGISTERS = 12
CLIENTS = 10
SECONDS_BETWEEN_KILLS = 3
# A commit whose answer was lost is sent again for so long.
PATIENCE_S = 60


@dataclasses.dataclass(slots=True)
class Committed:
    """A transaction that was acknowledged: what it read, and what it wrote afterwards, by register."""

    mark: int  # the last value that it wrote
    begin: float
    end: float
    reads: dict
    writes: dict


class Conflict(Exception):
    """Others have changed what the transaction has seen."""


class Client:
    def __init__(self, cluster, rng):
        self.cluster = cluster
        self.rng = rng
        self.session = requests.Session()

    def post(self, path, body):
        """Asks any node, and another one if it does not answer."""
        deadline = time.monotonic() + PATIENCE_S
        while True:
            node = self.rng.choice(list(self.cluster))
            try:
                response = self.session.post(node.url + path, json=body, timeout=10)
            except requests.exceptions.RequestException:
                response = None
            if response is not None and response.status_code not in (429, 500, 503):
                return response.status_code, response.json()
            assert time.monotonic() < deadline, f"no node answers: {response is not None and response.text}"
            time.sleep(0.05)


class PlainTransaction:
    """By POST /v1/transactions/interactive."""

    def __init__(self, client):
        self.client = client
        self.state = {}

    def run(self, sql, commit=False):
        body = {**self.state, "statements": [{"sql": sql}], "commit": commit}
        status, answer = self.client.post("/v1/transactions/interactive", body)
        if status == 409:
            raise Conflict
        assert status == 200, answer
        if not commit:
            self.state = {"state": answer["state"]}
        return answer["results"][0].get("rows")

    def collides_with(self, value):
        """Returns whether a constraint proves that the value was written, and rolls back."""
        body = {**self.state, "statements": [{"sql": f"INSERT INTO history (value) VALUES ({value})"}]}
        _, answer = self.client.post("/v1/transactions/interactive", body)
        self.client.post("/v1/transactions/interactive", {**self.state, "rollback": True})
        return answer.get("code") == "constraint_failed"


class LibsqlTransaction:
    """With BEGIN and COMMIT, as libSQL clients send it."""

    def __init__(self, client):
        self.client = client
        self.baton = None
        self._send("BEGIN")

    def _send(self, sql):
        requests_ = [{"type": "execute", "stmt": {"sql": sql, "want_rows": True}}]
        while True:
            body = {"requests": requests_, **({"baton": self.baton} if self.baton else {})}
            status, answer = self.client.post("/v2/pipeline", body)
            assert status == 200, answer
            [result] = answer["results"]
            if result["type"] == "ok":
                self.baton = answer["baton"]
                return [[int(value["value"]) for value in row] for row in result["response"]["result"]["rows"]]
            if result["error"]["code"] not in ("SQLITE_BUSY", "SQLITE_BUSY_SNAPSHOT"):
                raise AssertionError(result)
            if "Begin it again" in result["error"]["message"] or "begin it" in result["error"]["message"]:
                raise Conflict
            time.sleep(0.05)  # no leader right now

    def run(self, sql, commit=False):
        rows = self._send(sql)
        if commit:
            self._send("COMMIT")
        return rows


class Load:
    def __init__(self, cluster, transactions, seed):
        self.cluster = cluster
        self.left = transactions
        self.seed = seed
        self.values = itertools.count(1)
        self.lock = threading.Lock()
        self.history = []
        self.shown = set()  # values that clients were told are committed
        self.conflicts = 0
        self.errors = []

    def take(self):
        with self.lock:
            self.left -= 1
            return self.left >= 0 and not self.errors

    def run_client(self, number):
        rng = random.Random(f"{self.seed} {number}")
        client = Client(self.cluster, rng)
        try:
            while self.take():
                if rng.random() < 0.2:
                    self.look(client, rng)
                while not self.attempt(client, rng):
                    self.conflicts += 1
        except Exception as error:  # pylint: disable=broad-except  # reported by run()
            self.errors.append(error)

    def look(self, client, rng):
        """Learns of the latest write by a query, and by a constraint error."""
        latest = "SELECT max(value) FROM register"
        status, answer = client.post("/v1/query", {"sql": latest, "consistency": rng.choice(("local", "leader"))})
        shown = {answer["rows"][0][0]} if status == 200 else set()
        transaction = PlainTransaction(client)
        [[value]] = transaction.run(latest)
        if transaction.collides_with(value):
            shown.add(value)
        with self.lock:
            self.shown |= shown - {0}

    def attempt(self, client, rng):
        """Reads a few registers one by one, and then writes some of them. Returns False after a conflict."""
        chosen = rng.sample(range(REGISTERS), rng.randint(2, 4))
        reads, writes = {}, {}
        try:
            transaction = rng.choice((PlainTransaction, LibsqlTransaction))(client)
            for register in chosen[1:]:
                [[reads[register]]] = transaction.run(f"SELECT value FROM register WHERE id = {register}")
            writes[chosen[0]] = next(self.values)
            if rng.random() < 0.5:
                writes[chosen[1]] = next(self.values)
                transaction.run(f"UPDATE register SET value = {writes[chosen[1]]} WHERE id = {chosen[1]}")
            begin = time.monotonic()
            transaction.run(f"UPDATE register SET value = {writes[chosen[0]]} WHERE id = {chosen[0]}", commit=True)
        except Conflict:
            return False
        with self.lock:
            self.history.append(Committed(writes[chosen[0]], begin, time.monotonic(), reads, writes))
        return True

    def run(self):
        """Returns how often the leader was killed."""
        values = ", ".join(f"({number}, 0)" for number in range(REGISTERS))
        self.cluster.leader().must_write("CREATE TABLE register (id INTEGER PRIMARY KEY, value INTEGER)",
                                         "CREATE TABLE history (n INTEGER PRIMARY KEY, value INTEGER UNIQUE)",
                                         "CREATE TRIGGER notes AFTER UPDATE ON register "
                                         "BEGIN INSERT INTO history (value) VALUES (new.value); END",
                                         f"INSERT INTO register VALUES {values}")
        clients = [threading.Thread(target=self.run_client, args=(number,)) for number in range(CLIENTS)]
        for client in clients:
            client.start()
        kills = 0
        while any(client.is_alive() for client in clients):
            time.sleep(SECONDS_BETWEEN_KILLS)
            found = self.cluster.find_leader()
            if found is None or self.left <= 0:
                continue
            found[1].kill()
            kills += 1
            time.sleep(1)
            self.cluster.start_node(found[1])
            self.cluster.wait_ready(found[1])
        for client in clients:
            client.join()
        if self.errors:
            raise self.errors[0]
        return kills


def check(history, order, final, shown=frozenset()):
    """`order` has the values of all writes as the log has them. Returns what is wrong; empty if all is well."""
    places = {value: place for place, value in enumerate(order)}
    state = dict.fromkeys(range(REGISTERS), 0)
    lost = [one for one in history if not all(value in places for value in one.writes.values())]
    if lost:
        return f"lost: {lost[0]}"
    if never := shown - places.keys():
        return f"a query or an error has shown what was never committed: {sorted(never)}"
    for one in sorted(history, key=lambda one: places[one.mark]):
        outdated = {register: state[register] for register, value in one.reads.items() if state[register] != value}
        if outdated:
            return f"{one} saw other values than there were: {outdated}"
        state.update(one.writes)
    latest, place, acknowledged = -1, 0, sorted(history, key=lambda one: one.end)
    for one in sorted(history, key=lambda one: one.begin):
        while acknowledged[place].end < one.begin:
            latest = max(latest, places[acknowledged[place].mark])
            place += 1
        if places[one.mark] < latest:
            return f"{one} comes before what was acknowledged when it was committed"
    if len(order) != sum(len(one.writes) for one in history):
        return "there are writes that nobody has made, or some are there twice"
    return "" if state == final else f"the end is {final} and not {state}"


def run(folder, transactions, seed, early_lock_release):
    """Returns the history, the order of all writes and a summary. Raises if something is wrong."""
    cluster = processes.Cluster(folder, flags=["--early-lock-release", early_lock_release])
    try:
        load = Load(cluster.start(), transactions, seed)
        begin = time.monotonic()
        kills = load.run()
        seconds = time.monotonic() - begin
        cluster.wait_settled()
        for node in cluster:
            local = {"consistency": "local", "node": node.id}
            order = [value for [value] in node.rows("SELECT value FROM history ORDER BY n", **local)]
            final = dict(node.rows("SELECT id, value FROM register", **local))
            problem = check(load.history, order, final, load.shown)
            assert not problem, f"{node.name}: {problem}"
        return load.history, order, (f"{len(load.history)} transactions in {seconds:.0f} s, {load.conflicts} conflicts, {kills} "
                              f"leaders killed: as if one after the other")
    finally:
        cluster.close()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--transactions", type=int, default=10_000)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1 << 32))
    parser.add_argument("--early-lock-release", choices=("on", "off"), default="off")
    options = parser.parse_args()
    print("seed", options.seed, flush=True)
    with tempfile.TemporaryDirectory() as folder:
        print(run(pathlib.Path(folder), options.transactions, options.seed, options.early_lock_release)[-1])


if __name__ == "__main__":
    sys.exit(main())
