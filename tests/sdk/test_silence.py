"""The clients pass over a machine that is silent. Each machine is a network namespace."""

import contextlib
import functools
import itertools
import json
import subprocess

import processes
import pytest
from workers import Worker

# isort: split  (processes makes them importable)
from chaos.networks import NamespaceNetwork
from chaos.silence import check_delays, dropping, seconds_of, stopped, times_of

NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("silence")
    with contextlib.closing(NamespaceNetwork(["n1", "n2", "n3"])) as network, \
            contextlib.closing(processes.Cluster(folder, flags=["--insecure"], network=network)) as started:
        for node in started:
            node.niceness = 0
        started.start().leader().must_write("CREATE TABLE t (n UNIQUE)")
        yield started


def write_and_follow(client):
    number = next(NUMBERS)
    client.call("execute", "INSERT INTO t VALUES (?)", [number])
    while {"n": number} not in client.call("take"):
        pass


CALLS = {
    "query": lambda client: client.call("query", "SELECT 1"),
    "execute": lambda client: client.call("execute", "INSERT INTO t VALUES (?)", [next(NUMBERS)]),
    "stream": lambda client: client.call("count", "SELECT * FROM t"),
    "live": write_and_follow,
}


@pytest.mark.parametrize("fault, role", [(dropping, "leader"), (stopped, "follower")])
def test_a_silent_machine_costs_about_a_second_once(cluster, commands, fault, role):
    def measure():
        cluster.wait_settled()
        victim = cluster.leader() if role == "leader" else cluster.others(cluster.leader())[0]
        with contextlib.ExitStack() as started:
            clients = {}
            for language, command in commands.items():
                start = functools.partial(Worker, command, language)
                clients[language, "one URL"] = started.enter_context(start([victim.url], learn_members=True))
                clients[language, "all URLs"] = started.enter_context(start([node.url for node in cluster]))
            for client in clients.values():
                client.call("live", "SELECT n FROM t", [])
                client.call("take")
            works = {(*which, name): functools.partial(call, client)
                     for which, client in clients.items() for name, call in CALLS.items()}
            usual = times_of(works)
            with fault(victim):
                disturbed = times_of(works)
                for client in clients.values():
                    assert min(seconds_of(functools.partial(CALLS["query"], client)) for _ in range(3)) < 1
                return usual, disturbed

    check_delays(measure)


def test_the_command_for_changes_leaves_a_silent_node(cluster, tmp_path):
    cluster.wait_settled()
    victim = cluster.leader()
    variables = {"QUORATE_URL": victim.url, "XDG_CACHE_HOME": str(tmp_path)}
    subprocess.run([processes.BINARY, "history", "on", "t"], env=variables, check=True, timeout=processes.PATIENCE_S)
    with subprocess.Popen([processes.BINARY, "changes", "--follow"], env=variables, stdout=subprocess.PIPE) as follower:
        try:
            assert json.loads(follower.stdout.readline())["type"] == "progress"
            with dropping(victim):
                cluster.others(victim)[0].must_write("INSERT INTO t VALUES ('seen')")
                lines = []
                # Without probes, it would wait 25 s for a progress mark.
                assert seconds_of(lambda: lines.append(follower.stdout.readline())) < 10
                assert b"seen" in lines[0]
        finally:
            follower.kill()
