"""A client that asks while the server comes back waits for its answer, and is not refused."""

import pytest

RESTARTS = 10


@pytest.mark.parametrize("end", ["terminated", "killed"])
def test_the_first_request_after_a_restart_is_not_refused(make_server, end):
    server = make_server()
    server.must_write("CREATE TABLE t (n INTEGER)")
    for number in range(RESTARTS):
        server.kill() if end == "killed" else server.stop()
        server.start(wait_ready=False)
        server.must_write(("INSERT INTO t VALUES (?)", [number]))
    assert server.rows("SELECT count(*) FROM t") == [[RESTARTS]]
