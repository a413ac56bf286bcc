"""Cuts the links between the hosts and the nodes of the chaos, while its other faults go on."""

import threading
import time

from chaos_faults import choose_host
from mounts import LEASH, NamespaceNetwork

KINDS = ["cut mount from all", "cut mount from leader", "lose responses", "cut leader from nodes"]
# The longest outlasts a lease.
CUTS_S = [0.3, 1, 2.5, 6]
WHOLE_S = (1, 6)
# A commit waits 30 s, and its last attempt up to 8 s more.
LONG_CUT_S = 42
LONG_SHARE = 0.2
AIMING_ATTEMPTS, AIMING_PAUSE_S = 10, 0.3


class HostNetwork(NamespaceNetwork):
    """What is started here ends with the tests. `ip netns exec` would hide a mount from all other processes."""

    def command_prefix(self, name):
        return ["nsenter", f"--net=/run/netns/{self.namespace(name)}", *LEASH]


class Links:
    """One cut at a time, of each kind in turn. A timer mends it, since other faults block. Close it in any case."""

    def __init__(self, cluster, rng):
        self.cluster, self.network, self.rng = cluster, cluster.network, rng
        self.kinds = []
        self.mending = None
        self.next_cut_at = 0
        self.waiting_host = None

    def is_cut(self):
        return self.mending is not None and self.mending.is_alive()

    def may_fail(self, host):
        """A host is spared other faults while its commit waits for the end of its patience."""
        return host is not self.waiting_host or not self.is_cut()

    def cut_if_due(self, hosts, seconds_left):
        """Returns the kind of the cut that it has made, or None."""
        if not self.network.can_be_cut or self.is_cut() or time.monotonic() < self.next_cut_at:
            return None
        self.kinds = self.kinds or self.rng.sample(KINDS, len(KINDS))
        kind, host, seconds = self.kinds.pop(), choose_host(hosts, self.rng), self.rng.choice(CUTS_S)
        self.waiting_host = None
        if kind == "lose responses":
            self.lose_responses_to_commit(host)
            # An exclusive mount would stop long before.
            if host.mode != "exclusive" and seconds_left > LONG_CUT_S and self.rng.random() < LONG_SHARE:
                kind, seconds, self.waiting_host = "lose responses for long", LONG_CUT_S, host
        else:
            self.cut(kind, host)
        self.mending = threading.Timer(seconds, self.network.mend)
        self.mending.start()
        self.next_cut_at = time.monotonic() + seconds + self.rng.uniform(*WHOLE_S)
        return kind

    def cut(self, kind, host):
        leader = self.cluster.leader()
        one, others = {"cut mount from all": (host, self.cluster), "cut mount from leader": (host, [leader]),
                       "cut leader from nodes": (leader, self.cluster.others(leader))}[kind]
        for other in others:
            self.network.cut(one.name, other.name)

    def lose_responses_to_commit(self, host):
        """A mount without the write lock sends no commit, so this tries a few times to catch one."""
        leader = self.cluster.leader()
        for _ in range(AIMING_ATTEMPTS):
            self.network.lose_responses(leader.name, host.name)
            time.sleep(AIMING_PAUSE_S)
            if host.is_committing() or not host.clients:
                break
            self.network.mend()
            time.sleep(AIMING_PAUSE_S)
        for node in self.cluster:
            self.network.lose_responses(node.name, host.name)

    def close(self):
        if self.mending is not None:
            self.mending.cancel()
            self.mending.join()
            self.network.mend()
