"""Three processes for a benchmark, whose statements may take long."""

import contextlib
import pathlib
import sys
import tempfile
from collections.abc import Iterator

import requests

from tests.chaos.cluster import Cluster
from tests.harness.paths import BINARY, ROOT

TIMEOUT_S = 120


class PatientCluster(Cluster):
    def arguments(self, host: object, join: object = None) -> list[str]:
        return [*super().arguments(host, join), "--statement-time-ms", str(TIMEOUT_S * 1000)]


@contextlib.contextmanager
def running_cluster() -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(dir=ROOT / "build") as folder:
        cluster = PatientCluster([BINARY], pathlib.Path(folder))
        try:
            cluster.start()
            if not cluster.wait_ready(TIMEOUT_S):
                sys.exit("The cluster did not start.")
            yield cluster
        except BaseException:
            print(cluster.log_tails(), file=sys.stderr)
            raise
        finally:
            cluster.close()


def write(url: str, sql: str) -> None:
    body = {"statements": [{"sql": sql}], "timeout_ms": TIMEOUT_S * 1000}
    response = requests.post(url + "/v1/transactions", json=body, timeout=TIMEOUT_S + 10)
    if not response.ok:
        sys.exit(f"{sql}: {response.text}")
