"""OTEL_TRACES_SAMPLER, and what other servers see of Quorate's requests."""

import http.server
import json
import os
import pathlib
import queue
import subprocess
import threading

import pytest
from conftest import BINARY
from test_trace_export import PATIENCE_S, Collector, serving

LOW, HIGH = "1" * 18 + "3" * 14, "1" * 18 + "d" * 14
PARENTS = {
    "none": None,
    "low-yes": f"00-{LOW}-{'1' * 16}-01",
    "high-yes": f"00-{HIGH}-{'1' * 16}-01",
    "high-no": f"00-{HIGH}-{'1' * 16}-00",
}


@pytest.mark.parametrize(
    "sampler, argument, traced",
    [
        ("always_on", "", {"none", "low-yes", "high-yes", "high-no"}),
        ("ALWAYS_OFF", "", set()),
        ("parentbased_always_on", "", {"none", "low-yes", "high-yes"}),
        ("parentbased_always_off", "", {"low-yes", "high-yes"}),
        ("parentbased_traceidratio", "0", {"low-yes", "high-yes"}),
        ("traceidratio", "0.25", {"high-yes", "high-no"}),
    ],
)
def test_the_sampler_chooses(tmp_path: pathlib.Path, sampler: str, argument: str, traced: set[str]) -> None:
    # A request without a parent gets a random trace id.
    parents = {name: parent for name, parent in PARENTS.items() if parent or sampler != "traceidratio"}
    variables = {"OTEL_TRACES_SAMPLER": sampler, "OTEL_TRACES_SAMPLER_ARG": argument}
    with Collector() as collector:
        with serving(tmp_path, "--trace-to", collector.url, **variables) as server:
            for name, parent in parents.items():
                server.get("/v1/cluster", headers={"X-Request-Id": name, "traceparent": parent})
            sent = ""
            while not all(json.dumps(name) in sent for name in traced):
                sent += collector.next().text
        sent += "".join(request.text for request in collector.requests.queue)
    assert {name for name in parents if json.dumps(name) in sent} == traced


@pytest.mark.parametrize(
    "variables",
    [
        {"OTEL_TRACES_SAMPLER": "jaeger_remote"},
        {"OTEL_TRACES_SAMPLER_ARG": "0.1"},
        {"OTEL_TRACES_SAMPLER_ARG": "10%", "OTEL_TRACES_SAMPLER": "traceidratio"},
        {"OTEL_TRACES_SAMPLER_ARG": "1.5", "OTEL_TRACES_SAMPLER": "traceidratio"},
        {"OTEL_BSP_MAX_QUEUE_SIZE": "10"},
        {"OTEL_PROPAGATORS": "b3"},
    ],
)
def test_a_variable_without_effect_is_named(tmp_path: pathlib.Path, variables: dict[str, str]) -> None:
    ended = subprocess.run(
        [BINARY, "config", "check", "--trace-to", "http://127.0.0.1:1"],
        cwd=tmp_path,
        env={"PATH": os.environ["PATH"], **variables},
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    assert f"{next(iter(variables))} has no effect" in ended.stderr


def test_a_key_set_is_fetched_with_a_user_agent(tmp_path: pathlib.Path) -> None:
    agents: queue.Queue[str] = queue.Queue()

    class Firewall(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            agents.put(self.headers.get("User-Agent", ""))
            self.send_error(403)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Firewall) as web:
        threading.Thread(target=web.serve_forever, args=(0.02,), daemon=True).start()
        keys = f"http://127.0.0.1:{web.server_port}/keys.json"
        try:
            with serving(tmp_path, "--jwt-keys", keys, "--jwt-issuer", "issuer", "--jwt-audience", "audience"):
                assert agents.get(timeout=PATIENCE_S).startswith("quorate/")
        finally:
            web.shutdown()
