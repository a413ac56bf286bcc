"""deploy/haproxy-volume.cfg in the real HAProxy. Only its addresses are changed."""

import pathlib
import subprocess
import sys

import requests
from volumes import LEASH, PATIENCE_S, SHORT_LEASE_MS, free_ports, wait_until

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "api"))
from proxies import ROOT, TOOLS, shipped


def test_one_url_follows_the_owner(cluster, host, tmp_path):
    addresses = [f"127.0.0.1:{port}" for port in free_ports(cluster)]
    commands = [[sys.executable, ROOT / "deploy/uploads.py", "{dir}", address] for address in addresses]
    port, _ = free_ports(cluster)
    (tmp_path / "haproxy.cfg").write_text(shipped("haproxy-volume.cfg", port, addresses))

    def fetch(method, path, body=None):
        try:
            response = requests.request(method, f"http://127.0.0.1:{port}{path}", data=body, timeout=PATIENCE_S)
        except requests.ConnectionError:
            return None
        return response.text.strip() if response.ok else None

    owner = host(command=commands[0], lease_ms=SHORT_LEASE_MS)
    proxy = subprocess.Popen([*LEASH, TOOLS / "haproxy/usr/sbin/haproxy", "-db", "-n", "100", "-f",
                              tmp_path / "haproxy.cfg"])
    try:
        path = wait_until(lambda: fetch("POST", "/", "a picture"), PATIENCE_S)
        assert path, owner.log()
        owner.kill()
        host(command=commands[1])
        assert wait_until(lambda: fetch("GET", path), PATIENCE_S) == "a picture"
    finally:
        proxy.kill()
        proxy.wait()
