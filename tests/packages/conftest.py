"""Containers that end with the test."""

import pytest

from containers import Containers
from deployments import PATIENCE_S


@pytest.fixture
def start(tmp_path):
    """start(containers) starts them, in a network of their own. Those in `later` only get their place in it."""
    started = []

    def begin(containers, later=()):
        started.append(Containers(tmp_path, [*containers.values(), *later]))
        for container in containers.values():
            container.start()
            if container.name == "certificates":
                assert container.process.wait(PATIENCE_S) == 0, container.log()
        return containers

    tmp_path.chmod(0o755)
    yield begin
    for each in started:
        each.close()
