"""Does what the guides tell an operator to do around the containers."""

import os
import re
import subprocess

import yaml

from containers import BINARY, ROOT, image

from tests.harness.waiting import wait_until

PATIENCE_S = 60
STOP_S = 40
# Keeps the files of each Secret and ConfigMap in a directory of its name.
KUBECTL = """#!/bin/bash
[[ $1 == create ]] || exit 0
[[ $2 == secret ]] && shift
mkdir -p "sources/$3"
for option in "${@:4}"; do
  file=${option#--from-file=}
  if [[ $option == --from-env-file=* ]]; then
    while IFS== read -r name value; do printf %s "$value" >"sources/$3/$name"; done <"${option#*=}"
  elif [[ -d $file ]]; then
    cp "$file"/* "sources/$3"
  elif [[ $file == *=* ]]; then
    cp "${file#*=}" "sources/$3/${file%=*}"
  else
    cp "$file" "sources/$3"
  fi
done
find "sources/$3" -type f -exec chmod 644 {} +
"""


def commands_in(guide, words, language="sh"):
    """The one block in docs/GUIDE that has these words."""
    text = (ROOT / "docs" / guide).read_text(encoding="utf-8")
    (commands,) = [block for block in re.findall(rf"^```{language}\n(.*?)^```\n", text, re.DOTALL | re.MULTILINE)
                   if words in block]
    return commands


def follow_kubectl(guide, folder):
    """Runs the guide's commands for Kubernetes in `folder`. Returns the directory of the Secrets and ConfigMaps."""
    tools = folder / "tools"
    if not tools.exists():
        tools.mkdir()
        (tools / "quorate").symlink_to(BINARY)
        (tools / "kubectl").write_text(KUBECTL, encoding="utf-8")
        (tools / "kubectl").chmod(0o755)
    subprocess.run(["bash", "-euo", "pipefail", "-c", commands_in(guide, "kubectl create")], cwd=folder, check=True,
                   env={**os.environ, "PATH": f"{tools}:{os.environ['PATH']}"})
    return folder / "sources"


def cluster_secret(folder, backup_variables=""):
    """Returns the directory of the Secret `quorate`. The others are beside it."""
    (folder / "backup.env").write_text(backup_variables, encoding="utf-8")
    secret = follow_kubectl("operating/kubernetes.md", folder) / "quorate"
    assert not (secret / "ca.key").exists()
    for path in secret.iterdir():
        path.chmod(0o440)
    return secret


def follow_docker(guide, words, folder, logs):
    """Runs the guide's commands with a `docker` that checks the files and services that they name, and runs the shell
    command `logs` for the logs. Returns what the commands print."""
    script = commands_in(guide, words)
    files = re.findall(r"deploy/[\w-]+\.yaml", script)
    services = [name for file in files
                for name in yaml.safe_load((ROOT / file).read_text(encoding="utf-8"))["services"]]
    for named in re.findall(r" logs -f (.*)", script):
        assert set(named.split()) <= set(services)
    docker = 'docker() { [[ " $* " != *" logs "* ]] || eval "$LOGS"; }\n'
    return subprocess.run(["bash", "-euo", "pipefail", "-c", docker + script], cwd=folder, check=True, text=True,
                          stdout=subprocess.PIPE, env={"PATH": os.environ["PATH"], "LOGS": logs}).stdout


def create_login(guide, node, **environment):
    """Follows the guide, and returns the application's token."""
    assert wait_until(lambda: node.run(*image()["health"]) is not None, PATIENCE_S), node.log()
    commands = commands_in(guide, "quorate token create")
    file = re.search(r"> (\S+-token)", commands)[1]
    token = node.run("sh", "-ec", f"cd /data\n{{\n{commands}}} >&2\ncat {file}", **environment)
    assert token, node.log()
    return token


def stop(containers):
    running = [container for container in containers.values() if container.is_running]
    for container in running:
        container.begin_to_terminate()
    for container in running:
        assert container.wait_ended(STOP_S) == 0, container.log()


def logs(containers):
    return "".join(container.log() for container in containers.values())


def first_token(containers):
    """A new cluster saves its admin's token on the node that made it, and names the file."""
    def read():
        for container in containers.values():
            if found := re.search(r"token is in (\S+)$", container.log(), re.MULTILINE):
                return container.run("cat", found[1])
        return None

    token = wait_until(read, PATIENCE_S)
    assert token and token.strip() not in logs(containers), logs(containers)
    return token.strip()
