"""The proxies of docs/operating/proxies.md with TLS, configured as it says, in front of a server."""

import json
import re
import subprocess

import pytest
import requests

import proxies
from conftest import BINARY, ROOT, Server

from tests.harness.ports import free_port, is_listening
from tests.harness.process import Process

# Caddy 2.6 sometimes gives up a server that answers at once, and ends the response as if it were whole (docs/operating/proxies.md).
CUT = "aborting with incomplete response"
PASSWORD = "correct horse battery staple"
TOOLS = ROOT / "build/tools/proxies"


def example(language):
    return re.search(rf"^```{language}\n(.*?)^```\n", (ROOT / "docs/operating/proxies.md").read_text(), re.DOTALL | re.MULTILINE)[1]


def nginx(folder, upstream, port):
    command = proxies.nginx(folder, port, [upstream] * 3)
    config = folder / "quorate.conf"
    with_tls = example("nginx").replace("listen 443", f"listen 127.0.0.1:{port}")
    config.write_text(config.read_text().replace(f"listen 127.0.0.1:{port};", with_tls))
    return command


def haproxy(folder, upstream, port):
    command = proxies.haproxy(folder, port, [upstream] * 3)
    (folder / "certs/n1.pem").write_text((folder / "certs/n1.crt").read_text() + (folder / "certs/n1.key").read_text())
    config = folder / "quorate.conf"
    with_tls = example("haproxy").replace(":443", f"127.0.0.1:{port}")
    config.write_text(config.read_text().replace(f"bind 127.0.0.1:{port}", with_tls))
    return command


def caddy(folder, upstream, port):
    config = example("caddy").replace("127.0.0.1:8080", upstream).replace("db.example", f"127.0.0.1:{port}")
    (folder / "Caddyfile").write_text("{\n  admin off\n  auto_https disable_redirects\n}\n" + config)
    return [TOOLS / "usr/bin/caddy", "run", "--config", folder / "Caddyfile", "--adapter", "caddyfile"]


@pytest.mark.parametrize("proxy", [haproxy, nginx, caddy])
def test_a_proxy_in_front(tmp_path, proxy):
    subprocess.run([BINARY, "certs", "--out", tmp_path / "certs", "n1"], check=True, capture_output=True)
    server = Server(tmp_path, "--trusted-proxies", "127.0.0.1", "--audit-log", tmp_path / "audit").start()
    port = free_port()
    front = Process(tmp_path / "proxy.log", tmp_path, {"HOME": str(tmp_path), "PATH": "/usr/bin:/bin"})
    front.launch(proxy(tmp_path, f"127.0.0.1:{server.port}", port))
    url = f"https://127.0.0.1:{port}"
    session = requests.Session()
    session.trust_env, session.verify = False, str(tmp_path / "certs/ca.crt")
    try:
        front.wait_for(lambda: is_listening(port))
        assert session.get(url + "/v1/cluster", timeout=10).status_code == 401
        assert server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD}).status_code == 201
        session.auth = ("ada", PASSWORD)
        create = {"statements": [{"sql": "CREATE TABLE t (id INTEGER PRIMARY KEY, text TEXT, version INT)"}]}
        assert session.post(url + "/v1/transactions", json=create, timeout=30).status_code == 200
        lines = "".join(json.dumps([i, "x" * 100]) + "\n" for i in range(1, 30001))
        uploaded = session.post(url + "/v1/ingest?sql=INSERT INTO t VALUES (?, ?, 1)", data=lines, timeout=60,
                                headers={"Content-Type": "application/x-ndjson"})
        assert uploaded.text.splitlines()[-1] == '{"end":true,"rows":30000,"transactions":3}', uploaded.text
        for accept in ("application/x-ndjson", "text/csv"):
            for _ in range(20):
                cut = (tmp_path / "proxy.log").read_text().count(CUT)
                streamed = session.post(url + "/v1/query", json={"sql": "SELECT * FROM t"}, headers={"Accept": accept},
                                        timeout=60)
                if (tmp_path / "proxy.log").read_text().count(CUT) == cut:
                    break
            assert streamed.status_code == 200 and len(streamed.text.splitlines()) >= 30001, \
                (tmp_path / "proxy.log").read_text()[-2000:] + server.log()[-2000:]
        row = session.get(url + "/v1/tables/t/rows/1", timeout=30)  # its ETag may be a weak one by now
        changed = session.patch(url + "/v1/tables/t/rows/1", json={"text": "y"}, headers={"If-Match": row.headers["ETag"]},
                                timeout=30)
        assert changed.status_code == 200, changed.text
        assert '"address":"127.0.0.1"' in (tmp_path / "audit").read_text()
    finally:
        front.stop()
    server.session.auth = ("ada", PASSWORD)
    assert server.stop() == 0
