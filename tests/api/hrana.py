"""The messages of libSQL's protocol, and a WebSocket (RFC 6455) that sends them frame by frame."""

import json
import socket
import struct

TEXT, BINARY, CLOSE, PING, PONG = 1, 2, 8, 9, 10


def integer(value):
    return {"type": "integer", "value": str(value)}


def stmt(sql, *args, **more):
    return {"sql": sql, "args": list(args), **more}


def execute(sql, *args, **more):
    return {"type": "execute", "stmt": stmt(sql, *args, **more)}


def values(rows):
    return [[value.get("value") for value in row] for row in rows]


def counting(rows):
    """A query for the numbers from 1."""
    return f"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {rows}) SELECT i FROM n"


class Closed(Exception):
    """The server has ended the WebSocket; without a close frame, the code is 1006."""

    def __init__(self, code, reason=""):
        super().__init__(code, reason)
        self.code = code
        self.reason = reason


class WebSocket:
    def __init__(self, server, protocols="hrana3", headers=(), tls=None, path="/"):
        self.socket = socket.create_connection((server.host, server.port), timeout=30)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname=server.host)
        self.input = self.socket.makefile("rb")
        self.last_id = 0
        self.early = {}
        lines = [f"GET {path} HTTP/1.1", f"Host: {server.host}:{server.port}", "Connection: Upgrade",
                 "Upgrade: websocket", "Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                 *headers]
        if protocols:
            lines.append(f"Sec-WebSocket-Protocol: {protocols}")
        self.socket.sendall("\r\n".join([*lines, "", ""]).encode())
        self.status = int(self.input.readline().split()[1])
        fields = (line.decode().split(":", 1) for line in iter(self.input.readline, b"\r\n"))
        self.headers = {name.lower(): value.strip() for name, value in fields}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.drop()

    def drop(self):
        self.input.close()
        self.socket.close()

    def send_frame(self, payload, opcode=TEXT, is_last=True):
        size = len(payload)
        if size < 126:
            length = bytes([0x80 | size])
        else:
            length = struct.pack("!BH", 0xFE, size) if size < 65536 else struct.pack("!BQ", 0xFF, size)
        # A mask of zeros leaves the payload as it is.
        self.socket.sendall(bytes([0x80 * is_last | opcode]) + length + bytes(4) + payload)

    def send(self, message):
        self.send_frame(json.dumps(message).encode())

    def receive(self):
        """The next message. Raises Closed at the end."""
        payload = b""
        while True:
            try:
                head = self.input.read(2)
            except ConnectionResetError:
                head = b""
            if len(head) < 2:
                raise Closed(1006)
            size = head[1] if head[1] < 126 else int.from_bytes(self.input.read(2 if head[1] == 126 else 8), "big")
            part = self.input.read(size)
            if len(part) < size:
                raise Closed(1006)
            if head[0] & 15 == CLOSE:
                self.send_frame(part[:2], CLOSE)
                raise Closed(int.from_bytes(part[:2], "big"), part[2:].decode())
            if head[0] & 15 not in (PING, PONG):
                payload += part
                if head[0] & 0x80:
                    return json.loads(payload)

    def closed(self):
        """How the server ends the connection, which must be the next thing that it does."""
        try:
            message = self.receive()
        except Closed as end:
            return end
        raise AssertionError(f"still open: {message}")

    def hello(self, token=None):
        self.send({"type": "hello", "jwt": token})
        return self.receive()

    def begin(self, request, **members):
        """Sends a request, and returns its id."""
        self.last_id += 1
        self.send({"type": "request", "request_id": self.last_id, "request": {**request, **members}})
        return self.last_id

    def response(self, request_id):
        """The "response" to that request, or its "error"."""
        while request_id not in self.early:
            message = self.receive()
            self.early[message["request_id"]] = message
        message = self.early.pop(request_id)
        return message["response" if message["type"] == "response_ok" else "error"]

    def ask(self, kind, **members):
        return self.response(self.begin({"type": kind}, **members))

    def open(self, *streams):
        for stream in streams:
            assert self.ask("open_stream", stream_id=stream) == {"type": "open_stream"}

    def outcome(self, request_id):
        """Of an `execute`: the rows, or the code of the error."""
        response = self.response(request_id)
        return response["code"] if "code" in response else values(response["result"]["rows"])

    def run(self, sql, *args, stream=1):
        return self.outcome(self.begin(execute(sql, *args), stream_id=stream))


def connect(server, token=None, **options):
    """A WebSocket that has said hello, and opened stream 1."""
    opened = WebSocket(server, **options)
    assert opened.hello(token) == {"type": "hello_ok"}
    opened.open(1)
    return opened
