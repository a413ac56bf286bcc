"""What applications expect of a directory, on its owner and on the next host."""

import contextlib
import os
import shutil
import subprocess
import tempfile

import pytest
from unsent import interpreter
from volumes import BINARY, PATIENCE_S, SHORT_LEASE_MS, Cluster, urls_of

AS_NOBODY = ["setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups"]
FEW_DESCRIPTORS = ["prlimit", "--nofile=1024"]
needs_root = pytest.mark.skipif(os.getuid() != 0, reason="it takes root to become another user or make a namespace")


@pytest.fixture(scope="module")
def shared_cluster(tmp_path_factory):
    """Other users than root need no login."""
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("cluster"), flags=["--insecure"])) as started:
        yield started.start()


def test_names_links_and_attributes_reach_the_next_host(host, take_over):
    first = host(lease_ms=SHORT_LEASE_MS)
    assert first.shell("""
        echo old > open; exec 3< open; echo new > part; mv part open; ls -A; cat <&3
        echo a > one; ln one two; stat -c %s two; echo b >> one; stat -c '%s %h' two
        mkdir dir-shm; echo kept > dir-shm/file; echo bytes > "$(printf '\\377\\376')"
        touch -d @981173106.123456789 dated; fallocate -l 100000 allocated; mkfifo pipe
        cp -p /bin/echo echo; ./echo runs; flock one sh -c 'flock -n two true || echo locked'
    """).split() == ["open", "old", "2", "4", "2", "runs", "locked"]
    first.python("import os; os.setxattr('one', 'user.tag', b'\\0\\xff')")
    listing = "find . -mindepth 1 ! -type p -printf '%p %M %n %s %T@ %C@\\n' | sort"
    before = first.shell(listing)
    second = take_over(first)
    assert second.shell(listing) == before
    assert second.shell("""
        cat open two dir-shm/file "$(printf '\\377\\376')"; ./echo runs; stat -c %.9Y dated; test ! -e pipe
    """).split() == ["new", "a", "b", "kept", "bytes", "runs", "981173106.123456789"]
    assert second.python("import os; print(os.getxattr('two', 'user.tag').hex())") == "00ff\n"


def test_there_may_be_more_open_files_than_the_host_has_descriptors(host, take_over):
    first = host(lease_ms=SHORT_LEASE_MS, prefix=FEW_DESCRIPTORS)
    first.python("""
import os, resource
resource.setrlimit(resource.RLIMIT_NOFILE, (2000, 2000))
for number in range(1200):
    os.write(os.open(str(number), os.O_CREAT | os.O_WRONLY), b"%d " % number)
""")
    assert take_over(first, prefix=FEW_DESCRIPTORS).shell("cat $(seq 0 1199)").split() == list(map(str, range(1200)))


def test_nothing_continues_in_the_directory_of_a_killed_host(host):
    owner = host(lease_ms=SHORT_LEASE_MS)
    owner.shell("echo kept > file")
    owner.process.kill()
    owner.wait_ended()
    late = subprocess.run(["mkdir", "-p", owner / "uploads"], capture_output=True, timeout=PATIENCE_S)
    assert late.returncode != 0
    assert owner.start().shell("ls; cat file") == "file\nkept\n"
    assert owner.stop() == 0
    assert os.listdir(owner.path) == []


def test_a_mapping_is_sent_when_the_host_stops(host, connect):
    owner = host()
    interpreter(connect, owner).run("f = os.open('f', os.O_CREAT | os.O_RDWR); os.ftruncate(f, 6)",
                                    "m = mmap.mmap(f, 6); m[:] = b'mapped'", "assert os.lseek(f, 0, os.SEEK_DATA) == 0")
    assert owner.stop() == 0
    assert host().shell("cat f") == "mapped"


@needs_root
def test_owners_and_modes_are_enforced_and_kept(host, take_over):
    first = host(lease_ms=SHORT_LEASE_MS)
    first.shell("""chmod 755 .; echo a > secret; chmod 600 secret; mkdir home; chown nobody:daemon home; chmod g+s home
                   touch written cut given kept; chmod 6777 written cut given kept; chown nobody given; echo >> kept""")
    first.run(*AS_NOBODY, "sh", "-ec", "echo a > home/own; echo a >> written; : > cut")
    modes = "stat -c %a written cut given kept; stat -c %U:%G home/own"
    expected = ["777", "777", "777", "6777", "nobody:daemon"]
    assert first.shell(modes).split() == expected
    second = take_over(first)
    assert second.shell(modes).split() == expected
    for command in (["cat", "secret"], ["touch", "new"], ["rm", "-f", "secret"]):
        assert "Permission denied" in second.run(*AS_NOBODY, *command, check=False, LC_ALL="C").stderr


@needs_root
def test_containers_may_have_the_same_process_id_and_no_fusermount(cluster, name, host, tmp_path):
    for word in ("one", "two"):
        subprocess.run(["unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "env", "PATH=/none", BINARY,
                        "run", name, tmp_path / "data", "--url", urls_of(cluster), "--cache", tmp_path / word, "--",
                        "/bin/sh", "-c", f"echo {word} >> {tmp_path}/data/log"], check=True, timeout=PATIENCE_S)
    assert host().shell("cat log") == "one\ntwo\n"


@needs_root
def test_a_user_without_root_keeps_files_that_it_may_not_write_or_read(cluster, name, host):
    """A machine without udev keeps /dev/fuse for root, so the test has the usual device in a namespace of its own."""
    devices = "mount -t tmpfs tmpfs /dev && mknod -m 666 /dev/fuse c 10 229 && mknod -m 666 /dev/null c 1 3"
    with tempfile.TemporaryDirectory() as home:
        shutil.chown(home, "nobody")
        program = shutil.copy(BINARY, home)
        for script in ("mkdir d; umask 777; echo a > d/closed; umask 333; echo b > d/fixed; chmod 500 d",
                       "test ! -r d/closed; test ! -w d/fixed; chmod 400 d/closed; cat d/* > both"):
            subprocess.run(["unshare", "--mount", "sh", "-c", devices + ' && exec "$@"', "sh", *AS_NOBODY, program,
                            "run", name, "data", "--url", urls_of(cluster), "--", "sh", "-ec", f"cd data; {script}"],
                           env={"HOME": home, "PATH": os.defpath}, cwd=home, check=True, timeout=PATIENCE_S)
    assert host().shell("cat both; stat -c '%a %U' d/fixed") == "a\nb\n444 root\n"
