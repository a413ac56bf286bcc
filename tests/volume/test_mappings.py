"""Writes to shared mappings, as Badger and LMDB make them."""

import os
import signal

import pytest
from hosted import check_fails
from ownership import kill_and_release
from unsent import interpreter
from volumes import children_of, free_ports, quorate, wait_until

# Less than the 30 s after which the kernel writes pages back by itself.
BEFORE_THE_KERNEL_S = 15


def map_file(mapper, path, size):
    mapper.run(f"file = os.open('{path}', os.O_CREAT | os.O_RDWR); os.ftruncate(file, {size})",
               f"pages = globals()['{path}'] = mmap.mmap(file, {size}); os.close(file)")


def test_a_takeover_finds_what_was_only_written_to_a_mapping(cluster, name, host, connect, tmp_path):
    first = host()
    mapper = interpreter(connect, first)
    map_file(mapper, "mapped", 4096)
    exports = (tmp_path / f"export{number}" for number in range(1000))

    def stored():
        export = next(exports)
        quorate(cluster, "volume", "export", name, export)
        return (export / "mapped").read_bytes()[:5]

    # A page that was written back must count as changed again.
    for text in (b"first", b"again"):
        mapper.run(f"pages[:5] = {text}")
        assert wait_until(lambda text=text: stored() == text, BEFORE_THE_KERNEL_S, 0.2)
    kill_and_release(cluster, first)
    assert host().shell("head -c 5 mapped") == "again"


@pytest.mark.parametrize("sync", ["commit", "response"])
def test_a_stop_without_a_command_keeps_all_mapped_pages(cluster, host, connect, sync):
    size, paths = 2**23, ["one", "below/two", "removed"]
    relay = "127.0.0.1:{}:{}".format(*free_ports(cluster))
    first = host("--sync", sync, "--port", relay)
    mapper = interpreter(connect, first)
    mapper.run("os.mkdir('below')")
    for path in paths:
        map_file(mapper, path, size)
    mapper.run("os.unlink('removed'); os.rename('below', 'moved')",
               f"for path in {paths}: globals()[path][:] = b'x' * {size}")
    assert first.stop() == 0 and not first.is_mounted()
    counts = host().python("print(*(open(path).read().count('x') for path in ('one', 'moved/two')))")
    assert counts == f"{size} {size}\n"


def test_a_host_does_not_continue_without_its_helper(host):
    owner = host()
    [helper] = children_of(owner.process.pid)
    os.kill(helper, signal.SIGKILL)
    check_fails(owner, "The helper that writes back mapped files has ended")
