"""Real applications, with their defaults. QUORATE_TEST_ALL_APPLICATIONS=1 adds those that are costly to install."""

import concurrent.futures
import contextlib
import os
import pathlib
import subprocess
import tempfile
import threading
from collections.abc import Callable, Iterator

import pytest
import requests
from applications.application import Application
from applications.chroma import Chroma
from applications.django import Django
from applications.gitea import Gitea
from applications.pocketbase import PocketBase
from applications.trac import Trac
from volumes import LEASH, PATIENCE_S, Cluster, Host, check_equal, free_ports, wait_until

RUNS_ALL = bool(os.environ.get("QUORATE_TEST_ALL_APPLICATIONS"))
KINDS = [Django, Trac, *([Chroma, Gitea, PocketBase] if RUNS_ALL else [])]
STORES_BEFORE_KILL = 20 if RUNS_ALL else 8
CLIENTS, MAX_STORES_OF_CLIENT = 3, 2000
LONG_WORK_S, PAUSE_S = 3 * PATIENCE_S, 0.2


class Site:
    """One application and its hosts."""

    def __init__(self, application: Application, folder: pathlib.Path, host: Callable[..., Host]) -> None:
        self.application, self.folder, self.host = application, folder, host
        self.acknowledged: list[str] = []

    def start_host(self, directory: str, script: str = "", *flags: str, **options: object) -> Host:
        command = self.application.command("{dir}", script, self.application.serve_script)
        return self.host(*flags, command=command, path=self.folder / directory, **options)

    def wait_serving(self, process: subprocess.Popen) -> None:
        wait_until(lambda: process.poll() is not None or self.application.is_serving(), LONG_WORK_S, PAUSE_S)
        assert self.application.is_serving()

    def start(self, script: str, *flags: str) -> None:
        """Without a standby, the default lease can lapse without harm."""
        self.owner = self.start_host("first", script, *flags, lease_ms=None)
        self.wait_serving(self.owner.process)

    def restart_after(self, script: str) -> None:
        self.owner.stop()
        self.start(script)

    def run(self, script: str) -> str:
        return self.owner.run(*self.application.command(self.owner.path, script)).stdout

    def store(self, key: str) -> None:
        self.application.store(key)
        self.acknowledged.append(key)

    @contextlib.contextmanager
    def load(self) -> Iterator[None]:
        def store_many(client: int) -> None:
            for number in range(MAX_STORES_OF_CLIENT):
                if ended.is_set():
                    return
                try:
                    self.store(f"key{client}x{number}")
                except requests.RequestException as error:
                    print(f"Not acknowledged: {error}")
                    ended.wait(PAUSE_S)

        ended = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            results = pool.map(store_many, range(CLIENTS))
            try:
                yield
            finally:
                ended.set()
            list(results)

    def check_loss_of_owner_and_leader(self, cluster: Cluster) -> None:
        standby = self.start_host("second", waits=False)
        # On a busy machine, the owner's lease may lapse before the kill.
        standby.wait_for(lambda: standby.is_standby() or standby.is_owner())
        with self.load():
            assert wait_until(lambda: len(self.acknowledged) >= STORES_BEFORE_KILL, LONG_WORK_S)
            leader = cluster.leader()
            leader.process.kill()
            self.owner.kill()
            leader.kill()
        self.owner = standby.wait_owner()
        self.wait_serving(standby.process)
        self.store("afterwards")
        assert [key for key in self.acknowledged if not self.application.has(key)] == []
        print(f"The standby has all {len(self.acknowledged)} acknowledged stores.")
        assert self.run(f"sqlite3 {self.application.database} '.timeout 60000' 'PRAGMA integrity_check'") == "ok\n"
        self.run(self.application.check_script)
        standby.stop()
        leader.start()
        cluster.wait_ready()
        check_equal(cluster, standby.volume)


@pytest.fixture
def folder() -> Iterator[pathlib.Path]:
    """Other users can enter it, unlike pytest's."""
    with tempfile.TemporaryDirectory() as made:
        os.chmod(made, 0o755)
        yield pathlib.Path(made)


@pytest.fixture(params=KINDS)
def site(request: pytest.FixtureRequest, folder: pathlib.Path, cluster: Cluster, host: Callable[..., Host]) -> Site:
    return Site(request.param(folder, free_ports(cluster)[0]), folder, host)


def test_it_installs_restores_its_backup_and_survives_its_host(site: Site, cluster: Cluster) -> None:
    application = site.application
    site.start(application.install_script)
    application.set_up()
    site.store("saved")
    application.back_up(site.run)
    application.store("unsaved")
    assert application.has("unsaved")
    application.restore(site.restart_after)
    assert application.has("saved") and not application.has("unsaved")
    site.check_loss_of_owner_and_leader(cluster)


def test_it_moves_in_and_survives_its_host(site: Site, cluster: Cluster) -> None:
    application, directory = site.application, site.folder / "first"
    directory.mkdir()
    command = application.command(directory, application.install_script, application.serve_script)
    with subprocess.Popen([*LEASH, *command], stdin=subprocess.DEVNULL) as local:
        try:
            site.wait_serving(local)
            application.set_up()
            site.store("imported")
            local.terminate()
            local.wait(PATIENCE_S)
        finally:
            local.kill()
    site.start("", "--import")
    assert application.has("imported")
    site.check_loss_of_owner_and_leader(cluster)
