"""No setting that the cluster accepts ends a host."""

import contextlib

import pytest
from volumes import Cluster, quorate

SIZES = ["max-body-bytes", "max-restore-bytes", "max-ingest-bytes", "max-statements", "max-sql-bytes", "max-parameters",
         "max-parameter-rows", "max-result-rows", "max-result-bytes", "max-kept-result-bytes", "max-json-depth",
         "max-json-values"]


@pytest.fixture
def cluster(tmp_path):
    with contextlib.closing(Cluster(tmp_path / "cluster", size=1)) as started:
        yield started.start()


def test_a_volume_works_with_the_lowest_limits(cluster, host, standby):
    first = host()
    for setting in SIZES:
        quorate(cluster, "config", "set", setting, "1")
    written = first.shell("head -c 12M /dev/urandom > file; cksum file")
    second = standby()
    assert first.stop() == 0
    assert second.wait_owner().shell("cksum file") == written
