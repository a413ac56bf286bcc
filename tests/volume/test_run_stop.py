"""How the command and its descendants end."""

import os
import shlex
import signal

import pytest
from hosted import python_command, wait_command
from volumes import is_alive, quorate

# It keeps its data in memory, and takes a while to save them.
SAVER = python_command("""
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM, signal.SIGINT])
print(f"running as {os.getpid()}.")
signal.sigwait([signal.SIGTERM, signal.SIGINT])
time.sleep(0.3)
with open("saved", "a") as file:
    file.write("asked twice" if signal.sigpending() else "data")
""")
SCRIPTS = {
    "without exec": "{}; echo unreachable",
    "in the background": "{} & wait",
    "in a session of its own": "setsid {} & wait",
    "below another script": "({}; true); true",
    "with a trap": "trap 'exit 0' TERM; {} & wait",
}


def behind_script(form="without exec", command=SAVER):
    return ["sh", "-c", SCRIPTS[form].format(shlex.join(command))]


@pytest.mark.parametrize(("form", "stop"), [*((form, "TERM") for form in SCRIPTS), ("without exec", "INT"),
                                            ("in the background", "INT"), ("in a session of its own", "INT")])
def test_a_move_lets_the_descendants_of_a_script_end_in_order(cluster, name, host, standby, form, stop):
    first = host("--stop-signal", stop, command=behind_script(form))
    wait_command(first)
    second = standby()
    quorate(cluster, "volume", "move", name)
    assert second.wait_owner().shell("cat saved") == "data" and "killed" not in first.log()


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGUSR1])
def test_a_stop_lets_the_descendants_of_a_script_end_in_order(host, number):
    first = host(command=behind_script("in the background"))
    wait_command(first)
    first.process.send_signal(number)
    assert first.wait_ended() == 128 + number
    assert host().shell("cat saved") == "data"


def test_the_log_says_why_a_daemon_is_killed(host):
    owner = host(command=["sh", "-c", "setsid sleep 1000 & echo running as $!."], waits=False)
    daemon = wait_command(owner)
    assert owner.wait_ended() == os.EX_OK and not is_alive(daemon)
    assert "the processes that it has left are killed: 1. If it becomes a daemon" in owner.log()


# It ends only at SIGUSR1.
DEAF = ["sh", "-c", "trap '' TERM; trap 'echo end > {dir}/diary; exit 3' USR1; sleep 1000 & echo running as $$.; wait"]


@pytest.mark.parametrize("is_moved", [False, True])
def test_another_signal_can_ask_the_command_to_end(cluster, name, host, standby, is_moved):
    first = host("--stop-signal", "SIGUSR1", command=DEAF)
    wait_command(first)
    second = standby()
    if is_moved:
        quorate(cluster, "volume", "move", name)
    else:
        assert first.stop() == 3
    assert second.wait_owner().shell("cat diary") == "end\n" and "killed" not in first.log()


@pytest.mark.parametrize("is_moved", [False, True])
@pytest.mark.parametrize("command", [DEAF, behind_script(command=DEAF)], ids=["itself", "a descendant"])
def test_what_has_not_ended_in_time_is_killed(cluster, name, host, standby, command, is_moved):
    first = host("--stop-timeout", "500ms", command=command)
    deaf = wait_command(first)
    second = standby()
    if is_moved:
        quorate(cluster, "volume", "move", name)
    else:
        assert first.stop(timeout_s=20) in (128 + signal.SIGKILL, 128 + signal.SIGTERM)
    assert second.wait_owner() and not is_alive(deaf) and "killed" in first.log()


@pytest.mark.parametrize(("flags", "text"), [
    (["--stop-signal", "KILL"], "must be one of TERM, INT"),
    (["--stop-timeout", "30"], "with a unit"),
    (["--stop-timeout", "abc"], "with a unit"),
    (["--health", "http://127.0.0.1:99999/"], "must be a URL such as"),
    (["--stop-timeout", "2h"], "not in range"),
    (["--health", "localhost:8000"], "must be a URL such as"),
    (["--health", ""], "must be a URL such as"),
])
def test_a_wrong_option_is_refused(cluster, name, tmp_path, flags, text):
    refused = quorate(cluster, "run", name, tmp_path / "data", *flags, "--", "true", check=False)
    assert refused.returncode != 0 and text in refused.stderr and not (tmp_path / "data").exists()
