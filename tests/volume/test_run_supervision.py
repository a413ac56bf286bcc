"""--restart and --health."""

import os
import signal
import time

from hosted import DIARY, outage, python_command, wait_command
from volumes import PATIENCE_S, SHORT_LEASE_MS, free_ports, is_alive, quorate, wait_until

CRASHER = ["sh", "-c", "echo start >> {dir}/diary; echo running as $$.; exit 5"]
# Each request commits. It fails while the file `sick` exists.
SERVER = """
import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with open("requests", "a") as file:
            file.write("x")
        self.send_error(500) if os.path.exists("sick") else self.send_response(302)
        self.end_headers()
server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
print(f"running as {os.getpid()}.")
server.serve_forever()
"""
HEALTHY = "The application is healthy."
# Longer than an application may fail its checks.
LONG_OUTAGE_S = 22


def start_server(cluster, host, *flags, **options):
    port = free_ports(cluster)[0]
    owner = host("--health", f"http://127.0.0.1:{port}/", *flags, command=python_command(SERVER, port), **options)
    owner.wait_log(HEALTHY)
    return owner, wait_command(owner)


def test_the_command_starts_again_on_the_same_mount(host):
    owner = host("--restart", command=DIARY)
    os.kill(wait_command(owner), signal.SIGKILL)
    wait_command(owner, 2)
    assert "has exited with 137" in owner.log() and owner.log().count("Mounted on") == 1
    assert owner.stop() == 3
    assert host().shell("cat diary") == "start\nstart\nend\n"


def test_each_host_gets_one_try_and_the_fault_stays_with_the_last(host, standby):
    other = host()
    first = standby("--restart", command=CRASHER)
    second, third = (standby("--restart", command=CRASHER) for _ in range(2))
    assert other.stop() == 0
    hosts = first, second, third
    assert wait_until(lambda: any("in a row on this host: 5." in each.log() for each in hosts), 2 * PATIENCE_S)
    *tried, last = sorted(hosts, key=lambda each: each.log().count("running as"))
    assert [each.log().count("running as") for each in tried] == [3, 3]
    assert last.log().count("Mounted on") == 1 and "The command has exited with 5." in last.log()
    # Both work during a pause.
    assert int(last.shell("wc -l < diary")) >= 11 and last.stop() == 0


def test_failures_end_once_the_command_works_on_another_host(host, standby):
    other = host()
    first = standby("--restart", command=CRASHER)
    assert other.stop() == 0
    wait_command(first)
    second = standby(command=DIARY).wait_owner()
    assert wait_until(lambda: "no longer count" in first.log(), 60 + PATIENCE_S, 0.5)
    second.stop()
    first.wait_for(lambda: first.log().count("in a row on this host: 1.") == 2)


def test_a_single_host_keeps_trying_and_can_be_moved_from(cluster, name, host, standby):
    first = host("--restart", command=CRASHER)
    wait_command(first, 4)
    assert first.log().count("Mounted on") == 1
    second = standby()
    quorate(cluster, "volume", "move", name)
    assert second.wait_owner() and first.wait_standby()


def test_an_application_that_hangs_is_restarted(cluster, host):
    owner, hanging = start_server(cluster, host, "--stop-timeout", "1s")
    os.kill(hanging, signal.SIGSTOP)
    owner.wait_for(lambda: owner.log().count(HEALTHY) == 2)
    assert "has failed its health checks" in owner.log() and not is_alive(hanging)


def test_an_application_that_responds_with_errors_is_restarted(cluster, host):
    owner, sick = start_server(cluster, host)
    owner.shell("touch sick")
    wait_command(owner, 2)
    assert "responds with 500" in owner.log() and not is_alive(sick)


def test_no_check_counts_during_an_outage(cluster, host):
    owner, server = start_server(cluster, host, lease_ms=SHORT_LEASE_MS)
    with outage(cluster):
        time.sleep(LONG_OUTAGE_S)
    owner.wait_log("Continuing.")
    served = owner.shell("cat requests")
    owner.wait_for(lambda: len(owner.shell("cat requests")) > len(served) + 1)
    assert is_alive(server) and "health checks" not in owner.log()
