"""A backup that cannot be kept up to date says why, and stops nothing else."""

import http.server
import threading
import uuid

from backups import EVERY, metric, run, wait_for_backup

from tests.harness.waiting import eventually


def write_until(server, condition):
    def holds_or_write():
        if not (holds := condition()):
            server.must_write("INSERT INTO t VALUES (1)")
        return holds
    eventually(holds_or_write, server.log, poll_s=0.05)


def test_a_new_cluster_reports_no_failure_of_its_backup(make_server, tmp_path):
    """In about one start of ten, the backup begins between the first election and the first entry."""
    for number in range(30):
        server = make_server("--backup-to", tmp_path / f"backups{number}", "--backup-every-ms", 1, folder=str(number))
        server.must_write("CREATE TABLE t (a)")
        wait_for_backup(server)
        assert metric(server, "quorate_backup_failures_total") == 0, server.log()
        assert server.stop() == 0


def test_a_backup_that_fails_for_another_reason_says_so(make_server, tmp_path):
    backups = tmp_path / "backups"
    server = make_server("--backup-to", backups, *EVERY)
    server.must_write("CREATE TABLE t (a)")
    wait_for_backup(server)
    backups.rename(tmp_path / "elsewhere")
    write_until(server, lambda: "Its files have vanished" in server.log())
    backups.write_text("not a folder")
    write_until(server, lambda: "Not a directory" in server.log())


def test_a_failure_that_names_another_file_each_time_does_not_flood_the_log(make_server):
    class ReadOnlyBucket(http.server.BaseHTTPRequestHandler):
        def answer(self, status, body):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body.encode())

        def do_GET(self):
            self.answer(200, "<ListBucketResult></ListBucketResult>")

        def do_PUT(self):
            self.answer(403, f"<Error><Message>Request {uuid.uuid4()} is denied.</Message></Error>")

        do_DELETE = do_PUT

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), ReadOnlyBucket) as bucket:
        threading.Thread(target=bucket.serve_forever, daemon=True).start()
        keys = {"AWS_ACCESS_KEY_ID": "key", "AWS_SECRET_ACCESS_KEY": "secret",
                "AWS_ENDPOINT_URL_S3": f"http://127.0.0.1:{bucket.server_port}"}
        server = make_server("--backup-to", "s3://bucket", *EVERY, environment=keys)
        server.must_write("CREATE TABLE t (a)")
        write_until(server, lambda: metric(server, "quorate_backup_failures_total") >= 30)
        assert 1 <= server.log().count("is denied") <= 7, server.log()
        bucket.shutdown()


def test_a_target_that_fails_does_not_stop_writes(make_server, tmp_path):
    (tmp_path / "file").write_text("")
    server = make_server("--backup-to", tmp_path / "file/x", *EVERY)
    server.must_write("CREATE TABLE t (a, b)")
    server.wait_for(lambda: metric(server, "quorate_backup_failures_total"))
    assert "the backup is not up to date" in server.log()
    assert "The backup is not up to date" in run("status", "--url", server.url).stdout
    (tmp_path / "file").unlink()
    wait_for_backup(server)
    assert run("backup", "verify", "--from", tmp_path / "file/x").returncode == 0
    assert "backup" not in run("status", "--url", server.url).stdout
