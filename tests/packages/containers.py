"""Runs what the Dockerfile and the descriptions of clusters say, without a container engine: each container is a
process with its own root directory, network namespace and user. Needs root."""

import json
import pathlib
import re
import subprocess
import sys

sys.path[:0] = map(str, pathlib.Path(__file__).resolve().parents[1:3])

from chaos.networks import NamespaceNetwork, run  # noqa: E402  (found only now)

from tests.harness.commands import LEASH  # noqa: E402
from tests.harness.paths import BINARY, ROOT  # noqa: E402
from tests.harness.process import Process  # noqa: E402

USER = 10001  # of the image
COMMAND_TIMEOUT_S = 30
# Binds what a container sees into the directory that becomes its root. All of it ends with the process.
ENTER = """set -e
mount --make-private "$(findmnt --noheadings --first-only --output TARGET --target "$1")"
cd "$1"
shift
mount --rbind --make-rprivate /usr usr
mount --rbind --make-rprivate /dev dev
mount -t proc proc proc
mount --bind --make-private "$1" opt/quorate
shift
while [ "$1" != -- ]; do
  mount --rbind "--make-r$3" "$1" ".$2"
  shift 3
done
shift
exec chroot "$@"
"""


def image():
    """What the Dockerfile sets in its last stage."""
    text = (ROOT / "Dockerfile").read_text(encoding="utf-8").rpartition("\nFROM ")[2]
    assert f"\nUSER {USER}\n" in text

    def value(pattern):
        return re.search(f"^{pattern} (.*)$", text, re.MULTILINE)[1]

    return {"entrypoint": json.loads(value("ENTRYPOINT")), "command": json.loads(value("CMD")),
            "health": json.loads(value("HEALTHCHECK .* CMD")),
            "environment": dict(item.split("=", 1) for item in value("ENV").split())}


class Container(Process):
    """`mounts` names the directory or file for each path, and `propagation` the paths that are "shared" or "slave".
    `names` are those by which the network knows it. The containers of a `pod` have one address."""

    def __init__(self, names, command, environment, mounts, user=USER, propagation=None, pod=None):
        super().__init__(log_path=None)  # prepare() names it
        self.name = names[0]
        self.host = pod or self.name
        self.propagation = propagation or {}
        self.names = names
        self.command = command
        self.environment = {**image()["environment"], **environment, "PATH": "/opt:/usr/sbin:/usr/bin"}
        self.mounts = mounts
        self.user = user

    def prepare(self, folder, network, hosts):
        """Makes its root directory."""
        self.network = network
        self.root = folder / self.name
        self.log_path = folder / f"{self.name}.log"
        for path in ("usr", "dev", "proc", "opt", "etc", "tmp"):
            (self.root / path).mkdir(parents=True)
        for path, source in self.mounts.items():
            target = self.root / path.strip("/")
            target.parent.mkdir(parents=True, exist_ok=True)
            target.mkdir() if source.is_dir() else target.touch()
        for path in ("bin", "lib", "lib64", "sbin"):
            (self.root / path).symlink_to(f"usr/{path}")
        (self.root / "opt/quorate").touch()
        (self.root / "etc/hosts").write_text("127.0.0.1 localhost\n" + hosts, encoding="utf-8")
        (self.root / "etc/passwd").write_text(f"root:x:0:0::/:\nquorate:x:{USER}:{USER}::/data:\n", encoding="utf-8")
        (self.root / "etc/group").write_text(f"root:x:0:\nquorate:x:{USER}:\n", encoding="utf-8")

    def _enter(self, command, environment):
        mounts = [str(part) for path, source in self.mounts.items()
                  for part in (source, path, self.propagation.get(path, "private"))]
        variables = [f"{name}={value}" for name, value in {**self.environment, **environment}.items()]
        # `ip netns exec` would keep mounts from propagating out of the container.
        return ["nsenter", f"--net=/run/netns/{self.network.namespace(self.host)}",
                "unshare", "--mount", "--propagation", "unchanged",
                "sh", "-c", ENTER, "sh", str(self.root), str(BINARY), *mounts, "--",
                f"--userspec={self.user}:{self.user}", ".", "/usr/bin/env", "-i", *variables,
                *LEASH, "--no-new-privs", *command]

    def start(self):
        # `environment` is the container's. The programs that enter it need this machine's PATH.
        self.launch(self._enter(self.command, {}), env=None)

    def run(self, *command, **environment):
        """Runs a command beside it; returns its output, or None if it fails."""
        done = subprocess.run(self._enter(command, environment), capture_output=True, text=True, check=False,
                              timeout=COMMAND_TIMEOUT_S, stdin=subprocess.DEVNULL)
        return done.stdout if done.returncode == 0 else None

    def move(self):
        """Gives it another address, as engines do when they start a container again."""
        former = self.network.address(self.name)
        subnet, _, number = former.rpartition(".")
        address = f"{subnet}.{100 + int(number)}"
        for action, each in (("delete", former), ("add", address)):
            run("ip", "-n", self.network.namespace(self.name), "address", action, f"{each}/24", "dev", "eth0")
        for hosts in self.root.parent.glob("*/etc/hosts"):
            hosts.write_text(hosts.read_text(encoding="utf-8").replace(f"{former} ", f"{address} "), encoding="utf-8")


class Containers:
    """Joins them in one network. Close it in any case."""

    def __init__(self, folder, containers):
        self.all = {container.name: container for container in containers}
        self.network = NamespaceNetwork(list(dict.fromkeys(each.host for each in containers)))
        hosts = "".join(f"{self.network.address(each.host)} {' '.join(each.names)}\n" for each in containers)
        for container in containers:
            container.prepare(folder, self.network, hosts)

    def __getitem__(self, name):
        return self.all[name]

    def close(self):
        for container in self.all.values():
            container.kill()
        self.network.close()
