"""The machines are what the other tests take them for."""

import os
import signal
import sys
from pathlib import Path

import pytest

from tests.harness.commands import run
from tests.harness.machines import Lab
from tests.harness.machines.workspace import LABS
from tests.harness.paths import ROOT
from tests.harness.process import Process
from tests.harness.waiting import eventually

ABANDONED_LAB = """
import pathlib, sys, time
from tests.harness.machines import Lab
Lab(pathlib.Path(sys.argv[1])).boot(1)
time.sleep(600)
"""


def test_a_container_serves_another_machine_unless_the_link_or_the_power_is_cut(lab):
    server, client = lab.boot(2)
    server.run("""mkdir -p image/www && cp /usr/bin/busybox image && echo Hello >image/www/index.html
docker import - web < <(tar -C image -c .)
docker run --detach --restart unless-stopped --publish 80:80 web /busybox httpd -f -h /www""")
    fetch = f"curl -fsS -m 1 http://{server.address}"
    timed_out = 28
    client.wait_for(fetch)
    assert lab.as_client(lambda: run("curl", "-fs", "--noproxy", "*", server.address)).result(60).stdout == "Hello\n"
    for begin, end in (server.cut_link, server.restore_link), (server.cut_power, server.power_on):
        begin()
        client.run(fetch, status=timed_out)
        end()
        assert client.wait_for(fetch) == "Hello\n"


@pytest.mark.parametrize("is_janitor_killed", [False, True])
def test_a_killed_run_leaves_nothing(tmp_path, is_janitor_killed):
    transcript = tmp_path / "transcript"
    transcript.touch()
    with Process(tmp_path / "log", ROOT).launch([sys.executable, "-c", ABANDONED_LAB, transcript]) as test:
        test.wait_for(lambda: "has booted" in transcript.read_text())
        [directory] = [path for path in map(Path.resolve, Path(f"/proc/{test.process.pid}/fd").iterdir())
                       if path.parent == LABS.resolve()]
        cgroup = (directory / "cgroup").readlink()
        assert "populated 1" in (cgroup / "cgroup.events").read_text()
        if is_janitor_killed:
            children = map(int, run("pgrep", "--parent", test.process.pid).stdout.split())
            [janitor] = [child for child in children if os.getsid(child) == child]
            os.kill(janitor, signal.SIGKILL)
    if is_janitor_killed:
        with Lab(transcript):
            pass
    eventually(lambda: not directory.exists() and not cgroup.exists())
