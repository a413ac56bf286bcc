"""Listings of several pages, on servers that check signatures."""

import time
import urllib.parse

from backups import EVERY, metric, restored_rows, run, wait_for_backup
from s3_server import BUCKET, KEY, SECRET, environment_for, s3_server
from s3_stand_ins import Relay, StrictBucket, refusal
from test_databases import create

ROWS = "SELECT a FROM t ORDER BY a"


def check_paged_backup(make_server, tmp_path, service):
    """Returns the continuation tokens that were sent."""
    tokens = []

    def note_token(request):
        tokens.extend(urllib.parse.parse_qs(request.target.partition("?")[2]).get("continuation-token", []))

    service.fault = note_token
    place, environment = f"s3://{BUCKET}/a+b/c=d e", environment_for(service.url, AWS_S3_PAGE_SIZE="2")
    # A real server's token is made of the last name, which has the cluster's id.
    server = make_server("--db", tmp_path / "data.db", "--backup-to", place, "--cluster-id", "e+f=g", *EVERY,
                         environment=environment)
    server.must_write("CREATE TABLE t (a)")
    for number in range(6):
        server.must_write(f"INSERT INTO t VALUES ({number})")
        wait_for_backup(server)
        if number == 4:
            server.restart()
    assert metric(server, "quorate_backup_failures_total") == 0, server.log()
    assert restored_rows(place, tmp_path / "r.db", ROWS, environment=environment) == [[n] for n in range(6)]
    assert server.stop() == 0
    return tokens


def count_pages_with_databases(make_server, tmp_path, service):
    """Returns the number of pages that a restore of one of nine databases lists, and that of the other files."""
    place, environment = f"s3://{BUCKET}/tenants", environment_for(service.url, AWS_S3_PAGE_SIZE="1")
    server = make_server("--db", tmp_path / "tenants.db", folder="tenants")
    for number in range(9):
        create(server, f"d{number}", "CREATE TABLE t (a)", f"INSERT INTO t VALUES ({number})")
    assert server.stop() == 0
    sent = []
    service.fault = sent.append
    server = make_server("--db", tmp_path / "tenants.db", "--backup-to", place, *EVERY, folder="tenants",
                         environment=environment)
    server.wait_for(lambda: metric(server, "quorate_backup_index"))
    assert server.stop() == 0
    files = {request.target for request in sent if request.method == "PUT" and "/databases/" not in request.target}
    sent.clear()
    assert restored_rows(place, tmp_path / "d.db", ROWS, "--database", "d4", environment=environment) == [[4]]
    assert sum("/databases/" in request.target.partition("?")[0] for request in sent) == 1
    return sum("list-type" in request.target for request in sent), len(files)


def test_a_service_that_cannot_skip_the_databases_lists_them(make_server, tmp_path):
    with StrictBucket(BUCKET, KEY, SECRET) as bucket:
        pages, files = count_pages_with_databases(make_server, tmp_path, bucket)
    assert pages * bucket.PAGE >= files + 9


def test_a_bucket_that_takes_long_to_list_can_be_set(make_server, tmp_path):
    with StrictBucket(BUCKET, KEY, SECRET) as bucket:
        server = make_server("--db", tmp_path / "data.db", *EVERY, environment=environment_for(bucket.url))
        server.must_write("CREATE TABLE t (a)")
        # Longer than the trial of a setting.
        bucket.fault = lambda request: time.sleep(9) if "list-type" in request.target else None
        done = run("config", "set", "backup-to", f"s3://{BUCKET}/large", "--url", server.url)
        assert done.returncode == 0, done.stderr
        bucket.fault = lambda _: None
        wait_for_backup(server)


def test_amazons_signature_covers_a_token_with_reserved_characters(make_server, tmp_path):
    with StrictBucket(BUCKET, KEY, SECRET) as bucket:
        tokens = check_paged_backup(make_server, tmp_path, bucket)
    assert set("+/=&") <= set("".join(tokens))


def test_a_real_server_is_listed_in_pages(make_server, tmp_path):
    (tmp_path / "s3").mkdir()
    with s3_server(tmp_path / "s3") as endpoint, Relay(endpoint) as relay:
        tokens = check_paged_backup(make_server, tmp_path, relay)
        pages, files = count_pages_with_databases(make_server, tmp_path, relay)
    assert pages <= files + 2
    assert any(set("+/=") <= set(token) for token in tokens), tokens


def test_a_key_that_was_accepted_is_not_called_wrong():
    with StrictBucket(BUCKET, KEY, SECRET) as bucket:
        bucket.objects = {str(number): b"" for number in range(2 * bucket.PAGE)}
        bucket.fault = lambda request: refusal(403, "SignatureDoesNotMatch") if "token=" in request.target else None
        listed = run("backup", "list", "--from", f"s3://{BUCKET}", environment=environment_for(bucket.url))
    assert listed.returncode == 1 and "has accepted the secret key" in listed.stderr
