"""People who log in with a token and have no account: they share the rights of a role, and nothing else."""

import base64
import ctypes
import json

import hrana
import pytest
from identity_provider import AUDIENCE, ISSUER, Key
from test_identity_providers import access, key_file, serving

KEY = Key("Ed25519", "key")
ROLES = ("ada:sub=auth0|boss", "limited:scope=db:limited", "gone:level=7", "editor:https://app.example/roles=editor",
         "reader:*")
INTERACTIVE = "/v1/transactions/interactive"


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    folder = tmp_path_factory.mktemp("roles")
    flags = ["--jwt-issuer", ISSUER, "--jwt-audience", AUDIENCE, "--audit-log", "audit.log",
             "--turn-silence-ms", "60000", "--turn-time-ms", "60000", *(f"--jwt-role={role}" for role in ROLES)]
    with serving(folder, key_file(folder, KEY.jwk), *flags) as running:
        yield running


def editor(subject):
    return KEY.token(sub=subject, **{"https://app.example/roles": ["editor"]})


def bearer(token, **more):
    return {"Authorization": f"Bearer {token}", **more}


def test_a_subject_never_names_an_account(server):
    for subject in ("ada", "editor", "admin (file)"):
        assert access(server, KEY.token(sub=subject)) == "read"
        assert server.get("/v1/users", headers=bearer(KEY.token(sub=subject))).status_code == 403
    assert server.get("/v1/users", headers=bearer(KEY.token(sub="auth0|boss"))).status_code == 200
    lines = [json.loads(line) for line in (server.folder / "audit.log").read_text().splitlines()]
    assert {("jwt:ada", "reader"), ("jwt:auth0|boss", "ada")} <= {(x["user"], x.get("rights_of")) for x in lines}


@pytest.mark.parametrize("subject", [None, "", 7, ["a"], "a\nb", "a\0", "x" * 256], ids=lambda s: repr(s)[:9])
def test_a_subject_is_a_short_line(server, subject):
    assert "no claim sub" in access(server, editor(subject))


def test_a_value_matches_as_a_whole(server):
    for roles in ("editors", "Editor", "reader editor", [["editor"]], {"editor": "editor"}):
        assert access(server, KEY.token(**{"https://app.example/roles": roles})) == "read"
    assert access(server, KEY.token(scope="db:limited2 xdb:limited")) == "read"


def test_a_role_follows_its_user(server):
    token = KEY.token(level=7)
    assert access(server, token) == "There is no user gone."
    server.put("/v1/users/gone", {"role": "write"})
    assert access(server, token) == "write"
    server.put("/v1/users/gone", {"role": "write", "tables": {"t": "read"}})
    assert access(server, token) == "read"
    server.session.delete(server.url + "/v1/users/gone")
    assert access(server, token) == "There is no user gone."


def test_everybody_has_idempotency_keys_of_their_own(server):
    def insert(token):
        body = {"statements": [{"sql": "INSERT INTO t VALUES ('keyed') RETURNING rowid"}]}
        response = server.post("/v1/transactions", body, headers=bearer(token, **{"Idempotency-Key": "k"})).json()
        return response["transaction_id"], response["results"]
    own = server.post("/v1/tokens", {"user": "editor"}).json()["token"]
    tokens = [own, editor("editor"), editor("Editor"), editor("jwt:editor"), editor("zoë")]
    first = [insert(token) for token in tokens]
    assert [insert(token) for token in tokens] == first
    assert insert(KEY.token(sub="zoë", jti="renewed", **{"https://app.example/roles": "editor"})) == first[-1]
    assert server.rows("SELECT count(*) FROM t WHERE a = 'keyed'") == [[len(tokens)]]
    assert server.get("/v1/transactions/k", headers=bearer(editor("zoë"))).status_code == 200
    assert server.get("/v1/transactions/k", headers=bearer(editor("stranger"))).status_code == 404


def test_limits_count_for_each_person(server):
    server.put("/v1/users/limited", {"role": "read", "limits": {"requests_per_second": 1}})

    def status(subject):
        return server.get("/v1/tables", headers=bearer(KEY.token(sub=subject, scope="openid db:limited"))).status_code
    for number in range(3):
        assert status(f"busy{number}") == 200
        assert any(status(f"busy{number}") != 200 for _ in range(200))


def resealed(state, user):
    """The state as if the server had made it for this user. Its seal is a checksum, which anybody can compute."""
    class Digest(ctypes.Structure):
        _fields_ = (("low", ctypes.c_uint64), ("high", ctypes.c_uint64))
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_128bits
    xxh3.restype, xxh3.argtypes = Digest, (ctypes.c_char_p, ctypes.c_size_t)
    rest = base64.b64decode(state)[16:]
    text = user.encode() + b"\n" + rest
    return base64.b64encode(b"%016x" % xxh3(text, len(text)).high + rest).decode()


def test_an_open_transaction_belongs_to_one_person(server):
    def send(subject, **body):
        return server.post(INTERACTIVE, body, headers=bearer(editor(subject)))
    state = send("ann", statements=[{"sql": "INSERT INTO t VALUES ('open')"}]).json()["state"]
    assert resealed(state, "jwt:ann") == state
    assert send("bob", state=state, commit=True).status_code == 400
    assert send("bob", state=resealed(state, "jwt:bob"), commit=True, timeout_ms=300).status_code in (503, 504)
    assert server.rows("SELECT count(*) FROM t WHERE a = 'open'") == [[0]]
    assert send("ann", state=state, commit=True).status_code == 200


def test_a_web_socket_stays_with_one_person(server):
    with hrana.connect(server, editor("ann")) as socket:
        assert socket.run("INSERT INTO t VALUES (1)") == []
        assert socket.hello(KEY.token(sub="ann")) == {"type": "hello_ok"}
        assert socket.run("INSERT INTO t VALUES (1)") == "SQLITE_AUTH"
        assert socket.hello(editor("bob"))["type"] == "hello_error"
