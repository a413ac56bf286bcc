"""A real S3 server on the loopback address, which checks signatures: SeaweedFS or versitygw, from ./dev."""

import contextlib
import functools
import hashlib
import json
import os
import pathlib
from collections.abc import Iterator

from tests.harness.commands import run
from tests.harness.paths import ROOT
from tests.harness.ports import free_port, is_listening
from tests.harness.process import Process

PROGRAMS = pathlib.Path(os.environ.get("QUORATE_TEST_S3_PROGRAMS", ROOT / "build/tools/s3/bin"))
KEY, SECRET, BUCKET = "AKIAQUORATE", "s3cr3t/+key", "shop-backups"
START_TIMEOUT_S = 120


def environment_for(endpoint: str, **more: str) -> dict[str, str]:
    """An empty value counts as none."""
    inherited = {name: "" for name in os.environ if name.startswith("AWS_")}
    return inherited | {"AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": SECRET, "AWS_ENDPOINT_URL": endpoint,
                        "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
                        "no_proxy": "*"} | more


def seaweedfs(folder: pathlib.Path, ports: list[int]) -> list[str]:
    identity = {"name": "test", "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
    parts = [f"-{part}.port{kind}" for kind in ("", ".grpc") for part in ("s3", "master", "volume", "filer")]
    return [str(PROGRAMS / "weed"), "server", "-s3", f"-dir={folder}", f"-s3.config={folder}/s3.json", "-ip=127.0.0.1",
            "-ip.bind=127.0.0.1", "-master.peers=none", "-master.telemetry=false", "-master.volumeSizeLimitMB=1024",
            "-volume.max=100", "-s3.port.iceberg=0", f"-s3.localSocket={folder}/s3",
            f"-filer.localSocket={folder}/filer", *(f"{part}={port}" for part, port in zip(parts, ports, strict=True))]


def versitygw(folder: pathlib.Path, ports: list[int]) -> list[str]:
    for part in ("objects", "attributes"):
        (folder / part).mkdir()
    return [str(PROGRAMS / "versitygw"), "--quiet", "--port", f"127.0.0.1:{ports[0]}", "--access", KEY,
            "--secret", SECRET, "posix", "--sidecar", str(folder / "attributes"), str(folder / "objects")]


def put(url: str, body: str = "") -> bool:
    checksum = f"x-amz-content-sha256: {hashlib.sha256(body.encode()).hexdigest()}"
    done = run("curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "60", "--request", "PUT",
               "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{KEY}:{SECRET}", "--header", checksum,
               "--header", "Content-Type: application/octet-stream", "--data-binary", body, url, status=None)
    return done.returncode == 0


@contextlib.contextmanager
def s3_server(folder: pathlib.Path) -> Iterator[str]:
    """Gives the endpoint, once its bucket takes objects."""
    if not PROGRAMS.exists():
        raise FileNotFoundError(f"There is no S3 server in {PROGRAMS}. `./dev test api` installs one.")
    ports = [free_port() for _ in range(8)]
    command = (seaweedfs if (PROGRAMS / "weed").exists() else versitygw)(folder, ports)
    endpoint = f"http://127.0.0.1:{ports[0]}"
    with Process(folder / "log", folder).launch(command) as server:
        server.wait_for(lambda: is_listening(ports[0]), START_TIMEOUT_S, "the S3 server")
        # A new SeaweedFS takes its first object at once, but holds up the next one for 13 s.
        for name, body in (("", ""), ("/ready/first", "x" * 10_000), ("/ready/second", "x" * 10_000)):
            server.wait_for(functools.partial(put, f"{endpoint}/{BUCKET}{name}", body), START_TIMEOUT_S, "the bucket")
        yield endpoint
