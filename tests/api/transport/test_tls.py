"""HTTPS: what works without TLS works with it, and what is no TLS is turned away."""

import contextlib
import json
import shutil
import socket
import ssl
import subprocess
import time

import pytest
import requests

from conftest import BINARY, Server

from tests.harness.commands import quorate
from tests.harness.waiting import eventually

PASSWORD = "correct horse battery staple"


def create(folder, node, *users):
    users = [argument for user in users for argument in ("--user", user)]
    quorate("certs", "--out", folder, node, *users)
    return folder


@pytest.fixture(scope="module")
def certificates(tmp_path_factory):
    return create(tmp_path_factory.mktemp("tls") / "certs", "n1", "ada", "bob")


def start(folder, certificates, *more):
    server = Server(folder, "--tls-cert", certificates / "n1.crt", "--tls-key", certificates / "n1.key",
                    "--tls-client-ca", certificates / "ca.crt", *more)
    server.session.trust_env = False  # which may name other authorities
    server.session.verify = str(certificates / "ca.crt")
    return server.start()


@pytest.fixture(scope="module")
def secure(tmp_path_factory, certificates):
    server = start(tmp_path_factory.mktemp("secure"), certificates)
    yield server
    assert server.stop() == 0


def test_requests_and_streams(secure):
    assert secure.url.startswith("https://")
    secure.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, text TEXT)")
    rows = [[i, "x" * 1000] for i in range(5000)]
    secure.must_write({"sql": "INSERT INTO t VALUES (?, ?)", "params_batch": rows})  # 5 MB in
    assert len(secure.rows("SELECT * FROM t")) == 5000  # and out
    streamed = secure.post("/v1/query", {"sql": "SELECT * FROM t"}, headers={"Accept": "application/x-ndjson"})
    assert json.loads(streamed.text.splitlines()[-1]) == {"end": True, "rows": 5000, "truncated": False}
    lines = "".join(json.dumps([i, "y"]) + "\n" for i in range(5000, 30000))
    uploaded = secure.post_raw("/v1/ingest?sql=INSERT INTO t VALUES (?, ?)", lines, "application/x-ndjson")
    assert '"rows":25000' in uploaded.text.splitlines()[-1]


def test_a_refused_upload_has_an_answer_for_those_who_first_send_everything(secure):
    """The connection must stay open until then, or the answer is lost with it."""
    def lines():
        for _ in range(35):
            yield b"[1]\n" * 1000
            time.sleep(0.1)
    refused = secure.session.post(secure.url + "/v1/ingest?sql=no SQL", data=lines(), timeout=60,
                                  headers={"Content-Type": "application/x-ndjson"})
    assert (refused.status_code, refused.json()["code"]) == (422, "sql_error")


def test_many_requests_on_a_connection_and_pipelined_ones(secure, certificates):
    context = ssl.create_default_context(cafile=certificates / "ca.crt")
    request = b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n"
    with socket.create_connection((secure.host, secure.port), timeout=30) as plain, \
            context.wrap_socket(plain, server_hostname=secure.host) as connection:
        connection.sendall(request * 50)
        received = b""
        while received.count(b"HTTP/1.1 200") < 50:
            part = connection.recv(65536)
            assert part
            received += part
        assert connection.version() == "TLSv1.3"


def test_plain_http_is_told_to_use_https(secure):
    response = requests.get(secure.url.replace("https://", "http://") + "/healthz", timeout=10)
    assert response.status_code == 400 and "https://" in response.text


def test_a_command_tells_what_the_server_says(secure):
    def status(url, **environment):
        return subprocess.run([BINARY, "status", "--url", url], capture_output=True, text=True, timeout=10, env=environment)
    assert "start the URL with https://" in status(secure.url.replace("https://", "http://")).stderr
    assert "--ca" in status(secure.url, SSL_CERT_FILE="/dev/null").stderr


def test_old_protocols_and_garbage_are_turned_away(secure):
    old = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    old.check_hostname, old.verify_mode = False, ssl.CERT_NONE
    old.set_ciphers("ALL:@SECLEVEL=0")
    old.minimum_version = old.maximum_version = ssl.TLSVersion.TLSv1_1
    with pytest.raises((ssl.SSLError, OSError)):
        old.wrap_socket(socket.create_connection((secure.host, secure.port), timeout=10))
    for data in (b"\x16\x03\x01\xff\xff" + b"\x00" * 500, b"\x16", b"\x80\x2e\x01"):
        with socket.create_connection((secure.host, secure.port), timeout=10) as connection, \
                contextlib.suppress(OSError):  # it may be closed before all is sent
            connection.sendall(data)
            connection.shutdown(socket.SHUT_WR)
            while connection.recv(1000):
                pass
    assert secure.get("/healthz").status_code == 200


def test_only_quick_handshakes(secure):
    """Others cost ten times as much processor time, which one client could use to keep everybody out."""
    for group, is_quick in {"X25519": True, "P-256": True, "P-384": False, "P-521": False, "X448": False}.items():
        hello = subprocess.run(["openssl", "s_client", "-groups", group, "-connect", f"{secure.host}:{secure.port}"],
                               input=b"", capture_output=True, timeout=20, check=False)
        assert (hello.returncode == 0) == is_quick, group


def test_logging_in_with_a_certificate(tmp_path, certificates):
    server = start(tmp_path, certificates)
    assert server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD}).status_code == 201
    with_certificate = {name: (str(certificates / f"{name}.crt"), str(certificates / f"{name}.key"))
                        for name in ("ada", "bob")}
    url = server.url + "/v1/users"
    trusted = str(certificates / "ca.crt")
    assert requests.get(url, verify=trusted, timeout=10).status_code == 401
    assert requests.get(url, verify=trusted, cert=with_certificate["ada"], timeout=10).status_code == 200
    assert requests.get(url, verify=trusted, cert=with_certificate["bob"], timeout=10).status_code == 401
    # One that another authority has issued to the same name.
    other = create(tmp_path / "other", "n1", "ada")
    with pytest.raises(requests.exceptions.RequestException):
        requests.get(url, verify=trusted, cert=(str(other / "ada.crt"), str(other / "ada.key")), timeout=10)
    assert requests.get(url, verify=trusted, cert=with_certificate["ada"], timeout=10).status_code == 200
    assert server.stop() == 0


def short_lived(folder, certificates, name, seconds):
    """Replaces a user's certificate by one that expires soon. Returns when."""
    end = int(time.time()) + seconds
    (folder / "index.txt").write_text("")
    (folder / "ca.cnf").write_text("[ca]\ndefault_ca = own\n[own]\ndatabase = index.txt\nnew_certs_dir = .\nrand_serial = yes\n"
                                   "default_md = sha256\npolicy = any\nx509_extensions = user\n[any]\ncommonName = supplied\n"
                                   "[user]\nextendedKeyUsage = clientAuth\n")
    for command in (["req", "-new", "-key", certificates / f"{name}.key", "-subj", f"/CN={name}", "-out", "request"],
                    ["ca", "-batch", "-config", "ca.cnf", "-in", "request", "-cert", certificates / "ca.crt", "-keyfile",
                     certificates / "ca.key", "-enddate", time.strftime("%Y%m%d%H%M%SZ", time.gmtime(end)), "-notext",
                     "-out", certificates / f"{name}.crt"]):
        subprocess.run(["openssl", *command], check=True, capture_output=True, cwd=folder)
    return end


def test_an_expired_certificate_is_none_even_in_a_session_from_before(tmp_path):
    certificates = create(tmp_path / "certs", "n1", "ada")
    server = start(tmp_path, certificates)
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    end = short_lived(tmp_path, certificates, "ada", 4)
    context = ssl.create_default_context(cafile=certificates / "ca.crt")
    context.load_cert_chain(certificates / "ada.crt", certificates / "ada.key")

    def connect(session=None):
        plain = socket.create_connection((server.host, server.port), timeout=30)
        return context.wrap_socket(plain, server_hostname=server.host, session=session)

    def status(connection):
        connection.sendall(b"GET /v1/tables HTTP/1.1\r\nHost: x\r\n\r\n")
        return connection.recv(65536).split()[1]

    with connect() as kept:
        assert status(kept) == b"200"
        time.sleep(end + 1.5 - time.time())
        assert status(kept) == b"401"
        with connect(kept.session) as resumed:
            assert resumed.session_reused and status(resumed) == b"401"
    assert server.stop() == 0


def test_a_renewed_certificate_is_used_at_once(tmp_path, certificates):
    own = tmp_path / "own"
    shutil.copytree(certificates, own)
    server = start(tmp_path, own)
    kept = server.session
    assert kept.get(server.url + "/healthz", timeout=10).status_code == 200
    renewed = create(tmp_path / "renewed", "n1")
    for name in ("n1.key", "n1.crt"):
        (renewed / name).replace(own / name)

    def is_renewed():
        try:
            return requests.get(server.url + "/healthz", verify=str(renewed / "ca.crt"), timeout=10).status_code == 200
        except requests.exceptions.SSLError:
            return False

    eventually(is_renewed, server.log, timeout_s=20, poll_s=0.2)
    assert kept.get(server.url + "/healthz", timeout=10).status_code == 200  # on its old connection
    assert server.stop() == 0


def test_files_that_cannot_be_used_are_named(tmp_path, certificates):
    for arguments, expected in (
            (["--tls-cert", certificates / "n1.crt"], "--tls-key"),
            (["--tls-cert", certificates / "n1.crt", "--tls-key", certificates / "ada.key"], "ada.key"),
            (["--tls-cert", tmp_path / "none.crt", "--tls-key", certificates / "n1.key"], "none.crt")):
        refused = subprocess.run([BINARY, "serve", "--listen", "127.0.0.1:0", "--data-dir", tmp_path, *arguments],
                                 capture_output=True, text=True, check=False, timeout=60)
        assert refused.returncode == 2 and expected in refused.stderr, refused.stderr


def test_only_the_named_authority_counts(secure, certificates, tmp_path):
    """Also if the system trusts the server's. That is tried with other certificates in /etc/ssl/certs."""
    other = create(tmp_path / "other", "n1")
    trusted = tmp_path / "trusted"
    trusted.mkdir()
    (trusted / "ca.pem").write_bytes((certificates / "ca.crt").read_bytes())
    subprocess.run(["openssl", "rehash", trusted], check=True)

    def shell(*options):
        command = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "$0" /etc/ssl/certs && exec "$@"', trusted,
                   BINARY, "sql", "--url", secure.url, *options, "SELECT 1"]
        return subprocess.run(command, capture_output=True, text=True, timeout=60)

    if subprocess.run(["unshare", "--map-root-user", "--mount", "true"], check=False).returncode != 0:
        pytest.skip("file systems cannot be mounted here")
    assert shell().returncode == 0, "the system's authorities count if none is named"
    refused = shell("--ca", other / "ca.crt")
    assert refused.returncode != 0 and "not trusted" in refused.stderr


def test_an_expired_certificate_is_reported_and_replaces_no_valid_one(tmp_path):
    certificates = create(tmp_path / "certs", "n1")
    check = [BINARY, "config", "check", "--tls-cert", certificates / "n1.crt", "--tls-key", certificates / "n1.key"]
    assert subprocess.run(check, capture_output=True, check=False).returncode == 0
    server = start(tmp_path, certificates)
    end = short_lived(tmp_path, certificates, "n1", -60)
    time.sleep(1.1)  # the files are looked at once a second
    metrics = requests.get(server.url + "/metrics", verify=str(certificates / "ca.crt"), timeout=10).text
    assert f'quorate_certificate_expiry_timestamp_seconds{{file="{certificates}/n1.crt"}} {end}' in metrics
    assert server.stop() == 0
    assert "has expired" in server.log() and "was renewed" not in server.log()
    checked = subprocess.run(check, capture_output=True, text=True, check=False)
    assert checked.returncode == 2 and "has expired" in checked.stderr
