"""Which host a volume's verdict names when several have failed. Reports stand in for hosts."""

import pytest
from volume_client import Host, new_owner

from tests.harness.waiting import eventually


@pytest.mark.parametrize(("fault", "cause"), [
    (None, "Its owner on web1 does not report."),
    ({"application": {"state": "unhealthy"}}, "Its application is unhealthy on web1."),
    ({"application": {"state": "exited", "exit_code": 7, "failures": 1}}, "Its command has exited with 7 on web1."),
    ({"application": {"state": "starting"}, "lag_ms": 20_000},
     "Its owner on web1 has waited for its disk or a commit for 20 s."),
], ids=["killed", "unhealthy", "exited", "stalled"])
def test_an_earlier_exit_on_another_host_does_not_hide_the_owners_fault(server, fault, cause):
    owner = new_owner(server)
    failure = {"state": "exited", "exit_code": 3, "failures": 2}
    failed = Host(server, owner.name)
    failed.report(host="web2", mode="standby")
    failed.report(host="web2", leaving=True, application=failure, exits=[{"at_ms": 1, "exit_code": 3, "cause": "No."}])
    assert [each["host"] for each in server.get(f"/db/{owner.name}/v1/volume").json()["exits"]] == ["web2"]

    def detail():
        if fault:
            owner.report(**fault)
        return server.get(f"/db/{owner.name}/v1/volume").json()["health"].get("detail")

    eventually(lambda: detail() == cause, detail, 15)
