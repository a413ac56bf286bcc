"""Machines that become nodes as the manual says: with `quorate cluster init` and `join`."""

import json
import pathlib
import re
import shlex

import requests

from chaos.hosts import Host
from chaos.volumes import Folder

from tests.harness.commands import environment, run
from tests.harness.waiting import PATIENCE_S, wait_until


class Machine(Host):
    """Its commands run in a directory of its own."""

    def __init__(self, name, site):
        home = site.folder / name
        home.mkdir()
        super().__init__(name, site.network, Folder(home / "quorate-data"), home)
        self.site, self.data = site, home / "quorate-data"

    @property
    def url(self):
        return f"https://{self.address}:{self.http_port}"

    def words(self, line):
        """Machines that share the loopback interface need ports of their own."""
        words = shlex.split(line)
        shares = self.address == "127.0.0.1" and words[1:3] in (["cluster", "init"], ["cluster", "join"])
        ports = ["--listen", f"{self.address}:{self.http_port}", "--peer-listen", self.peer] if shares else []
        return [str(self.site.binary), *words[1:], *ports]

    def serve(self, line):
        self.start(self.words(line))
        return self

    def run(self, line, **variables):
        """A command that ends, as the admin."""
        return run(*self.network.command_prefix(self.name), *self.words(line), status=None, cwd=self.folder,
                   env=environment(**self.site.variables | variables), timeout_s=2 * PATIENCE_S)


class Site:
    """Close it in any case."""

    def __init__(self, folder, network, binary):
        self.folder, self.network, self.binary = pathlib.Path(folder), network, binary
        self.machines, self.variables = {}, {}

    def __getitem__(self, name):
        if name not in self.machines:
            self.machines[name] = Machine(name, self)
        return self.machines[name]

    def init(self, line="quorate cluster init"):
        """Starts the machine `first`, and returns the commands that it prints for the others."""
        first = self["first"].serve(line)
        first.wait_log("prints another")
        exported = re.search(r"^  export (.*)", first.log(), re.MULTILINE)[1]
        self.variables = dict(word.split("=", 1) for word in shlex.split(exported))
        return re.findall(r"^  (quorate cluster join .*)", first.log(), re.MULTILINE)

    def start_three(self):
        for count, (name, line) in enumerate(zip(("second", "third"), self.init(), strict=True), 2):
            self[name].serve(line)
            self.must(f"quorate node wait --count {count}")
        return self

    def ask(self, *names):
        self.variables["QUORATE_URL"] = ",".join(self[name].url for name in names)

    def must(self, line):
        result = self["first"].run(line)
        assert result.returncode == 0, f"{line}: {result.stderr}\n{self.logs()}"
        return result.stdout.strip()

    def request(self, method, path, body=None, machine="first", is_admin=True):
        headers = {"Authorization": f"Bearer {self.variables['QUORATE_TOKEN']}"} if is_admin else {}
        return requests.request(method, self[machine].url + path, json=body, headers=headers,
                                verify=self.variables["QUORATE_CA"], timeout=PATIENCE_S)

    def nodes(self):
        return {node["id"]: node for node in json.loads(self.must("quorate node list --json"))}

    def wait_down(self, node):
        assert wait_until(lambda: self.nodes()[node]["state"] in ("unreachable", "stopped"), PATIENCE_S, 0.1)

    def audit(self):
        lines = [line for machine in self.machines.values() if machine.log_path.exists()
                 for line in re.findall(r" audit (\{.*)", machine.log())]
        return [json.loads(line) for line in lines]

    def logs(self):
        return "\n".join(f"--- {name}\n{machine.log_tail(3000)}" for name, machine in self.machines.items())

    def close(self):
        for machine in self.machines.values():
            machine.close()
        self.network.close()
