"""Three machines run a Compose project, mounts, HTTP writers and backups, while a fault comes every few minutes. No
acknowledged write may be lost, and memory, descriptors and disk use must stay flat.

    ./dev soak-machines --minutes 120

SIGTERM ends the run early, with all checks. soak_flatness.py and soak_plot.py also work on the samples afterwards.
"""

import argparse
import random
import signal
import sys
import tempfile
import threading
import time
from pathlib import Path

from tests.harness.commands import run
from tests.harness.machines import Lab
from tests.harness.paths import ROOT
from tests.machines import soak_checks, soak_flatness, soak_usage
from tests.machines.compose_project import registry
from tests.machines.soak_faults import Faults
from tests.machines.soak_setup import set_up
from tests.machines.soak_stores import Api, HttpRows, MountedRows, Uploads, VolumeRows
from tests.machines.soak_writer import SoakWriter

SAMPLE_EVERY_S = 15
# A write is kept for so many intervals between faults.
FAULTS_OF_A_WRITE = 2


def report(text: str) -> None:
    print(time.strftime("%T"), text, flush=True)


def create_writers(lab: Lab, keep_s: float) -> list[SoakWriter]:
    api = Api(lab.machines)
    stores = {f"{kind} on {machine.name}": store(api, machine)
              for kind, store in {"HTTP": HttpRows, "the mount": MountedRows}.items() for machine in lab.machines}
    stores |= {"the Compose project": Uploads(), "the steady volume": VolumeRows(api, lab.machines[0])}
    return [SoakWriter(label, store, keep_s, report) for label, store in stores.items()]


def write_under_faults(lab: Lab, writers: list[SoakWriter], options: argparse.Namespace,
                       stopping: threading.Event) -> bool:
    """Returns whether each fault took place, and everything served again after it."""
    is_over = threading.Event()
    faults = Faults(lab.machines, writers, options.seed, stopping, report)
    faults.give_volume_to(lab.machines[0])
    threads = [lab.as_client(lambda writer=writer: writer.run(is_over)) for writer in writers]
    threads.append(lab.as_client(lambda: soak_usage.record(
        lab.machines, options.out / "usage.csv", SAMPLE_EVERY_S, lambda: faults.current, is_over)))
    report(f"the soak begins, for {options.minutes:g} minutes")
    end = time.monotonic() + 60 * options.minutes
    next_fault = time.monotonic() + options.fault_every_s / 2
    try:
        while not stopping.wait(min(next_fault, end) - time.monotonic()) and time.monotonic() < end:
            next_fault = time.monotonic() + options.fault_every_s
            faults.inject_next()
            report(f"{sum(writer.acknowledged for writer in writers)} writes are acknowledged")
            if any(thread.done() for thread in threads):
                break
        return faults.finish()
    finally:
        is_over.set()
        for thread in threads:
            thread.result()
        report(faults.summary())


def soak(lab: Lab, options: argparse.Namespace, stopping: threading.Event) -> bool:
    set_up(lab.boot(3))
    writers = create_writers(lab, FAULTS_OF_A_WRITE * options.fault_every_s)
    try:
        has_served = write_under_faults(lab, writers, options, stopping)
        index = soak_checks.index_after_all_writes(lab, writers[0].store)
        soak_checks.check_cluster(lab, writers, index)
        soak_checks.check_backup(lab.machines[0], writers, index)
        report(f"looked for the last {sum(len(writer.live) for writer in writers)} writes in every node and mount, the "
               "volumes and the restored backup, and for each earlier one before it was deleted")
    finally:
        for writer in writers:
            report(writer.summary())
    return has_served and not any(writer.lost for writer in writers)


def save_journals(lab: Lab, directory: Path) -> None:
    for machine in lab.machines:
        if machine.path_of("/").exists():
            (directory / f"{machine.name}.log").write_text(machine.peek("journalctl --no-pager -u 'quorate*' -u app"))
            (directory / f"{machine.name}.files").write_text(machine.peek("du -ak /var/lib/quorate | sort -rn"))


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=float, default=120)
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="decides the faults")
    parser.add_argument("--fault-every-s", type=float, default=240)
    parser.add_argument("--out", type=Path, default=ROOT / "build/logs/soak", help="for samples, plot and logs")
    return parser.parse_args()


def main() -> int:
    options, stopping = parse_options(), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    report(f"setting up three machines; the seed is {options.seed}, and the results go to {options.out}")
    (options.out / "transcript.log").unlink(missing_ok=True)
    with (Lab(options.out / "transcript.log") as lab, tempfile.TemporaryDirectory() as images,
          registry(lab, Path(images))):
        try:
            has_passed = soak(lab, options, stopping)
        finally:
            save_journals(lab, options.out)
    samples = (options.out / "usage.csv").absolute()
    has_passed &= not soak_flatness.judge(samples, report)
    plot = run(ROOT / "build/tools/matplotlib/bin/python", "-m", "tests.machines.soak_plot", samples, cwd=ROOT)
    report(f"{'passed' if has_passed else 'FAILED'}; the plot is {plot.stdout.strip()}")
    return 0 if has_passed else 1


if __name__ == "__main__":
    sys.exit(main())
