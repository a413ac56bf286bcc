"""docs/operating/monitoring.md and its files, with the real Prometheus and three nodes."""

import json
import re
import subprocess
import sys

import pytest
import yaml

from conftest import BINARY, ROOT

sys.path.append(str(ROOT / "tests/cluster"))
from processes import Cluster  # noqa: E402  (found only now)

from tests.harness.commands import run  # noqa: E402
from tests.harness.prometheus import RULES, TOOLS, Prometheus  # noqa: E402
from tests.harness.waiting import eventually  # noqa: E402

DASHBOARD = json.loads((ROOT / "docs/operating/monitoring/dashboard.json").read_text())
PANELS = [panel for panel in DASHBOARD["panels"] if panel["type"] != "row"]
VARIABLES = {"$__rate_interval": "5s", "$__range": "1m", "$job": "quorate", "$instance": ".*", "$node": ".*"}
ADMIN_TOKEN = "a-long-token-that-only-this-test-knows"
TIMEOUT_S = 60
CREATE_VOLUME = bytes(2)

needs_prometheus = pytest.mark.skipif(not (TOOLS / "prometheus").exists(),
                                      reason="there is no Prometheus; `./dev test api` installs it")


def promtool(*arguments):
    run(TOOLS / "promtool", *arguments)


def rules():
    return [rule for group in yaml.safe_load(RULES.read_text())["groups"] for rule in group["rules"]]


def example(language):
    text = (ROOT / "docs/operating/monitoring.md").read_text()
    return re.search(rf"^```{language}\n(.*?)^```\n", text, re.DOTALL | re.MULTILINE)[1]


class GuidesPrometheus(Prometheus):
    """Scrapes the cluster as docs/operating/monitoring.md says, but more often."""

    def __init__(self, folder, cluster):
        subprocess.run(["sh", "-ec", example("sh")], cwd=folder, check=True, timeout=TIMEOUT_S, env={
            "PATH": f"{BINARY.parent}:/usr/bin:/bin", "QUORATE_URL": cluster["n1"].url, "QUORATE_TOKEN": ADMIN_TOKEN})
        config = yaml.safe_load(example("yaml"))
        [job] = config["scrape_configs"]
        del job["scheme"], job["tls_config"]
        super().__init__(folder, cluster, config, "250ms")

    def query(self, expression):
        for variable, value in VARIABLES.items():
            expression = expression.replace(variable, value)
        return self.get("query", query=expression)["result"]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Three nodes with users."""
    folder = tmp_path_factory.mktemp("cluster")
    (folder / "admin-token").write_text(ADMIN_TOKEN)
    cluster = Cluster(folder, flags=["--admin-token-file", folder / "admin-token",
                                     "--backup-to", folder / "backups", "--backup-every-ms", "200"])
    try:
        cluster.start()
        for node in cluster:
            node.session.headers["Authorization"] = f"Bearer {ADMIN_TOKEN}"
        admin = {"role": "admin", "password": "correct horse battery staple"}
        assert cluster["n1"].request("PUT", "/v1/users/ada", admin).status_code == 201
        cluster["n1"].must_write("CREATE TABLE account (id INTEGER PRIMARY KEY, balance INTEGER)")
        assert cluster["n1"].request("PUT", "/v1/databases/files", {}).ok
        assert cluster["n1"].session.post(cluster["n1"].url + "/db/files/v1/volume", data=CREATE_VOLUME,
                                          headers={"Content-Type": "application/octet-stream"}, timeout=TIMEOUT_S).ok
        yield cluster
    finally:
        cluster.close()


@pytest.fixture(scope="module")
def prometheus(cluster, tmp_path_factory):
    prometheus = GuidesPrometheus(tmp_path_factory.mktemp("prometheus"), cluster)
    yield prometheus
    prometheus.close()


def make_traffic(cluster):
    """Some of everything that the dashboard and the guide show."""
    report = {"mode": "shared", "locks": ["app.db"]}
    assert cluster["n1"].request("PUT", "/v1/mounts/0000000000000001", report).status_code == 200
    for node in cluster:
        node.must_write("INSERT INTO account (balance) VALUES (100)")
        node.rows("SELECT count(*) FROM account")
        assert node.write("DELETE FROM account WHERE id = -1").status_code == 409
        assert node.query("SELECT 1", min_index=10**15, timeout_ms=1).status_code == 503


# --- The rules ---

@needs_prometheus
def test_each_alert_fires_when_it_should():
    promtool("check", "rules", RULES)
    promtool("test", "rules", ROOT / "tests/api/monitoring/alerts_test.yml")


def test_alerts_say_what_to_do():
    settings = subprocess.run([BINARY, "serve", "--help"], capture_output=True, text=True, check=True).stdout
    for rule in rules():
        assert rule["labels"]["severity"] in ("critical", "warning"), rule
        assert set(rule["annotations"]) == {"summary", "description"}, rule
        for page in re.findall(r"docs/\S+?\.md", rule["annotations"]["description"]):
            assert (ROOT / page).exists(), rule
        for setting in re.findall(r"--[a-z-]+", rule["annotations"]["description"]):
            assert setting + " " in settings, rule


# --- The dashboard ---

def test_the_dashboard_is_well_formed():
    assert DASHBOARD["schemaVersion"] >= 38
    ids = [panel["id"] for panel in DASHBOARD["panels"]]
    assert len(set(ids)) == len(ids)
    taken = set()
    for panel in DASHBOARD["panels"]:
        at = panel["gridPos"]
        cells = {(x, y) for x in range(at["x"], at["x"] + at["w"]) for y in range(at["y"], at["y"] + at["h"])}
        assert at["x"] + at["w"] <= 24 and not cells & taken, f"{panel['title']} lies on another panel"
        taken |= cells
    for panel in PANELS:
        assert panel["title"] and panel["fieldConfig"]["defaults"] is not None
        for source in (panel, *panel["targets"]):
            assert source["datasource"] == {"type": "prometheus", "uid": "${datasource}"}, panel["title"]
    defined = {"$" + variable["name"] for variable in DASHBOARD["templating"]["list"]}
    assert defined == set(VARIABLES) - {"$__rate_interval", "$__range"} | {"$datasource"}
    used = set(re.findall(r"\$[a-z_]+", " ".join(dashboard_queries())))
    assert used <= set(VARIABLES)


def dashboard_queries():
    return [target["expr"] for panel in PANELS for target in panel["targets"]] + \
        [annotation["target"]["expr"] for annotation in DASHBOARD["annotations"]["list"]]


@needs_prometheus
def test_every_query_of_the_dashboard_finds_something(cluster, prometheus):
    queries = {target["expr"] for panel in PANELS for target in panel["targets"]}

    def all_answered():
        make_traffic(cluster)
        queries.difference_update([query for query in queries if prometheus.query(query)])
        return not queries
    try:
        eventually(all_answered, poll_s=0.1)
    except AssertionError:
        raise AssertionError("nothing found by:\n" + "\n".join(queries)) from None
    # These find something only now and then.
    for annotation in DASHBOARD["annotations"]["list"]:
        prometheus.query(annotation["target"]["expr"])


def names_in(expression):
    """The names of metrics in it: all words but functions, keywords, labels and texts."""
    expression = re.sub(r'"[^"]*"', "", expression)
    expression = re.sub(r"\{[^}]*\}|\[[^]]*\]|\b(by|on|group_left)\s*\([^)]*\)", " ", expression)
    keywords = {"and", "or", "unless", "offset", "group_left"}
    return set(re.findall(r"\b[A-Za-z_]\w*\b(?!\s*\()", expression)) - keywords


@needs_prometheus
def test_all_metrics_exist(cluster, prometheus):
    make_traffic(cluster)
    lists = [variable["query"]["query"] for variable in DASHBOARD["templating"]["list"] if variable["type"] == "query"]
    listed = {re.fullmatch(r"label_values\((\w+)(\{.*\})?, \w+\)", query)[1] for query in lists}
    documented = set(re.findall(r"`(quorate_\w+)`", (ROOT / "docs/operating/monitoring.md").read_text()))
    queries = [*dashboard_queries(), *(rule["expr"] for rule in rules())]
    named = listed | documented | set().union(*map(names_in, queries))

    def missing():
        # ALERTS is Prometheus's own, and a histogram has no samples of its bare name.
        # This cluster has no certificates; test_tls.py looks for their metric.
        known = set(prometheus.get("label/__name__/values")) | {"ALERTS", "quorate_certificate_expiry_timestamp_seconds"}
        return {name for name in named if name not in known and name + "_bucket" not in known}
    late = {"quorate_statement_runs_total", "quorate_mount_write_locks", "quorate_volumes"}
    eventually(lambda: make_traffic(cluster) or late <= set(prometheus.get("label/__name__/values")), poll_s=0.1)
    assert len(named) > 20 and not missing()


# --- An alert ---

@needs_prometheus
def test_a_node_that_is_killed_raises_an_alert(cluster, prometheus):
    def alerts():
        return {(alert["labels"]["alertname"], alert["labels"].get("node"), alert["state"])
                for alert in prometheus.get("alerts")["alerts"]}
    eventually(lambda: len(prometheus.query("quorate_cluster_node_up == 1")) == 3, poll_s=0.1)
    assert not any(name == "QuorateNodeDown" for name, _, _ in alerts())
    victim = cluster.others(cluster.leader())[0]
    victim.kill()
    eventually(lambda: ("QuorateNodeDown", victim.id, "pending") in alerts(), poll_s=0.1)
    cluster.start_node(victim)
    eventually(lambda: not any(name == "QuorateNodeDown" for name, _, _ in alerts()), poll_s=0.1)
