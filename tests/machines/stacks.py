"""A directory of Compose projects behind one proxy, as people write them, and clients for each."""

import contextlib
import http.client
import json
import socket
import subprocess
import time
from pathlib import Path

from tests.harness.machines import Lab, Machine
from tests.harness.machines.switch import GATEWAY
from tests.harness.waiting import PATIENCE_S, eventually
from tests.harness.write_loop import WriteLoop
from tests.machines.compose_project import ADDRESS
from tests.machines.stack_images import NTFY, REGISTRY
from tests.machines.steps import STATUS_OF
from tests.machines.writer import ATTEMPT_S, PAUSE_S, fetch

STACKS, UNIT = "/opt/stacks", "quorate-run@home"
ON_PROXY = "networks:\n  proxy:\n    external: true\n"
FILES = {
    "proxy/compose.yaml": f"""services:
  caddy:
    image: {REGISTRY}/caddy
    container_name: caddy
    restart: unless-stopped
    ports: ["80:80"]
    volumes: [./Caddyfile:/etc/caddy/Caddyfile:ro, caddy_data:/data]
    networks: [proxy]
volumes:
  caddy_data:
{ON_PROXY}""",
    "proxy/Caddyfile": "".join(f"http://{name}.home {{\n\treverse_proxy {place}\n}}\n" for name, place in {
        "shop": "shop:8000", "ntfy": "ntfy:80", "git": "gitea:3000", "www": "site:80"}.items()),
    "shop/.env": "DB_PASSWORD=s3cret\n",
    "shop/docker-compose.yml": f"""version: "3.8"
services:
  shop:
    image: {REGISTRY}/shop:latest
    restart: always
    environment: {{PGHOST: db, PGUSER: shop, PGDATABASE: postgres, PGPASSWORD: "${{DB_PASSWORD}}"}}
    depends_on:
      db: {{condition: service_healthy}}
      cache: {{condition: service_started}}
    networks: [default, proxy]
  db:
    image: {REGISTRY}/postgres
    restart: always
    environment: ["POSTGRES_PASSWORD=${{DB_PASSWORD}}"]
    volumes: [db:/data]
    healthcheck: {{test: [CMD, pg_isready, -h, 127.0.0.1], interval: 2s, retries: 30}}
  cache:
    image: {REGISTRY}/redis
    restart: always
    command: redis-server --appendonly yes --protected-mode no
    volumes: [cache:/data]
    healthcheck: {{test: [CMD, redis-cli, ping], interval: 5s}}
volumes:
  db:
  cache:
{ON_PROXY}""",
    "ntfy/ntfy.env": "NTFY_CACHE_FILE=/var/cache/ntfy/cache.db\nNTFY_VISITOR_REQUEST_LIMIT_BURST=1000000\n",
    "ntfy/compose.yml": f"""services:
  ntfy:
    image: {REGISTRY}/ntfy
    command: serve
    restart: unless-stopped
    env_file: ntfy.env
    volumes: [./cache:/var/cache/ntfy]
    networks: [proxy]
{ON_PROXY}""",
    "dev/git/data/app.ini": "[database]\nDB_TYPE = sqlite3\n[security]\nINSTALL_LOCK = true\n"
                            "[server]\nDISABLE_SSH = true\n",
    "dev/git/compose.yaml": f"""name: forge
services:
  gitea:
    image: {REGISTRY}/gitea
    restart: always
    volumes: [./data:/data, /etc/hostname:/etc/machine:ro]
    networks: [proxy]
{ON_PROXY}""",
    "dns/compose.yaml": f"""services:
  dnsmasq:
    image: {REGISTRY}/dnsmasq
    command: --no-resolv --address=/home/{ADDRESS}
    restart: unless-stopped
    ports: ["53:53/udp"]
    networks:
      default: {{ipv4_address: 172.20.0.53}}
networks:
  default:
    ipam: {{config: [{{subnet: 172.20.0.0/24}}]}}
""",
    "mqtt/config/mosquitto.conf": "listener 1883\nallow_anonymous true\nuser root\n"
                                  "persistence true\npersistence_location /data/\n",
    "mqtt/compose.yaml": f"""services:
  mosquitto:
    image: {REGISTRY}/mosquitto
    restart: unless-stopped
    ports: ["1883:1883"]
    ulimits: {{core: 0}}
    volumes: [./config:/config, ./data:/data]
""",
    "site/html/index.html": "hello",
    "site/nginx.conf": "daemon off; pid /tmp/pid; events {} http { access_log off; server { root /html; } " + "".join(
        f"{kind}_temp_path /tmp/{kind}; " for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) + "}\n",
    "site/compose.yaml": f"""services:
  site:
    image: {REGISTRY}/nginx
    restart: unless-stopped
    volumes: [./html:/html:ro, ./nginx.conf:/etc/nginx.conf:ro]
    networks: [proxy]
{ON_PROXY}""",
    "manager/compose.yaml": f"""services:
  manager:
    image: {REGISTRY}/manager
    container_name: manager
    restart: unless-stopped
    volumes: [/var/run/docker.sock:/var/run/docker.sock, {STACKS}:{STACKS}, ./data:/managed]
""",
    "archive/compose.yaml": f"""services:
  archive:
    image: {REGISTRY}/busybox
    volumes: [letters:/data]
volumes:
  letters:
""",
}
RUNNING = ["dns", "proxy", "shop", "ntfy", "dev/git", "mqtt", "site", "manager"]
DNS_QUESTION = bytes.fromhex("1234 0100 0001 0000 0000 0000") + b"\x03www\x04home\0\0\x01\0\x01"
MQTT_CONNECT = b"\x10\x0c\0\x04MQTT\x04\x02\0\x3c\0\0"


def compose_in(machine: Machine, project: str, words: str, **options) -> str:
    return machine.run(f"cd {STACKS}/{project}; docker compose --progress quiet {words}", **options)


def add_project(machine: Machine, name: str, fields: str = "", rest: str = "") -> None:
    machine.put(f"{STACKS}/{name}/compose.yaml",
                f"services: {{app: {{image: {REGISTRY}/busybox, network_mode: none, {fields}}}}}\n{rest}\n")


def find_owner(machines: list[Machine]) -> Machine:
    def owners():
        found = [each for each in machines if each.peek(f"{STATUS_OF} {UNIT}").startswith(("Mounted", "Continuing"))]
        return found if len(found) == 1 else None
    return eventually(owners, poll_s=0.5)[0]


def volume_status(machine: Machine) -> dict:
    with contextlib.suppress(ValueError, KeyError):
        return json.loads(machine.peek("quorate status --json 2>/dev/null"))["volumes"][0]
    return {}


def projects_of(machine: Machine) -> dict[str, str]:
    return {each["path"]: each["state"] for each in (volume_status(machine).get("owner") or {}).get("projects", [])}


def wait_settled(machine: Machine) -> None:
    """Until the status passes, and both standbys are ready."""
    machine.wait_for("""quorate status >status || { cat status; false; }; cat status
! grep 'is not ready' status || false
[ $(grep ' home ' status | grep -o '(lag' | wc -l) = 3 ]""", 4 * PATIENCE_S)


def through_proxy(name: str, path: str, body: str | None = None, address: str = ADDRESS,
                  time_s: float = ATTEMPT_S) -> str | None:
    return fetch(http.client.HTTPConnection(address, timeout=time_s), path, body, Host=f"{name}.home")


def exchange(kind: int, place: tuple[str, int], request: bytes) -> bytes:
    with contextlib.suppress(OSError), socket.socket(type=kind) as connection:
        connection.settimeout(0.5)
        connection.connect(place)
        connection.send(request)
        return connection.recv(512)
    return b""


def wait_serving(lab: Lab, address: str = ADDRESS) -> None:
    """Until each project has responded."""
    probes = {
        "site": lambda: through_proxy("www", "/", None, address, 1) == "hello",
        "shop": lambda: through_proxy("shop", "/cgi-bin/sell", "probe", address) == "probe",
        "ntfy": lambda: through_proxy("ntfy", "/v1/health", None, address),
        "git": lambda: through_proxy("git", "/api/healthz", None, address),
        "dns": lambda: exchange(socket.SOCK_DGRAM, (address, 53), DNS_QUESTION).endswith(socket.inet_aton(ADDRESS)),
        "mqtt": lambda: exchange(socket.SOCK_STREAM, (address, 1883), MQTT_CONNECT) == b"\x20\x02\0\0",
    }
    for name, probe in probes.items():
        lab.as_client(lambda name=name, probe=probe: eventually(
            probe, lambda: f"{name} does not serve.\n" + "\n".join(
                each.peek(f"journalctl -n 40 -u {UNIT}; docker ps -a") for each in lab.machines),
            2 * PATIENCE_S, 0.2)).result(4 * PATIENCE_S)


def start_plainly(lab: Lab, machine: Machine) -> float:
    """Starts all side by side, and returns how long they took to serve."""
    began = time.monotonic()
    compose_in(machine, RUNNING[0], "up -d")
    starts = "".join(f"(cd {STACKS}/{each}; docker compose --progress quiet up -d) &\n" for each in RUNNING[1:])
    machine.run(starts + "wait", timeout_s=2 * PATIENCE_S)
    wait_serving(lab, machine.address)
    return time.monotonic() - began


class Load:
    """Commits to PostgreSQL and to ntfy's SQLite through the proxy, and remembers what was acknowledged."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        self.sales = WriteLoop(lambda name: through_proxy("shop", "/cgi-bin/sell", name), lab.as_client, 4 * PAUSE_S)
        self.messages = WriteLoop(lambda name: through_proxy("ntfy", "/load", name), lab.as_client, 4 * PAUSE_S)

    def check(self) -> int:
        """Returns the number of commits, none of which is lost."""
        for loop, name, path in (self.sales, "shop", "/cgi-bin/sales"), (self.messages, "ntfy", "/load/json?poll=1"):
            loop.wait_for_progress()
            names = [text for text, _ in loop.acknowledged]
            stored = read(self._lab, name, path)
            assert [text for text in names if text not in stored] == []
        return len(self.sales.acknowledged) + len(self.messages.acknowledged)

    def close(self) -> None:
        self.sales.close()
        self.messages.close()


def read(lab: Lab, name: str, path: str) -> str:
    return lab.as_client(lambda: eventually(lambda: through_proxy(name, path), poll_s=0.2)).result(2 * PATIENCE_S)


class Phone(contextlib.AbstractContextManager):
    """A real ntfy server outside the machines."""

    URL = f"http://{GATEWAY}:2586/s3cret-topic"

    def __init__(self, lab: Lab, folder: Path) -> None:
        self._lab = lab
        self._process = lab.as_client(lambda: subprocess.Popen(
            [NTFY, "serve", "--listen-http", ":2586", "--visitor-request-limit-burst", "100000"], cwd=folder,
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)).result(PATIENCE_S)

    def messages(self) -> list[dict]:
        lines = self._lab.as_client(lambda: fetch(http.client.HTTPConnection(GATEWAY, 2586, timeout=PATIENCE_S),
                                                  "/s3cret-topic/json?poll=1")).result(PATIENCE_S)
        return [json.loads(line) for line in (lines or "").splitlines()]

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.wait(PATIENCE_S)
