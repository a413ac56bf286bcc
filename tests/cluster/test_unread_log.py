"""A process whose standard error nobody reads continues, and later tells what it has dropped."""

import json
import os
import re
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from processes import BINARY, PATIENCE_S, PATIENT, Cluster, Node

from tests.harness.commands import LEASH
from tests.harness.unread_pipe import UnreadPipe

# Together, their lines exceed what a process keeps.
REQUESTS = 400
LONG_PATH = "/" + "x" * 4000


def start_with(cluster: Cluster, node: Node, pipe: UnreadPipe, *flags: str) -> None:
    node.start(["sh", "-c", 'exec "$@" 2>"$0"', pipe.path, *node.command(*cluster.members_flag(), *PATIENT, *flags)])


def test_the_others_commit_when_a_node_dies(make_cluster: Callable[..., Cluster], tmp_path: Path) -> None:
    cluster = make_cluster(start=False)
    with UnreadPipe(tmp_path / "pipe") as pipe:
        for node in cluster:
            start_with(cluster, node, pipe)
        leader = cluster.wait_ready().leader()
        pipe.fill()
        leader.kill()
        survivor, other = cluster.others(leader)
        cluster.wait_writable(survivor, "CREATE TABLE IF NOT EXISTS t (a)")
        assert other.stop() == 0


@pytest.mark.parametrize("has_reader", [True, False], ids=["the reader hangs", "the reader is replaced"])
def test_only_ordinary_lines_are_dropped(
        make_cluster: Callable[..., Cluster], tmp_path: Path, has_reader: bool) -> None:
    cluster = make_cluster(1, start=False)
    node = cluster["n1"]
    with UnreadPipe(tmp_path / "pipe") as pipe:
        start_with(cluster, node, pipe, "--log-requests=true", "--log-format=json")
        cluster.wait_ready()
        pipe.fill() if has_reader else pipe.close()
        for number in range(REQUESTS):
            assert node.request("GET", LONG_PATH).status_code == 404
            if number % 100 == 0:
                assert node.request("PUT", "/v1/settings/max-statements", {"value": str(number + 1)}).ok
        if not has_reader:
            pipe.open()
            pipe.read_until("lines of this log")
        node.begin_to_terminate()
        text = pipe.read_until('"stopped"')
        assert node.wait_ended() == 0
    messages = [json.loads(line)["message"] for line in text.splitlines() if line]
    audited = [json.loads(each.removeprefix("audit ")) for each in messages if each.startswith("audit ")]
    assert [each["answer"]["value"] for each in audited] == ["1", "101", "201", "301"]
    dropped = sum(map(int, re.findall(r"dropped (\d+) lines", text)))
    assert dropped > 0 and dropped + text.count(LONG_PATH[:100]) >= REQUESTS


@pytest.mark.parametrize("command", ["mount", "run app"])
def test_last_words_reach_a_reader_but_do_not_need_one(tmp_path: Path, command: str) -> None:
    (tmp_path / "file").touch()
    words = [*LEASH, BINARY, *command.split(), tmp_path / "file", "--url", "http://127.0.0.1:1"]
    with UnreadPipe(tmp_path / "pipe") as pipe, open(os.open(pipe.path, os.O_WRONLY), "wb") as errors:
        pipe.fill()
        assert subprocess.run(words, stderr=errors, timeout=PATIENCE_S, check=False).returncode == 1
        with subprocess.Popen(words, stderr=errors) as process:
            assert str(tmp_path / "file") in pipe.read_until("quorate: ")
            assert process.wait(PATIENCE_S) == 1
