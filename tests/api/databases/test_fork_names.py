"""The names of the forks that restores leave behind."""

import datetime
import re

from backups import wait_for_backup
from volume_client import new_owner


def test_a_fork_is_named_after_the_second_of_its_restore(make_server):
    server = make_server("--backup-to", "backups", "--backup-every-ms", 100)
    wait_for_backup(server)
    owner = new_owner(server, "v" * 128)
    owner.release()
    index = wait_for_backup(server)
    before = datetime.datetime.now(datetime.UTC).replace(microsecond=0)
    fork = server.post(f"/v1/volumes/{owner.name}/restore", {"at": index}).json()["fork"]
    named = re.fullmatch(r"v+\.before-restore-(\d{8}-\d{6}Z)-[0-9a-f]{8}", fork)
    assert named and server.get(f"/v1/databases/{fork}").ok
    assert before <= datetime.datetime.strptime(named[1], "%Y%m%d-%H%M%S%z") <= datetime.datetime.now(datetime.UTC)
