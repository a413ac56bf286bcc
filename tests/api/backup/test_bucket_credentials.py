"""Where the keys for a bucket come from, and how they are renewed. Every source is a mock on the loopback address."""

import json
import time
import urllib.parse

import pytest

from backups import EVERY, metric, run, wait_for_backup
from s3_server import BUCKET, environment_for
from s3_stand_ins import Response, Service, StrictBucket, refusal

ROLE = "arn:aws:iam::123456789012:role/backups"


@pytest.fixture
def bucket():
    with StrictBucket(BUCKET, "UNUSED", "unused") as service:
        yield service


class Issuer(Service):
    """STS, a container's agent and an instance's metadata service in one."""

    def __init__(self, bucket):
        super().__init__(self.answer)
        self.bucket, self.token, self.lifetime_s, self.issued = bucket, "first+token", 3600, []

    def issue(self, session_name):
        key = f"ASIA{len(self.issued)}"
        self.bucket.keys[key] = (f"secret/{key}", f"session+{key}=")
        self.issued.append(key)
        return {"AccessKeyId": key, "SecretAccessKey": f"secret/{key}", session_name: f"session+{key}=",
                "Expiration": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + self.lifetime_s))}

    def answer(self, request):
        form = dict(urllib.parse.parse_qsl(request.body.decode()))
        roles = "/latest/meta-data/iam/security-credentials/"
        has_session = request.headers["X-aws-ec2-metadata-token"] == "session"
        if form == {"Action": "AssumeRoleWithWebIdentity", "Version": "2011-06-15", "RoleArn": ROLE,
                    "RoleSessionName": "quorate", "WebIdentityToken": self.token}:
            fields = "".join(f"<{name}>{value}</{name}>" for name, value in self.issue("SessionToken").items())
            return Response(body=f"<Response><Credentials>{fields}</Credentials></Response>".encode())
        if (request.method, request.target) == ("PUT", "/latest/api/token"):
            return Response(body=b"session")
        if has_session and request.target == roles:
            return Response(body=b"backups")
        if (has_session and request.target == roles + "backups") or request.headers["Authorization"] == self.token:
            return Response(body=json.dumps(self.issue("Token")).encode())
        return refusal(400, "InvalidIdentityToken")


@pytest.fixture
def issuer(bucket, tmp_path):
    with Issuer(bucket) as service:
        (tmp_path / "token").write_text(service.token + "\n")
        yield service


def without_keys(bucket, **more):
    return environment_for(bucket.url, AWS_ACCESS_KEY_ID="", AWS_SECRET_ACCESS_KEY="", **more)


def role_environment(source, issuer, tmp_path):
    token = str(tmp_path / "token")
    return without_keys(issuer.bucket, **{
        "web": {"AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": ROLE, "AWS_ENDPOINT_URL_STS": issuer.url},
        "container": {"AWS_CONTAINER_CREDENTIALS_FULL_URI": issuer.url + "/v1/credentials",
                      "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token},
        "instance": {"AWS_EC2_METADATA_SERVICE_ENDPOINT": issuer.url}}[source])


def write_and_back_up(server):
    server.must_write("CREATE TABLE IF NOT EXISTS t (a)", "INSERT INTO t VALUES (1)")
    wait_for_backup(server)
    assert metric(server, "quorate_backup_failures_total") == 0, server.log()


@pytest.mark.parametrize("source", ["web", "container", "instance"])
def test_keys_of_a_role_are_kept_until_they_are_refused(make_server, bucket, issuer, tmp_path, source):
    environment = role_environment(source, issuer, tmp_path)
    server = make_server("--backup-to", f"s3://{BUCKET}", *EVERY, environment=environment)
    write_and_back_up(server)
    assert issuer.issued == ["ASIA0"]
    issuer.token = "second+token"
    (tmp_path / "token").write_text(issuer.token)
    bucket.expired.add("ASIA0")
    write_and_back_up(server)
    assert issuer.issued == ["ASIA0", "ASIA1"]


def test_keys_are_renewed_without_being_refused(make_server, issuer, tmp_path):
    issuer.lifetime_s = 2
    server = make_server("--backup-to", f"s3://{BUCKET}", *EVERY, environment=role_environment("web", issuer, tmp_path))
    server.wait_for(lambda: write_and_back_up(server) or len(issuer.issued) > 1)


def test_a_source_is_retried_and_its_refusal_is_named(issuer, tmp_path):
    failures = [Response(503), refusal(400, "IDPCommunicationError")]
    issuer.fault = lambda _: failures.pop() if failures else None
    environment = role_environment("web", issuer, tmp_path)
    assert "There is no backup" in run("backup", "list", "--from", f"s3://{BUCKET}", environment=environment).stderr
    issuer.token = "another"
    refused = run("backup", "list", "--from", f"s3://{BUCKET}", environment=environment).stderr
    assert "No credentials from the web identity" in refused and "InvalidIdentityToken" in refused
    assert "first+token" not in refused


def test_a_profile_is_read_again_when_its_keys_change(make_server, bucket, tmp_path):
    def rotate(key):
        bucket.keys[key] = (f"secret/{key}", None)
        (tmp_path / "new").write_text(f"[default]\naws_access_key_id = OTHER\n\n[shop]\r\n# aws_access_key_id = OLD\n"
                                      f"aws_access_key_id={key}\r\naws_secret_access_key = secret/{key}\n")
        (tmp_path / "new").replace(tmp_path / "credentials")
        bucket.keys = {key: bucket.keys[key]}

    rotate("AKIA1")
    bucket.region = "eu-north-1"
    (tmp_path / "config").write_text("[profile shop]\nregion = eu-north-1\n[profile sso]\nsso_session = work\n")
    environment = without_keys(bucket, AWS_PROFILE="shop", AWS_CONFIG_FILE=str(tmp_path / "config"),
                               AWS_SHARED_CREDENTIALS_FILE=str(tmp_path / "credentials"))
    server = make_server("--backup-to", f"s3://{BUCKET}", *EVERY, environment=environment)
    write_and_back_up(server)
    rotate("AKIA2")
    write_and_back_up(server)
    refused = run("backup", "list", "--from", f"s3://{BUCKET}", environment=environment | {"AWS_PROFILE": "sso"})
    assert "uses sso_session, which is not supported" in refused.stderr


def test_without_a_source_nothing_is_asked(bucket):
    listed = run("backup", "list", "--from", f"s3://{BUCKET}", environment=without_keys(bucket))
    assert listed.returncode == 1 and "need AWS_ACCESS_KEY_ID" in listed.stderr and not bucket.hosts
