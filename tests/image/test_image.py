"""The container image, as `./dev image` has built it: its user, its libraries and its release of Debian."""

import json
import os
import pathlib
import sys

import pytest
import requests

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in ("api", "api/documents", "..")]

from s3_server import BUCKET, KEY, SECRET, s3_server  # noqa: E402
from test_recipes import ROOT, follow, follow_readme  # noqa: E402

from tests.harness.commands import run  # noqa: E402
from tests.harness.ports import free_port  # noqa: E402
from tests.harness.server import ServerProcess, answers_ready  # noqa: E402
from tests.harness.waiting import wait_until  # noqa: E402

IMAGE = os.environ["QUORATE_TEST_IMAGE"]
PATIENCE_S = 120
# S3 lists so many objects in one response.
PAGE = 1000


def buildah(*arguments):
    return run("buildah", *arguments, timeout_s=PATIENCE_S).stdout.strip()


class Container:
    """Runs the image's entry point with its user and environment, in this machine's network."""

    def __init__(self, directory):
        self.name = buildah("from", "--pull=never", IMAGE)
        self.settings = json.loads(buildah("inspect", self.name))["Docker"]["config"]
        self.data = directory / "data"
        self.data.mkdir()
        os.chown(self.data, int(self.settings["User"]), -1)
        self.address = f"127.0.0.1:{free_port()}"
        self.url = f"http://{self.address}"
        self.environment = {"QUORATE_LISTEN": self.address}
        self.server = ServerProcess(directory / "log")
        self.server.url = self.url

    def command(self, *words):
        variables = [f"--env={name}={value}" for name, value in self.environment.items()]
        return ["buildah", "run", *variables, f"--volume={self.data}:/data", self.name, "--", *words]

    def run(self, *arguments):
        return run(*self.command(*self.settings["Entrypoint"], *arguments), timeout_s=PATIENCE_S).stdout

    def serve(self, *flags):
        command = self.command(*self.settings["Entrypoint"], *self.settings["Cmd"], *flags)
        # In a process group of its own, because buildah does not pass signals on.
        self.server.launch(command, start_new_session=True).wait_ready(PATIENCE_S)

    def post(self, path, body):
        response = requests.post(self.url + path, json=body, timeout=PATIENCE_S)
        assert response.ok, response.text
        return response.json()

    def kill(self):
        self.server.kill()
        assert wait_until(lambda: not answers_ready(self.url), PATIENCE_S)


@pytest.fixture
def container(tmp_path):
    started = Container(tmp_path)
    yield started
    started.kill()
    buildah("rm", started.name)


def test_it_has_the_server_that_was_just_built(container):
    builder = buildah("from", "--pull=never", IMAGE.replace(":", "-build:"))
    try:
        packaged = buildah("run", builder, "--", "sh", "-c",
                           "dpkg-deb --fsys-tarfile build/packages/*.deb | tar -xO ./usr/bin/quorate | sha256sum")
    finally:
        buildah("rm", builder)
    assert buildah("run", container.name, "--", "sh", "-c", "sha256sum </usr/bin/quorate") == packaged


def test_it_has_the_programs_of_a_mount_and_its_probe(container):
    for program in ("fusermount3", "mountpoint", "setpriv"):
        assert program in buildah("run", container.name, "--", program, "--version")


def test_it_runs_the_readme(container, tmp_path):
    container.serve()
    follow_readme(container, tmp_path)


def test_it_runs_the_tour_and_keeps_the_rows_in_its_volume(container, tmp_path):
    container.serve()
    container.run("health")
    answers = follow(ROOT / "docs/start/tour.md", container, tmp_path)
    print(answers[1])
    assert any('"version":4' in each for each in answers), answers
    container.kill()
    container.serve()
    assert "Frances" in container.run("sql", "--url", container.url, "SELECT owner FROM account")


def test_a_backup_with_more_objects_than_a_listing_has_is_restored(container, tmp_path):
    (tmp_path / "s3").mkdir()
    location = f"s3://{BUCKET}/shop+eu=1"

    def is_backed_up(index):
        backup = requests.get(container.url + "/v1/cluster", timeout=PATIENCE_S).json().get("backup", {})
        assert backup.get("state") != "failing", backup
        return backup.get("index", 0) >= index

    with s3_server(tmp_path / "s3") as endpoint:
        container.environment |= {"AWS_ENDPOINT_URL": endpoint, "AWS_ACCESS_KEY_ID": KEY, "no_proxy": "*",
                                  "AWS_SECRET_ACCESS_KEY": SECRET}
        container.serve("--backup-to", location, "--backup-every-ms", "1")
        # Each write is in the backup before the next, and so in an object of its own.
        for sql in ["CREATE TABLE item (value)", *["INSERT INTO item VALUES (1)"] * (PAGE + 20)]:
            index = container.post("/v1/transactions", {"statements": [{"sql": sql}]})["index"]
            assert wait_until(lambda index=index: is_backed_up(index), PATIENCE_S, 0.002)
        container.kill()
        container.run("restore", "--from", location, "--db", "restored.db")
    container.serve("--db", "restored.db")
    assert container.post("/v1/query", {"sql": "SELECT count(*) FROM item"})["rows"] == [[PAGE + 20]]
