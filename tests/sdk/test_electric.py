"""Electric's client, TanStack DB and the library of Standard Webhooks work as they are published."""

import json
import pathlib
import shutil
import subprocess

import languages
import processes
import pytest

# The version of @tanstack/db is the one that the collection depends on.
PACKAGES = {"@electric-sql/client": "1.5.28", "@tanstack/db": "0.9.2", "@tanstack/electric-db-collection": "0.4.10",
            "standardwebhooks": "1.1.1"}
FOLDER = languages.ROOT / "build/sdk/electric"


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    FOLDER.mkdir(parents=True, exist_ok=True)
    (FOLDER / "package.json").write_text(json.dumps({"private": True, "dependencies": PACKAGES}))
    # Their only peer is the compiler of TypeScript.
    languages.run("npm", "install", "--silent", "--no-audit", "--no-fund", "--no-package-lock", "--prefer-offline",
                  "--legacy-peer-deps", cwd=FOLDER)
    cluster = processes.Cluster(tmp_path_factory.mktemp("electric"),
                                flags=["--webhook-hosts", "127.0.0.1", "--election-timeout-ms", "3000"])
    try:
        assert cluster.start().leader().request("PUT", "/v1/history", {"all_tables": True}).status_code == 200
        yield cluster
    finally:
        cluster.close()


@pytest.mark.parametrize("scenario", ["polling", "events", "tanstack", "webhooks"])
def test_the_published_packages_work_on_all_nodes_by_turns(nodes, scenario):
    program = shutil.copy(pathlib.Path(__file__).with_name("electric_clients.mjs"), FOLDER)
    done = subprocess.run(["node", program, scenario, *(node.url for node in nodes)], capture_output=True, text=True,
                          timeout=120)
    assert (done.returncode, done.stdout, done.stderr) == (0, "done\n", ""), done.stderr
