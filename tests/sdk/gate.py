"""A network between a client and a node that loses chosen requests, or their responses."""

import contextlib
import socket
import threading

from relay import CHUNK_BYTES


class Gate:
    """Passes everything on until `lose` is called."""

    def __init__(self, node):
        self._node = (node.address, node.http_port)
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        self.losses = 0
        self.mend()
        threading.Thread(target=self._accept, daemon=True).start()

    def lose(self, what, marker, times=None):
        """Cuts the connection of each request that contains `marker`: before the "request" or the "response" passes."""
        self._what, self._marker, self._most = what, marker, None if times is None else self.losses + times

    def mend(self):
        self.lose(None, b"")

    def _accept(self):
        while True:
            client, _ = self._listener.accept()
            node = socket.create_connection(self._node)
            is_doomed = threading.Event()
            threading.Thread(target=self._copy, args=(client, node, is_doomed, True), daemon=True).start()
            threading.Thread(target=self._copy, args=(node, client, is_doomed, False), daemon=True).start()

    def _copy(self, source, target, is_doomed, is_request):
        with contextlib.suppress(OSError):
            while chunk := source.recv(CHUNK_BYTES):
                if is_request and self._what and self._marker in chunk and self.losses != self._most:
                    self.losses += 1
                    is_doomed.set()
                if is_doomed.is_set() and (not is_request or self._what == "request"):
                    break
                target.sendall(chunk)
        for side in (source, target):
            with contextlib.suppress(OSError):
                side.shutdown(socket.SHUT_RDWR)
