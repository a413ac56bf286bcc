"""Tokens, passwords, settings and JSON, as editors and PowerShell save them."""

import json

import pytest
import requests

from conftest import assert_problem

from tests.harness import commands

TOKEN = "0123456789abcdef" * 3
OTHER_ENCODINGS = ["cp1252", "utf-16", "utf-16-be"]


def quorate(*arguments, given=b"", **environment):
    return commands.quorate(*arguments, input=given, env=commands.environment(**environment), status=None, text=False)


def test_a_token_and_a_password_may_have_a_byte_order_mark(make_server, tmp_path):
    (tmp_path / "token").write_bytes(f"{TOKEN}\r\n".encode("utf-8-sig"))
    node = make_server("--db", tmp_path / "only.db", "--admin-token-file", tmp_path / "token")
    password = "Zoë's long password"
    line = f"{password}\r\n"
    add = ["user", "set", "zoe", "--role", "read", "--password", "--url", node.url]
    for encoding in OTHER_ENCODINGS:
        refused = quorate(*add, given=line.encode(encoding), QUORATE_TOKEN=TOKEN)
        assert refused.returncode == 1 and b"Save it as UTF-8." in refused.stderr
    added = quorate(*add, given=line.encode("utf-8-sig"), QUORATE_TOKEN=f"\ufeff{TOKEN}\r")
    assert added.returncode == 0, added
    assert requests.get(node.url + "/v1/tables", auth=(b"zoe", password.encode()), timeout=30).status_code == 200
    # What follows the password is the shell's input.
    shell = quorate("sql", "--login", "zoe", "--url", node.url, given=line.encode("utf-8-sig") + b"SELECT 6 * 7;\n")
    assert b"42" in shell.stdout, shell


def test_a_configuration_file_must_be_utf_8(tmp_path):
    path = tmp_path / "quorate.toml"
    text = f'# Zoë\ndb = "{tmp_path}/Müller.db"\n'
    forms = [text.encode("utf-8-sig")] + [text.replace("\n", end).encode() for end in ("\r\n", "\r")]
    for form in forms:
        path.write_bytes(form)
        shown = quorate("config", "check", "--config", path)
        assert shown.returncode == 0 and "Müller.db" in shown.stdout.decode(), shown
    for encoding in OTHER_ENCODINGS:
        path.write_bytes(text.encode(encoding))
        refused = quorate("config", "check", "--config", path)
        assert refused.returncode != 0
        assert f"{path}: Line 1 " in refused.stderr.decode() and b"Save it as UTF-8." in refused.stderr


def test_json_may_have_a_byte_order_mark(server):
    answer = server.post_raw("/v1/query", '{"sql": "SELECT \'Zoë\'"}'.encode("utf-8-sig"))
    assert answer.json()["rows"] == [["Zoë"]]


@pytest.mark.parametrize("encoding", OTHER_ENCODINGS)
def test_json_in_another_encoding_is_refused(server, encoding):
    body = '{"statements": [{"sql": "SELECT \'Zoë\'"}]}\n'.encode(encoding)
    answer = server.post_raw("/v1/transactions", body)
    assert_problem(answer, 400, "malformed_request")
    assert "Send it as UTF-8." in answer.json()["detail"]
    lines = server.post_raw("/v1/transactions", body, "application/x-ndjson").text.splitlines()
    assert "Send it as UTF-8." in json.loads(lines[0])["error"]["detail"]


def test_lines_that_end_with_cr_alone_are_named(server):
    body = b'{"statements": [{"sql": "SELECT 1"}]}\r' * 2
    assert "CR alone" in server.post_raw("/v1/transactions", body, "application/x-ndjson").text
    cut = server.post_raw("/v1/transactions", b'{"statements":[\r\n', "application/x-ndjson").text
    assert "incomplete JSON" in cut and "CR alone" not in cut


def test_the_metrics_escape_what_a_terminal_would_obey(make_server):
    node = make_server()
    node.must_write('CREATE TABLE "a\x1b[2Jb" (c)', 'INSERT INTO "a\x1b[2Jb" VALUES (1)')
    metrics = node.get("/metrics").text
    assert "\x1b" not in metrics and r"a\\u001b[2Jb" in metrics


def test_variables_may_come_from_a_file_with_cr_lf(make_server):
    node = make_server()
    assert quorate("db", "create", "shop", "--url", node.url).returncode == 0
    done = quorate("sql", given=b"CREATE TABLE t (a);", QUORATE_URL=f"{node.url}\r", QUORATE_DATABASE="shop\r",
                   QUORATE_CA="\r")
    assert done.returncode == 0, done
    assert node.get("/db/shop/v1/tables/t").status_code == 200
