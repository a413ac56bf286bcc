"""Files that stay on their host."""

import pytest
from volumes import SHORT_LEASE_MS

LOCAL = ("--local", "*.log", "--local", "/tmp")


def files_of(owner):
    return set(owner.shell("find . ! -type d -printf '%P '").split())


def test_local_files_last_for_one_ownership(host):
    owner = host(*LOCAL)
    owner.shell("mkdir -p tmp/deep data/tmp; echo x | tee tmp/deep/a data/tmp/b data/c.log d; mv d d.log; mkfifo pipe")
    assert files_of(owner) == {"tmp/deep/a", "data/tmp/b", "data/c.log", "d.log", "pipe"}
    owner.stop()
    assert files_of(owner.start()) == {"data/tmp/b"}
    owner.shell("test -d tmp/deep")


def test_what_leaves_a_local_path_is_replicated(host, take_over):
    first = host(*LOCAL, lease_ms=SHORT_LEASE_MS)
    first.shell("""mkdir -p tmp/album/inner; seq 800000 > tmp/large; mv tmp/large large
                   echo one > tmp/linked; ln tmp/linked linked
                   echo two > back; mv back tmp; echo three >> tmp/back; mv tmp/back back
                   echo four | tee tmp/album/inner/photo tmp/album/a.log; ln -s inner/photo tmp/album/cover
                   mv tmp/album album""")
    second = take_over(first)
    assert files_of(second) == {"large", "linked", "back", "album/inner/photo", "album/cover"}
    assert second.shell("seq 800000 | cmp - large; cat linked back album/cover") == "one\ntwo\nthree\nfour\n"


def test_the_journals_of_a_replicated_file_are_never_local(host):
    first = host()
    first.shell("mkdir tmp; touch tmp/old")
    first.stop()
    second = host(*LOCAL, "--local", "*-wal", "--local", "*-journal")
    second.shell("mkdir tmp/d; touch a-journal a a-wal tmp/old-wal tmp/new tmp/new-wal tmp/d/b tmp/d/b-wal; mv tmp/d d")
    second.stop()
    assert files_of(first.start()) == {"a", "a-journal", "a-wal", "tmp/old", "tmp/old-wal", "d/b", "d/b-wal"}


def test_only_the_shm_of_a_database_in_wal_mode_is_local(host, take_over, connect):
    first = host(lease_ms=SHORT_LEASE_MS)
    connect(first / "app.db").run("PRAGMA journal_mode = WAL", "CREATE TABLE t (a)")
    for tenant in ("acme", "acme-shm"):
        connect(first / tenant).run("CREATE TABLE t (a)")
    first.shell("cp app.db copy; mkdir copy-shm; echo x | tee alone-shm text text-shm copy-shm/a")
    before = files_of(first)
    assert before - files_of(take_over(first)) == {"app.db-shm"}


@pytest.mark.parametrize("end", ["rm app.db app.db-wal", "echo other > app.db"])
def test_a_shm_that_has_outlived_its_database_is_replicated_once_it_is_written(host, take_over, connect, end):
    first = host(lease_ms=SHORT_LEASE_MS)
    writer = connect(first / "app.db")
    writer.run("PRAGMA journal_mode = WAL", "CREATE TABLE t (a)")
    writer.process.kill()
    writer.process.wait()
    first.shell(f"{end}; echo precious >> app.db-shm")
    written = first.shell("cksum app.db-shm")
    assert take_over(first).shell("cksum app.db-shm") == written
