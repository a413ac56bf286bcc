"""Tokens of an identity provider: signed JSON Web Tokens. The provider is openssl and a file or an HTTP server with keys."""

import functools
import hashlib
import hmac
import http.server
import json
import subprocess
import threading
import time

import pytest

from conftest import Server
from identity_provider import AUDIENCE, ISSUER, encode

from tests.harness.waiting import eventually

PASSWORD = "correct horse battery staple"


class Provider:
    """An RSA key that signs."""

    def __init__(self, folder, name):
        self.key, self.name = folder / f"{name}.pem", name
        subprocess.run(["openssl", "genrsa", "-out", self.key, "2048"], check=True, capture_output=True)
        modulus = subprocess.run(["openssl", "rsa", "-in", self.key, "-noout", "-modulus"], check=True, capture_output=True,
                                 text=True).stdout.split("=")[1]
        self.public = {"kty": "RSA", "kid": name, "use": "sig", "alg": "RS256", "e": "AQAB", "n": encode(bytes.fromhex(modulus))}

    def sign(self, signed):
        return subprocess.run(["openssl", "dgst", "-sha256", "-sign", self.key], input=signed, check=True,
                              capture_output=True).stdout

    def token(self, header=None, **claims):
        claims = {"iss": ISSUER, "aud": AUDIENCE, "sub": "ada", "exp": int(time.time()) + 600, **claims}
        header = {"alg": "RS256", "kid": self.name, "typ": "JWT", **(header or {})}
        signed = encode(header) + "." + encode({name: value for name, value in claims.items() if value is not None})
        return signed + "." + encode(self.sign(signed.encode()))


@pytest.fixture(scope="module")
def provider(tmp_path_factory):
    return Provider(tmp_path_factory.mktemp("provider"), "first")


def start(folder, keys):
    server = Server(folder, "--jwt-keys", keys, "--jwt-issuer", ISSUER, "--jwt-audience", AUDIENCE).start()
    assert server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD}).status_code == 201
    return server


def status(server, token):
    return server.get("/v1/users", headers={"Authorization": f"Bearer {token}"}).status_code


def test_only_right_tokens_are_accepted(tmp_path, provider):
    (tmp_path / "keys.json").write_text(json.dumps({"keys": [provider.public]}))
    server = start(tmp_path, tmp_path / "keys.json")
    good = provider.token()
    assert status(server, good) == 200
    assert status(server, provider.token(aud=["other", AUDIENCE])) == 200
    head, claims, signature = good.split(".")
    stranger = Provider(tmp_path, "first")
    unsigned = encode({"alg": "none", "typ": "JWT"}) + "." + claims + "."
    # With HS256, the public key would be the secret.
    swapped = encode({"alg": "HS256", "kid": "first"}) + "." + claims
    secret = json.dumps(provider.public).encode()
    swapped += "." + encode(hmac.new(secret, swapped.encode(), hashlib.sha256).digest())
    now = int(time.time())
    for wrong in (unsigned, swapped, stranger.token(), stranger.token({"jwk": stranger.public}),
                  f"{head}.{claims}.{encode(b'x' * 256)}", f"{head}.{claims}.", f"{head}.{encode({'sub': 'ada'})}.{signature}",
                  provider.token(aud="other"), provider.token(aud=None), provider.token(iss="other"),
                  provider.token(exp=now - 120), provider.token(exp=None), provider.token(nbf=now + 600), provider.token(nbf="soon"), provider.token(nbf=1e300),
                  provider.token(sub="nobody"), provider.token(sub=None), provider.token({"kid": "unknown"}), "a.b.c", ".."):
        assert status(server, wrong) == 401, wrong
        assert wrong not in server.log()
    assert status(server, good) == 200
    assert server.stop() == 0


@pytest.mark.parametrize("change", [{"use": "enc"}, {"alg": "RS512"}, {"key_ops": ["encrypt"]}], ids=str)
def test_a_key_for_something_else_signs_nothing(tmp_path, provider, change):
    (tmp_path / "keys.json").write_text(json.dumps({"keys": [{**provider.public, **change}]}))
    server = start(tmp_path, tmp_path / "keys.json")
    assert status(server, provider.token()) == 401
    assert server.stop() == 0


def wait_status(server, signer, wanted, timeout_s):
    eventually(lambda: status(server, signer.token()) == wanted, server.log, timeout_s, poll_s=0.5)


def test_keys_that_are_taken_out_of_the_file_are_void(tmp_path, provider):
    file = tmp_path / "keys.json"
    file.write_text(json.dumps({"keys": [provider.public]}))
    server = start(tmp_path, file)
    others = Provider(tmp_path, "other")
    for keys, wanted in (([others.public], 401), ([provider.public], 200), ([], 401)):
        (tmp_path / "new.json").write_text(json.dumps({"keys": keys}))
        (tmp_path / "new.json").replace(file)
        wait_status(server, provider, wanted, 20)
    server.restart()  # with a file that has no keys
    assert status(server, provider.token()) == 401
    assert server.stop() == 0


def test_keys_are_fetched_and_renewed(tmp_path, provider):
    folder = tmp_path / "web"
    folder.mkdir()
    (folder / "keys.json").write_text(json.dumps({"keys": [provider.public]}))
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=folder)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as web:
        threading.Thread(target=web.serve_forever, daemon=True).start()
        server = start(tmp_path, f"http://127.0.0.1:{web.server_port}/keys.json")
        renewed = Provider(tmp_path, "second")
        for signer in (provider, renewed):
            (folder / "keys.json").write_text(json.dumps({"keys": [signer.public]}))
            wait_status(server, signer, 200, 60)
        assert server.stop() == 0
        web.shutdown()


def test_a_provider_may_be_careless(tmp_path, provider):
    """It may call the keys plain text, want a secret in the URL, or not answer at all."""
    answers = [(404, b"")] + [(200, json.dumps({"keys": [provider.public]}).encode())] * 100
    hangs, is_asked = threading.Event(), threading.Event()

    class Keys(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            if hangs.is_set():
                is_asked.set()
                time.sleep(60)
            code, body = answers.pop(0) if self.path == "/keys?code=hidden" else (403, b"")
            self.send_response(code)
            self.send_header("Content-Type", "text/plain")
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Keys) as web:
        web.daemon_threads = True
        threading.Thread(target=web.serve_forever, daemon=True).start()
        server = start(tmp_path, f"http://127.0.0.1:{web.server_port}/keys?code=hidden")
        wait_status(server, provider, 200, 30)
        hangs.set()
        assert status(server, provider.token({"kid": "unknown"})) == 401  # makes it ask again
        assert status(server, provider.token()) == 200
        eventually(lambda: status(server, provider.token({"kid": "unknown"})) == 401 and is_asked.is_set(), poll_s=0.2)
        assert server.stop() == 0
        assert "status 404" in server.log() and "hidden" not in server.log()
        web.shutdown()
