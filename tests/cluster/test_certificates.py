"""Nodes that talk to each other with TLS: only those with the right certificate get in, and the others disturb nobody."""

import contextlib
import socket
import subprocess
import time

import requests
from processes import BINARY, PATIENCE_S, wait_until

from tests.harness.commands import quorate


def create(folder, *names):
    quorate("certs", "--out", folder, *names)
    return folder


def flags(folder, name):
    return ["--peer-cert", folder / f"{name}.crt", "--peer-key", folder / f"{name}.key", "--peer-ca", folder / "ca.crt"]


def start(cluster, certificates):
    for node in cluster:
        cluster.start_node(node, *flags(certificates, node.id))
    cluster.wait_ready()


def test_a_cluster_with_certificates_survives_what_others_do(make_cluster, tmp_path):
    certificates = create(tmp_path / "certs", "n1", "n2", "n3")
    cluster = make_cluster(start=False)
    start(cluster, certificates)
    cluster.leader().must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, b BLOB)")
    cluster.leader().must_write("INSERT INTO t VALUES (1, zeroblob(9000000))")  # many TLS records
    cluster.wait_settled()
    killed = cluster.leader()
    killed.kill()
    cluster.wait_writable(cluster.others(killed)[0], "INSERT INTO t VALUES (2, NULL)")
    killed.wipe()  # so that it needs a snapshot
    cluster.start_node(killed, *flags(certificates, killed.id))
    cluster.wait_ready()
    cluster.check_equal()


def test_strangers_are_refused_and_disturb_nobody(make_cluster, tmp_path):
    certificates = create(tmp_path / "certs", "n1", "n2", "n3")
    others = create(tmp_path / "others", "n3", "n4")
    users = create(tmp_path / "users", "--user", "n3")
    for name in ("ca.crt", "ca.key"):
        (users / name).write_bytes((certificates / name).read_bytes())
    for name in ("n3.crt", "n3.key"):
        (users / name).unlink()
    create(users, "--user", "n3")
    cluster = make_cluster(start=False)
    start(cluster, certificates)
    n1, n2, n3 = cluster
    n1.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    term = n1.status()["term"]
    # Bytes that are no TLS, a handshake that is cut off, and plain HTTP, as a node without certificates sends it.
    for data in (b"\x00" * 100, b"\x16\x03\x01\x02\x00\x01", b"GET /v1/peer HTTP/1.1\r\n\r\n", b""):
        with socket.create_connection((n1.address, n1.peer_port), timeout=10) as connection, \
                contextlib.suppress(OSError):  # it may be closed before all is sent
            connection.sendall(data)
            connection.shutdown(socket.SHUT_WR)
            assert b"101" not in connection.recv(1000)
    n3.terminate()
    # The certificate of another authority, a user's, that of another node, and none.
    for wrong in (flags(others, "n3"), flags(users, "n3"), flags(certificates, "n2"), []):
        cluster.start_node(n3, *wrong)
        if wrong == flags(certificates, "n2"):
            n1.wait_log("wrong_certificate")
        else:
            n1.wait_log("refused as a peer", "TLS handshake failed")
        assert not n3.is_ready()
        assert n1.write("INSERT INTO t DEFAULT VALUES").status_code == 200
        n3.terminate()
        n1.log_begins = n1.log_path.stat().st_size
    cluster.start_node(n3, *flags(certificates, "n3"))
    cluster.wait_ready()
    assert n1.status()["term"] == term
    cluster.check_equal()


def test_a_renewed_certificate_needs_no_restart(make_cluster, tmp_path):
    certificates = create(tmp_path / "certs", "n1", "n2", "n3")
    cluster = make_cluster(start=False)
    start(cluster, certificates)
    n1 = cluster.leader()
    for name in ("n1.crt", "n1.key"):
        (certificates / name).unlink()
    create(certificates, "n1")
    time.sleep(1.1)  # files are looked at once a second
    killed = cluster.others(n1)[0]
    killed.kill()
    cluster.start_node(killed, *flags(certificates, killed.id))
    cluster.wait_ready()
    assert wait_until(lambda: "was renewed" in n1.log(), PATIENCE_S)


def test_a_witness_speaks_https(make_cluster, tmp_path):
    certificates = create(tmp_path / "certs", "w1")
    cluster = make_cluster(size=2)
    witness = cluster.add_witness()
    witness.start(witness.command("--join", cluster["n1"].peer, "--tls-cert", certificates / "w1.crt",
                                  "--tls-key", certificates / "w1.key"))

    def is_healthy():
        with contextlib.suppress(requests.ConnectionError):
            return requests.get(witness.url.replace("http:", "https:") + "/healthz", verify=certificates / "ca.crt",
                                timeout=10).status_code == 200

    assert wait_until(is_healthy, PATIENCE_S), witness.log_tail()


def test_other_machines_may_not_reach_nodes_without_certificates(tmp_path):
    command = [BINARY, "serve", "--node-id", "n1", "--listen", "127.0.0.1:0", "--data-dir", tmp_path,
               "--cluster", "n1=127.0.0.1:1", "--peer-listen", "0.0.0.0:0"]
    refused = subprocess.run(command, capture_output=True, text=True, check=False)
    assert refused.returncode == 2 and "quorate certs" in refused.stderr
