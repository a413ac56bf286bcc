"""The memory of a mount does not grow with the requests that it has served."""

from tests.harness.events import memory_bytes

CONNECTIONS = 12
# With the allocator's own limit for the caches of threads, it grows by about twice as much.
MAY_GROW_BYTES = 8 * 2**20


def test_many_threads_keep_little_of_the_memory_that_they_have_freed(name, mount, connect):
    mounted = mount()
    connections = [connect(mounted / name) for _ in range(CONNECTIONS)]
    connections[0].run("CREATE TABLE item (body)")

    def memory_after_writing(sizes):
        for size in sizes:
            for each in connections:
                each.send(f"REPLACE INTO item (rowid, body) VALUES (1, randomblob({size}))")
            for each in connections:
                each.result()
        return memory_bytes(mounted, "RssAnon")

    before = memory_after_writing([100] * 5)
    assert memory_after_writing(range(1_000, 240_000, 8_000)) - before < MAY_GROW_BYTES
