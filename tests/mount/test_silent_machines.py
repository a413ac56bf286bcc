"""No command and no mount depends on one machine. Each machine is a network namespace, with TLS and logins."""

import contextlib
import functools
import itertools
import json
import shlex
import sqlite3
import subprocess
import time

import pytest
from mounts import BINARY, PATIENCE_S, Mount, NamespaceNetwork, environment
from writer import Writer

# isort: split  (mounts makes them importable)
from chaos.machines import Site
from chaos.silence import check_delays, drop_all_packets, dropping, stopped, times_of

MACHINES = {"n1": "first", "n2": "second", "n3": "third"}
SPARES = {"n1": "fourth", "n2": "fifth", "n3": "sixth"}
NUMBERS = itertools.count()
# `token create`, `db release` and `history keep` begin with a request that must not be repeated.
COMMANDS = [
    "sql 'INSERT INTO t VALUES ({n})'", "sql --database app .dump", "db list", "db create new{n}",
    "db create copy{n} --file small.db", "db export app export{n}.db", "db release app", "node list", "status",
    "cluster token", "token create admin", "user list", "history keep --time {n}1d", "changes",
    "migrate --database app steps", "vacuum --database idle", "mount mount{n} --database app -- true",
]


def run(site, line, cache="cache", **variables):
    """Runs a command outside of all machines."""
    variables = {**site.variables, "XDG_CACHE_HOME": str(site.folder / cache), **variables}
    done = subprocess.run([BINARY, *shlex.split(line)], env=environment(**variables), cwd=site.folder, text=True,
                          capture_output=True, stdin=subprocess.DEVNULL, timeout=PATIENCE_S, check=False)
    # It exits with 1 while a node is down.
    assert done.returncode == 0 or (line == "status" and "n3" in done.stdout), f"{line}: {done.stderr}"
    return done.stdout.strip()


def nodes_of(site):
    return {node["id"]: node for node in json.loads(run(site, "node list --json"))}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    network = NamespaceNetwork([*MACHINES.values(), *SPARES.values()])
    with contextlib.closing(Site(tmp_path_factory.mktemp("machines"), network, BINARY)) as site:
        for name in network.names:
            site[name].niceness = 0
        site.start_three()
        (site.folder / "steps").mkdir()
        (site.folder / "steps/1.sql").write_text("CREATE TABLE step (x);")
        with contextlib.closing(sqlite3.connect(site.folder / "small.db")) as small:
            small.execute("CREATE TABLE t (x)")
        for line in ("sql 'CREATE TABLE t (x)'", "history on t", "db create app", "db create idle",
                     "migrate --database app steps"):
            run(site, line)
        yield site


@pytest.mark.parametrize("fault, role, place", [
    (dropping, "leader", "first"), (stopped, "follower", "first"), (dropping, "leader", "last"),
])
def test_commands_and_a_starting_mount_pass_over_a_silent_machine(site, fault, role, place):
    def run_all(urls):
        n = next(NUMBERS) + 1
        # With a cache of its own, none profits from what another has found out.
        times = times_of({line: functools.partial(run, site, line.format(n=n), f"cache{n}-{each}", QUORATE_URL=urls)
                          for each, line in enumerate(COMMANDS)})
        assert run(site, f"sql --format csv 'SELECT count(*) FROM t WHERE x = {n}'", f"cache{n}-0",
                   QUORATE_URL=urls).split()[-1] == "1"
        return times

    def measure():
        run(site, "node wait")
        victim = next(site[MACHINES[name]] for name, node in nodes_of(site).items() if node["role"] == role)
        urls = ",".join(sorted((site[name].url for name in MACHINES.values()), key=victim.url.__eq__,
                               reverse=place == "first"))
        usual = run_all(urls)
        with fault(victim):
            return usual, run_all(urls)

    check_delays(measure)


def test_a_mount_with_one_url_outlives_all_three_machines(site, tmp_path, ending):
    run(site, "node wait")
    begin, url, writer = time.monotonic(), site.variables["QUORATE_URL"], Writer(tmp_path)
    assert url == site["first"].url

    def tell(text):
        print(f"[{time.monotonic() - begin:5.1f} s] {text}")

    def show(line):
        tell(f"$ quorate {line}")
        return run(site, line)

    host = Mount(url, tmp_path, "m", "--exclusive", "--database", "shop", "--", *writer.command(tmp_path / "m/shop"),
                 **site.variables, XDG_CACHE_HOME=str(tmp_path / "empty"))
    ending.append(host)
    tell(f"$ quorate mount m --url {url} --exclusive --database shop -- writer")
    tell(writer.wait_for_commits(host.start()))
    for node, name in MACHINES.items():
        tell(f"{node} ({nodes_of(site)[node]['role']}, {site[name].url}) drops all packets from now on")
        drop_all_packets(site[name])
        site[name].kill()
        line = show(f"cluster token --replace {node}")
        site[SPARES[node]].serve(line.replace(" join ", f" join {site[name].url},")).wait_log("joins as node")
        tell(f"{site[SPARES[node]].url} joins as {node}")
        show("node wait --count 3")
        tell(writer.wait_for_commits(host))
    host.stop()
    tell("The mount is stopped, and started again with the same URL")
    tell(writer.wait_for_commits(host.start()))
    host.stop()
    assert {node["url"] for node in nodes_of(site).values()} == {site[name].url for name in SPARES.values()}
    stored = show("sql --database shop --format csv 'SELECT id FROM t'").split()[1:]
    assert set(writer.acknowledged()) <= set(stored)
    tell(f"All {len(writer.acknowledged())} acknowledged rows are there")
