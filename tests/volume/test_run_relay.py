"""The relay of `--sync response`. The test itself plays the application on the private port."""

import concurrent.futures
import contextlib
import random
import select
import socket
import struct
import time

import pytest
from hosted import check_fails, outage, python_command, thread_states, wait_command
from volumes import PATIENCE_S, SHORT_LEASE_MS, free_ports, quorate

QUIET_S = 0.5


class Ports:
    def __init__(self, cluster, stack, address):
        self.stack = stack
        self.public, self.private = free_ports(cluster)
        family = socket.AF_INET6 if ":" in address else socket.AF_INET
        self.listener = stack.enter_context(socket.create_server((address, self.private), family=family))
        self.listener.settimeout(PATIENCE_S)

    def flags(self, address="127.0.0.1:"):
        return ["--sync", "response", "--port", f"{address}{self.public}:{self.private}"]

    def dial(self, address="127.0.0.1"):
        return self.stack.enter_context(socket.create_connection((address, self.public), PATIENCE_S))

    def accept(self):
        accepted = self.stack.enter_context(self.listener.accept()[0])
        accepted.settimeout(PATIENCE_S)
        return accepted

    def connect(self, address="127.0.0.1"):
        """Returns the client's end and the application's."""
        return self.dial(address), self.accept()


@pytest.fixture
def make_ports(cluster):
    with contextlib.ExitStack() as stack:
        yield lambda address="127.0.0.1": Ports(cluster, stack, address)


@pytest.fixture
def ports(make_ports):
    return make_ports()


def read_all(end):
    return b"".join(iter(lambda: end.recv(1 << 16), b""))


def send_all(end, data):
    end.sendall(data)
    end.shutdown(socket.SHUT_WR)


def are_quiet(*ends):
    return not select.select(ends, [], [], QUIET_S)[0]


def test_responses_and_their_ends_wait_for_a_shared_commit(cluster, name, host, ports):
    def version():
        return cluster.leader().request("GET", f"/db/{name}/v1/volume").json()["version"]

    owner = host(*ports.flags())
    clients, served = zip(*(ports.connect() for _ in range(60)), strict=True)
    assert len(thread_states(owner.process.pid)) < 30
    before = version()
    with outage(cluster):
        for number, end in enumerate(served):
            owner.shell(f"echo {number} > count")
            send_all(end, b"x" * number)
        assert are_quiet(*clients)
    assert [len(read_all(end)) for end in clients] == list(range(60))
    assert 0 < version() - before < 30


def test_nothing_leaves_without_a_lease(cluster, host, ports):
    owner = host(*ports.flags(), lease_ms=SHORT_LEASE_MS)
    (client, served), (other, ended) = ports.connect(), ports.connect()
    with outage(cluster):
        time.sleep(SHORT_LEASE_MS / 1000)
        send_all(served, b"perhaps stale")
        ended.close()
        assert are_quiet(client, other)
    assert (read_all(client), read_all(other)) == (b"perhaps stale", b"") and owner.is_owner()


def test_a_killed_host_resets_its_clients_and_has_committed_what_they_heard(host, take_over, ports):
    first = host(*ports.flags(), lease_ms=SHORT_LEASE_MS)
    client, served = ports.connect()
    first.shell("echo stored > upload")
    served.sendall(b"!")
    assert client.recv(1) == b"!"
    assert take_over(first).shell("cat upload") == "stored\n"
    with pytest.raises(ConnectionResetError):
        client.recv(1)


def test_each_direction_ends_by_itself_and_a_reset_stays_one(host, ports):
    host(*ports.flags())
    data = random.Random(1).randbytes(8 << 20)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for order in (1, -1):
            ends = ports.connect()[::order]
            for source, target in (ends, ends[::-1]):
                pool.submit(send_all, source, data)
                assert read_all(target) == data
            source, target = ports.connect()[::order]
            source.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            source.close()
            with pytest.raises(ConnectionResetError):
                target.recv(1)


def test_downloads_that_wait_for_a_commit_share_one_budget(cluster, host, ports):
    def megabytes_until_blocked(end):
        end.settimeout(QUIET_S)
        sent = 0
        with contextlib.suppress(TimeoutError):
            while sent < 200 << 20:
                sent += end.send(bytes(1 << 20))
        return sent >> 20

    owner = host(*ports.flags())
    pairs = [ports.connect() for _ in range(6)]
    for client, served in pairs[1:]:
        for _ in range(400):
            served.sendall(bytes(16_000))
            assert len(client.recv(16_000, socket.MSG_WAITALL)) > 0
    with outage(cluster):
        owner.shell("echo > change")
        # The kernel's buffers take some too.
        unproven, *held = (megabytes_until_blocked(served) for _, served in pairs)
    assert held[0] > unproven + 16 and sum(held) < 64 + 5 * (unproven + 12)


def test_buffers_and_connections_are_bounded(host, ports):
    host(*ports.flags(), prefix=["prlimit", "--nofile=200:200"])
    pairs = [ports.connect() for _ in range(50)]
    late = ports.dial()
    assert are_quiet(ports.listener)
    client, served = pairs[0]
    served.settimeout(QUIET_S)
    with pytest.raises(TimeoutError):
        for _ in range(200):
            served.sendall(bytes(1 << 20))
    client.close()
    send_all(ports.accept(), b"served")
    assert read_all(late) == b"served"


def test_the_proxy_protocol_names_clients_of_both_families(host, make_ports):
    ports = make_ports("::1")
    host(*ports.flags("[::]:"), "--proxy-protocol")
    for family, address in (("TCP4", "127.0.0.1"), ("TCP6", "::1")):
        client, served = ports.connect(address)
        send_all(client, b"request")
        header = f"PROXY {family} {address} {address} {client.getsockname()[1]} {ports.public}\r\n"
        assert read_all(served).decode() == header + "request"


def test_a_command_that_responds_and_exits_has_committed_its_changes(host, ports):
    ports.listener.close()
    first = host(*ports.flags(), command=python_command("""
import socket
listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print(f"running as {os.getpid()}.")
listener.accept()[0].sendall(b"bye")
os.mkdir("after the response")
os._exit(0)
""", ports.private))
    wait_command(first)
    ports.dial()
    assert first.wait_ended() == 0
    assert host().shell("ls") == "after the response\n"


def test_a_slow_client_gets_its_response_after_a_move(cluster, name, host, standby, ports):
    ports.listener.close()
    # It sends as much as the buffers on the way take, and ends when it is asked to.
    first = host(*ports.flags(), command=python_command("""
import socket
listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print(f"running as {os.getpid()}.")
served, sent = listener.accept()[0], 0
served.settimeout(1)
try:
    while True:
        sent += served.send(bytes(1 << 16))
except TimeoutError:
    print(f"sent {sent} bytes")
signal.pause()
""", ports.private))
    wait_command(first)
    client = ports.dial()
    first.wait_log(" bytes")
    second = standby(*ports.flags())
    quorate(cluster, "volume", "move", name)
    second.wait_owner()
    assert f"sent {len(read_all(client))} bytes" in first.log()
    first.wait_standby()


def test_only_the_owner_listens(cluster, name, host, standby, ports):
    first, second = host(*ports.flags()), standby(*ports.flags("[::1]:"))
    check_fails(host(*ports.flags(), volume=f"{name}-other", waits=False), "Address already in use")
    with pytest.raises(ConnectionRefusedError):
        ports.dial("::1")
    quorate(cluster, "volume", "move", name)
    first.wait_standby()
    second.wait_owner()
    ports.connect("::1")
    with pytest.raises(ConnectionRefusedError):
        ports.dial()
    ports.listener.close()
    with pytest.raises(ConnectionResetError):
        ports.dial("::1").recv(1)


@pytest.mark.parametrize(("address", "flags", "warns"), [("[::]:", [], True), ("127.0.0.1:", [], False),
                                                          ("[::]:", ["--proxy-protocol"], False)])
def test_the_log_warns_that_clients_come_from_loopback(cluster, host, address, flags, warns):
    public, private = free_ports(cluster)
    owner = host("--port", f"{address}{public}:{private}", *flags)
    assert (f"Every client of port {public} reaches the application from loopback" in owner.log()) == warns


def test_the_log_and_the_status_name_the_limit_of_connections(cluster, host, ports):
    owner = host(*ports.flags(), prefix=["prlimit", "--nofile=200:200"])
    pairs = [ports.connect() for _ in range(50)]
    warning = "The relay is at its limit of 50 connections"
    owner.wait_log(warning)
    owner.wait_for(lambda: warning in quorate(cluster, "status", check=False).stdout)
    for end in pairs[0]:
        end.close()
    owner.wait_for(lambda: warning not in quorate(cluster, "status", check=False).stdout)
    assert owner.log().count(warning) == 1
