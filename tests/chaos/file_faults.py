"""Faults that change a node's files while it is down. Importing this adds them to FAULTS."""

import contextlib
import pathlib
import random
from collections.abc import Iterator

from .faults import READY_TIMEOUT_S, Impossible, Situation, fault
from .hosts import Host
from .power_cut import PowerSupply, compile_library

HARMS = ("damaged", "removed", "put back")
DAMAGE_BYTES = 64
AGE_S = (1.0, 3.0)  # of the files that are put back
POWERED_S = (1.0, 4.0)
WHOLE_CLUSTER_SHARE = 0.7
ELDER_SHARE = 0.7


def let_run(situation: Situation, seconds: tuple[float, float]) -> None:
    situation.wait_until(lambda: False, situation.rng.uniform(*seconds))


def take_down(situation: Situation, host: Host) -> None:
    """With or without the chance to close its files."""
    if situation.rng.random() < 0.5 and (code := host.terminate()) != 0:
        situation.problems.append(f"{host.name} ended with {code} after SIGTERM:\n{host.log_tail()}")
    host.kill()


def damage(path: pathlib.Path, rng: random.Random) -> None:
    data = bytearray(path.read_bytes())
    at = rng.randrange(len(data) or 1)
    data[at:at + DAMAGE_BYTES] = bytes(byte ^ 0xFF for byte in data[at:at + DAMAGE_BYTES])
    path.write_bytes(data)


def harm(situation: Situation, host: Host, file: pathlib.Path, pattern: str) -> str:
    """Damages `file`, or removes or puts back all that match `pattern` beside it. Waits for the repair, so that the
    next fault meets whole copies. Returns what it did."""
    def present() -> list[pathlib.Path]:
        return [path for path in file.parent.glob(pattern) if path.is_file()]

    kind = situation.rng.choice(HARMS)
    older = {}
    take_down(situation, host)
    if kind == "put back":
        older = {path: path.read_bytes() for path in present()}
        host.start()
        situation.must_be_ready(host, "after a restart")
        let_run(situation, AGE_S)
        take_down(situation, host)
    if kind != "damaged":
        for path in present():
            path.unlink()
        for path, data in older.items():
            path.write_bytes(data)
    elif file.exists():
        damage(file, situation.rng)
    host.start()
    text = f"{file.name} of {host.name} was {kind}"
    situation.must_be_ready(host, f"after {text}")
    if not situation.wait_until(lambda: not situation.cluster.unequal_databases(), READY_TIMEOUT_S):
        situation.problems.append(f"no repair after {text}: {situation.cluster.unequal_databases()}\n{host.log_tail()}")
    situation.give_back(host)
    return text


@fault(exclusive=True, needs=("databases", "copies"))
def database_files(situation: Situation) -> Iterator[str]:
    """Mostly of the oldest database, which is likely to outlive the fault."""
    databases = sorted(situation.cluster.databases() or [], key=lambda database: database["created_at"])
    if not databases:
        raise Impossible("no database is known")
    chosen = databases[0] if situation.rng.random() < ELDER_SHARE else situation.rng.choice(databases)
    host = situation.take(situation.cluster.data_hosts)
    file = host.volume.path / "data.db-databases" / f"{chosen['id']}.db"
    yield f"{chosen['name']}: {harm(situation, host, file, file.name + '*')}"


@fault(exclusive=True, needs=("databases", "copies"))
def catalog_file(situation: Situation) -> Iterator[str]:
    host = situation.take(situation.cluster.data_hosts)
    file = host.volume.path / "data.db-catalog"
    yield harm(situation, host, file, file.name)


def cut_power(host: Host, rng: random.Random) -> None:
    """The cut writes all files anew. A log keeps its empty `lock`, by which a backup tells a node from its copy."""
    locks = [] if host.volume.path.is_mount() else list(host.volume.path.rglob("lock"))
    kept = {lock: host.folder / f"{host.name}.lock-{number}" for number, lock in enumerate(locks)}
    for lock, link in kept.items():
        link.hardlink_to(lock)
    host.shim.cut(rng)
    for lock, link in kept.items():
        link.replace(lock)


@fault(exclusive=True, needs=("shim",))
def power_cut(situation: Situation) -> Iterator[str]:
    """All nodes or one lose what they have not flushed. They are restarted first, to have their flushes recorded:
    that copies a whole file each time, and is too slow for a whole run."""
    rng, hosts = situation.rng, situation.cluster.hosts
    hosts = hosts if rng.random() < WHOLE_CLUSTER_SHARE else [rng.choice(hosts)]
    library = compile_library()
    with contextlib.ExitStack() as stack:
        for host in hosts:
            host.kill()
            stack.callback(setattr, host, "shim", host.shim)
            host.shim = stack.enter_context(contextlib.closing(PowerSupply(library, host.volume.path)))
            host.start()
        for host in hosts:
            situation.must_be_ready(host, "after a restart")
        let_run(situation, POWERED_S)
        for host in hosts:
            host.process.kill()  # All at once; kill() waits.
        for host in hosts:
            host.kill()
            cut_power(host, rng)
    for host in hosts:
        host.start()
    for host in hosts:
        situation.must_be_ready(host, "after a power cut")
    yield f"cut the power of {', '.join(host.name for host in hosts)}"
