"""No command prints a character that a terminal obeys, except as exported data in a file or a pipe."""

import json
import os
import subprocess

from conftest import BINARY
from feeds import keep_history

CONTROLS = "\x9b\x1b\x7f\u202e"
TEXT = f"a{CONTROLS}z"


def test_every_command_escapes_controls(make_server, tmp_path):
    server = make_server("--db", tmp_path / "only.db")
    keep_history(server)
    server.must_write(f'CREATE TABLE "{TEXT}" (id INTEGER PRIMARY KEY, v)')
    server.must_write((f'INSERT INTO "{TEXT}" VALUES (1, ?)', [TEXT]))
    (tmp_path / "steps").mkdir()
    (tmp_path / f"steps/1_{TEXT}.sql").write_text("SELECT 1")
    query = f'SELECT v FROM "{TEXT}"'

    def run(*command, output=subprocess.PIPE):
        return subprocess.run([BINARY, *command, "--url", server.url], stdout=output, stderr=subprocess.STDOUT,
                              encoding="utf-8", timeout=60, check=False, env={}).stdout

    for command in (["changes"], ["changes", "--rows"], ["sql", "--format", "json", query], [TEXT],
                    ["migrate", tmp_path / "steps"], ["status", TEXT]):
        shown = run(*command)
        assert "a\\u009b" in shown and not set(shown) & set(CONTROLS), (command, shown)
    assert json.dumps(TEXT) in json.dumps([json.loads(line) for line in run("changes").splitlines()])
    assert run("sql", "--format", "csv", query) == f"v\n{TEXT}\n"
    for command in (["changes"], ["sql", ".dump"], ["sql", ".schema"]):
        screen, device = os.openpty()
        run(*command, output=device)
        shown = os.read(screen, 65536).decode(errors="replace")
        os.close(screen)
        os.close(device)
        assert shown and not set(shown) & set(CONTROLS), (command, shown)
