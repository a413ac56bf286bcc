import os

import pytest

pytest.register_assert_rewrite("stored")

from stored import Stored  # noqa: E402  (its assertions are to be rewritten)

# It needs the binary of the last release, which `./dev upgrades` builds.
collect_ignore = [] if "QUORATE_LAST_RELEASE" in os.environ else ["test_both_ways.py"]


@pytest.fixture
def unpack(tmp_path):
    """unpack(fixture) returns its cluster, not started. The cluster that it returned before is closed."""
    clusters = []

    def unpack_one(fixture):
        if clusters:
            clusters[-1].close()
        clusters.append(Stored(fixture, tmp_path / f"data{len(clusters)}"))
        return clusters[-1]

    yield unpack_one
    if clusters:
        clusters[-1].close()
        # Shown if the test has failed.
        print(clusters[-1].logs())
