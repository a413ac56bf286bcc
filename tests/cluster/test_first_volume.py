"""The first volume, in a cluster that still has a node of 0.3 or 0.4, whose binary QUORATE_PREVIOUS names."""

import os
import pathlib
from typing import Any

from processes import BINARY, PATIENCE_S, PATIENT, wait_until
from test_rolling_upgrade import start_all, upgrade


def test_the_first_volume_waits_for_every_node(make_cluster: Any) -> None:
    previous = pathlib.Path(os.environ["QUORATE_PREVIOUS"])
    cluster = start_all(make_cluster(flags=PATIENT, start=False), [BINARY, BINARY, previous])
    old, new = cluster["n3"], cluster["n2"]

    def create() -> Any:
        return new.session.post(new.url + "/db/files/v1/volume?timeout_ms=2000", data=bytes(2), timeout=60,
                                headers={"Content-Type": "application/octet-stream"})

    assert wait_until(lambda: new.request("PUT", "/v1/databases/files", {}).status_code in (201, 409), PATIENCE_S)
    for leader, refusal in ((old, "The leader runs an earlier release"), (new, "Node n3 runs an earlier one")):
        def is_refused(name: str = leader.name, words: str = refusal) -> bool:
            new.request("POST", "/v1/cluster/leader", {"node": name})
            response = create()
            assert not response.ok
            return words in response.text and new.request("GET", "/v1/volumes").json().get("volumes") == []
        assert wait_until(is_refused, PATIENCE_S)
    upgrade(cluster, old)
    assert wait_until(lambda: create().ok, PATIENCE_S)
    cluster.check_equal()

    assert old.terminate() == 0
    old.binary = previous
    cluster.start_node(old)
    assert old.wait_ended() not in (None, 0)
    old.binary = BINARY
    cluster.start_node(old)
    cluster.wait_ready(old)
    cluster.check_equal()

    late = cluster.add_stranger("n4")
    late.binary = previous
    late.start(late.command("--join", new.peer))
    late.wait_log("cannot store this cluster's volumes")
