"""One cluster of three processes for each module, and mounts and connections that end with the test."""

import contextlib
import itertools

import pytest
from mounts import Cluster, Connection, Mount, quorate, urls_of

NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("cluster"))) as started:
        yield started.start()


@pytest.fixture
def name(cluster):
    """A new, empty database."""
    made = f"app{next(NUMBERS)}.db"
    quorate(cluster, "db", "create", made)
    return made


@pytest.fixture
def ending():
    """Mounts end first, which frees the connections that wait for them."""
    opened = []
    yield opened
    for each in sorted(opened, key=lambda each: not isinstance(each, Mount)):
        each.close()
        if isinstance(each, Mount) and each.log_path.exists():
            print(f"--- {each.path.name}\n{each.log()}")


@pytest.fixture
def mount(cluster, tmp_path, ending):
    def make(*flags, waits=True, urls=None, **options):
        ending.append(Mount(urls or urls_of(cluster), tmp_path, f"m{len(ending)}", *flags, **options))
        return ending[-1].start(waits)
    return make


@pytest.fixture
def connect(ending):
    def make(path, *settings, **options):
        ending.append(Connection(path, *settings, **options))
        return ending[-1]
    return make
