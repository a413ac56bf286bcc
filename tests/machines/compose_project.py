"""A Compose project as people have them, a registry for its images, and a client at its address."""

import contextlib
import http.client
import json
import subprocess
import threading
import time

from tests.harness.machines import Lab, Machine
from tests.harness.machines.machine import SYSTEM
from tests.harness.machines.switch import GATEWAY
from tests.harness.paths import ROOT
from tests.harness.waiting import PATIENCE_S, eventually
from tests.harness.write_loop import WriteLoop
from tests.machines.steps import STATUS_OF
from tests.machines.writer import ATTEMPT_S, PAUSE_S, fetch

PAGE, DIRECTORY, ADDRESS, UNIT = "start/compose.md", "/srv/wiki", "10.0.0.50", "quorate-run@wiki"
IMAGE = f"{GATEWAY}:5000/wiki:latest"
PLUGIN = "/usr/local/lib/docker/cli-plugins/docker-compose"
OLDEST_COMPOSE, NEWEST_COMPOSE = (ROOT / f"build/tools/{age}_compose/docker-compose" for age in ("oldest", "newest"))
HOST = f"sudo quorate run wiki {DIRECTORY} --compose --import --floating-ip {ADDRESS} --service"
# The processes of the containers, as the kernel has them.
CONTAINER_PROCESSES = "pgrep -f '^/bin/(httpd|sh /tunnel)'"

# It stores an upload in a named volume, and its name in a relative bind. Like most applications, it calls no fsync.
UPLOAD = """#!/bin/sh
set -e
name=$(cat)
echo "$name" >"/data/$name"
echo "$name" >>/state/names
printf 'Content-Type: text/plain\\r\\n\\r\\n%s' "$name"
"""
SHOW = """#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
cat /version /state/names /data/*
"""
# As some inits do, it refuses to run as any other process.
TUNNEL = "[ $$ = 1 ] || exit 3; trap exit TERM; while sleep 0.1; do :; done\n"
DEFINITION = f"""x-image: &image {IMAGE}
services:
  web:
    image: *image
    command: /bin/httpd -f -p 8000 -h /www
    restart: unless-stopped
    stop_signal: SIGKILL
    ports: ["${{PORT}}:8000"]
    volumes: [data:/data, ./state:/state]
    environment: [PRICE=$$5]
    depends_on:
      migrate: {{condition: service_completed_successfully}}
    healthcheck: {{test: [CMD, test, "!", -e, /dev/shm/sick], interval: 1s, retries: 2}}
  migrate:
    image: *image
    user: "0"
    network_mode: none
    command: sh -c "touch /state/names && chown -R 1000 /state"
    volumes: [./state:/state]
  tunnel:
    image: *image
    network_mode: none
    command: /bin/sh /tunnel
    restart: always
volumes:
  data:
"""


@contextlib.contextmanager
def registry(lab: Lab, folder):
    """It is outside the machines, and so survives their faults."""
    config = folder / "registry.yml"
    config.write_text(f"version: 0.1\nhttp: {{addr: ':5000'}}\nstorage: {{filesystem: {{rootdirectory: {folder}}}}}\n")
    server = lab.as_client(lambda: subprocess.Popen(
        [SYSTEM / "usr/bin/docker-registry", "serve", config], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
    with server.result(PATIENCE_S) as process:
        try:
            yield
        finally:
            process.kill()


def upgrade_docker(machine: Machine) -> None:
    """Gives it the programs of Debian 13's Docker."""
    machine.put("/root/programs.tar", ROOT / "build/tools/newer_docker/programs.tar")
    machine.run("systemctl stop docker.socket docker containerd; tar -C / -xf programs.tar; rm programs.tar")


def equip(machine: Machine, is_oldest: bool = True, cgroup_driver: str = "systemd",
          has_containerd_store: bool = False) -> None:
    """Only conda-forge has the newest Compose."""
    machine.put(PLUGIN, OLDEST_COMPOSE if is_oldest or not NEWEST_COMPOSE.exists() else NEWEST_COMPOSE)
    settings = {"data-root": "/disk/docker", "insecure-registries": [f"{GATEWAY}:5000"],
                "exec-opts": [f"native.cgroupdriver={cgroup_driver}"]}
    if has_containerd_store:
        settings["features"] = {"containerd-snapshotter": True}
        machine.put("/etc/containerd/config.toml", 'version = 2\nroot = "/disk/containerd"\n')
        machine.run("systemctl restart containerd")
    machine.put("/etc/docker/daemon.json", json.dumps(settings))
    machine.run(f"chmod +x {PLUGIN}; systemctl restart docker; docker compose version; docker version")


def publish(machine: Machine, version: str) -> None:
    """Moves `latest` in the registry. The machine's own Docker keeps neither the tag nor the image."""
    for path, text in {"www/cgi-bin/upload": UPLOAD, "www/cgi-bin/show": SHOW, "tunnel": TUNNEL}.items():
        machine.put(f"/root/image/{path}", text)
    machine.run(f"""cd image; mkdir -p bin; install -d -o 1000 data; echo {version} | tee version >data/seed
cp /usr/bin/busybox bin; for name in sh cat httpd sleep test touch chown; do ln -sf busybox bin/$name; done
chmod +x www/cgi-bin/*
former=$(docker images --quiet {IMAGE})
tar -c . | docker import -c 'USER 1000' - {IMAGE}; docker push --quiet {IMAGE}; docker rmi {IMAGE}
[ -z "$former" ] || docker tag $former {IMAGE}""")


def start_plain(machine: Machine) -> None:
    machine.put(f"{DIRECTORY}/compose.yaml", DEFINITION)
    machine.put(f"{DIRECTORY}/.env", "PORT=80\n")
    compose(machine, "up -d --wait web tunnel")


def compose(machine: Machine, words: str, **options) -> str:
    return machine.run(f"cd {DIRECTORY}; docker compose --progress quiet {words}", **options)


def find_owner(machines: list[Machine]) -> Machine:
    def owners():
        found = [each for each in machines if each.peek(f"{STATUS_OF} {UNIT}").startswith(("Mounted", "Continuing"))]
        return found if len(found) == 1 else None
    return eventually(owners, poll_s=0.5)[0]


def wait_settled(machine: Machine, standbys: int = 2) -> None:
    """Until the status passes, and all standbys are ready."""
    machine.wait_for(f"""quorate status >status || {{ cat status; false; }}; cat status
! grep 'not ready' status || false
[ $(grep ' wiki ' status | grep -o '(lag' | wc -l) = {standbys + 1} ]""", 2 * PATIENCE_S)


class Uploader:
    """Uploads to the floating address until it is closed, and remembers what was acknowledged. It also watches who
    has that address."""

    def __init__(self, lab: Lab, *earlier: str) -> None:
        self._lab, self._earlier = lab, list(earlier)
        self._is_closed = threading.Event()
        self._longest_overlap_s = 0.0
        self._loop = WriteLoop(self._upload, lab.as_client, PAUSE_S)
        self._watch = lab.as_client(self._watch_address)

    def wait_for_progress(self) -> None:
        self._loop.wait_for_progress(lambda: "\n".join(
            each.peek(f"journalctl -n 25 -u {UNIT}; docker ps -a") for each in self._lab.machines))

    def check(self, after: str) -> None:
        """Each upload has its file and its line."""
        self.wait_for_progress()
        names = self._earlier + [name for name, _ in self._loop.acknowledged]
        shown = show(self._lab)
        assert [name for name in names if shown.count(name) != 2] == []
        assert any(each.has_address(ADDRESS) for each in self._lab.machines) and self._longest_overlap_s <= 1
        self._lab.note(f"after {after}: all {len(names)} uploads are there, and the client has waited "
                       f"{self._loop.take_longest_wait_s():.1f} s. "
                       f"The address was shared for {self._longest_overlap_s:.1f} s")

    def close(self) -> None:
        self._is_closed.set()
        self._loop.close()
        self._watch.result(PATIENCE_S)

    def _watch_address(self) -> None:
        since = None
        while not self._is_closed.wait(PAUSE_S):
            is_shared = sum(each.has_address(ADDRESS) for each in self._lab.machines) > 1
            since = (since or time.monotonic()) if is_shared else None
            if since:
                self._longest_overlap_s = max(self._longest_overlap_s, time.monotonic() - since + PAUSE_S)

    def _upload(self, name: str) -> str | None:
        response = fetch(http.client.HTTPConnection(ADDRESS, timeout=ATTEMPT_S), "/cgi-bin/upload", name)
        return response if response == name else None


def show(lab: Lab, address: str = ADDRESS) -> list[str]:
    """Returns the image's version, and then the lines of all stored files."""
    def get():
        return fetch(http.client.HTTPConnection(address, timeout=PATIENCE_S), "/cgi-bin/show")
    return lab.as_client(lambda: eventually(get, poll_s=PAUSE_S)).result(2 * PATIENCE_S).split()
