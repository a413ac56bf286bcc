"""The mounts in GET /metrics. Reports stand in for mounts; tests/mount has the metrics of real ones."""

import time

import pytest
import requests
from prometheus_client.parser import text_string_to_metric_families
from tenants import ADMIN, bearer, must, serving_tenants, tenant, token_of

SILENT_S = 2.1
OTHERS = {"mount": "(others)", "user": ""}


@pytest.fixture
def server(tmp_path):
    with serving_tenants(tmp_path) as running:
        yield running


def report(server, number, host, mode="shared", who=None, **fields):
    body = {"host": host, "directory": "/mnt/db", "mode": mode, **fields}
    must(server.put(f"/v1/mounts/{number:016x}", body, headers=who))


def scrape(server, token=ADMIN):
    """Returns the labels and values of each metric of mounts, by the end of its name."""
    response = requests.get(server.url + "/metrics", headers=bearer(token), timeout=60)
    assert response.status_code == 200, response.text
    series = [line.rpartition(" ")[0] for line in response.text.splitlines() if not line.startswith("#")]
    assert len(set(series)) == len(series)
    return {family.name.removeprefix("quorate_mount_"): [(each.labels, each.value) for each in family.samples]
            for family in text_string_to_metric_families(response.text) if family.name.startswith("quorate_mount")}


def running(metrics):
    return {labels["mode"]: count for labels, count in metrics["quorate_mounts"]}


def test_an_admin_sees_each_mount_until_it_leaves(server):
    who = tenant(server, "shop")
    report(server, 1, 'we"b\\1', who=who, lag_ms=250, locks=["a.db", "b.db"])
    metrics = scrape(server)
    labels = {"mount": 'we"b\\1:/mnt/db', "user": "shop", "mode": "shared"}
    assert metrics["lag_seconds"] == [(labels, 0.25)]
    assert metrics["write_locks"] == [(labels | {"database": name}, 1) for name in ("a.db", "b.db")]
    assert running(metrics) == {"shared": 1, "read_only": 0, "exclusive": 0, "standby": 0}
    report(server, 1, "web1", who=who, leaving=True)
    metrics = scrape(server)
    assert metrics["silence_seconds"] == [] and not any(running(metrics).values())


@pytest.mark.parametrize("role", ["none", "write"])
def test_other_users_see_no_names(server, role):
    must(server.put("/v1/users/prometheus", {"role": role}))
    token = token_of(server, "prometheus")
    report(server, 1, "web1", lag_ms=250, locks=["a.db", "b.db"])
    report(server, 2, "web2", lag_ms=100, locks=["c.db"])
    metrics = scrape(server, token)
    labels = OTHERS | {"mode": "shared"}
    assert metrics["lag_seconds"] == [(labels, 0.25)]
    assert [each for each, _ in metrics["silence_seconds"]] == [labels]
    assert metrics["write_locks"] == [(labels | {"database": "(others)"}, 3)]
    assert running(metrics)["shared"] == 2


def test_a_silent_mount_has_no_locks_and_gives_way_to_its_successor(server):
    report(server, 1, "web1", "exclusive", locks=["a.db"])
    time.sleep(SILENT_S)
    metrics = scrape(server)
    [(_, silence_s)] = metrics["silence_seconds"]
    assert silence_s >= SILENT_S - 0.01 and metrics["write_locks"] == [] and running(metrics)["exclusive"] == 0
    [listed] = must(server.get("/v1/mounts"))["mounts"]
    assert listed["is_silent"] and listed["locks"] == []
    report(server, 2, "web1", "standby")
    assert [mount["mode"] for mount in must(server.get("/v1/mounts"))["mounts"]] == ["standby"]
    assert [labels["mode"] for labels, _ in scrape(server)["silence_seconds"]] == ["standby"]


def test_the_series_are_bounded(server):
    for number in range(1, 111):
        report(server, number, f"web{number:03}", lag_ms=number)
    lags = {labels["mount"]: lag_s for labels, lag_s in scrape(server)["lag_seconds"]}
    assert lags == {f"web{number:03}:/mnt/db": number / 1000 for number in range(1, 101)} | {"(others)": 0.11}
