"""libSQL's published clients for JavaScript work with a ws:// URL."""

import pathlib
import shutil
import subprocess

import languages


def test_the_clients_work_on_a_web_socket_to_a_follower(cluster):
    program = shutil.copy(pathlib.Path(__file__).with_name("libsql_web_socket.mjs"), languages.libsql_example())
    leader = cluster.leader()
    url = next(node for node in cluster if node is not leader).url.replace("http", "ws", 1)
    done = subprocess.run(["node", program, url], capture_output=True, text=True, timeout=120)
    assert (done.returncode, done.stdout) == (0, "103 notes, the last is 102\n"), done.stderr
