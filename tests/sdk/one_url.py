"""An unchanged libSQL application behind one URL, while nodes are killed and restarted. Prints a table of what it saw.

`python3 tests/sdk/one_url.py --kills 20 --restarts 3`, after `./dev test sdk` has installed the proxies."""

import argparse
import collections
import collections.abc
import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / group) for group in ("cluster", "api")]

import languages
import processes
import proxies

ENTRANCES = ("haproxy", "nginx", "witness")
# Between two faults, so that all workers are busy again.
OPERATIONS_BETWEEN = 32
SCHEMA = ("CREATE TABLE entry (id INTEGER PRIMARY KEY, mark TEXT)",
          "CREATE TABLE account (id INTEGER PRIMARY KEY, balance INTEGER)",
          "INSERT INTO account VALUES (0, 0), (1, 0), (2, 0), (3, 0)")


def install(program: str) -> pathlib.Path:
    """Puts a program of this directory beside the published client."""
    folder = languages.libsql_example()
    return pathlib.Path(shutil.copy(pathlib.Path(__file__).with_name(program), folder))


class Application:
    """one_url.mjs. When its `with` block ends, it finishes what it has begun."""

    def __init__(self, program: pathlib.Path, url: str, token: str):
        self.process = subprocess.Popen(["node", program, url], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True, env={**os.environ, "TOKEN": token})
        self.url = url
        self.operations: list[list] = []
        self.reader = threading.Thread(target=self.read)
        self.reader.start()

    def read(self) -> None:
        for line in self.process.stdout:
            self.operations.append(json.loads(line))

    def wait_busy(self) -> None:
        enough = len(self.operations) + OPERATIONS_BETWEEN
        assert processes.wait_until(lambda: len(self.operations) >= enough, processes.PATIENCE_S), self.operations[-9:]

    def __enter__(self) -> "Application":
        return self

    def __exit__(self, *_) -> None:
        self.process.stdin.close()
        try:
            assert self.process.wait(processes.PATIENCE_S) == 0
        finally:
            self.process.kill()
            self.reader.join()


def start_again(cluster: processes.Cluster, node: processes.Node, application: Application) -> None:
    application.wait_busy()
    node.start()
    cluster.wait_ready()
    application.wait_busy()


def serving_node(cluster: processes.Cluster, application: Application) -> processes.Node:
    """The node to which the proxy sends the application's requests. For a witness, that is the leader."""
    query = {"sql": "SELECT 1", "consistency": "local"} if not cluster.strangers else {"sql": "SELECT 1"}
    return cluster[cluster.leader().session.post(application.url + "/v1/query", json=query, timeout=60).json()["node"]]


def lead_with(cluster: processes.Cluster, node: processes.Node, application: Application) -> None:
    def leads() -> bool:
        return cluster.leader() is node or node.request("POST", "/v1/cluster/leader", {"node": node.id}).ok
    assert processes.wait_until(leads, processes.PATIENCE_S), cluster.log_tails()
    application.wait_busy()


def kill_leader(cluster: processes.Cluster, application: Application, number: int) -> None:
    """Every other time, that is also the node which has the application's requests."""
    if number % 2 == 0:
        lead_with(cluster, serving_node(cluster, application), application)
    leader = cluster.leader()
    leader.kill()
    start_again(cluster, leader, application)


def kill_follower(cluster: processes.Cluster, application: Application, _number: int) -> None:
    """The one that has the application's requests."""
    follower = serving_node(cluster, application)
    lead_with(cluster, cluster.others(follower)[0], application)
    follower.kill()
    start_again(cluster, follower, application)


def restart_all(cluster: processes.Cluster, application: Application, _number: int) -> None:
    for node in cluster:
        assert node.terminate() == 0, node.log_tail()
        start_again(cluster, node, application)


FAULTS = {"killed leader": kill_leader, "killed follower": kill_follower, "rolling restart": restart_all}


@dataclasses.dataclass
class Row:
    entrance: str
    fault: str
    times: int
    operations: int
    errors: list[str]
    lost: int
    doubled: int
    slowest_ms: int

    @property
    def is_clean(self) -> bool:
        return not (self.errors or self.lost or self.doubled)


def table(rows: list[Row]) -> str:
    lines = ["| through | fault | times | operations | errors | lost | doubled | slowest |", "|---" * 8 + "|"]
    lines += [f"| {row.entrance} | {row.fault} | {row.times} | {row.operations} | {len(row.errors)} | {row.lost} "
              f"| {row.doubled} | {row.slowest_ms} ms |" for row in rows]
    errors = collections.Counter(f"{row.entrance}, {row.fault}: {error}" for row in rows for error in row.errors)
    return "\n".join([*lines, *(f"{count} x {error}" for error, count in errors.items())])


def judge(cluster: processes.Cluster, operations: list[list]) -> tuple[list[str], int, int, int]:
    """Returns the errors, the acknowledged rows that are lost, those that are doubled, and the longest time."""
    leader = cluster.leader()
    stored = collections.Counter(json.loads(leader.rows("SELECT json_group_array(mark) FROM entry")[0][0]))
    errors = [f"{kind}: {error}" for kind, _, error, _ in operations if error]
    if leader.rows("SELECT sum(balance) FROM account") != [[0]]:
        errors.append("the balances do not add up")
    lost = sum(mark not in stored for _, marks, error, _ in operations if not error for mark in marks)
    leader.must_write("DELETE FROM entry")
    return errors, lost, sum(count > 1 for count in stored.values()), max(took for *_, took in operations)


def log_in(cluster: processes.Cluster) -> str:
    """Returns the application's token. Requests that come through a proxy need one."""
    leader = cluster.leader()
    assert leader.request("PUT", "/v1/users/ada", {"role": "admin", "password": "correct horse battery"}).ok
    leader.session.auth = ("ada", "correct horse battery")
    token = leader.request("POST", "/v1/tokens", {"user": "ada"}).json()["token"]
    for node in cluster:
        node.session.auth = None
        node.session.headers["Authorization"] = f"Bearer {token}"
    return token


@contextlib.contextmanager
def open_entrance(name: str, cluster: processes.Cluster) -> collections.abc.Iterator[str]:
    if name != "witness":
        with proxies.Proxy(name, cluster.folder, [node.url.removeprefix("http://") for node in cluster]) as proxy:
            yield proxy.url
        return
    witness = cluster.add_witness()
    witness.start(witness.command(*(flag for node in cluster for flag in ("--join", node.peer))))
    cluster.wait_ready(witness)
    yield witness.url


def run(entrance: str, times: dict[str, int], folder: pathlib.Path, flags: collections.abc.Sequence[str]) -> list[Row]:
    program = install("one_url.mjs")
    rows = []
    with contextlib.closing(processes.Cluster(folder, flags=flags)) as cluster:
        for node in cluster:
            # At a lower priority, they would miss their own timeouts on a busy machine.
            node.niceness = 0
        cluster.start().leader().must_write(*SCHEMA)
        token = log_in(cluster)
        with open_entrance(entrance, cluster) as url:
            for fault in filter(times.get, times):
                with Application(program, url, token) as application:
                    application.wait_busy()
                    for number in range(times[fault]):
                        FAULTS[fault](cluster, application, number)
                done = application.operations
                rows.append(Row(entrance, fault, times[fault], len(done), *judge(cluster, done)))
    return rows


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--kills", type=int, default=20, help="of the leader")
    parser.add_argument("--follower-kills", type=int, default=0)
    parser.add_argument("--restarts", type=int, default=3, help="of all nodes, one after the other")
    parser.add_argument("--through", nargs="+", choices=ENTRANCES, default=ENTRANCES)
    parser.add_argument("flags", nargs="*", help="for the nodes, after --")
    options = parser.parse_args()
    times = dict(zip(FAULTS, (options.kills, options.follower_kills, options.restarts), strict=True))
    rows = []
    for entrance in options.through:
        with tempfile.TemporaryDirectory() as folder:
            rows += run(entrance, times, pathlib.Path(folder), options.flags)
    print(table(rows))
    return 0 if all(row.is_clean for row in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
