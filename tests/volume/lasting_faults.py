"""Faults that neither end a process nor pass by themselves. Each is a context, within which it lasts."""

import concurrent.futures
import contextlib
import dataclasses
import signal
import threading
from collections.abc import Callable

from volumes import Host, descendants_of

from chaos.shim import ShimControl
from chaos_faults import send_signal

# A report and a request for changes fit into one such packet.
LARGE_PACKETS = ("-m", "length", "--length", "700:")
STALL_S, BETWEEN_STALLS_S = 2, 1


@dataclasses.dataclass
class Scene:
    """The roles when a fault begins. Nodes and hosts have a `shim`."""
    network: object
    leader: object
    followers: list
    owner: Host
    standby: Host

    @property
    def nodes(self):
        return [self.leader, *self.followers]


@dataclasses.dataclass(frozen=True)
class LastingFault:
    name: str
    cause: Callable
    # Within this time, the application serves again. None if no healthy majority or host is left.
    back_within_s: float | None = 20
    # The same process of the application continues.
    keeps_process: bool = False
    # What `quorate status` must say, even if clients are served.
    named: str = ""
    # Hosts back off if it returns sooner after its end.
    spacing_s: float = 0


@contextlib.contextmanager
def hanging(*machines, how=ShimControl.hang):
    for each in machines:
        how(each.shim, each.cache if isinstance(each, Host) else "")
    try:
        yield
    finally:
        for each in machines:
            each.shim.heal_hang()


@contextlib.contextmanager
def repeated(step):
    """`step` gets an event that is set at the end."""
    is_over = threading.Event()

    def repeat():
        while not is_over.is_set():
            step(is_over)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        repeating = pool.submit(repeat)
        try:
            yield
        finally:
            is_over.set()
        repeating.result()


def stalling(*machines):
    def stall(is_over):
        with hanging(*machines):
            is_over.wait(STALL_S)
        is_over.wait(BETWEEN_STALLS_S)
    return repeated(stall)


def crawling(*machines):
    return hanging(*machines, how=ShimControl.crawl)


@contextlib.contextmanager
def full(*nodes):
    """Also takes the reserve that a node then gives up."""
    def fill(is_over):
        for node in nodes:
            node.volume.fill()
        is_over.wait(0.1)
    try:
        with repeated(fill):
            yield
    finally:
        for node in nodes:
            node.volume.free()


@contextlib.contextmanager
def dropping(network, sources, targets, *match):
    try:
        for source in sources:
            for target in targets:
                network.cut_one_way(source.name, target.name, *match)
        yield
    finally:
        network.mend()


@contextlib.contextmanager
def slow_link(scene):
    scene.network.slow(scene.owner.name, delay_ms=20, rate_kbit=8_000, loss_percent=0)
    try:
        yield
    finally:
        scene.network.unslow()


def applications_of(*hosts):
    def is_application(pid):
        with contextlib.suppress(OSError), open(f"/proc/{pid}/comm") as name:
            return name.read().startswith("python")
    return [pid for host in hosts if host.is_running for pid in descendants_of(host.process.pid) if is_application(pid)]


@contextlib.contextmanager
def hanging_application(scene):
    pids = applications_of(scene.owner)
    send_signal(pids, signal.SIGSTOP)
    try:
        yield
    finally:
        send_signal(pids, signal.SIGKILL)


def crashing_everywhere(scene):
    def crash(is_over):
        send_signal(applications_of(scene.owner, scene.standby), signal.SIGKILL)
        is_over.wait(0.02)
    return repeated(crash)


FAULTS = {fault.name: fault for fault in [
    LastingFault("leader's disk hangs", lambda s: hanging(s.leader), keeps_process=True),
    LastingFault("follower's disk hangs", lambda s: hanging(s.followers[0]), keeps_process=True),
    LastingFault("owner's cache hangs", lambda s: hanging(s.owner)),
    LastingFault("standby's cache hangs", lambda s: hanging(s.standby), keeps_process=True),
    LastingFault("leader cannot send to nodes", lambda s: dropping(s.network, [s.leader], s.followers)),
    LastingFault("leader hears no node", lambda s: dropping(s.network, s.followers, [s.leader])),
    LastingFault("followers lose their link", lambda s: dropping(s.network, s.followers[:1], s.followers[1:]),
                 keeps_process=True, named="cannot reach"),
    LastingFault("owner cannot send to the leader", lambda s: dropping(s.network, [s.owner], [s.leader])),
    LastingFault("owner hears no node", lambda s: dropping(s.network, s.nodes, [s.owner])),
    LastingFault("owner's large packets are lost", lambda s: dropping(s.network, [s.owner], s.nodes, *LARGE_PACKETS),
                 spacing_s=60),
    LastingFault("application hangs", hanging_application, back_within_s=60),
    LastingFault("disks of leader and owner stall", lambda s: stalling(s.leader, s.owner), keeps_process=True),
    LastingFault("leader's disk crawls", lambda s: crawling(s.leader), keeps_process=True),
    LastingFault("both caches crawl", lambda s: crawling(s.owner, s.standby), None, keeps_process=True),
    LastingFault("leader's disk is full", lambda s: full(s.leader), keeps_process=True),
    LastingFault("follower's disk is full", lambda s: full(s.followers[0]), keeps_process=True),
    LastingFault("owner's link is slow", slow_link, keeps_process=True),
    LastingFault("all nodes' disks hang", lambda s: hanging(*s.nodes), None, keeps_process=True),
    LastingFault("all nodes' disks are full", lambda s: full(*s.nodes), None, keeps_process=True),
    LastingFault("both caches hang", lambda s: hanging(s.owner, s.standby), None),
    LastingFault("application crashes everywhere", crashing_everywhere, None),
]}
