"""What the server and the mount tell systemd. tests/machines runs the units under a real one."""

import contextlib
import os
import re
import signal
import socket
import subprocess
import sys
import time

import pytest

from containers import BINARY, ROOT
from deployments import PATIENCE_S, commands_in

sys.path.append(str(ROOT / "tests/cluster"))
from processes import PATIENT, Cluster

SERVER_UNIT = (BINARY.parent / "deploy/quorate.service").read_text(encoding="utf-8")
MOUNT_UNIT = (ROOT / "deploy/debian/quorate-mount@.service").read_text(encoding="utf-8")
RUN_UNIT = (ROOT / "deploy/debian/quorate-run@.service").read_text(encoding="utf-8")
LEASH = ["setpriv", "--pdeathsig", "KILL"]


class Manager:
    """Receives the reports of one process. `seen` has each as a dict."""

    def __init__(self, name):
        self.variables = ["env", f"NOTIFY_SOCKET={name}", "WATCHDOG_USEC=60000000"]
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind(re.sub("^@", "\0", name))
        self.seen = []

    def wait(self, **beginnings):
        """Returns the next report whose values begin like these."""
        deadline = time.monotonic() + PATIENCE_S
        while True:
            assert time.monotonic() < deadline, self.seen
            self.socket.settimeout(PATIENCE_S)
            self.seen.append(dict(line.split("=", 1) for line in self.socket.recv(4096).decode().split("\n")))
            if all(self.seen[-1].get(name, "").startswith(value) for name, value in beginnings.items()):
                return self.seen[-1]


@pytest.fixture
def manager(tmp_path_factory):
    """manager() listens at a path, and manager("@") at an abstract name."""
    with contextlib.ExitStack() as stack:
        def make(prefix=""):
            made = Manager(f"{prefix}{tmp_path_factory.mktemp('notify')}/socket")
            stack.enter_context(made.socket)
            return made
        yield make


@pytest.fixture
def cluster(tmp_path):
    with contextlib.closing(Cluster(tmp_path, flags=PATIENT)) as made:
        yield made


def start_alone(node, *prefix):
    node.start([*prefix, BINARY, "serve", "--listen", f"{node.address}:{node.http_port}", "--db", node.database])
    return node


def test_the_first_of_three_nodes_is_ready_alone_and_then_reports_the_cluster(cluster, manager):
    systemd, first = manager(), cluster["n1"]
    first.start([*systemd.variables, *first.command(*cluster.members_flag(), *PATIENT)])
    assert systemd.wait(READY="1")["STATUS"].startswith("Cannot read (")
    assert first.request("GET", "/healthz").status_code == 200 and not first.is_ready()

    for node in cluster.others(first):
        cluster.start_node(node)
    systemd.wait(STATUS="Serving, and safe to stop.")
    cluster["n3"].kill()
    guide = (ROOT / "docs/operating/deployments.md").read_text(encoding="utf-8")
    systemd.wait(STATUS=re.search('^Status: "(.*no_majority.*)"$', guide, re.MULTILINE)[1])

    # The watchdog must not kill a node whose peers hang.
    cluster["n2"].pause()
    assert systemd.wait(STATUS="Cannot read")["WATCHDOG"] == "1"
    assert systemd.wait(STATUS="Cannot read")["WATCHDOG"] == "1"
    assert [report for report in systemd.seen if "READY" in report][1:] == []
    cluster["n2"].kill()
    first.begin_to_terminate()
    systemd.wait(STOPPING="1")
    assert first.wait_ended(PATIENCE_S) == 0


def test_a_reload_ends_with_ready(cluster, manager):
    systemd = manager("@")
    node = start_alone(cluster["n1"], *systemd.variables)
    systemd.wait(READY="1")
    systemd.wait(STATUS="Serving")
    node.must_write("CREATE TABLE t (id)")
    before_us = time.monotonic_ns() // 1000
    node.process.send_signal(signal.SIGHUP)
    assert before_us <= int(systemd.wait(RELOADING="1")["MONOTONIC_USEC"]) <= time.monotonic_ns() // 1000
    systemd.wait(READY="1")


def test_a_server_that_cannot_listen_is_never_ready(cluster, manager):
    systemd, node = manager(), cluster["n1"]
    with socket.create_server((node.address, node.http_port)):
        assert start_alone(node, *systemd.variables).wait_ended(PATIENCE_S) not in (0, None)
    systemd.socket.setblocking(False)
    with pytest.raises(BlockingIOError):
        systemd.socket.recv(4096)


@pytest.mark.parametrize("name", ["{folder}/missing", "relative", "/" + "x" * 200], ids=["missing", "relative", "long"])
def test_a_socket_that_cannot_be_used_costs_one_warning(cluster, tmp_path, name):
    node = start_alone(cluster["n1"], "env", "NOTIFY_SOCKET=" + name.format(folder=tmp_path))
    node.wait_log("cannot notify the service manager at NOTIFY_SOCKET=")
    cluster.wait_ready(node)
    assert node.terminate(PATIENCE_S) == 0
    assert node.log().count("cannot notify") == 1


@pytest.fixture
def mount(cluster, manager, tmp_path):
    """mount(name, options) runs the unit's command line. Returns its manager and its process."""
    node = start_alone(cluster["n1"])
    cluster.wait_ready(node)
    started = []

    def start(name, options, unit=MOUNT_UNIT):
        command = re.search("^ExecStart=/usr/bin/quorate (.*)$", unit, re.MULTILINE)[1]
        for variable, value in {"${MOUNT_DIRECTORY}": tmp_path / name, "%C": tmp_path, "%i": name.encode().hex(),
                                "$MOUNT_OPTIONS": options, "${RUN_DIRECTORY}": tmp_path / name,
                                " $RUN_OPTIONS": "", " $RUN_COMMAND": f" {options}".rstrip()}.items():
            command = command.replace(variable, str(value))
        systemd = manager()
        started.append(subprocess.Popen([*LEASH, *systemd.variables, BINARY, *command.split(" ")], text=True,
                                        env={"PATH": os.environ["PATH"], "QUORATE_URL": node.url}, cwd="/",
                                        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE))
        return systemd, started[-1]

    yield start
    for process in started:
        process.terminate()
        process.communicate(timeout=PATIENCE_S)


def test_the_owner_and_the_standby_of_a_volume_are_ready(mount):
    unit = RUN_UNIT.replace(" run %i ", " run wiki --lease-ms 60000 ")
    first, owner = mount("first", "", unit)
    first.wait(READY="1", STATUS="Mounted on")
    second, standby = mount("second", "sleep infinity", unit)
    second.wait(READY="1", STATUS="Standing by")
    owner.terminate()
    assert owner.wait(PATIENCE_S) == 0
    second.wait(STATUS="Mounted on")
    standby.terminate()
    assert standby.wait(PATIENCE_S) in (0, 143) and "\nSuccessExitStatus=143\n" in unit


def test_a_mount_is_ready_once_it_is_mounted(mount, tmp_path):
    commands = commands_in("operating/mount-deploy.md", "mount-app.env").replace("/etc/quorate/mount-", "mount-")
    (tmp_path / "app-token").write_text("the-token\n", encoding="utf-8")
    subprocess.run(["bash", "-ec", "systemctl() { :; }\n" + commands], cwd=tmp_path, check=True)
    variables = dict(line.split("=", 1) for line in (tmp_path / "mount-app.env").read_text().splitlines())
    assert variables["QUORATE_TOKEN"] == "the-token"

    # The name must not become a report of its own.
    name = "app\nSTOPPING=1" + "x" * 80
    systemd, process = mount(name, variables["MOUNT_OPTIONS"])
    status = f"Mounted on {tmp_path / name}".replace("\n", " ")
    assert systemd.wait() == {"READY": "1", "WATCHDOG": "1", "STATUS": status}
    assert os.path.ismount(tmp_path / name)
    process.terminate()
    systemd.wait(STOPPING="1")
    assert process.wait(PATIENCE_S) == 0


def test_a_standby_is_ready_only_if_it_runs_the_application_which_cannot_report(mount, tmp_path):
    options = commands_in("operating/mount-deploy.md", "--exclusive", language="ini").strip().partition("=")[2]
    options = options.replace("app-server", "env").replace(" www-data", " daemon")
    owner, owning = mount("owner", "--exclusive --database app.db")
    owner.wait(READY="1")
    with_command, running = mount("with-command", options)
    assert "READY" in with_command.wait(STATUS="Standing by")
    plain, waiting = mount("plain", "--exclusive --database app.db")
    assert "READY" not in plain.wait(STATUS="Standing by")

    owning.terminate()
    assert plain.wait(READY="1")["STATUS"] == f"Mounted on {tmp_path}/plain"
    waiting.terminate()
    variables = running.communicate(timeout=PATIENCE_S)[0]
    assert running.returncode == 0 and "HOME=/var/www\n" in variables
    assert "NOTIFY_SOCKET" not in variables and "WATCHDOG" not in variables


def test_the_units_wait_for_these_reports():
    assert "\nType=notify\n" in SERVER_UNIT and "\nType=notify\n" in MOUNT_UNIT
