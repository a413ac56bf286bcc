"""Servers of PostgreSQL and PgBouncer that tests own. Each listens on a Unix socket in a directory of its own."""

import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import tempfile

from conftest import ROOT
from test_postgres_leaders import Machine

from tests.harness.commands import quorate, run
from tests.harness.process import Process
from tests.harness.waiting import eventually

PGBOUNCER = pathlib.Path(os.environ.get("QUORATE_PGBOUNCER", ROOT / "build/tools/pgbouncer/usr/sbin/pgbouncer"))
TIMEOUT_S = 60


@contextlib.contextmanager
def concurrent_start(server):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        started = pool.submit(server.start)
        yield
        started.result()


def failed_start(uri, *flags):
    """Returns what the process has said."""
    return quorate("serve", "--listen", "127.0.0.1:0", "--engine", "postgres", "--db", uri, *flags, status=2).stderr


def uri_of(*hosts, user="postgres", database="postgres"):
    return f"postgresql://{user}@{','.join(each.host for each in hosts)}/{database}"


def set_standby_names(leader, names):
    leader.psql(f"ALTER SYSTEM SET synchronous_standby_names = '{names}'", "SELECT pg_reload_conf()")
    eventually(lambda: leader.psql("SHOW synchronous_standby_names") == names + "\n")


def wait_for_standbys(leader, count):
    streaming = "SELECT count(*) FILTER (WHERE state = 'streaming' AND replay_lsn IS NOT NULL), count(*) "
    eventually(lambda: leader.psql(streaming + "FROM pg_stat_replication") == f"{count}|{count}\n")


@contextlib.contextmanager
def replicated(standbys):
    """Yields a leader and its standbys, whose names are s1, s2 and so on."""
    with contextlib.ExitStack() as stack:
        machines = [Machine(f"s{number}") for number in range(standbys + 1)]
        for machine in machines:
            stack.callback(machine.remove)
        leader = machines[0]
        leader.run("initdb", "-D", leader.folder / "data", "-A", "trust", "-U", "postgres", "--no-sync")
        leader.start()
        for number, standby in enumerate(machines[1:], 1):
            standby.run(
                "pg_basebackup",
                "-d",
                f"{uri_of(leader)}?application_name=s{number}",
                "-D",
                standby.folder / "data",
                "-R",
                "-c",
                "fast",
                "--no-sync",
            )
            standby.start()
        wait_for_standbys(leader, standbys)
        yield machines


class Pooler(Process):
    """PgBouncer before the server whose socket is in `target`. It has its defaults, but for `settings`."""

    def __init__(self, target, **settings):
        assert PGBOUNCER.exists(), "there is no PgBouncer; `./dev test api` installs it"
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-pooler-"))
        super().__init__(self.folder / "log")
        self.host = str(self.folder).replace("/", "%2F")
        self._settings = {
            "unix_socket_dir": self.folder,
            "listen_port": 5432,
            "auth_type": "any",
            "admin_users": "postgres",
            **settings,
        }
        self._write_settings(target)
        user = []
        if os.geteuid() == 0:  # as which it does not run
            shutil.chown(self.folder, "postgres")
            user = ["-u", "postgres"]
        self.launch([PGBOUNCER, *user, self.folder / "pgbouncer.ini"]).wait_log("process up")

    def _write_settings(self, target):
        lines = [
            "[databases]",
            f"* = host={target} user=postgres",
            "[pgbouncer]",
            *(f"{name} = {value}" for name, value in self._settings.items()),
        ]
        (self.folder / "pgbouncer.ini").write_text("\n".join(lines) + "\n")

    def lead_to(self, target):
        """Its clients stay connected."""
        self._write_settings(target)
        self.admin("RELOAD")

    def admin(self, command):
        run("psql", "-q", uri_of(self, database="pgbouncer"), "-c", command)

    def __exit__(self, *_):
        self.kill()
        shutil.rmtree(self.folder)
