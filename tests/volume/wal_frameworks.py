"""An application with a framework's own PRAGMAs runs migrations that are larger than its journal_size_limit, and is
killed after random system calls. It only appends, so the counts of `db log` tell the state of each version."""

import collections
import contextlib
import json
import random

import wal_choices as choices
from diffs import backed_up_node
from volumes import quorate
from wal_processes import Calls, Stage, Violation
from wal_trial import FILE, Killed

# As in Rails' SQLite3Adapter and PocketBase's DefaultDBConnect.
FRAMEWORKS = {
    "rails": {"foreign_keys": "ON", "journal_mode": "WAL", "synchronous": "NORMAL", "mmap_size": 134_217_728,
              "journal_size_limit": 67_108_864, "cache_size": 2000},
    "pocketbase": {"busy_timeout": 10_000, "journal_mode": "WAL", "journal_size_limit": 200_000_000,
                   "synchronous": "NORMAL", "foreign_keys": "ON", "temp_store": "MEMORY", "cache_size": -32_000},
}
SCHEMA = ["CREATE TABLE orders (id INTEGER PRIMARY KEY, note)", "CREATE TABLE payments (id REFERENCES orders)",
          "CREATE TABLE archive (body)"]
ORDER = ["INSERT INTO orders (note) VALUES (printf('%.300c', 'n'))", "INSERT INTO payments SELECT max(id) FROM orders"]
COUNTS = "SELECT (SELECT count(*) FROM orders), (SELECT count(*) FROM payments), (SELECT count(*) FROM archive)"
ARCHIVED_BYTES = 100_000


class Shop:
    def __init__(self, stage, pragmas, seed):
        self.stage, self.pragmas, self.rng = stage, pragmas, random.Random(seed)
        self.counts, self.worker = collections.Counter(), None
        # For each number of orders, the rows of the archive. The last may belong to a commit that was killed.
        self.archived, self.committed = [0], 0
        self.migrated_rows = pragmas["journal_size_limit"] * 21 // 20 // ARCHIVED_BYTES
        self.start()
        self.worker.run("BEGIN", *SCHEMA, "COMMIT")

    def start(self):
        self.worker = self.stage.start_worker(is_inside=True, at_stop=self.kill)
        self.worker.call("connect", f"file:{self.stage.host / FILE}")
        self.worker.run(*(f"PRAGMA {name} = {value}" for name, value in self.pragmas.items()))

    def kill(self, worker):
        self.stage.end_worker(worker)
        self.counts["kills"] += 1
        raise Killed

    def commit(self, archived=0):
        self.archived.append(self.archived[-1] + archived)
        migration = (f"WITH k(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM k) INSERT INTO archive "
                     f"SELECT printf('%d %.{ARCHIVED_BYTES}c', i, 'a') FROM k LIMIT {archived}")
        self.worker.run("BEGIN IMMEDIATE", *ORDER, *([migration] if archived else []), "COMMIT")
        self.committed += 1
        self.counts["transactions"] += 1
        self.stage.acknowledge()

    def run_until_killed(self, stop):
        self.worker.call("arm", *stop)
        with contextlib.suppress(Killed):
            while True:
                self.commit()
        self.start()
        orders, payments, archived = self.worker.run(COUNTS)[0]
        if not (self.committed <= orders == payments < len(self.archived) and archived == self.archived[orders]):
            raise Violation(f"After {self.committed} commits, a kill has left {orders, payments, archived}.")
        self.committed, self.archived = orders, self.archived[:orders + 1]

    def kill_at_random(self):
        kinds = self.rng.choice([Calls.ANY, Calls.WRITE, Calls.LOCK, Calls.COMMIT])
        self.run_until_killed((int(kinds), self.rng.randint(1, 2 * choices.MOST_CALLS[kinds] + 8)))

    def migrate(self):
        """Its checkpoint follows at once. The next commit restarts the WAL, and dies when it has cut that."""
        for _ in range(self.rng.randint(10, 50)):
            self.commit()
        self.commit(self.migrated_rows)
        self.counts["migrations"] += 1
        self.run_until_killed((int(Calls.TRUNCATE), 1))

    def check_versions(self):
        log = quorate(self.stage.cluster, "db", "log", self.stage.volume, "--format", "json").stdout
        rows = collections.Counter()
        for line in (line for line in map(json.loads, log.splitlines()) if line["type"] == "commit"):
            is_readable = line["is_itemized"] or not rows
            has_lost_rows = any(table["deleted"] or table["changed"] for table in line["tables"])
            rows.update({table["name"]: table["inserted"] for table in line["tables"]})
            if (not is_readable or has_lost_rows or not rows["orders"] == rows["payments"] <= self.committed
                    or rows["archive"] != self.archived[rows["orders"]]):
                raise Violation(f"The application has never had this version: {line}")
            self.counts["versions"] += 1
        if rows["orders"] != self.committed:
            raise Violation(f"The backup has {rows['orders']} of {self.committed} orders.")


def run_shop(folder, pragmas, kills, migrations, seed):
    """Returns the counts, or raises a Violation."""
    with (backed_up_node(folder) as cluster,
          contextlib.closing(Stage(cluster, folder, "shop", "debian", "response")) as stage):
        shop = Shop(stage, pragmas, seed)
        migrating = shop.rng.sample(range(kills), migrations)
        for number in range(kills):
            if number in migrating:
                shop.migrate()
            else:
                shop.kill_at_random()
        shop.commit()
        shop.check_versions()
        assert stage.has_bypassed()
    return shop.counts
