"""Commands for the tests of `quorate run`, and ways to watch them."""

import contextlib
import pathlib
import re
import sys

from volumes import PATIENCE_S, quorate, wait_until

# Leaves a line in the volume at each start, and another when it is asked to end.
DIARY = ["sh", "-c", "trap 'echo end >> {dir}/diary; exit 3' TERM; echo start >> {dir}/diary; "
                     "sleep 1000 & echo running as $$.; wait"]


def python_command(source, *arguments):
    prelude = "import mmap, os, signal, sys, threading, time\nos.chdir('{dir}')\n"
    return [sys.executable, "-Suc", prelude + source, *arguments]


def wait_command(host, number=1):
    """Returns the process id that the command has printed at this start."""
    def started():
        return re.findall(r"running as (\d+)\.", host.log())
    host.wait_for(lambda: len(started()) >= number)
    return int(started()[number - 1])


def thread_states(pid):
    return [each.read_text().split("State:\t")[1][0] for each in pathlib.Path(f"/proc/{pid}/task").glob("*/status")]


def wait_states(pids, state):
    assert wait_until(lambda: all(state in thread_states(pid) for pid in pids), PATIENCE_S)


def check_fails(host, text):
    assert host.wait_ended() == 1 and text in host.log(), host.log()


@contextlib.contextmanager
def outage(cluster):
    for node in cluster:
        node.pause()
    try:
        yield
    finally:
        for node in cluster:
            node.resume()


def wait_listed(cluster, *texts):
    def is_listed():
        listed = quorate(cluster, "volume", "list").stdout
        return all(text in listed for text in texts)
    assert wait_until(is_listed, PATIENCE_S, 0.3)
