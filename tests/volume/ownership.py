"""Replaces a killed owner at once, so that a test can give it a lease that never lapses."""

import struct

from volumes import PATIENCE_S, post, wait_until

RELEASE_STEP = 3


def kill_and_release(cluster, owner):
    owner.kill()
    volume = wait_until(lambda: cluster.leader().request("GET", f"/db/{owner.volume}/v1/volume"), PATIENCE_S).json()
    step = struct.pack("<BQ", RELEASE_STEP, int(volume["owner"]["id"], 16))
    binary = {"Content-Type": "application/octet-stream"}
    assert wait_until(lambda: post(cluster, owner.volume, "/v1/volume", data=step, headers=binary), PATIENCE_S)
