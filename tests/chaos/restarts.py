"""How long a client waits when the server restarts: one process with all nodes, ended by SIGTERM and SIGKILL by turns."""

import pathlib
import time

from tests.harness.ports import free_port
from tests.harness.server import ServerProcess

from .client import Connection, NotSent

REQUEST_TIMEOUT_MS = 10_000
SOCKET_TIMEOUT_S = 15
CONNECT_PAUSE_S = 0.001


class Restarts(ServerProcess):
    def __init__(self, command, folder):
        self._port = free_port()
        pathlib.Path(folder).mkdir()
        self._command = [*command, "serve", "--listen", f"127.0.0.1:{self._port}", "--data-dir", str(folder)]
        super().__init__(pathlib.Path(folder) / "server.log")

    def start(self, sql):
        """(seconds from the start of the process to the answer of its first request, that answer)."""
        begin = time.monotonic()
        self.launch(self._command)
        connection = Connection("127.0.0.1", self._port, SOCKET_TIMEOUT_S)
        body = {"statements": [{"sql": sql}], "timeout_ms": REQUEST_TIMEOUT_MS}
        while self.is_running:
            try:
                answer = connection.post("/v1/transactions", body)
                return time.monotonic() - begin, answer
            except NotSent:  # it does not listen yet
                time.sleep(CONNECT_PAUSE_S)
            finally:
                connection.close()
        raise RuntimeError(f"the server ended: see {self.log_path}")


def measure_restarts(command, folder, rounds):
    """(seconds that each first write took, how many were refused)."""
    restarts = Restarts(command, folder)
    try:
        restarts.start("CREATE TABLE restart (id INTEGER PRIMARY KEY)")
        answers = []
        for number in range(rounds):
            (restarts.kill if number % 2 else restarts.stop)()
            answers.append(restarts.start("INSERT INTO restart DEFAULT VALUES"))
    finally:
        restarts.kill()
    return [seconds for seconds, _ in answers], sum(not answer.is_ok for _, answer in answers)
