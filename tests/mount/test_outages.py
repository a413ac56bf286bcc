"""Neither a lease nor a lookup waits for DNS, or for another request."""

import contextlib
import functools
import os
import socketserver
import subprocess
import threading

import pytest
from mounts import PATIENCE_S, Cluster, quorate, wait_until
from writer import Writer

# isort: split  (mounts makes it importable)
from chaos.silence import seconds_of, stopped

# A lookup that waited for the cluster would take 30 s.
PROMPT_S = 10
LOOPBACK_RECORD = bytes.fromhex("c00c 0001 0001 00000000 0004 7f000001")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Without the flag, a request for a host name would need a login."""
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("cluster"), flags=["--insecure"])) as started:
        yield started.start()


class NameServer(socketserver.BaseRequestHandler):
    """Every name is 127.0.0.1, until the server loses all packets."""

    def handle(self):
        query, way = self.request
        if self.server.loses_all:
            return
        question = query[12:query.index(0, 12) + 5]
        count = int(question[-4:-2] == b"\0\1")
        head = query[:2] + bytes([0x81, 0x80, 0, 1, 0, count, 0, 0, 0, 0])
        way.sendto(head + question + LOOPBACK_RECORD * count, self.client_address)
        self.server.asked.add(question)


@pytest.fixture
def dns(tmp_path):
    """Its `prefix` makes a command use it."""
    address = f"127.53.{os.getpid() >> 8 & 255}.{os.getpid() & 255}"
    settings = tmp_path / "resolv.conf"
    settings.write_text(f"nameserver {address}\noptions timeout:30\n")
    with socketserver.UDPServer((address, 53), NameServer) as server:
        server.loses_all, server.asked = False, set()
        server.prefix = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"', settings]
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield server
        server.shutdown()


def test_a_failover_needs_no_dns(cluster, name, mount, dns, tmp_path):
    leader, writer = cluster.leader(), Writer(tmp_path)
    urls = [f"http://{node.name}.test:{node.http_port}" for node in (leader, *cluster.others(leader))]
    # A URL with TLS keeps the mount from learning the nodes' own, which have addresses instead of names.
    urls.append(urls[0].replace("http:", "https:"))
    host = mount("--exclusive", "--database", name, "--", *writer.command(tmp_path / "m0" / name),
                 urls=",".join(urls), prefix=dns.prefix, waits=False)
    writer.wait_for_commits(host)
    assert wait_until(lambda: len(dns.asked) >= 6, PROMPT_S), "each name is looked up for IPv4 and IPv6"
    dns.loses_all = True
    with stopped(leader):
        # These take longer than what is left of the lease.
        writer.wait_for_commits(host, 60)


def test_a_lookup_in_an_outage_blocks_no_connection(cluster, name, mount, connect):
    quorate(cluster, "db", "create", "unopened")
    host = mount("--stale-reads")
    connect(host / name).run("CREATE TABLE t (a)", "INSERT INTO t VALUES (7)")
    with contextlib.ExitStack() as outage:
        for node in cluster:
            outage.enter_context(stopped(node))
        lookups = [subprocess.Popen(words, stderr=subprocess.PIPE, text=True, env={**os.environ, "LC_ALL": "C"})
                   for words in (["stat", host / "unknown"], ["ls", host.path], ["touch", host / "other"])]
        host.wait_log("does not respond")
        assert seconds_of(lambda: connect(host / name).value("SELECT a FROM t")) < PROMPT_S
        for lookup in lookups:
            assert "Input/output error" in lookup.communicate(timeout=PROMPT_S)[1]
        subprocess.run(["stat", host / "unopened"], check=True, timeout=PROMPT_S)
        waiting = connect(host / "unopened")
        waiting.send("SELECT count(*) FROM sqlite_schema")
        assert not waiting.has_result(0.5)
        assert seconds_of(lambda: connect(host / name).value("SELECT a FROM t")) < PROMPT_S
    assert waiting.result() == [[0]]
    host.wait_log("responds again")
    subprocess.run(["ls", host.path], check=True, timeout=PATIENCE_S)


def test_a_standby_with_one_url_takes_over_without_that_node(cluster, name, mount, connect):
    cluster.wait_settled()
    node = cluster.leader()
    owner = mount("--exclusive", "--database", name, urls=node.url)
    standby = mount("--exclusive", "--database", name, urls=node.url, waits=False)
    standby.wait_log("Standing by")
    status = functools.partial(quorate, [node], "status", check=False, XDG_CACHE_HOME=str(owner.cache))
    status()
    node.kill()
    done = status()
    assert done.returncode == 1 and "n3" in done.stdout, "another node tells the status, which is not healthy"
    connect(owner / name).run("CREATE TABLE t AS SELECT 7 AS a")
    owner.stop()
    assert wait_until(standby.is_mounted, PATIENCE_S), standby.log()
    assert connect(standby / name).value("SELECT a FROM t") == 7
    cluster.start_node(node)
