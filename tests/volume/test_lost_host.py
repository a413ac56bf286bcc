"""The promise of a volume, in one case."""

from volumes import SHORT_LEASE_MS, check_equal


def test_the_next_host_has_the_rows_and_the_files(cluster, name, host, take_over, connect):
    first = host(lease_ms=SHORT_LEASE_MS)
    first.shell("mkdir uploads; echo picture > part; mv part uploads/cat")
    connect(first / "app.db").run("PRAGMA journal_mode = WAL", "PRAGMA synchronous = OFF",
                                  "CREATE TABLE upload (name)", "INSERT INTO upload VALUES ('cat')")
    second = take_over(first)
    assert connect(second / "app.db").run("SELECT name FROM upload") == [["cat"]]
    assert second.shell("cat uploads/cat") == "picture\n"
    check_equal(cluster, name)
