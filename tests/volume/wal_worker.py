"""wal_worker.py MODULE SOCKET: forks a process for each connection to the socket. That process calls the methods of
`Worker` that lines of JSON name, with this module's SQLite. stop_at_call.c must be preloaded."""

import ctypes
import hashlib
import importlib
import json
import os
import signal
import socket
import sys

sqlite = importlib.import_module(sys.argv[1])
IS_APSW = sys.argv[1] == "apsw"
stop_after = ctypes.CDLL(None).stop_after


class Worker:
    def __init__(self, channel):
        self.channel, self.database, self.held = channel, None, []

    def identify(self):
        return os.getpid()

    def arm(self, kinds, count):
        stop_after(self.channel.fileno(), kinds, count)

    def connect(self, uri):
        if IS_APSW:
            flags = sqlite.SQLITE_OPEN_URI | sqlite.SQLITE_OPEN_READWRITE | sqlite.SQLITE_OPEN_CREATE
            self.database = sqlite.Connection(uri, flags)
        else:
            self.database = sqlite.connect(uri, timeout=0, isolation_level=None, uri=True)

    def run(self, *statements):
        """Returns the rows of the last one."""
        return [self.database.execute(sql).fetchall() for sql in statements][-1]

    def digest(self, sql):
        return hashlib.sha256(repr(self.run(sql)).encode()).hexdigest()

    def close(self):
        self.database.close()

    def hold(self, path):
        """As a backup program does."""
        self.held.append(os.open(path, os.O_RDONLY))

    def fork(self):
        """The child keeps the files open after this process has died, but has none of its locks."""
        child = os.fork()
        if child == 0:
            self.channel.close()
            signal.pause()
        return child

    def sync(self, directory):
        descriptor = os.open(directory, os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)

    def serve(self):
        for line in self.channel.makefile():
            method, *arguments = json.loads(line)
            try:
                reply = {"result": getattr(self, method)(*arguments)}
            except (sqlite.Error, OSError) as error:
                code = getattr(error, "result", None) or getattr(error, "sqlite_errorcode", 0)
                reply = {"code": code & 0xFF, "error": repr(error)}
            self.channel.sendall(json.dumps(reply).encode() + b"\n")


signal.signal(signal.SIGCHLD, signal.SIG_IGN)
listener = socket.create_server("\0" + sys.argv[2], family=socket.AF_UNIX)
print("Ready for workers.", flush=True)
while True:
    with listener.accept()[0] as accepted:
        if os.fork() == 0:
            listener.close()
            try:
                Worker(accepted).serve()
            finally:
                os._exit(0)
