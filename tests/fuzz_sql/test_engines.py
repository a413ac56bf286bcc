"""Two engines without a cluster: they stay equal, and it is noticed when they do not."""

import pytest

from tests.harness.paths import BINARY

from .engines import Engines, EnginesEpisode, EnginesReplay
from .features import PLAIN
from .history import Request

COMMAND = [str(BINARY)]
STEPS = [
    Request("/v1/transactions", {"statements": [{"sql": text}]})
    for text in ("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)", "INSERT INTO nowhere VALUES (1)")
]


@pytest.fixture
def engines():
    pair = Engines(COMMAND)
    yield pair
    pair.close()


def test_each_transaction_gets_an_answer(engines):
    first, second, third = engines.do(STEPS)
    assert first is second is True
    assert "no such table" in third
    assert engines.judge() is None


def test_a_difference_is_noticed(engines):
    engines.do(STEPS)
    engines.ask(spoil="UPDATE t SET a = 2")
    assert engines.judge().kind == "difference"


def test_a_crash_is_noticed(engines):
    engines.process.kill()
    engines.do(STEPS)
    assert engines.finding.kind == "node_down"


def test_an_episode_can_be_done_again():
    episode = EnginesEpisode(COMMAND, 1, PLAIN)
    assert episode.run(2) is None
    episode.clean()
    assert episode.counts()["ok"] > 10
    replay = EnginesReplay(COMMAND, "engines")
    assert replay(episode.steps()) is None
    assert replay.steps_done == len(episode.steps())
