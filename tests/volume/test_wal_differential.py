"""A short run of `./dev chaos-wal`, and its negative controls."""

import contextlib

import pytest
from volumes import Cluster
from wal_differential import CONTROLS, find_violation, run_trials
from wal_frameworks import FRAMEWORKS, run_shop


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("node"), size=1)) as started:
        yield started.start()


@pytest.mark.parametrize(("build", "path", "seeds"), [
    ("debian", "bypass", [8, 10, 12]), ("sqlcipher", "bypass", [11]), ("debian", "fuse", [1]),
    ("debian", "commit", [2]), ("sqlcipher", "fsync", [3])])
def test_the_cluster_has_only_states_of_the_model(node, name, tmp_path, build, path, seeds):
    assert run_trials(node, tmp_path, name, build, path, seeds)["kills"] > 0


@pytest.mark.parametrize("rule", CONTROLS)
def test_it_fails_without_each_part_of_the_rule(node, tmp_path, rule):
    assert find_violation(node, tmp_path, rule)


def test_a_migration_beyond_the_size_limit_loses_nothing(tmp_path):
    counts = run_shop(tmp_path, FRAMEWORKS["rails"] | {"journal_size_limit": 5_000_000}, kills=10, migrations=2, seed=1)
    assert counts["versions"] >= counts["transactions"] > 0
