"""Traces reach a collector as OTLP/HTTP specifies: what is retried, and the variables OTEL_*."""

import contextlib
import gzip
import http.server
import json
import os
import queue
import ssl
import subprocess
import threading
import time
import types

import pytest
from conftest import BINARY, Server

PATIENCE_S = 60
HANG_UP, HANG = "hang up", "hang"


class Collector(http.server.ThreadingHTTPServer):
    """Gives the `answers` in order, and then 200. Each is HANG_UP, HANG, or a status with headers and a body."""

    def __init__(self, *answers, tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.answers, self.requests, self.is_closing = list(answers), queue.Queue(), threading.Event()
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.is_closing.set()
        self.shutdown()
        self.server_close()

    def next(self):
        return self.requests.get(timeout=PATIENCE_S)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.headers["Content-Encoding"] == "gzip":
            body = gzip.decompress(body)
        answer = self.server.answers.pop(0) if self.server.answers else (200, {}, {})
        self.server.requests.put(
            types.SimpleNamespace(path=self.path, headers=self.headers, text=body.decode(), at=time.monotonic())
        )
        if answer == HANG:
            self.server.is_closing.wait()
        elif answer != HANG_UP:
            self.send_response(answer[0])
            for name, value in answer[1].items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(json.dumps(answer[2]).encode())

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def serving(folder, *flags, **environment):
    server = Server(folder, *flags, environment=environment).start(wait_ready=False)
    try:
        yield server
    finally:
        assert server.stop() == 0


def trace(server, name):
    server.get("/v1/cluster", headers={"X-Request-Id": name})


@pytest.mark.parametrize(
    "answers", [[(503, {}, {}), HANG_UP, (502, {}, {})], [HANG, (504, {}, {})]], ids=["5xx", "hang"]
)
def test_transient_failures_are_retried(tmp_path, answers):
    with Collector(*answers) as collector:
        with serving(tmp_path, "--trace-to", collector.url, OTEL_EXPORTER_OTLP_TIMEOUT="1000") as server:
            trace(server, "first")
            attempts = [collector.next() for _ in range(len(answers) + 1)]
        assert "first" in attempts[0].text and {each.text for each in attempts} == {attempts[0].text}
        assert "; retrying" in server.log()


def test_retry_after_is_honoured_while_new_spans_wait(tmp_path):
    with (
        Collector((429, {"Retry-After": "1"}, {})) as collector,
        serving(tmp_path, "--trace-to", collector.url) as server,
    ):
        trace(server, "first")
        refused = collector.next()
        trace(server, "second")
        again = collector.next()
        assert again.text == refused.text and again.at - refused.at >= 1
        assert "second" in collector.next().text


def test_other_failures_are_logged_and_not_retried(tmp_path):
    partial = {"partialSuccess": {"rejectedSpans": "1", "errorMessage": "too old"}}
    answers = [(401, {}, {"message": "wrong\nkey"}), (500, {}, []), (200, {}, partial)]
    with Collector(*answers) as collector, serving(tmp_path, "--trace-to", collector.url + "?key=hidden") as server:
        for number in range(len(answers) + 1):
            trace(server, f"request-{number}")
            request = collector.next()
            assert f"request-{number}" in request.text and request.path == "/v1/traces?key=hidden"
    for line in ("status 401: wrong\\nkey", "status 500", "rejected 1 spans: too old"):
        assert line in server.log()
    assert "hidden" not in server.log()


def test_a_stop_does_not_wait_for_a_retry(tmp_path):
    with (
        Collector((503, {"Retry-After": "250"}, {})) as collector,
        serving(tmp_path, "--trace-to", collector.url) as server,
    ):
        trace(server, "first")
        collector.next()


def test_variables_say_where_and_how(tmp_path):
    subprocess.run(
        [BINARY, "certs", "--out", tmp_path, "collector=127.0.0.1", "--user", "sender"], check=True, capture_output=True
    )
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=tmp_path / "ca.crt")
    tls.load_cert_chain(tmp_path / "collector.crt", tmp_path / "collector.key")
    tls.verify_mode = ssl.CERT_REQUIRED
    with Collector(tls=tls) as collector:
        options = {
            "ENDPOINT": collector.url + "/base/",
            "CERTIFICATE": "ca.crt",
            "CLIENT_CERTIFICATE": "sender.crt",
            "CLIENT_KEY": "sender.key",
            "COMPRESSION": "gzip",
            "PROTOCOL": "http/protobuf",
            "HEADERS": "x-all=1",
            "TRACES_HEADERS": "Authorization=Basic%20aGlkZGVu==, x-team = a%2Cb+c",
        }
        with serving(
            tmp_path,
            "--trace-one-in",
            "1",
            OTEL_SERVICE_NAME="orders",
            OTEL_RESOURCE_ATTRIBUTES="service.name=other,region=eu",
            **{f"OTEL_EXPORTER_OTLP_{name}": value for name, value in options.items()},
        ) as server:
            trace(server, "first")
            request = collector.next()
    assert request.path == "/base/v1/traces"
    assert [request.headers[name] for name in ("Authorization", "x-team", "x-all", "Content-Encoding")] == [
        "Basic aGlkZGVu==",
        "a,b+c",
        None,
        "gzip",
    ]
    [resource] = json.loads(request.text)["resourceSpans"]
    attributes = {each["key"]: each["value"]["stringValue"] for each in resource["resource"]["attributes"]}
    assert attributes.items() >= {"service.name": "orders", "region": "eu"}.items()
    assert "no effect" not in server.log() and "aGlkZGVu" not in server.log()


@pytest.mark.parametrize("has_option, path", [(False, "/own"), (True, "/v1/traces")])
def test_the_option_wins_and_then_the_endpoint_for_traces(tmp_path, has_option, path):
    with Collector() as collector:
        flags = ["--trace-to", collector.url] if has_option else []
        with serving(
            tmp_path,
            *flags,
            OTEL_EXPORTER_OTLP_ENDPOINT=collector.url + "/all",
            OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=collector.url + "/own",
        ) as server:
            trace(server, "first")
            assert collector.next().path == path


@pytest.mark.parametrize(
    "name, value, warning",
    [
        ("EXPORTER_OTLP_HEADERS", "hidden", "HEADERS has no effect"),
        ("EXPORTER_OTLP_HEADERS", "a=hidden%0D%0Ab: c", "HEADERS has no effect"),
        ("EXPORTER_OTLP_HEADERS", "a=hidden%4", "HEADERS has no effect"),
        ("EXPORTER_OTLP_TRACES_TIMEOUT", "10s", "TRACES_TIMEOUT has no effect"),
        ("EXPORTER_OTLP_COMPRESSION", "zstd", "gzip or none"),
        ("EXPORTER_OTLP_PROTOCOL", "grpc", "PROTOCOL is grpc"),
        ("EXPORTER_OTLP_ENDPOINT", "127.0.0.1:1", "must begin with http"),
        ("SDK_DISABLED", "TRUE", "--trace-one-in has no effect"),
        ("TRACES_EXPORTER", "none", "--trace-one-in has no effect"),
    ],
)
def test_a_variable_that_cannot_be_used_is_a_warning(tmp_path, name, value, warning):
    environment = {
        "PATH": os.environ["PATH"],
        "OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:1",
        f"OTEL_{name}": value,
    }
    result = subprocess.run(
        [BINARY, "config", "check", "--trace-one-in", "2"],
        cwd=tmp_path,
        env=environment,
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    assert warning in result.stderr and "hidden" not in result.stdout + result.stderr
