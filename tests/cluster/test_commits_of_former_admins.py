"""A node admits the commits of mounts and volumes by the accounts that it has, so the leader must check the login."""

import contextlib
import http.client
import itertools
import struct

import pytest
from processes import PATIENCE_S, PATIENT, wait_until
from test_users import create_admin

# protocol/pages and protocol/volumes have the encodings.
CREATE_VOLUME = b"\0\0"
SEQUENCES = itertools.count(1)


def settlement():
    """Of mount 1 with lock 1. It requires no pages."""
    return struct.pack("<B8xQxQQ23x", 4, 1, next(SEQUENCES), 1)


def empty_commit():
    """Its sender is not the owner, which an admin is told with status 200."""
    return struct.pack("<B8xQ13x", 2, 1)


@pytest.mark.parametrize(("route", "step"), [("pages", settlement), ("volume", empty_commit)])
def test_the_leader_decides_who_may_commit(make_cluster, route, step):
    cluster = make_cluster(flags=PATIENT)
    leader = cluster.leader()
    late = cluster.others(leader)[0]
    admin = create_admin(leader)
    assert leader.request("PUT", "/v1/databases/shop", {}).ok
    assert leader.request("PUT", "/v1/users/eve", {"role": "none"}).ok
    token = leader.request("POST", "/v1/tokens", {"user": "eve"}).json()
    eve = {"Authorization": f"Bearer {token['token']}"}

    def post(login, body, missed=None, timeout_ms=60_000):
        """The node finds the body and the news of the `missed` request at the same time."""
        if missed:
            late.pause()
            assert leader.request(*missed).ok
        connection.request("POST", f"/db/shop/v1/{route}?timeout_ms={timeout_ms}", body,
                           {**login, "Content-Type": "application/octet-stream"})
        late.resume()
        response = connection.getresponse()
        return response.status, response.read()

    with contextlib.closing(http.client.HTTPConnection(late.address, late.http_port, PATIENCE_S)) as connection:
        if route == "volume":
            assert wait_until(lambda: post(admin, CREATE_VOLUME)[0] == 200, PATIENCE_S)
        for role in ["admin", "write"] * 3 + ["admin"]:
            status, body = post(eve, step(), ("PUT", "/v1/users/eve/databases/shop", {"role": role}))
            assert status == (200 if role == "admin" else 403), body
        status, body = post(eve, step(), ("DELETE", f"/v1/tokens/{token['id']}"))
        assert status in (401, 403), body

        # Without a majority, the commit fails, but not for want of the leader's accounts.
        for node in cluster.others(late):
            node.kill()
        status, body = post(admin, step(), timeout_ms=100)
        assert status in (503, 504) and b"who may log in" not in body, body
