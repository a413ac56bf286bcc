"""An application written for libSQL runs on Quorate when its URL is changed, and does not notice the loss of a leader."""

import re

import languages
from test_sdk import Example


def test_a_drizzle_application_survives_the_loss_of_the_leader(cluster):
    folder = languages.libsql_example()
    leader = cluster.leader()
    other = next(node for node in cluster if node is not leader)
    with Example(["node", str(folder / "shop.js")], [other]) as shop:
        assert shop.lines_until("100 transfers")
        leader.kill()
        [*_, last] = shop.lines_until("300 transfers moved")
    moved, ada, grace = map(int, re.search(r"moved (-?\d+): (\d+) and (\d+)$", last).groups())
    assert (ada, grace) == (1000 - moved, 1000 + moved)
