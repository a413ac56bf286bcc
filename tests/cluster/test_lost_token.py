"""The manual's steps for a lost admin token lead to a new one."""

import contextlib
import os
import pathlib
import re

from processes import BINARY, ROOT, LeashedNetwork

from chaos.machines import Site  # isort: skip  (processes makes it importable)

from tests.harness.commands import run


def follow(script: str, directory: pathlib.Path) -> str:
    environment = {"PATH": f"{BINARY.parent}:{os.environ['PATH']}"}
    return run("bash", "-ec", script, cwd=directory, env=environment).stdout.strip()


def test_an_admin_with_a_shell_on_a_node_gets_a_new_token(tmp_path: pathlib.Path) -> None:
    prepare, create = re.findall(r"```sh\n(.*?)```", (ROOT / "docs/operating/emergencies.md").read_text(), re.DOTALL)
    with contextlib.closing(Site(tmp_path, LeashedNetwork([]), BINARY)) as site:
        site.init()
        node = site["first"]
        settings = (node.data / "quorate.toml").read_text()

        def restart() -> None:
            node.kill()
            node.start()
            site.must("quorate node wait")

        follow(prepare, node.folder)
        restart()
        site.variables["QUORATE_TOKEN"] = follow(create.replace("https://10.0.0.1:8080", node.url), node.data)
        (node.data / "quorate.toml").write_text(settings)
        restart()
        assert "admin" in site.must("quorate token list")
        rescue = (node.data / "rescue-token").read_text().strip()
        assert "The token is wrong" in node.run("quorate token list", QUORATE_TOKEN=rescue).stderr
