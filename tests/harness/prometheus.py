"""The real Prometheus, with the shipped alert rules."""

import re
from pathlib import Path
from typing import Any

import requests
import yaml

from tests.harness.commands import LEASH
from tests.harness.paths import ROOT
from tests.harness.process import Process
from tests.harness.waiting import PATIENCE_S

TOOLS = ROOT / "build/tools/prometheus/usr/bin"
RULES = ROOT / "docs/operating/monitoring/alerts.yml"


class Prometheus(Process):
    """Scrapes the nodes with the only job of `config`, without TLS. Close it in any case."""

    def __init__(self, folder: Path, nodes: Any, config: dict[str, Any], interval: str) -> None:
        (folder / "alerts.yml").write_text(RULES.read_text())
        [job] = config["scrape_configs"]
        job["static_configs"] = [{"targets": [f"{node.address}:{node.http_port}" for node in nodes]}]
        config["global"] = {"scrape_interval": interval, "scrape_timeout": interval, "evaluation_interval": interval}
        (folder / "prometheus.yml").write_text(yaml.safe_dump(config))
        super().__init__(folder / "prometheus.log", folder)
        self.launch([*LEASH, TOOLS / "prometheus", "--config.file=prometheus.yml", "--web.listen-address=127.0.0.1:0",
                     "--storage.tsdb.path=data"])
        self.address = re.findall(r"address=(\S+)", self.wait_log('"Listening on" address='))[0]

    def get(self, path: str, **parameters: str) -> Any:
        response = requests.get(f"http://{self.address}/api/v1/{path}", params=parameters, timeout=PATIENCE_S)
        assert response.status_code == 200, f"{parameters}: {response.text}"
        return response.json()["data"]

    def true_alerts(self) -> set[str]:
        """The critical ones whose condition is true, whether or not they fire yet."""
        alerts = self.get("alerts")["alerts"]
        return {each["labels"]["alertname"] for each in alerts if each["labels"]["severity"] == "critical"}

    def close(self) -> None:
        self.stop()
