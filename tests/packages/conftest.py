"""Containers that end with the test, and the files of a release."""

import pytest

from containers import Containers
from deployments import PATIENCE_S
from shipped import DEBIAN, ROOT, VERSION, install_archive, run


@pytest.fixture(scope="session")
def dist(tmp_path_factory):
    made = tmp_path_factory.mktemp("dist")
    run(ROOT / "dev", "release", "--tag", f"v{VERSION}", "--out", made, "archive", f"debian{DEBIAN}", "clients")
    return made


@pytest.fixture(scope="session")
def installed(dist, tmp_path_factory):
    return install_archive(dist, tmp_path_factory.mktemp("installed") / "local")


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
