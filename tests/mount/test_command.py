"""The command of a mount: all its descendants end with the lease, and signals reach it as without the mount."""

import contextlib
import os
import pathlib
import pty
import select
import shlex
import signal
import subprocess
import sys

import pytest
from mounts import BINARY, PATIENCE_S, Cluster, children_of, environment, is_alive, urls_of, wait_until

# Each descendant escapes in another way, and then prints its id.
FAMILY = """
stay='trap "" HUP TERM; echo "descendant $$ "; exec sleep 300'
su nobody -s /bin/sh -c "$stay" &
setsid sh -c "$stay" &
setsid --fork setsid --fork env -i sh -c "$stay"
echo "keeper $PPID "
wait
"""
# Runs a program for which the system call close_range, number 436, fails with ENOSYS.
OLD_KERNEL = [sys.executable, "-c", """
import ctypes, os, struct, sys
libc = ctypes.CDLL(None)
steps = [(0x20, 0, 0, 0), (0x15, 0, 1, 436), (6, 0, 0, 0x50000 + 38), (6, 0, 0, 0x7FFF0000)]
program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
assert libc.prctl(22, 2, struct.pack("HP", len(steps), ctypes.addressof(program))) == 0
assert libc.close_range(900, 901, 0) == -1
os.execvp(sys.argv[1], sys.argv[1:])
"""]
DEFAULT_SIGNALS = ["env", "--default-signal"]
LISTENER = """
import os, signal
signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
os.write(1, b"listening\\n")
while True:
    os.write(1, b"signal %d \\n" % signal.sigwait(signal.valid_signals()))
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("cluster"), 1)) as started:
        yield started.start()


def printed(host, label, count=1):
    """Waits for so many lines with this label, and returns their numbers."""
    def numbers():
        return [int(line.split()[1]) for line in host.log().splitlines() if line.startswith(f"{label} ")]
    assert wait_until(lambda: len(numbers()) >= count, PATIENCE_S), host.log()
    return numbers()


@pytest.mark.parametrize("kernel", [[], OLD_KERNEL], ids=["new", "old"])
@pytest.mark.parametrize("end", ["terminated", "killed", "keeper_killed"])
def test_all_descendants_end_with_the_mount(mount, kernel, end):
    host = mount("--", "sh", "-c", FAMILY, prefix=kernel)
    descendants = printed(host, "descendant", 3)
    assert wait_until(lambda: all(len(os.listdir(f"/proc/{pid}/fd")) == 3 for pid in descendants), PATIENCE_S)
    if end == "terminated":
        assert host.stop() == 128 + signal.SIGTERM
    elif end == "killed":
        host.kill()
    else:
        os.kill(*printed(host, "keeper"), signal.SIGKILL)
        assert host.process.wait(PATIENCE_S) == 1
    assert wait_until(lambda: not any(map(is_alive, descendants)), PATIENCE_S)


def test_a_standby_waits_quietly_and_finds_no_descendant_of_a_paused_owner(cluster, name, mount):
    owner = mount("--exclusive", "--database", name, "--", "sh", "-c", FAMILY)
    descendants = printed(owner, "descendant", 3)
    standby = mount("--exclusive", "--database", name, "--", "sh", "-c", 'for p; do ! kill -0 "$p" || exit 9; done',
                    "sh", *descendants, waits=False)
    standby.wait_log("Standing by")
    standby.process.send_signal(signal.SIGUSR1)
    owner.process.send_signal(signal.SIGSTOP)
    assert standby.process.wait(PATIENCE_S) == 0
    audited = [line for line in cluster.leader().log().splitlines() if " audit " in line and f"/db/{name}/" in line]
    assert ["PUT" in line for line in audited] == [True, True, False], audited


def test_every_signal_arrives_once(mount):
    host = mount("--", sys.executable, "-c", LISTENER, prefix=["setsid"])
    host.wait_log("listening")
    sent = []
    for send in (os.kill, os.killpg):
        for number in sorted(signal.valid_signals() - {signal.SIGKILL, signal.SIGSTOP, signal.SIGCHLD}):
            send(host.process.pid, number)
            sent.append(number)
            assert printed(host, "signal", len(sent)) == sent
    assert host.is_mounted()


def test_a_signal_that_the_command_does_not_handle_is_in_the_exit_code(mount):
    host = mount("--", "sh", "-c", "echo started; exec sleep 300", prefix=DEFAULT_SIGNALS)
    host.wait_log("started")
    host.process.send_signal(signal.SIGUSR2)
    assert host.process.wait(PATIENCE_S) == 128 + signal.SIGUSR2 and not host.is_mounted()


def test_the_command_inherits_ignored_and_blocked_signals(mount):
    prefix = ["env", "--ignore-signal=HUP,CHLD", "--block-signal=USR2"]
    command = ["env", "--list-signal-handling", "true"]
    host = mount("--", *command, prefix=prefix, waits=False)
    assert host.process.wait(PATIENCE_S) == 0
    alone = subprocess.run([*prefix, *command], capture_output=True, text=True).stderr.splitlines()
    assert len(alone) >= 3 and [line for line in host.log().splitlines() if line.endswith(("IGNORE", "BLOCK"))] == alone


@pytest.fixture
def terminal():
    """terminal(keys, text) types into an interactive shell, and waits for the text."""
    ours, theirs = pty.openpty()
    shell = subprocess.Popen(["setsid", "--ctty", *DEFAULT_SIGNALS, "bash", "--norc", "--noediting", "-ib"],
                             stdin=theirs, stdout=theirs, stderr=theirs,
                             env=environment(PS1="status $?> ", HISTFILE="", LC_ALL="C"))

    def type_keys(keys, text):
        os.write(ours, keys.encode())
        seen = ""
        while text not in seen:
            assert select.select([ours], [], [], PATIENCE_S)[0], seen
            seen += os.read(ours, 1).decode(errors="replace")
    yield type_keys
    for pid in [*children_of(shell.pid), shell.pid]:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    shell.wait(PATIENCE_S)
    os.close(ours)
    os.close(theirs)


@pytest.mark.parametrize("pipe", ["", "| cat"])
def test_job_control(cluster, tmp_path, terminal, pipe):
    line = shlex.join(map(str, [BINARY, "mount", tmp_path / "m", "--cache", tmp_path / "cache", "--url",
                                urls_of(cluster), "--", "sed", "-u", "s/^/got /"]))
    terminal(f"set -o pipefail; {line} {pipe}\none\n", "got one")
    terminal("\x1a", f"status {128 + signal.SIGTSTP}>")
    terminal("fg\ntwo\n", "got two")
    terminal("\x1a", f"status {128 + signal.SIGTSTP}>")
    # In the background, reading stops it again.
    terminal("bg\n", "Stopped")
    terminal("fg\nthree\n", "got three")
    terminal("\x03", f"status {128 + signal.SIGINT}>")


@pytest.mark.parametrize("continued", ["mount", "command"])
def test_both_stop_and_continue_together(mount, continued):
    own_group = [sys.executable, "-c", "import os, sys; os.setpgrp(); os.execvp(sys.argv[1], sys.argv[1:])"]
    host = mount("--", "sh", "-c", 'echo "command $$ "; exec sleep 300', prefix=[*own_group, *DEFAULT_SIGNALS])
    pids = {"mount": host.process.pid, "command": printed(host, "command")[0]}

    def stopped():
        return ["(stopped)" in pathlib.Path(f"/proc/{pid}/status").read_text() for pid in pids.values()]
    host.process.send_signal(signal.SIGTSTP)
    assert wait_until(lambda: all(stopped()), PATIENCE_S)
    os.kill(pids[continued], signal.SIGCONT)
    assert wait_until(lambda: not any(stopped()), PATIENCE_S)
    assert host.stop() == 128 + signal.SIGTERM
