"""Runs the application of `./dev chaos-volume` under one lasting fault after another: disks that hang, crawl or fill,
links that fail in part, and an application that hangs or crashes. Checks that the service comes back, that the status
and the alerts tell the truth, and that nothing is lost. It requires root."""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import random
import sys
import tempfile
import time

# This makes the mount's tools importable.
from volumes import BINARY, PATIENCE_S, Host, environment, urls_of

from chaos.shim import ShimControl, compile_shim
from chaos.volumes import SmallDisk
from chaos_run import make_cluster, print_summary
from lasting_faults import FAULTS, Scene, repeated
from service_checker import MAX_UNNAMED_S, Observation, StatusSample, find_service_violations
from volume_chaos import RATE, SYNC_MODES
from volume_chaos_phase import VolumePhase

from tests.harness import commands
from tests.harness.prometheus import Prometheus

# Longer than any watch waits, so a fault that has done no harm by then does none.
MIN_FAULT_S = 15
# So that several runs of the status, which may take 25 s each, are judged.
HOPELESS_FAULT_S = MAX_UNNAMED_S + 30
SERVED_FOR_S, STATUS_PAUSE_S = 2, 1
# An application that keeps failing is paused for up to a minute, and then has to work for one.
RECOVERY_S = PATIENCE_S + 120
DISK_MIB = 1024
# The first is always true on such small disks, and the second for five minutes after an earlier fault.
IGNORED_ALERTS = {"QuorateDiskAlmostFull", "QuorateServerErrors"}


class ServicePhase(VolumePhase):
    def __init__(self, cluster, prometheus, folder, rng, sync, has_health):
        self.prometheus, shims = prometheus, {}

        def options_of(name):
            shims[name] = ShimControl(compile_shim(), folder, name, folder)
            return {"has_health": has_health, **shims[name].environment()}
        super().__init__(cluster, folder, rng, sync, "--restart", options_of=options_of)
        self.allowed_at = {}
        for host in self.hosts:
            host.shim = shims[host.name]
            host.start_clients(rng, RATE)

    def ask_status(self):
        began_s = time.monotonic()
        done = commands.run(BINARY, "status", status=None, env=environment(QUORATE_URL=urls_of(self.cluster)))
        return StatusSample(began_s, time.monotonic(), done.returncode, done.stdout + done.stderr)

    def true_alerts(self):
        return self.prometheus.true_alerts() - IGNORED_ALERTS

    def responses_since(self, began_s):
        return [each for each in self.requests() if each.life and each.answered_ns / 1e9 > began_s]

    def wait_healthy(self):
        """Also for the preferred leader, and until earlier failures of the application no longer count."""
        def is_healthy():
            metrics = self.cluster.wait_leader("n1").request("GET", "/metrics").text
            return (f'failures{{volume="{self.folder.name}"}} 0\n' in metrics and self.ask_status().code == 0
                    and any(map(Host.is_standby, self.hosts)) and not self.true_alerts())
        self.wait_progress()
        has_recovered = self.supervise_until(lambda: is_healthy() or time.sleep(STATUS_PAUSE_S), RECOVERY_S)
        assert has_recovered, self.ask_status().text

    def endure(self, fault):
        """Causes the fault in a healthy service, and mends it once clients have been served again for a while."""
        self.supervise_until(lambda: time.monotonic() > self.allowed_at.get(fault.name, 0), fault.spacing_s)
        self.wait_healthy()
        leader, samples = self.cluster.leader(), []
        owner, standby = sorted(self.hosts, key=Host.is_standby)
        lives = self.count_writers()

        def sample(is_over):
            status = self.ask_status()
            samples.append(dataclasses.replace(status, alerts=self.true_alerts()))
            is_over.wait(STATUS_PAUSE_S)

        def is_back():
            now = time.monotonic()
            return now > began + MIN_FAULT_S and len(self.responses_since(now - SERVED_FOR_S)) > RATE / 2
        with fault.cause(Scene(self.cluster.network, leader, self.cluster.others(leader), owner, standby)):
            began = time.monotonic()
            with repeated(sample):
                if fault.back_within_s is None:
                    self.supervise_until(lambda: False, HOPELESS_FAULT_S)
                else:
                    self.supervise_until(is_back, max(fault.back_within_s, MAX_UNNAMED_S) + 2 * SERVED_FOR_S)
            lasted_s = time.monotonic() - began
            responses_s = [each.answered_ns / 1e9 - began for each in self.responses_since(began)]
        self.wait_progress()
        self.allowed_at[fault.name] = time.monotonic() + fault.spacing_s
        for each in samples:
            each.began_s, each.ended_s = each.began_s - began, each.ended_s - began
        return Observation(lasted_s, responses_s, samples, self.count_writers() == lives)


def run(folder, faults, seed, sync="commit", has_health=True):
    """Prints a line for each fault. Returns what the users saw, by kind, and the violations."""
    violations, cluster = [], make_cluster(folder)
    with contextlib.ExitStack() as stack:
        def own(closable):
            return stack.enter_context(contextlib.closing(closable))
        own(cluster)
        for node in cluster:
            node.volume = SmallDisk(node.volume.path, DISK_MIB)
            node.shim = ShimControl(compile_shim(), folder, node.name, node.volume.path)
        (folder / "prometheus").mkdir()
        config = {"rule_files": ["alerts.yml"], "scrape_configs": [{"job_name": "quorate"}]}
        prometheus = own(Prometheus(folder / "prometheus", cluster.start(), config, "5s"))
        phase = own(ServicePhase(cluster, prometheus, folder / "service", random.Random(seed), sync, has_health))
        for fault in faults:
            seen = phase.endure(fault)
            print(f"{fault.name}: no service for {seen.longest_gap_s():.1f} of {seen.lasted_s:.0f} s; "
                  f"{'same' if seen.has_same_process else 'new'} process; "
                  f"status: {', '.join(seen.causes()) or 'passed'}; alerts: {', '.join(seen.alerts()) or 'none'}",
                  flush=True)
            violations += find_service_violations(fault, seen)
        phase.end()
        return phase.counts, violations + phase.check()


def in_random_order(faults, rng, seconds):
    """Each at least once."""
    end = time.monotonic() + seconds
    yield from rng.sample(faults, len(faults))
    while time.monotonic() < end:
        yield rng.choice(faults)


def main():
    parser = argparse.ArgumentParser(prog="./dev chaos-service", description=__doc__)
    parser.add_argument("--minutes", type=float, default=0, help="go on after each fault has been tried once")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="chooses the order")
    parser.add_argument("--sync", choices=SYNC_MODES, default=SYNC_MODES[0])
    parser.add_argument("--faults", nargs="+", choices=FAULTS, default=list(FAULTS), metavar="NAME")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("network namespaces need root")
    folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-chaos-service-"))
    print(f"seed {options.seed}; the logs are in {folder}", flush=True)
    chosen = [FAULTS[name] for name in options.faults]
    faults = in_random_order(chosen, random.Random(options.seed), options.minutes * 60)
    counts, violations = run(folder, faults, options.seed, options.sync)
    print_summary(counts, violations)
    return bool(violations)


if __name__ == "__main__":
    sys.exit(main())
