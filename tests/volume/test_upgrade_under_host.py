"""A cluster of the last release, whose binary QUORATE_LAST_RELEASE names, is upgraded under that release's host."""

import contextlib
import os
import pathlib

from test_edits import CHANGE_ROWS, FILL
from volumes import BINARY, Cluster, Host, check_equal, urls_of

# isort: split
from test_upgrade_under_mount import FLAGS, restart


def test_nodes_and_hosts_of_both_releases_share_a_volume(tmp_path):
    last_release = pathlib.Path(os.environ["QUORATE_LAST_RELEASE"])
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path, flags=FLAGS)))
        for node in cluster:
            node.binary = last_release
        old, new = (stack.enter_context(contextlib.closing(Host(urls_of(cluster), tmp_path, name, "files")))
                    for name in ("old", "new"))
        old.command[old.command.index(BINARY)] = last_release
        cluster.start()
        old.start().python(CHANGE_ROWS, FILL, 0)
        new.start(waits=False).wait_standby()
        total = 0
        # The nodes go forward under the old host, and back under the new one.
        for owner, standby, binary in ((old, new, BINARY), (new, old, last_release)):
            for node in cluster:
                restart(cluster, node, binary)
                total += 10
                assert owner.python(CHANGE_ROWS, "", 5) == f"{total} ok\n"
            owner.stop()
            assert standby.wait_owner().python(CHANGE_ROWS, "", 0) == f"{total} ok\n"
            owner.start(waits=False).wait_standby()
        check_equal(cluster, "files")
