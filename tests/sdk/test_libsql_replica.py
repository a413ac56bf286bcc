"""libSQL's published client learns at once that it cannot keep an embedded replica."""

import subprocess

import languages

PROGRAM = """
import { createClient } from "@libsql/client";
await createClient({ url: `file:${process.argv[1]}`, syncUrl: process.argv[2] }).sync();
"""


def test_an_embedded_replica_is_told_why_it_is_refused(cluster, tmp_path):
    folder = languages.libsql_example()
    command = ["node", "--input-type=module", "--eval", PROGRAM, tmp_path / "replica.db", cluster.leader().url]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=20)
    assert done.returncode != 0 and "does not serve embedded replicas" in done.stderr
