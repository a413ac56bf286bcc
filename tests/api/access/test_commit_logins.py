"""Commits of mounts and volumes do not wait for the leader's accounts, and still require an admin."""

import volume_client
from page_client import Mount
from tenants import create, must, send, serving_tenants, tenant


def test_commits_end_with_the_permission(tmp_path):
    with serving_tenants(tmp_path) as server:
        create(server, "shop")
        host, mount = volume_client.new_owner(server, "files"), Mount(server, "shop")
        host.who = mount.who = tenant(server, "eve", shop="admin", files="admin")
        mount.commit(mount.prepare("INSERT INTO t (v) VALUES (1)"))
        host.commit()
        step = mount.prepare("INSERT INTO t (v) VALUES (2)")

        def statuses():
            return {mount.send(step).status_code, host.post(host.prepare()).status_code}

        for database in ("shop", "files"):
            must(server.put(f"/v1/users/eve/databases/{database}", {"role": "write"}))
        assert statuses() == {403}
        must(send(server, "DELETE", "/v1/users/eve"))
        assert statuses() == {401}
        assert Mount(server, "shop").state().digest == step.digest_before
