"""A person with a role keeps their rights, keys and open transaction through whichever node they use."""

import base64
import json
import time

from cryptography.hazmat.primitives.asymmetric import ed25519
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

ADMIN = "the-token-of-the-tests-admin"
KEY = ed25519.Ed25519PrivateKey.generate()


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=")


def token_of(subject):
    claims = {"iss": "i", "aud": "a", "sub": subject, "exp": time.time() + 3600}
    signed = b".".join(encode(json.dumps(part).encode()) for part in ({"alg": "EdDSA"}, claims))
    return (signed + b"." + encode(KEY.sign(signed))).decode()


def test_followers_forward_for_a_person_without_an_account(make_cluster, tmp_path):
    (tmp_path / "admin").write_text(ADMIN)
    (tmp_path / "key").write_bytes(KEY.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo))
    cluster = make_cluster(start=False, flags=[
        f"--admin-token-file={tmp_path}/admin", f"--jwt-keys={tmp_path}/key", "--jwt-issuer=i", "--jwt-audience=a",
        "--jwt-role=editor:*", "--election-timeout-ms=1000"])
    for node in cluster:
        node.session.headers["Authorization"] = f"Bearer {ADMIN}"
    leader = cluster.start().leader()
    one, other = cluster.others(leader)
    leader.must_write("CREATE TABLE t (a)", "CREATE TABLE secret (a)")
    for name, user in (("ada", {"role": "admin", "password": "a long password"}),
                       ("editor", {"role": "write", "tables": {"secret": "none"}})):
        assert leader.request("PUT", f"/v1/users/{name}", user).status_code == 201

    def send(node, subject, sql, path="/v1/transactions", key=None, **fields):
        headers = {"Authorization": f"Bearer {token_of(subject)}", "Idempotency-Key": key}
        return node.session.post(node.url + path, json={"statements": [{"sql": sql}], **fields}, headers=headers)
    for node, subject in ((one, "ada"), (other, "ada"), (leader, "ada"), (other, "bob")):
        assert send(node, subject, "INSERT INTO t VALUES (1)", key="same").status_code == 200
    assert leader.rows("SELECT count(*) FROM t") == [[2]]
    assert send(one, "ada", "INSERT INTO secret VALUES (1)").status_code == 403

    path = "/v1/transactions/interactive"
    state = send(one, "ada", "INSERT INTO t VALUES (2)", path).json()["state"]
    assert send(other, "bob", "SELECT 1", path, state=state, commit=True).status_code == 400
    assert send(other, "ada", "SELECT 1", path, state=state, commit=True).status_code == 200

    assert leader.request("DELETE", "/v1/users/editor").status_code == 200
    for node in cluster:
        assert send(node, "ada", "INSERT INTO t VALUES (3)").status_code in (401, 403)
    assert leader.rows("SELECT count(*) FROM t") == [[3]]
