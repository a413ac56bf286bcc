"""Backups in a bucket: of a real S3 server, and of a stand-in with Amazon's rules."""

import contextlib
import ssl
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from backups import EVERY, metric, report, restored_rows, run, wait_for_backup, wait_for_failure
from s3_server import BUCKET, KEY, SECRET, environment_for, s3_server
from s3_stand_ins import Relay, Response, StrictBucket, refusal

ROWS = "SELECT a, hex(substr(b, -8)) FROM t ORDER BY a"
ODD_PREFIX = "R&D <ü>/a+b %20=c"
FILE_BYTES = 16 * 2**20


@pytest.fixture(scope="module", autouse=True)
def starting(tmp_path_factory):
    """SeaweedFS needs 15 s to start, so the tests with the stand-in run meanwhile."""
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(1) as pool:
        yield pool.submit(stack.enter_context, s3_server(tmp_path_factory.mktemp("s3")))


@pytest.fixture
def real(starting):
    return starting.result()


@pytest.fixture
def relay(real):
    with Relay(real) as service:
        yield service


@pytest.fixture
def strict():
    with StrictBucket(BUCKET, KEY, SECRET) as service:
        yield service


@pytest.fixture
def serve(make_server, tmp_path):
    """serve(place, environment, *flags) starts one node, with a table."""
    def start(place, environment, *flags):
        server = make_server("--db", tmp_path / "data.db", "--backup-to", place, *EVERY, *flags,
                             environment=environment)
        server.must_write("CREATE TABLE t (a INTEGER PRIMARY KEY, b)")
        return server
    return start


def add_rows(server, megabytes=0):
    """One transaction. Returns its index."""
    return server.must_write(f"INSERT INTO t WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s LIMIT "
                             f"{megabytes or 1}) SELECT NULL, randomblob({10**6 if megabytes else 9}) FROM s",
                             timeout_ms=60_000)["index"]


def add_files(server, count):
    for _ in range(count):
        add_rows(server)
        wait_for_backup(server)


@pytest.mark.parametrize("style, host", [("", "localhost"), ("virtual", f"{BUCKET}.localhost")])
def test_amazons_rules_hold_in_both_address_styles(serve, strict, tmp_path, style, host):
    place = f"s3://{BUCKET}/{ODD_PREFIX}"
    environment = environment_for(f"http://localhost:{strict.server_port}", AWS_S3_ADDRESSING_STYLE=style)
    server = serve(place, environment)
    add_files(server, 2 * strict.PAGE)
    assert restored_rows(place, tmp_path / "r.db", ROWS, environment=environment) == server.rows(ROWS)
    assert strict.hosts == {host} and metric(server, "quorate_backup_failures_total") == 0, server.log()


@pytest.mark.parametrize("body", [
    b"<ListBucketResult><Contents><Key>a", b"<html>Welcome</html>",
    b"<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
    b'<!DOCTYPE a [<!ENTITY b "c">]><ListBucketResult/>'])
def test_a_broken_listing_is_not_taken_for_an_empty_bucket(strict, body):
    requests = []
    strict.fault = lambda request: requests.append(request) or Response(body=body)
    listed = run("backup", "list", "--from", f"s3://{BUCKET}",
                 environment=environment_for(strict.url, AWS_MAX_ATTEMPTS="2"))
    assert listed.returncode == 1 and "no complete listing" in listed.stderr and len(requests) == 2


def test_a_wrong_key_region_or_bucket_is_named_and_changes_nothing(serve, strict, tmp_path):
    place, right = f"s3://{BUCKET}", environment_for(strict.url, AWS_REGION="eu-west-1")
    strict.region = "eu-west-1"
    server = serve(place, right)
    add_files(server, 1)
    server.kill()
    before, flags = dict(strict.objects), server.flags
    for bucket, wrong, named in [(BUCKET, {"AWS_SECRET_ACCESS_KEY": "wrong"}, "secret key from AWS_ACCESS_KEY_ID and"),
                                 (BUCKET, {"AWS_REGION": "us-west-2"}, "us-west-2. Set AWS_REGION to eu-west-1"),
                                 ("other", {}, "The bucket other does not exist")]:
        server.environment |= right | wrong
        server.flags = [f"s3://{bucket}" if flag == place else flag for flag in flags]
        add_rows(server.start())
        assert wait_for_failure(server, named)["state"] == "failing"
        assert run("status", "--url", server.url).returncode == 1
        assert server.stop() == 0 and strict.objects == before
    server.flags = flags
    wait_for_backup(server.start())
    assert restored_rows(place, tmp_path / "r.db", ROWS, environment=right) == server.rows(ROWS)
    assert sum("snapshot" in name for name in strict.objects) == 1


def test_a_private_authority_is_trusted_only_if_it_is_named(serve, tmp_path):
    for name in ("certs", "others"):
        assert run("certs", "--out", tmp_path / name, "s3=127.0.0.1").returncode == 0
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "certs/s3.crt", tmp_path / "certs/s3.key")
    with StrictBucket(BUCKET, KEY, SECRET, tls) as bucket:
        for bundle, named in [("", "certificate"), (tmp_path / "others/ca.crt", "certificate"),
                              (tmp_path / "no", "/no")]:
            listed = run("backup", "list", "--from", f"s3://{BUCKET}",
                         environment=environment_for(bucket.url, AWS_CA_BUNDLE=str(bundle)))
            assert listed.returncode == 1 and named in listed.stderr and "AWS_CA_BUNDLE" in listed.stderr
        assert bucket.hosts == set()
        trusting = environment_for(bucket.url, AWS_CA_BUNDLE=str(tmp_path / "certs/ca.crt"))
        wait_for_backup(serve(f"s3://{BUCKET}", trusting))


@pytest.mark.parametrize("place, wrong, named", [
    ("s3:///prefix", {}, "name of a bucket"), ("s3://a/../b", {}, "prefix"),
    ("s3://a", {"AWS_REGION": "a/b"}, "AWS_REGION"),
    ("s3://a", {"AWS_S3_ADDRESSING_STYLE": "dns"}, "auto, path or virtual"),
    ("s3://a", {"AWS_MAX_ATTEMPTS": "0"}, "AWS_MAX_ATTEMPTS"), ("s3://a", {"AWS_PROFILE": "absent"}, "no such profile"),
    ("s3://a", {"AWS_SECRET_ACCESS_KEY": ""}, "only one is set"),
    ("s3://a", {"AWS_ENDPOINT_URL_S3": "http://user:password@127.0.0.1:1"}, "without a login")])
def test_a_malformed_setting_is_named(strict, place, wrong, named):
    listed = run("backup", "list", "--from", place, environment=environment_for(strict.url, **wrong))
    assert listed.returncode == 1 and named in listed.stderr and "password" not in listed.stderr and not strict.hosts


def test_failing_snapshots_are_reported_until_one_succeeds_and_are_spaced_out(serve, strict):
    server = serve(f"s3://{BUCKET}", environment_for(strict.url), "--backup-snapshot-every-ms", 100)
    wait_for_backup(server)
    attempts = []

    def refuse_snapshots(request):
        if request.method == "PUT" and "/snapshot-" in request.target:
            attempts.append(time.monotonic())
            return refusal(403, "AccessDenied")
        return None
    strict.fault = refuse_snapshots
    server.wait_for(lambda: len(attempts) >= 4)
    assert attempts[3] - attempts[2] > 0.39
    add_files(server, 2)
    assert "A snapshot failed" in report(server)["detail"] and "up to date again" not in server.log()
    assert run("status", "--url", server.url).returncode == 1
    strict.fault = lambda _: None
    server.wait_for(lambda: "up to date again" in server.log())


def test_a_bucket_that_refuses_to_delete_still_gets_new_writes(serve, strict, tmp_path):
    strict.fault = lambda request: refusal(403, "AccessDenied") if request.method == "DELETE" else None
    environment = environment_for(strict.url)
    server = serve(f"s3://{BUCKET}", environment, "--backup-snapshot-every-ms", 300, "--backup-keep-ms", 1)
    wait_for_failure(server, "lacks a permission")
    add_files(server, 1)
    assert restored_rows(f"s3://{BUCKET}", tmp_path / "r.db", ROWS, environment=environment) == server.rows(ROWS)


def test_a_backup_that_hangs_is_late(serve, strict):
    server = serve(f"s3://{BUCKET}", environment_for(strict.url))
    wait_for_backup(server)
    is_hanging = [True]

    def hang(_):
        while is_hanging:
            time.sleep(0.02)
    strict.fault = hang
    try:
        add_rows(server)
        server.wait_for(lambda: report(server)["state"] == "late")
        status = run("status", "--url", server.url)
        assert status.returncode == 1 and "Backup: late" in status.stdout
    finally:
        is_hanging.clear()
    server.wait_for(lambda: run("status", "--url", server.url).returncode == 0)


@pytest.mark.parametrize("prefix", ["plain", ODD_PREFIX])
def test_a_real_bucket_gives_back_what_was_written(serve, real, tmp_path, prefix):
    place, environment = f"s3://{BUCKET}/{prefix}", environment_for(real)
    server = serve(place, environment)
    add_files(server, 2)
    assert server.restart()
    add_files(server, 2)
    assert metric(server, "quorate_backup_failures_total") == 0, server.log()
    assert restored_rows(place, tmp_path / "r.db", ROWS, environment=environment) == server.rows(ROWS)
    assert "equal to what the cluster had" in run("backup", "verify", "--from", place, environment=environment).stdout


def test_a_real_server_tells_what_is_wrong(real, tmp_path):
    for bucket, wrong, named in [(BUCKET, {"AWS_SECRET_ACCESS_KEY": "wrong"}, "secret key from AWS_ACCESS_KEY_ID and"),
                                 (BUCKET, {"AWS_ACCESS_KEY_ID": "AKIAOTHER"}, "access key from AWS_ACCESS_KEY_ID and"),
                                 ("misspelt", {}, "The bucket misspelt does not exist")]:
        refused = run("restore", "--from", f"s3://{bucket}", "--db", tmp_path / "r.db",
                      environment=environment_for(real, **wrong))
        assert refused.returncode == 1 and named in refused.stderr and SECRET not in refused.stderr
    assert list(tmp_path.iterdir()) == []


def test_failing_requests_are_retried(serve, relay, tmp_path):
    relay.fail_some(0.2)
    place, environment = f"s3://{BUCKET}/flaky", environment_for(relay.url, AWS_MAX_ATTEMPTS="20")
    server = serve(place, environment)
    while relay.failures < 7:  # one of each kind
        add_files(server, 1)
    assert restored_rows(place, tmp_path / "r.db", ROWS, environment=environment) == server.rows(ROWS)
    assert metric(server, "quorate_backup_failures_total") == 0, server.log()


def test_a_backlog_goes_up_in_parts_and_every_moment_comes_back(serve, relay, tmp_path):
    place, environment = f"s3://{BUCKET}/backlog", environment_for(relay.url, AWS_MAX_ATTEMPTS="1")
    server = serve(place, environment)
    wait_for_backup(server)
    relay.fault = lambda _: refusal(503, "ServiceUnavailable")
    moments = {add_rows(server, megabytes): server.rows(ROWS) for megabytes in (7, 7, 7, 45, 1)}
    wait_for_failure(server, "503")

    # The outage returns in the middle of the large transaction, and the server restarts there.
    def fail_after_an_open_file(request):
        if request.method == "PUT" and request.target.endswith("-open"):
            relay.fault = lambda later: refusal(500, "InternalError") if later.method == "PUT" else None
    relay.fault = fail_after_an_open_file
    wait_for_failure(server, "500")
    server.kill()
    listed = run("backup", "list", "--from", place, environment=environment).stdout
    end = int(listed.split()[-1])
    assert sorted(moments)[2] <= end < sorted(moments)[3], listed
    assert restored_rows(place, tmp_path / "half.db", ROWS, environment=environment) == moments[sorted(moments)[2]]

    relay.fault = lambda _: None
    server.start()
    wait_for_backup(server)
    assert relay.largest_body < 1.5 * FILE_BYTES
    assert run("backup", "list", "--from", place, environment=environment).stdout.count("snapshot of") == 1
    for index, rows in moments.items():
        assert restored_rows(place, tmp_path / f"{index}.db", ROWS, "--to", index, environment=environment) == rows
