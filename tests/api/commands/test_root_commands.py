"""Which server root's commands reach. The servers have a network and a /run of their own."""

import contextlib
import os

import pytest

from tests.harness.commands import LEASH, run
from tests.harness.paths import BINARY
from tests.harness.process import Process

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs namespaces and another system user")

SERVICE_URL, DEFAULT_URL = "http://127.0.0.1:9000", "http://127.0.0.1:8080"
# As the package's unit starts it. Every user can run the binary at /run/binary.
SERVICE = [*LEASH, "unshare", "--net", "--mount", "sh", "-ec", """
    ip link set lo up
    mount -t tmpfs -o mode=755 tmpfs /run
    touch /run/binary
    mount --bind "$0" /run/binary
    mkdir -m 700 /run/quorate
    install -d -o nobody /run/nobody
    RUNTIME_DIRECTORY=/run/quorate STATE_DIRECTORY=$PWD exec "$0" serve --data-dir data --listen 127.0.0.1:9000
""", BINARY]
# A change of the user would clear the signal of LEASH, so that comes last.
OF_NOBODY = ["setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups", *LEASH,
             "/run/binary", "serve", "--data-dir", "/run/nobody"]


def test_root_prefers_the_service_to_a_server_that_any_user_can_run(tmp_path):
    def is_ready(url):
        return run(*inside, "curl", "-sf", "--noproxy", "*", f"{url}/readyz", status=None).returncode == 0

    def sql(statement, *options):
        return run(*inside, BINARY, "sql", "--format", "csv", *options, statement).stdout.split()

    with contextlib.ExitStack() as stack:
        service = stack.enter_context(Process(tmp_path / "service.log", tmp_path).launch(SERVICE))
        # The server writes this file, so its namespaces are complete by then.
        service.wait_for((tmp_path / "root.key").exists)
        inside = ["nsenter", "--target", service.process.pid, "--net", "--mount"]
        other = stack.enter_context(Process(tmp_path / "other.log").launch([*inside, *OF_NOBODY]))
        service.wait_for(lambda: is_ready(SERVICE_URL))
        service.wait_for(lambda: os.path.exists(f"/proc/{service.process.pid}/root/run/quorate/root-login.key"))
        other.wait_for(lambda: is_ready(DEFAULT_URL))

        sql("CREATE TABLE secret (value)")
        tables = "SELECT count(*) AS found FROM sqlite_schema WHERE name = 'secret'"
        assert sql(tables, "--url", DEFAULT_URL) == ["found", "0"]
        assert sql(tables, "--url", SERVICE_URL) == ["found", "1"]
