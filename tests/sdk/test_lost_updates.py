"""Two writers race on one row through each way of writing it, while leaders die. No update is lost."""

import contextlib
import functools

import pytest
import workers
from races import CONFLICTS, MODES, Counter, create_rows, race


class ClientCounter(Counter):
    def __init__(self, cluster, table, row, clients):
        super().__init__(cluster, table, row)
        self.clients = clients

    def client(self, language, call="patch"):
        read = self.clients[language].call("table", self.table, "get", [self.row], {})
        row = read["row"] | {"n": read["row"]["n"] + 1}
        arguments = ([self.row, row], {"if_match": read["etag"]}) if call == "patch" else ([[row]], {})
        try:
            self.clients[language].call("table", self.table, call, *arguments)
        except workers.Failed as failed:
            if failed.code not in CONFLICTS:
                raise
            return False
        return True


BY_TAG = [("patch",), ("put",), ("client", "python"), ("client", "typescript")]
BY_VERSION = [("bare_version",), ("batch",), ("update",), ("upsert",), ("client", "python", "upsert"),
              ("client", "typescript", "upsert")]
# The table, and the two ways that race on a row of their own.
RACES = [
    *((table, way, other) for table in ("plain", "counted") for way in BY_TAG for other in (way, ("blind_sql",))),
    *(("counted", way, other) for way in BY_VERSION for other in (way, ("patch",))),
]


@pytest.mark.parametrize("mode", MODES)
def test_no_update_is_lost(cluster, commands, mode):
    create_rows(cluster, mode, [table for table, *_ in RACES])
    with contextlib.ExitStack() as stack:
        clients = {language: stack.enter_context(workers.Worker(command, language, [node.url for node in cluster]))
                   for language, command in commands.items()}
        writers = [[functools.partial(getattr(ClientCounter(cluster, table, row, clients), way), *arguments)
                    for way, *arguments in ways] for row, (table, *ways) in enumerate(RACES)]
        wrong, conflicts = race(cluster, writers, rounds=6, pause_s=0.05)
    assert [RACES[row] for row in wrong] == []
    assert sum(conflicts) > 0


def test_a_write_that_dual_write_refuses_is_not_applied(cluster, connect):
    assert cluster.leader().request("PUT", "/v1/cluster/mode", {"mode": "dual_write"}).ok
    cluster.others(cluster.leader())[0].kill()
    with pytest.raises(workers.Failed) as raised:
        connect([node.url for node in cluster], timeout_s=4).call("execute", "CREATE TABLE t (a)")
    assert (raised.value.code, raised.value.outcome) == ("node_unavailable", "not_applied")
    assert "may have been applied" not in str(raised.value)
