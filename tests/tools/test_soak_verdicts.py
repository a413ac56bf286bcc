"""The checks of `./dev soak-machines` fail when they should: on growth, a restart that hides it, a loss, or a fault
that did not take place."""

import csv
import threading
from unittest import mock

import pytest

from tests.machines.soak_faults import Faults
from tests.machines.soak_flatness import QUANTITIES, judge
from tests.machines.soak_stores import complete_uploads
from tests.machines.soak_usage import COLUMNS
from tests.machines.soak_writer import SoakWriter


def verdict(directory, minutes=120, beside=None, **curves):
    """Each curve gives a column's value for a minute. The other columns are constant, and so is the row `beside`."""
    with (directory / "usage.csv").open("w") as file:
        table = csv.DictWriter(file, COLUMNS)
        table.writeheader()
        for seconds in range(15, 60 * minutes, 15):
            row = {"seconds": seconds, "machine": "m1", "service": "node"} | dict.fromkeys(QUANTITIES, 50)
            table.writerow(row | {column: curve(seconds / 60) for column, curve in curves.items()})
            if beside:
                table.writerow(row | beside)
    return judge(directory / "usage.csv")


def test_a_warm_up_a_sawtooth_and_a_spike_are_flat(tmp_path):
    assert verdict(tmp_path, resident_mib=lambda minute: min(minute, 25), disk_mib=lambda minute: minute % 16,
                   descriptors=lambda minute: 500 if minute == 110 else 50) == []


@pytest.mark.parametrize("quantity", QUANTITIES)
def test_steady_growth_is_not_flat(tmp_path, quantity):
    assert verdict(tmp_path, **{quantity: lambda minute: 50 + minute / 4}) == [f"{quantity} of the node on m1"]


def test_a_wal_may_grow_only_to_its_limit(tmp_path):
    assert verdict(tmp_path, largest_wal_mib=lambda minute: minute / 2) == []
    assert verdict(tmp_path, largest_wal_mib=lambda minute: minute) == ["a WAL of the node on m1 passed its limit"]


def test_a_restart_on_the_spared_machine_fails(tmp_path):
    [problem] = verdict(tmp_path, stack=lambda minute: 7 if minute < 70 else 8)
    assert "restarted" in problem


@pytest.mark.parametrize(("quantity", "restarts", "level", "is_flat"), [
    ("resident_mib", True, 130, True), ("resident_mib", True, 190, False), ("resident_mib", False, 130, False),
    ("descriptors", True, 130, False), ("disk_mib", True, 130, False)])
def test_only_restarted_memory_may_rise_to_that_on_the_spared_machine(tmp_path, quantity, restarts, level, is_flat):
    problems = verdict(tmp_path, beside={quantity: 180}, machine=lambda _: "m2",
                       stack=lambda minute: restarts and minute > 70,
                       **{quantity: lambda minute: level if minute > 70 else 50})
    assert problems == ([] if is_flat else [f"{quantity} of the node on m2"])


def test_a_service_that_stays_down_fails(tmp_path):
    assert verdict(tmp_path, machine=lambda minute: "m2" if minute < 70 else "m3")


def test_a_short_run_gets_no_verdict(tmp_path):
    assert verdict(tmp_path, minutes=10) is None


@pytest.mark.parametrize("error", [None, AssertionError("no such unit")], ids=["done", "failed"])
def test_a_fault_that_did_not_take_place_fails_the_run(error):
    machine, stopping = mock.Mock(), threading.Event()
    machine.peek.return_value = "succeeded\n"
    machine.run.side_effect = machine.cut_power.side_effect = machine.cut_link.side_effect = error
    stopping.set()
    faults = Faults([machine] * 3, [], 1, stopping, print)
    faults.inject_next()
    assert faults.finish() == (error is None)


class Names(set):
    """A store that keeps every write, even one that it does not acknowledge."""

    acknowledges = True

    def add(self, name):
        super().add(name)
        return self.acknowledges

    def remove(self, names):
        self.difference_update(names)

    def read(self):
        return set(self)


@pytest.mark.parametrize("keep_s", [0, 1000], ids=["expired", "live"])
def test_a_missing_write_is_lost(keep_s):
    store, reports = Names(), []
    writer = SoakWriter("rows", store, keep_s, reports.append)
    for _ in range(3):
        writer.write()
    missing = store.pop()
    writer.audit()
    writer.audit()
    assert writer.lost == {missing} and len(reports) == 1 and len(store) == (2 if keep_s else 0)


def test_a_write_that_was_not_acknowledged_may_be_missing_and_is_deleted():
    store = Names()
    store.acknowledges = False
    writer = SoakWriter("rows", store, 1000, print)
    writer.write()
    writer.write()
    store.pop()
    writer.audit()
    assert not writer.lost and not store


def test_an_upload_needs_both_of_its_files():
    assert complete_uploads("one\nw1\nw2\nw1\n") == {"w1"}
