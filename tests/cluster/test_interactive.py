"""Transactions over several requests while leaders die. `./dev chaos-interactive` does it for longer."""

import dataclasses

import interactive
import pytest


def test_what_one_has_read_can_be_waited_for(make_cluster):
    """The leader runs it, and the process that was asked may not have applied that much yet."""
    cluster = make_cluster(size=3)
    leader = cluster.leader()
    follower = next(node for node in cluster if node is not leader)
    leader.must_write("CREATE TABLE item (value INTEGER)")
    requests = [{"type": "execute", "stmt": {"sql": sql}} for sql in ("BEGIN", "SELECT max(value) FROM item")]
    for value in range(100):
        written = leader.must_write(("INSERT INTO item VALUES (?)", [value]))["index"]
        read = follower.request("POST", "/v2/pipeline", {"baton": None, "requests": [*requests, {"type": "close"}]})
        assert read.json()["results"][1]["response"]["result"]["rows"] == [[{"type": "integer", "value": str(value)}]]
        assert int(read.headers["Quorate-Index"]) >= written


@pytest.mark.parametrize("early_lock_release", ["off", "on"])
def test_they_are_as_if_one_after_the_other(tmp_path, early_lock_release):
    history, order, summary = interactive.run(tmp_path, 400, 23, early_lock_release)
    print(summary)
    assert len(history) == 400
    state = dict.fromkeys(range(interactive.REGISTERS), 0)
    for one in sorted(history, key=lambda one: order.index(one.mark)):
        state.update(one.writes)
    assert not interactive.check(history, order, state)

    # The check notices a read that was outdated, a write that was lost or made twice, and a commit that came too late.
    first, *others = history
    outdated = dataclasses.replace(first, reads={register: -1 for register in first.reads})
    assert "saw other values" in interactive.check([outdated, *others], order, state)
    assert "lost" in interactive.check(history, [value for value in order if value != first.mark], state)
    assert "nobody has made" in interactive.check(history, [*order, -1], state)
    assert "never committed" in interactive.check(history, order, state, {order[0], -1})
    assert "the end is" in interactive.check(history, order, {**state, 0: -1})
    last = max(history, key=lambda one: order.index(one.mark))
    early = dataclasses.replace(last, begin=0, end=0.1)
    assert "comes before" in interactive.check([one for one in history if one is not last] + [early], order, state)
