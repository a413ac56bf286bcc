"""What the metrics of three processes say about real mounts."""

import requests
from mounts import PATIENCE_S, wait_until
from prometheus_client.parser import text_string_to_metric_families

# Prometheus gives up after 10 s.
SCRAPE_TIME_S = 8


def samples(node):
    response = requests.get(node.url + "/metrics", timeout=SCRAPE_TIME_S)
    assert response.status_code == 200 and "quorate_can_read" in response.text
    return [sample for family in text_string_to_metric_families(response.text) for sample in family.samples
            if sample.name.startswith("quorate_mount")]


def test_the_leader_shows_who_has_the_write_lock(cluster, name, mount, connect):
    def locks():
        return [(sample.labels["mount"].rpartition("/")[2], sample.labels["database"])
                for sample in samples(cluster.leader()) if sample.name == "quorate_mount_write_locks"]

    for host in (mount(), mount()):
        application = connect(host / name)
        application.run("BEGIN IMMEDIATE")
        assert wait_until(lambda host=host: locks() == [(host.path.name, name)], PATIENCE_S), locks()
        application.run("COMMIT")
        assert wait_until(lambda: not locks(), PATIENCE_S)
    assert wait_until(lambda: sum(bool(samples(node)) for node in cluster) == 1, PATIENCE_S)


def test_a_scrape_does_not_wait_for_a_leader(cluster, mount):
    mount()
    leader = cluster.leader()
    followers = cluster.others(leader)
    for node in followers:
        node.pause()
    try:
        # At first it still believes that it leads.
        for _ in range(3):
            assert samples(leader) == []
    finally:
        for node in followers:
            node.resume()
    assert wait_until(lambda: any(sample.name == "quorate_mount_lag_seconds" for sample in samples(cluster.leader())),
                      PATIENCE_S)
