"""deploy/haproxy-volume.cfg in the real HAProxy. Only its addresses are changed."""

import contextlib
import pathlib
import signal
import socket
import subprocess
import sys

import pytest
import requests
from volumes import LEASH, PATIENCE_S, SHORT_LEASE_MS, free_ports, wait_until

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "api"))
from proxies import ROOT, TOOLS, shipped


@pytest.fixture
def proxied(cluster, tmp_path):
    """HAProxy's port, and the commands of its two hosts."""
    addresses = [f"127.0.0.1:{port}" for port in free_ports(cluster)]
    port, _ = free_ports(cluster)
    (tmp_path / "haproxy.cfg").write_text(shipped("haproxy-volume.cfg", port, addresses))
    proxy = subprocess.Popen([*LEASH, TOOLS / "haproxy/usr/sbin/haproxy", "-db", "-n", "100", "-f",
                              tmp_path / "haproxy.cfg"])
    yield port, [[sys.executable, ROOT / "deploy/uploads.py", "{dir}", address] for address in addresses]
    proxy.kill()
    proxy.wait()


def fetch(port, method, path, body=None):
    try:
        response = requests.request(method, f"http://127.0.0.1:{port}{path}", data=body, timeout=PATIENCE_S)
    except requests.ConnectionError:
        return None
    return response.text.strip() if response.ok else None


def test_one_url_follows_the_owner(host, proxied):
    port, commands = proxied
    owner = host(command=commands[0], lease_ms=SHORT_LEASE_MS)
    path = wait_until(lambda: fetch(port, "POST", "/", "a picture"), PATIENCE_S)
    assert path, owner.log()
    owner.kill()
    host(command=commands[1])
    assert wait_until(lambda: fetch(port, "GET", path), PATIENCE_S) == "a picture"


def test_a_request_to_a_frozen_owner_ends_before_its_timeout(host, proxied):
    port, commands = proxied
    owner = host(command=commands[0], lease_ms=SHORT_LEASE_MS)
    assert wait_until(lambda: fetch(port, "POST", "/", "a picture"), PATIENCE_S)
    owner.process.send_signal(signal.SIGSTOP)
    # The proxy itself would wait for two minutes.
    with socket.create_connection(("127.0.0.1", port), timeout=60) as client, contextlib.suppress(ConnectionResetError):
        client.sendall(b"POST / HTTP/1.1\r\nHost: test\r\nContent-Length: 1\r\n\r\nx")
        assert not client.recv(100).startswith(b"HTTP/1.1 2")
