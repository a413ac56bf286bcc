"""The recipes of docs/operating/identity-providers.md with each provider's tokens, and which keys are accepted."""

import base64
import concurrent.futures
import contextlib
import hashlib
import hmac
import json
import re
import subprocess
import time
import uuid

import pytest
import requests
from conftest import BINARY, ROOT, Server
from cryptography.hazmat.primitives import serialization
from identity_provider import AUDIENCE, ISSUER, Key, KeyServer, encode

ADMIN = "the token of the test's admin".replace(" ", "-")
RSA, P256, ED25519 = Key("RSA", "rsa"), Key("P-256", "p256"), Key("Ed25519", "ed25519")
USUAL = ("--jwt-issuer", ISSUER, "--jwt-audience", AUDIENCE, "--jwt-role", "editor:*")


@contextlib.contextmanager
def serving(folder, keys, *flags):
    (folder / "admin-token").write_text(ADMIN)
    server = Server(folder, "--admin-token-file", "admin-token", "--jwt-keys", keys, *flags).start()
    try:
        server.session.headers["Authorization"] = f"Bearer {ADMIN}"
        assert server.put("/v1/users/ada", {"role": "admin", "password": "a long password"}).status_code == 201
        for name, role in (("editor", "write"), ("reader", "read")):
            assert server.put(f"/v1/users/{name}", {"role": role}).status_code == 201
        server.must_write("CREATE TABLE t (a)")
        yield server
    finally:
        assert server.stop() == 0


def key_file(folder, *jwks):
    (folder / "keys.json").write_text(json.dumps({"keys": jwks}))
    return folder / "keys.json"


def recipe(folder, provider):
    """The flags for the provider's block in the manual."""
    section = (ROOT / "docs/operating/identity-providers.md").read_text().split(f"\n## {provider}\n")[1]
    (folder / "quorate.toml").write_text(re.search(r"```toml\n(.*?)```", section, re.DOTALL)[1])
    return "--config", "quorate.toml"


def access(server, token):
    """write, read, or why the token is refused."""
    headers = {"Authorization": f"Bearer {token}"}
    read = server.post("/v1/query", {"sql": "SELECT * FROM t"}, headers=headers)
    if read.status_code == 401:
        return read.json()["detail"]
    written = server.post("/v1/transactions", {"statements": [{"sql": "INSERT INTO t VALUES (1)"}]}, headers=headers)
    return {(200, 200): "write", (200, 403): "read"}[read.status_code, written.status_code]


def check(server, key, claims, cases, **header):
    for changes, expected in cases:
        assert expected in access(server, key.token(header, **{**claims, **changes})), changes


def test_auth0(tmp_path):
    claims = {"iss": "https://TENANT.eu.auth0.com/", "sub": "auth0|64f1", "azp": "client", "scope": "openid",
              "aud": ["https://db.example", "https://TENANT.eu.auth0.com/userinfo"], "permissions": ["write:data"]}
    keys = key_file(tmp_path, {**RSA.jwk, "use": "sig", "alg": "RS256", "x5t": "abc", "x5c": ["MIID"]})
    with serving(tmp_path, keys, *recipe(tmp_path, "Auth0")) as server:
        check(server, RSA, claims, [
            ({}, "write"), ({"sub": "samlp|corp|o'neil+db@example.com"}, "write"), ({"sub": "client@clients"}, "write"),
            ({"permissions": ["read:data"]}, "read"), ({"permissions": []}, "match no --jwt-role"),
            ({"aud": "client"}, "another audience"),
            ({"iss": "https://TENANT.eu.auth0.com"}, '--jwt-issuer: "https://TENANT.eu.auth0.com"')], typ="at+jwt")


def test_cognito(tmp_path):
    claims = {"iss": "https://cognito-idp.REGION.amazonaws.com/POOL_ID", "sub": str(uuid.uuid4()), "aud": None,
              "client_id": "APP_CLIENT_ID", "token_use": "access", "cognito:groups": ["staff", "editors"]}
    key = Key("RSA", "a/b+c=")
    with serving(tmp_path, key_file(tmp_path, RSA.jwk, key.jwk), *recipe(tmp_path, "Amazon Cognito")) as server:
        check(server, key, claims, [
            ({}, "write"), ({"cognito:groups": ["readers"]}, "read"), ({"cognito:groups": None}, "match no"),
            ({"token_use": "id", "client_id": None, "aud": "APP_CLIENT_ID"}, "write"),
            ({"client_id": "other"}, "another audience"), ({"aud": "https://other.example"}, "another audience"),
            ({"token_use": None}, "another audience"), ({"token_use": "id"}, "another audience")], typ=None)


def test_entra(tmp_path):
    claims = {"iss": "https://login.microsoftonline.com/TENANT_ID/v2.0", "aud": "API_CLIENT_ID", "ver": "2.0",
              "oid": str(uuid.uuid4()), "nbf": int(time.time()), "roles": ["Data.Write"]}
    keys = key_file(tmp_path, {**RSA.jwk, "use": "sig", "x5c": ["MIID"], "issuer": claims["iss"]})
    with serving(tmp_path, keys, *recipe(tmp_path, "Microsoft Entra ID")) as server:
        check(server, RSA, claims, [
            ({}, "write"), ({"roles": ["Data.Read"]}, "read"), ({"roles": None}, "match no"),
            ({"groups": [str(uuid.uuid4()) for _ in range(200)]}, "write"), ({"oid": None}, "no claim oid"),
            ({"iss": "https://login.microsoftonline.com/OTHER/v2.0"}, "another issuer")])


def test_keycloak(tmp_path):
    def roles(*names, client="quorate"):
        return {"resource_access": {client: {"roles": names}}}
    claims = {"iss": "https://id.example/realms/REALM", "aud": ["quorate", "account"], "typ": "Bearer", "azp": "app"}
    encrypting = Key("RSA", "enc")
    keys = key_file(tmp_path, {**encrypting.jwk, "use": "enc", "alg": "RSA-OAEP"}, {**RSA.jwk, "use": "sig"})
    with serving(tmp_path, keys, *recipe(tmp_path, "Keycloak")) as server:
        check(server, RSA, claims, [
            (roles("reader", "editor"), "write"), (roles("reader"), "read"), (roles("editor", client="x"), "match no"),
            ({**roles("editor"), "aud": "account"}, '--jwt-audience: "account"')])
        check(server, encrypting, claims, [(roles("editor"), "for something else")])


def test_supabase(tmp_path):
    claims = {"iss": "https://PROJECT.supabase.co/auth/v1", "aud": "authenticated", "role": "authenticated",
              "is_anonymous": False, "app_metadata": {"provider": "email"}}
    keys = key_file(tmp_path, {**P256.jwk, "alg": "ES256", "ext": True, "key_ops": ["verify"], "use": "sig"})
    with serving(tmp_path, keys, *recipe(tmp_path, "Supabase")) as server:
        check(server, P256, claims, [
            ({"app_metadata": {"role": "editor"}}, "write"), ({}, "read"), ({"is_anonymous": True}, "match no"),
            ({"user_metadata": {"role": "editor", "app_metadata": {"role": "editor"}}}, "read")])


@pytest.mark.parametrize("text", [Key("Ed25519", None).pem + ED25519.pem, ED25519.jwk["x"] + "\n"], ids=["pem", "bare"])
def test_libsql(tmp_path, text):
    (tmp_path / "key").write_text(text)
    here, elsewhere = {"ns": ["default"]}, {"ns": ["other"]}
    with serving(tmp_path, "key", *recipe(tmp_path, "libSQL")) as server:
        check(server, ED25519, dict.fromkeys(("iss", "aud", "sub", "exp")), [
            ({}, "write"), ({"a": "rw", "id": "default"}, "write"), ({"a": "ro"}, "read"), ({"a": "roa"}, "must be"),
            ({"a": "ro", "sub": "ada"}, "read"), ({"id": "other"}, "namespace"), ({"p": {"rw": here}}, "write"),
            ({"a": "rw", "p": {"ro": here, "rw": elsewhere}}, "read"), ({"p": {"rw": elsewhere}}, "namespace"),
            ({"p": {}}, "namespace"), ({"p": "rw"}, "namespace"), ({"exp": 1}, "expired"), ({"exp": "x"}, "expired"),
            ({"aud": "other"}, "another audience")], kid=None)
        assert "is wrong" in access(server, Key("Ed25519", None).sign({}))


def test_each_algorithm_goes_with_its_own_kind_of_key_only(tmp_path):
    keys = {RSA: "RS256 RS384 RS512 PS256 PS384 PS512", P256: "ES256", Key("P-384", "p384"): "ES384",
            Key("P-521", "p521"): "ES512", ED25519: "EdDSA Ed25519", Key("Ed448", "ed448"): "EdDSA Ed448"}
    secret = {"kty": "oct", "kid": "secret", "k": encode(b"s" * 32)}
    broken = [{"kty": "RSA", "kid": "rsa"}, {**P256.jwk, "y": P256.jwk["x"]}, {**ED25519.jwk, "x": "AA"}, 1, None]
    with serving(tmp_path, key_file(tmp_path, secret, *broken, *(key.jwk for key in keys)), *USUAL) as server:
        for key, own in keys.items():
            for algorithm in {*" ".join(keys.values()).split(), "none", "rs256", "RS256\0"}:
                token = key.token({"alg": algorithm})
                assert (access(server, token) == "write") == (algorithm in own.split()), (key.kind, algorithm)
            assert access(server, key.token({"kid": None})) == "write"
            signed, signature = key.token().rsplit(".", 1)
            raw = base64.urlsafe_b64decode(signature + "==")
            half = len(raw) // 2
            for wrong in (b"", raw[:-1], raw + b"\0", bytes(len(raw)), b"\0" + raw[:half] + b"\0" + raw[half:]):
                assert "is wrong" in access(server, f"{signed}.{encode(wrong)}"), key.kind
        claims = RSA.token().split(".")[1]
        for kid, shared in (("secret", b"s" * 32), ("rsa", RSA.pem.encode())):
            signed = encode({"alg": "HS256", "kid": kid}) + "." + claims
            mac = hmac.new(shared, signed.encode(), hashlib.sha256).digest()
            assert "not signed with a public key" in access(server, f"{signed}.{encode(mac)}")
        assert "extensions" in access(server, RSA.token({"crit": ["b64"], "b64": False}))
        assert "no signed" in access(server, RSA.token({"kid": ["rsa"]}))
        assert "no signed" in access(server, f"{encode(b'[' * 2900 + b']' * 2900)}.{claims}.AA")


def test_a_key_works_as_soon_as_it_is_published(tmp_path):
    with KeyServer([RSA.jwk]) as provider, serving(tmp_path, provider.url, *USUAL) as server:
        former = RSA.token()
        assert access(server, former) == "write"
        provider.keys = [P256.jwk]
        assert access(server, P256.token()) == "write"

        def made_up(number):
            token = former if number == 0 else P256.token({"kid": str(number)})
            return requests.get(server.url + "/v1/tables", headers={"Authorization": f"Bearer {token}"}, timeout=60)
        before, began = provider.requests, time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            assert {response.status_code for response in pool.map(made_up, range(30))} == {401}
        assert provider.requests - before <= 2 + time.monotonic() - began


PRIVATE = ED25519.private.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
                                        serialization.NoEncryption()).decode()


@pytest.mark.parametrize("text, flags, message", [
    (PRIVATE, USUAL, "private key"), (RSA.pem, USUAL, "no public Ed25519 key"),
    ('{"jwks_uri": "x"}', USUAL, "member jwks_uri"), ("", USUAL, "neither"),
    *((ED25519.pem, (*USUAL, "--jwt-role", role), "must be USER:CLAIM=VALUE")
      for role in ("admin", "*", "a=b", "admin:", "admin:groups", "admin:groups=", "admin:=x", ":*")),
    (ED25519.pem, ("--jwt-format", "libsql"), "needs --jwt-role"),
    (ED25519.pem, ("--jwt-format", "libsql", "--jwt-role", "editor:*"), "no other role"),
    (ED25519.pem, ("--jwt-role", "editor:*"), "needs --jwt-issuer")], ids=lambda _: "")
def test_mistakes_are_named(tmp_path, text, flags, message):
    (tmp_path / "key").write_text(text)
    result = subprocess.run([BINARY, "config", "check", "--jwt-keys", "key", *flags], cwd=tmp_path, capture_output=True,
                            text=True, timeout=60, check=False)
    assert result.returncode != 0 and message in result.stderr
