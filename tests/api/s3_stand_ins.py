"""What a real S3 server cannot be told to do: fail on purpose, and insist on all of Amazon's rules."""

import base64
import contextlib
import dataclasses
import email.message
import hashlib
import hmac
import http.client
import http.server
import random
import re
import ssl
import threading
import urllib.parse
from collections.abc import Callable
from typing import Self


@dataclasses.dataclass
class Request:
    method: str
    target: str
    headers: email.message.Message
    body: bytes


@dataclasses.dataclass
class Response:
    status: int = 200
    body: bytes = b""
    # The connection is closed after half of the response.
    is_cut: bool = False


def refusal(status: int, code: str, more: str = "") -> Response:
    return Response(status, f"<Error><Code>{code}</Code><Message>It is refused.</Message>{more}</Error>".encode())


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "Service"

    def serve(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        request = Request(self.command, self.path, self.headers, body)
        response = self.server.fault(request) or self.server.respond(request)
        head = f"HTTP/1.1 {response.status} -\r\nContent-Length: {len(response.body)}\r\n\r\n".encode()
        whole = head + response.body
        half = whole[:len(whole) // 2] if response.body else b""
        self.wfile.write(half if response.is_cut else whole)
        self.close_connection = response.is_cut

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def handle(self) -> None:
        with contextlib.suppress(OSError):
            super().handle()

    def log_message(self, *_: object) -> None:
        pass


class Service(http.server.ThreadingHTTPServer):
    """Gives each request to `fault`, and to `respond` unless that returns a response."""

    def __init__(self, respond: Callable[[Request], Response], tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.respond = respond
        self.fault: Callable[[Request], Response | None] = lambda _: None
        self.url = f"http{'s' if tls else ''}://127.0.0.1:{self.server_port}"
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Relay(Service):
    """Passes requests on to a real server, as they are."""

    def __init__(self, endpoint: str) -> None:
        super().__init__(self.forward)
        self.upstream = urllib.parse.urlsplit(endpoint).netloc
        self.requests = self.failures = self.largest_body = 0

    def forward(self, request: Request) -> Response:
        self.largest_body = max(self.largest_body, len(request.body))
        headers = {name: value for name, value in request.headers.items() if name != "Expect"}
        with contextlib.closing(http.client.HTTPConnection(self.upstream, timeout=60)) as connection:
            connection.request(request.method, request.target, request.body or None, headers)
            response = connection.getresponse()
            return Response(response.status, response.read())

    def fail_some(self, share: float) -> None:
        """The kinds of failure take turns. Some come after the server has done its work."""
        draw = random.Random(1)
        kinds: list[Callable[[Request], Response]] = [
            lambda _: refusal(503, "SlowDown"),
            lambda request: dataclasses.replace(self.forward(request), is_cut=True),
            lambda _: refusal(500, "InternalError"),
            lambda _: Response(is_cut=True),
            lambda _: refusal(400, "RequestTimeout"),
            lambda _: Response(502, b"<html>Bad gateway"),
            lambda _: Response(429)]

        def fault(request: Request) -> Response | None:
            self.requests += 1
            if draw.random() >= share:
                return None
            self.failures += 1
            return kinds[self.failures % len(kinds)](request)

        self.fault = fault


def signature_of(request: Request, secret: str, scope: str, signed: str) -> str:
    """Signature Version 4, from the decoded target, as Amazon computes it."""
    path, _, query = request.target.partition("?")
    parameters = sorted(urllib.parse.parse_qsl(query, keep_blank_values=True))
    canonical = "\n".join([
        request.method, urllib.parse.quote(urllib.parse.unquote(path)),
        urllib.parse.urlencode(parameters, quote_via=urllib.parse.quote),
        *(f"{name}:{request.headers[name]}" for name in signed.split(";")), "", signed,
        request.headers["x-amz-content-sha256"]])
    key = f"AWS4{secret}".encode()
    for part in scope.split("/"):
        key = hmac.digest(key, part.encode(), "sha256")
    text = ["AWS4-HMAC-SHA256", request.headers["x-amz-date"], scope, hashlib.sha256(canonical.encode()).hexdigest()]
    return hmac.digest(key, "\n".join(text).encode(), "sha256").hex()


class StrictBucket(Service):
    """One bucket with Object Lock, in memory. It lists in short pages."""

    PAGE = 3

    def __init__(self, name: str, key: str, secret: str, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(lambda request: self.check(request) or self.perform(request), tls)
        self.name = name
        self.region = "us-east-1"
        # The secret and the session token of each access key.
        self.keys: dict[str, tuple[str, str | None]] = {key: (secret, None)}
        self.expired: set[str] = set()
        self.objects: dict[str, bytes] = {}
        self.hosts: set[str] = set()

    def check(self, request: Request) -> Response | None:
        headers = request.headers
        login = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=(\w+)/(\S+), ?SignedHeaders=(\S+), ?Signature=(\w+)",
                             headers["Authorization"] or "")
        if not login or headers["x-amz-content-sha256"] != hashlib.sha256(request.body).hexdigest():
            return refusal(400, "InvalidRequest")
        key, scope, signed, signature = login.groups()
        secret, session = self.keys.get(key, ("", None))
        needed = {"host", *(name.lower() for name in headers if name.lower().startswith("x-amz-"))}
        md5 = base64.b64encode(hashlib.md5(request.body, usedforsecurity=False).digest()).decode()
        rules = [
            (request.method != "PUT" or "Content-Length" in headers, refusal(411, "MissingContentLength")),
            (request.method != "PUT" or headers["Content-MD5"] == md5, refusal(400, "InvalidRequest")),
            (scope.split("/")[1] == self.region,
             refusal(400, "AuthorizationHeaderMalformed", f"<Region>{self.region}</Region>")),
            (key in self.keys and headers["x-amz-security-token"] == session, refusal(403, "InvalidAccessKeyId")),
            (key not in self.expired, refusal(400, "ExpiredToken")),
            (needed <= set(signed.split(";")), refusal(403, "AccessDenied")),
            (signature == signature_of(request, secret, scope, signed), refusal(403, "SignatureDoesNotMatch"))]
        return next((response for holds, response in rules if not holds), None)

    def perform(self, request: Request) -> Response:
        path, _, query = request.target.partition("?")
        host = request.headers["Host"].rpartition(":")[0]
        self.hosts.add(host)
        place = host.removesuffix(".localhost") + path if host.endswith(".localhost") else path[1:]
        bucket, _, name = urllib.parse.unquote(place).partition("/")
        if bucket != self.name:
            return refusal(404, "NoSuchBucket")
        if not name:
            return self.listing(dict(urllib.parse.parse_qsl(query)))
        if request.method == "GET":
            return Response(body=self.objects[name]) if name in self.objects else refusal(404, "NoSuchKey")
        if request.method == "PUT":
            self.objects[name] = request.body
        else:
            self.objects.pop(name, None)
        return Response()

    def listing(self, query: dict[str, str]) -> Response:
        after = base64.b64decode(query.get("continuation-token", "").removeprefix("1/&+")).decode()
        prefix = query.get("prefix", "")
        names = [name for name in sorted(self.objects.copy()) if name.startswith(prefix) and name > after]
        page = names[:self.PAGE]
        xml = f"<EncodingType>{query['encoding-type']}</EncodingType>"
        xml += "".join(f"<Contents><Key>{urllib.parse.quote_plus(name, '/')}</Key></Contents>" for name in page)
        xml += f"<IsTruncated>{str(page != names).lower()}</IsTruncated>"
        if page != names:
            token = base64.b64encode(page[-1].encode()).decode()
            xml += f"<NextContinuationToken>1/&amp;+{token}</NextContinuationToken>"
        document = f'<?xml version="1.0"?>\n<ListBucketResult xmlns="urn:s3">{xml}</ListBucketResult>'
        return Response(body=document.encode())
