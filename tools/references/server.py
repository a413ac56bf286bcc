"""Reads the problem codes, metrics and common settings from a server that runs on a temporary directory."""

import contextlib
import http.client
import json
import re
import ssl
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from tools.references.command_line import TIMEOUT_S, GenerationError, environment, match, run

POLL_S = 0.05
# These appear some time after the start: with a leader, the first statement, and the first backup.
LATE_METRICS = {"quorate_cluster_node_up", "quorate_statement_runs_total", "quorate_backup_index", "quorate_mounts",
                "quorate_volumes"}
CREATE_VOLUME = bytes(2)


@dataclass(frozen=True)
class Problem:
    code: str
    status: int
    meaning: str


@dataclass(frozen=True)
class Metric:
    name: str
    type: str
    # None if the metric has no sample yet to show them.
    labels: list[str] | None
    meaning: str


@dataclass(frozen=True)
class Client:
    port: int
    tls: ssl.SSLContext

    def request(self, method: str, path: str, body: str | bytes | None = None) -> tuple[int, str]:
        kind = "application/octet-stream" if isinstance(body, bytes) else "application/json"
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=TIMEOUT_S, context=self.tls)
        with contextlib.closing(connection):
            connection.request(method, path, body, {"Content-Type": kind} if body else {})
            response = connection.getresponse()
            return response.status, response.read().decode(errors="replace")

    def get(self, path: str) -> str:
        status, text = self.request("GET", path)
        if status != 200:
            raise GenerationError(f"GET {path} returned {status}: {text}")
        return text


def wait_for_port(process: subprocess.Popen[bytes], output: Path, log: Path) -> int:
    deadline = time.monotonic() + TIMEOUT_S
    while process.poll() is None and time.monotonic() < deadline:
        if listening := re.search(r"listening on https://[\d.]+:(\d+)\n", output.read_text()):
            return int(listening[1])
        time.sleep(POLL_S)
    raise GenerationError(f"The server did not start:\n{log.read_text(errors='replace')}")


@contextlib.contextmanager
def serving(binary: Path, directory: Path) -> Iterator[Client]:
    """Runs one node with TLS and backups, so that it has every metric."""
    run(binary, "certs", "--out", str(directory / "certs"), "n1=127.0.0.1")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.load_verify_locations(directory / "certs/ca.crt")
    command = [str(binary), "serve", "--listen", "127.0.0.1:0", "--db", "data.db"]
    command += ["--tls-cert", "certs/n1.crt", "--tls-key", "certs/n1.key"]
    command += ["--backup-to", str(directory / "backups"), "--backup-every-ms", "100"]
    output, log = directory / "output", directory / "log"
    with output.open("wb") as stdout, log.open("wb") as stderr:
        process = subprocess.Popen(command, cwd=directory, env=environment(), stdout=stdout, stderr=stderr)
    try:
        yield Client(wait_for_port(process, output, log), tls)
    finally:
        process.kill()
        process.wait()


def read_problems(client: Client) -> list[Problem]:
    # No route lists the codes, but the schema of a problem does.
    codes = match(r"^    Problem:\n(?s:.*?)^ +code:\n(?s:.*?) enum:\n((?: +- \w+\n)+)", client.get("/openapi.yaml"))
    problems = []
    for code in re.findall(r"\w+", codes[1]):
        page = match(r"\(HTTP status (\d+)\)\n.*\.\n\n((?s:.*))", client.get(f"/problems/{code}"))
        problems.append(Problem(code, int(page[1]), " ".join(page[2].split())))
    return problems


def parse_metrics(text: str) -> list[Metric]:
    metrics = []
    families = re.findall(r"^# HELP (\w+) (.*)\n# TYPE \1 (\w+)\n([^#].*)?", text, re.MULTILINE)
    for name, meaning, kind, sample in families:
        # Every histogram has `le`.
        labels = [label for label in re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', sample) if label != "le"]
        metrics.append(Metric(name, kind, labels if sample else None, meaning))
    return metrics


def read_metrics(client: Client) -> list[Metric]:
    """Keeps the server busy until one scrape has a sample of every metric, so that timing cannot change the result."""
    write = json.dumps({"statements": [{"sql": "CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY)"}]})
    report = json.dumps({"mode": "shared", "locks": ["app.db"]})
    deadline = time.monotonic() + TIMEOUT_S
    while True:
        # These may fail until there is a leader.
        client.request("PUT", "/v1/mounts/0000000000000001", report)
        client.request("PUT", "/v1/databases/files", "{}")
        client.request("POST", "/db/files/v1/volume", CREATE_VOLUME)
        _, outcome = client.request("POST", "/v1/transactions", write)
        metrics = parse_metrics(client.get("/metrics"))
        sampled = {metric.name for metric in metrics if metric.labels is not None}
        missing = (LATE_METRICS | {metric.name for metric in metrics}) - sampled
        if not missing:
            return metrics
        if time.monotonic() > deadline:
            raise GenerationError(f"/metrics has no sample of {sorted(missing)}. The last write returned {outcome}")
        time.sleep(POLL_S)


def read_common_settings(client: Client) -> list[str]:
    """Returns the options that most installations need, the cluster's first."""
    settings = sorted(json.loads(client.get("/v1/settings"))["settings"], key=lambda each: each["scope"])
    return [f"--{each['name']}" for each in settings if each["common"]]


def read_server(binary: Path) -> tuple[list[Problem], list[Metric], list[str]]:
    with tempfile.TemporaryDirectory(prefix="quorate-") as directory, serving(binary, Path(directory)) as client:
        return read_problems(client), read_metrics(client), read_common_settings(client)
