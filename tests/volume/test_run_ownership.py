"""What becomes of the command when its host is paused, killed or cut off, and when its volume moves."""

import os
import pathlib
import shutil
import signal

import requests
from hosted import DIARY, check_fails, outage, python_command, thread_states, wait_command, wait_states
from volumes import PATIENCE_S, SHORT_LEASE_MS, descendants_of, is_alive, post, quorate, wait_until

# Each SIGUSR1 makes it commit, on the thread that the kernel prefers for signals.
COMMITTER = python_command("""
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
threading.Thread(target=time.sleep, args=[1000]).start()
file = os.open("file", os.O_CREAT | os.O_WRONLY)
print(f"running as {os.getpid()}.")
while signal.sigwait([signal.SIGUSR1]):
    os.write(file, b"x")
    print("committing")
    try:
        os.fsync(file)
    finally:
        print("returned")
""")
MAPPER = """
file = os.open("mapped", os.O_CREAT | os.O_RDWR)
os.ftruncate(file, 5)
pages = mmap.mmap(file, 5)
pages[:] = b"dirty"
print(f"running as {os.getpid()}.")
time.sleep(1000)
"""


def test_the_same_process_continues_after_an_outage(cluster, host):
    owner = host(command=COMMITTER, lease_ms=SHORT_LEASE_MS)
    command = wait_command(owner)
    with outage(cluster):
        os.kill(command, signal.SIGUSR1)
        wait_states([command], "T")
        assert "returned" not in owner.log()
    owner.wait_log("returned")
    assert owner.shell("cat file") == "x" and is_alive(command) and "Error" not in owner.log()


def test_the_keeper_freezes_all_descendants_of_a_paused_host(host):
    script = "setsid sleep 1000 & sleep 1000 & echo running as $$.; wait"
    owner = host(command=["sh", "-c", script], lease_ms=SHORT_LEASE_MS)
    shell = wait_command(owner)
    running = {shell, *descendants_of(shell)}
    owner.process.send_signal(signal.SIGSTOP)
    wait_states(running, "T")
    os.kill(shell, signal.SIGCONT)
    wait_states(running, "T")
    owner.process.send_signal(signal.SIGCONT)
    wait_states(running, "S")


def test_a_shell_with_job_control_does_not_notice_a_freeze(host):
    script = "set -m; sh -c 'echo running as $$.; exec sleep 1000'; exit $?"
    owner = host(command=["bash", "-c", script], lease_ms=SHORT_LEASE_MS, prefix=["setsid"])
    job = wait_command(owner)
    owner.process.send_signal(signal.SIGSTOP)
    wait_states([job], "T")
    owner.process.send_signal(signal.SIGCONT)
    wait_states([job], "S")
    os.kill(job, signal.SIGTERM)
    assert owner.wait_ended() == 128 + signal.SIGTERM


def test_a_paused_owner_loses_the_volume_and_stands_by(host):
    first = host(command=COMMITTER, lease_ms=SHORT_LEASE_MS)
    command = wait_command(first)
    first.process.send_signal(signal.SIGSTOP)
    second = host()
    first.wait_for(lambda: set(thread_states(command)) == {"T"})
    os.kill(command, signal.SIGUSR1)
    first.process.send_signal(signal.SIGCONT)
    first.wait_standby().wait_for(lambda: not is_alive(command))
    assert "committing" not in first.log()
    second.shell("echo later > file")
    assert second.stop() == 0
    again = wait_command(first, 2)
    assert first.shell("cat file") == "later\n"
    assert b"QUORATE" not in pathlib.Path(f"/proc/{again}/environ").read_bytes()


def test_a_held_call_does_not_return_when_its_host_is_killed(cluster, host):
    owner = host(command=COMMITTER)
    command = wait_command(owner)
    with outage(cluster):
        os.kill(command, signal.SIGUSR1)
        owner.wait_log("committing")
        owner.kill()
    assert "returned" not in owner.log()


def test_a_stop_that_cannot_commit_fails(cluster, host):
    last_words = "signal.signal(signal.SIGTERM, lambda *_: (pages.write(b'later'), os._exit(0)))"
    owner = host(command=python_command(last_words + MAPPER), lease_ms=SHORT_LEASE_MS)
    wait_command(owner)
    with outage(cluster):
        owner.process.terminate()
        check_fails(owner, "without a last commit")


def test_a_move_ends_the_command_and_keeps_its_mapped_pages(cluster, name, host, standby):
    first = host(command=python_command(MAPPER))
    command = wait_command(first)
    second = standby()
    quorate(cluster, "volume", "move", name)
    assert second.wait_owner().shell("cat mapped") == "dirty" and not is_alive(command)
    assert first.wait_standby().stop() == 0


def test_a_move_finds_the_standby_right_after_an_election(cluster, name, host, standby):
    host()
    second = standby()
    leader = cluster.leader()
    assert leader.request("POST", "/v1/cluster/leader", {"node": cluster.others(leader)[0].id}).ok
    quorate(cluster, "volume", "move", name)
    second.wait_owner()


def test_a_move_does_not_wait_for_the_unmount(cluster, name, host, standby, tmp_path):
    """The kernel takes a second to drop some gigabytes of cached files."""
    slow, gate = tmp_path / "fusermount3", tmp_path / "gate"
    slow.write_text(f'#!/bin/sh\nwhile [ "$1" = -uzq ] && [ -e {gate} ]; do sleep 0.05; done\n'
                    f'exec {shutil.which("fusermount3")} "$@"\n')
    slow.chmod(0o755)
    first = host(command=DIARY, prefix=["env", f"PATH={tmp_path}:{os.environ['PATH']}"])
    wait_command(first)
    second = standby()
    gate.touch()
    try:
        quorate(cluster, "volume", "move", name)
        assert second.wait_owner().shell("cat diary") == "start\nend\n" and first.is_mounted()
    finally:
        gate.unlink()
    assert not first.wait_standby().is_mounted()


def test_an_idle_owner_notices_a_restore_and_a_size_limit(cluster, name, host):
    owner = host(command=DIARY)
    command = wait_command(owner)
    backup = requests.get(f"{cluster.leader().url}/db/{name}/v1/backup", timeout=PATIENCE_S).content
    owner.shell("echo later >> diary")
    restored = post(cluster, name, "/v1/restore", data=backup, headers={"Content-Type": "application/octet-stream"})
    assert restored.ok, restored.text
    wait_command(owner, 2)
    assert owner.shell("cat diary") == "start\nstart\n" and not is_alive(command)
    assert cluster.leader().request("PATCH", f"/v1/databases/{name}", {"max_bytes": 2**24}).ok
    assert wait_until(lambda: int(owner.shell("echo $(($(stat -fc '%b * %S' .)))")) <= 2**24, PATIENCE_S, 0.2)
    assert "No space left" in owner.run("truncate", "-s", "20M", "large", check=False).stderr
