"""Tells whether a call has waited for the cluster, without a kill. Any later wait would cover up a missing one, so
this is asked after each single call."""

import os
import signal
import sys

import requests
from volumes import PATIENCE_S, wait_until

# Runs each line as Python in a directory, and keeps what it opens. The result is the variable `result`.
INTERPRETER = """
import json, mmap, os, sys
os.chdir(sys.argv[1])
for line in sys.stdin:
    result = []
    exec(json.loads(line))
    print(json.dumps(result), flush=True)
"""


def interpreter(connect, host):
    return connect(host.path, program=[sys.executable, "-c", INTERPRETER])


class Unsent:
    """The host needs a long lease, since it commits after each lapse."""

    def __init__(self, cluster, host, connect):
        self.host, self.session = host, requests.Session()
        self.url = f"{cluster.leader().url}/db/{host.volume}/v1/volume"
        self.syncer = interpreter(connect, host)
        self.syncer.run("top = os.open('.', os.O_RDONLY)")

    def version(self):
        response = wait_until(lambda: self.session.get(self.url, timeout=PATIENCE_S), PATIENCE_S)
        return response.json()["version"]

    def count(self):
        """Returns how many changes the host had not sent. It is paused meanwhile, or it would catch up by itself."""
        os.kill(self.host.process.pid, signal.SIGSTOP)
        before = self.version()
        os.kill(self.host.process.pid, signal.SIGCONT)
        self.syncer.run("os.fsync(top)")
        return self.version() - before
