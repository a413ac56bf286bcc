"""One phase of the chaos: a new volume, two hosts that run the application under faults, and the check."""

import collections
import contextlib
import json
import time

from chaos_journal import Journal
from chaos_phase import HOSTS, LEASES_MS
from uploads_checker import count_overlaps, find_violations
from volume_chaos_hosts import APPLICATION, SupervisedHost
from volumes import PATIENCE_S, Host, check_equal, urls_of, wait_until

CALM_S = (0.3, 3)
SUPERVISE_S = 0.1
# Of the faults, this share follows the one before without waiting for the application.
HURRIED_SHARE = 0.25


class VolumePhase:
    """The volume is named as the directory. Close it in any case."""

    def __init__(self, cluster, folder, rng, sync, *flags, options_of=lambda _name: {}):
        self.cluster, self.folder, self.rng = cluster, folder, rng
        folder.mkdir()
        self.hosts = [SupervisedHost(cluster, folder, name, sync, *flags, lease_ms=lease_ms,
                                     has_own_sqlite=name == HOSTS[0], **options_of(name))
                      for name, lease_ms in zip(HOSTS, LEASES_MS, strict=True)]
        self.counts = collections.Counter()

    def requests(self):
        return [request for host in self.hosts for client in host.clients for request in client.requests]

    def supervise_until(self, condition, limit_s):
        def is_met():
            for host in self.hosts:
                host.supervise()
            return condition()
        return wait_until(is_met, limit_s, SUPERVISE_S)

    def wait_progress(self):
        began_ns = time.monotonic_ns()
        assert self.supervise_until(lambda: any(each.life and each.sent_ns > began_ns for each in self.requests()),
                                    PATIENCE_S), "no progress:\n" + "\n".join(host.log() for host in self.hosts)

    def count_writers(self):
        return len({each.life for each in self.requests() if each.life})

    def run(self, seconds, rate, faults, links):
        for host in self.hosts:
            host.start_clients(self.rng, rate)
        self.wait_progress()
        end = time.monotonic() + seconds
        try:
            while time.monotonic() < end:
                self.supervise_until(lambda: False, self.rng.uniform(*CALM_S))
                cut = links.cut_if_due(self.hosts, 0) if self.rng.random() < 0.5 else None
                self.counts.update(filter(None, [cut, faults.cause(self.hosts)]))
                if self.rng.random() > HURRIED_SHARE:
                    self.wait_progress()
            self.wait_progress()
        finally:
            links.close()
            self.counts["move, completed"] += faults.close()
        self.end(faults.machine_pauses_ns)

    def end(self, machine_pauses_ns=()):
        # A phase shows nothing without a takeover.
        if self.count_writers() == 1:
            max(self.hosts, key=Host.is_owner).kill()
            self.wait_progress()
        for host in sorted(self.hosts, key=Host.is_owner):
            host.kill()
            host.end_clients()
        self.counts["lives that ran beside the next"] += count_overlaps(self.journals(), machine_pauses_ns)

    def journals(self):
        return {int(path.stem): Journal(path).lines() for path in self.folder.glob("*.life")}

    def read_through(self, name, cache):
        with contextlib.closing(Host(urls_of(self.cluster), self.folder, name, self.folder.name, cache=cache)) as host:
            report = json.loads(host.start().run(*APPLICATION, ".").stdout)
            host.stop()
        return report

    def check(self):
        """Returns the violations, and counts what the users saw."""
        self.cluster.wait_ready()
        report = self.read_through("fresh", None)
        requests, journals = self.requests(), self.journals()
        violations = find_violations(report, requests, journals)
        for host in self.hosts:
            violations += host.violations
            if self.read_through(f"{host.name}-again", host.cache) != report:
                violations.append(f"the cache of {host.name} differs from the cluster")
        check_equal(self.cluster, self.folder.name)
        self.counts.update("acknowledged" if each.life else "without a response" for each in requests)
        self.counts.update(f"lives on SQLite {lines[0].words[0]}" for lines in journals.values() if lines)
        self.counts["takeovers"] += self.count_writers() - 1
        return [f"{self.folder.name}: {violation}" for violation in violations]

    def close(self):
        for host in self.hosts:
            host.close()
            host.end_clients()
