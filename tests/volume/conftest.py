"""One cluster of three processes for all tests, and hosts and connections that end with the test."""

import contextlib
import itertools
import os

import pytest
from volumes import Cluster, Connection, Host, urls_of

NUMBERS = itertools.count()
# It needs the binary of the last release, which `./dev test volume` and `./dev upgrades` build.
collect_ignore = [] if "QUORATE_LAST_RELEASE" in os.environ else ["test_upgrade_under_host.py"]


@pytest.fixture(scope="session")
def shared_cluster(tmp_path_factory):
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("cluster"))) as started:
        yield started.start()


@pytest.fixture
def cluster(shared_cluster):
    """A test may leave nodes killed or paused."""
    yield shared_cluster
    away = [node for node in shared_cluster if not node.is_answering]
    for node in away:
        node.resume()
        if not node.is_running:
            node.start()
    shared_cluster.wait_ready()


@pytest.fixture
def name():
    """The test's volume, which its first host creates."""
    return f"volume{next(NUMBERS)}"


@pytest.fixture
def ending(cluster):
    """Closes what is appended. Hosts end first, which frees the processes that wait for them."""
    opened = []
    yield opened
    with contextlib.ExitStack() as stack:
        for each in sorted(opened, key=lambda each: isinstance(each, Host)):
            stack.callback(each.close)
            if isinstance(each, Host) and each.log_path.exists():
                print(f"--- {each.name}\n{each.log_path.read_text(errors='replace')}")


@pytest.fixture
def host(cluster, name, tmp_path, ending):
    """Starts a Host with an empty cache, and waits until it owns the volume."""
    def make(*flags, waits=True, urls=None, volume=name, **options):
        ending.append(Host(urls or urls_of(cluster), tmp_path, f"h{len(ending)}", volume, *flags, **options))
        return ending[-1].start(waits)
    return make


@pytest.fixture
def standby(host):
    def make(*flags, **options):
        return host(*flags, waits=False, **options).wait_standby()
    return make


@pytest.fixture
def take_over(host):
    """Kills an owner, which should have SHORT_LEASE_MS, and returns a new host that owns its volume."""
    def make(owner, *flags, **options):
        owner.kill()
        return host(*flags, volume=owner.volume, **options)
    return make


@pytest.fixture
def connect(ending):
    def make(path, *settings, **options):
        ending.append(Connection(path, *settings, **options))
        return ending[-1]
    return make
