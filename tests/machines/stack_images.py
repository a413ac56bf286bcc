"""Images of real applications, made of the programs that this computer has."""

import io
import os
import re
import subprocess
import tarfile
from dataclasses import dataclass, field
from pathlib import Path

from tests.harness.machines import Machine
from tests.harness.machines.machine import SYSTEM
from tests.harness.machines.switch import GATEWAY
from tests.harness.paths import ROOT
from tests.machines.compose_project import OLDEST_COMPOSE

REGISTRY = f"{GATEWAY}:5000"
TOOLS = ROOT / "build/tools"
UNPACKED, NTFY, GITEA = TOOLS / "stack_programs", TOOLS / "ntfy/root/bin/ntfy", TOOLS / "gitea/root/bin/gitea"
APPLETS = "sh cat httpd sleep test touch mkdir wget date tail locale"
USERS = "root:x:0:0::/root:/bin/sh\napp:x:999:999::/data:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n"
GROUPS = "root:x:0:\nnogroup:x:65534:\n"

START_POSTGRES = """#!/bin/sh
set -e
if [ ! -e /data/db/PG_VERSION ]; then
  echo "$POSTGRES_PASSWORD" >/tmp/password
  initdb -D /data/db -U shop --pwfile /tmp/password -A scram-sha-256 --no-locale
  echo 'host all all all scram-sha-256' >>/data/db/pg_hba.conf
  echo 'CREATE TABLE sale (name text)' | postgres --single -D /data/db postgres
fi
exec postgres -D /data/db -h '*' -k /tmp
"""
SELL = """#!/bin/sh
name=$(cat)
if psql -qc "INSERT INTO sale VALUES ('$name')" && redis-cli -h cache incr sales >/dev/null; then
  printf 'Content-Type: text/plain\\r\\n\\r\\n%s' "$name"
fi
"""
LIST_SALES = """#!/bin/sh
names=$(psql -Atc 'SELECT name FROM sale') &&
  printf 'Content-Type: text/plain\\r\\n\\r\\n%s\\n%s' "$(cat /version)" "$names"
"""


@dataclass
class Image:
    """`programs` go to /bin, with their libraries. `trees` keep their paths. /data belongs to the user 999."""

    programs: list[Path]
    changes: list[str]
    trees: list[Path] = field(default_factory=list)
    files: dict[str, str | Path] = field(default_factory=dict)


def postgres_directory() -> Path:
    return max(Path("/usr/lib/postgresql").iterdir())


def shop_image(version: str) -> Image:
    return Image([postgres_directory() / "bin/psql", UNPACKED / "usr/bin/redis-cli"],
                 ["USER 999", 'CMD ["httpd", "-f", "-p", "8000", "-h", "/www"]', "STOPSIGNAL SIGKILL"],
                 files={"www/cgi-bin/sell": SELL, "www/cgi-bin/sales": LIST_SALES, "version": version})


def all_images() -> dict[str, Image]:
    postgres = postgres_directory()
    own = [*(postgres / "bin" / name for name in ("postgres", "initdb", "pg_isready")),
           *(postgres / "lib" / name for name in ("plpgsql.so", "dict_snowball.so"))]
    return {
        "caddy": Image([UNPACKED / "usr/bin/caddy"], ["ENV XDG_DATA_HOME=/data", "VOLUME /data",
                                                      'CMD ["caddy", "run", "--config", "/etc/caddy/Caddyfile"]']),
        "postgres": Image([], ["USER 999", f"ENV PATH={postgres}/bin:/bin", "VOLUME /data", "STOPSIGNAL SIGINT",
                               'CMD ["/start"]'],
                          trees=[*own, Path("/usr/share/postgresql") / postgres.name, Path("/usr/share/zoneinfo/Etc")],
                          files={"start": START_POSTGRES}),
        "redis": Image([UNPACKED / "usr/bin/redis-cli"], ["USER 999", "VOLUME /data", "WORKDIR /data"],
                       files={"bin/redis-server": UNPACKED / "usr/bin/redis-check-rdb"}),
        "shop": shop_image("one"),
        "ntfy": Image([NTFY], ['ENTRYPOINT ["ntfy"]']),
        "gitea": Image([GITEA, Path("/usr/bin/git")], ["USER 999", "ENV GITEA_WORK_DIR=/data", "VOLUME /data",
                                                       'CMD ["gitea", "web", "--config", "/data/app.ini"]']),
        "dnsmasq": Image([UNPACKED / "usr/sbin/dnsmasq"],
                         ['ENTRYPOINT ["dnsmasq", "-k", "-u", "root", "-x", "/tmp/pid"]']),
        "mosquitto": Image([UNPACKED / "usr/sbin/mosquitto"], ['CMD ["mosquitto", "-c", "/config/mosquitto.conf"]']),
        "nginx": Image([UNPACKED / "usr/sbin/nginx"], ['CMD ["nginx", "-e", "stderr", "-c", "/etc/nginx.conf"]']),
        "manager": Image([SYSTEM / "usr/bin/docker"], ['CMD ["sleep", "1000000"]', "STOPSIGNAL SIGKILL"],
                         files={"usr/lib/docker/cli-plugins/docker-compose": OLDEST_COMPOSE}),
        "busybox": Image([], ['CMD ["sleep", "1000000"]', "STOPSIGNAL SIGKILL"]),
    }


def libraries_of(programs: list[Path]) -> dict[str, Path]:
    places = ":".join(str(each) for each in UNPACKED.glob("**/lib/*-linux-gnu"))
    printed = subprocess.run(["ldd", *programs], env=os.environ | {"LD_LIBRARY_PATH": places}, capture_output=True,
                             text=True, check=False).stdout
    assert "not found" not in printed, printed
    found = {f"lib/{name}": Path(path) for name, path in re.findall(r"(\S+) => (/\S+)", printed) if "/" not in name}
    return found | {path[1:]: Path(path) for path in re.findall(r"^\s+(/\S+)", printed, re.MULTILINE)}


def pack(image: Image, archive: Path) -> None:
    def add(name: str, kind: bytes, data: bytes = b"", **fields) -> None:
        entry = tarfile.TarInfo(name)
        entry.type, entry.size, entry.mode = kind, len(data), 0o755
        for key, value in fields.items():
            setattr(entry, key, value)
        tar.addfile(entry, io.BytesIO(data))

    files = {"bin/busybox": SYSTEM / "usr/bin/busybox", "etc/passwd": USERS, "etc/group": GROUPS,
             **{f"bin/{each.name}": each for each in image.programs}, **image.files}
    files |= libraries_of([each for each in [*files.values(), *image.trees]
                           if isinstance(each, Path) and each.is_file()])
    with tarfile.open(archive, "w", dereference=True) as tar:
        add("data", tarfile.DIRTYPE, uid=999, gid=999)
        add("tmp", tarfile.DIRTYPE, mode=0o1777)
        for name, content in files.items():
            add(name, tarfile.REGTYPE, content.read_bytes() if isinstance(content, Path) else content.encode())
        for name in APPLETS.split():
            add(f"bin/{name}", tarfile.SYMTYPE, linkname="busybox")
        for tree in image.trees:
            tar.add(tree)


def push(machine: Machine, name: str, image: Image) -> None:
    """The machine keeps it, as after a pull."""
    machine.put("/disk/image/Dockerfile", "\n".join(["FROM scratch", "ADD image.tar /", *image.changes, ""]))
    pack(image, machine.path_of("/disk/image/image.tar"))
    machine.run(f"DOCKER_BUILDKIT=0 docker build -q -t {REGISTRY}/{name} /disk/image; docker push -q {REGISTRY}/{name}",
                timeout_s=300)
