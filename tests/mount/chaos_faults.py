"""Kills and pauses the processes of the chaos."""

import contextlib
import os
import signal
import time

WEIGHTS = {"kill client": 24, "kill helper": 8, "pause client": 1, "pause helper": 1, "pause mount": 1, "kill mount": 2,
           "stop mount": 1, "kill leader": 2, "pause leader": 1, "pause majority": 1}
# An owner that is paused or ends makes way for the standby.
EXCLUSIVE_WEIGHTS = WEIGHTS | {"pause mount": 5, "kill mount": 3, "stop mount": 3}
# The longest outlasts a lease.
PAUSES_S = [0.2, 1, 5]


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def pause(pids, seconds):
    send_signal(pids, signal.SIGSTOP)
    time.sleep(seconds)
    send_signal(pids, signal.SIGCONT)


def choose_host(hosts, rng):
    """Mostly one that serves, and now and then a standby or one that is starting."""
    return rng.choices(hosts, [4 if host.is_serving() else 1 for host in hosts])[0]


def processes_for(fault, cluster, host, rng):
    if fault.endswith("leader"):
        return [cluster.leader().process.pid]
    if fault.endswith("majority"):
        return [node.process.pid for node in cluster.others(cluster.leader())]
    if fault.endswith("client"):
        return [rng.choice(list(host.clients)).pid] if host.clients else []
    if not host.mount.is_running:
        return []
    return host.mount.helpers() if fault.endswith("helper") else [host.mount.process.pid]


def cause_fault(cluster, hosts, rng):
    """Returns the fault once it is over, or None if it has found no process. The supervisor restarts what it ends on a
    host."""
    host = choose_host(hosts, rng)
    weights = EXCLUSIVE_WEIGHTS if host.mode == "exclusive" else WEIGHTS
    [fault] = rng.choices(list(weights), weights.values())
    pids = processes_for(fault, cluster, host, rng)
    if not pids:
        return None
    if fault == "kill mount":
        host.kill_mount()
    elif fault == "stop mount":
        host.stop_mount()
    elif fault == "kill leader":
        leader = cluster.leader()
        leader.kill()
        time.sleep(rng.choice([0, 2]))
        leader.start()
    elif fault.startswith("kill"):
        send_signal(pids, signal.SIGKILL)
    else:
        pause(pids, rng.choice(PAUSES_S))
    return fault
