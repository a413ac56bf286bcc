"""What programs written for earlier releases rely on."""

import pytest

from contract import DOCUMENT, check, operations, resolve
from test_command_line import run


@pytest.mark.parametrize("source", ["options", "environment", "file"])
def test_backup_names_a_further_node(make_server, tmp_path, source):
    paths = [tmp_path / name for name in ("a.db", "b.db", "c.db")]
    (tmp_path / "q.toml").write_text(f'backup = ["{paths[1]}", "{paths[2]}"]\n')
    flags = {"options": ["--backup", paths[1], "--backup", paths[2]], "file": ["--config", tmp_path / "q.toml"]}
    environment = {"QUORATE_BACKUP": f"{paths[1]},{paths[2]}"} if source == "environment" else {}
    server = make_server(*flags.get(source, []), "--db", paths[0], environment=environment)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)")
    assert server.stop() == 0
    # Each file belongs to the node that --db gives it.
    server = make_server("--db", paths[0], "--db", paths[1], "--db", paths[2])
    assert [node["tables"]["t"]["rows"] for node in server.verify()["nodes"]] == [1, 1, 1]


@pytest.mark.parametrize("flags, why", [
    (["--backup", "b.db"], "--backup needs --db"),
    (["--db", "a.db", "--backup", "./a.db"], "cannot share the file"),
    (["--db", "a.db", "--backup", ""], "--backup must not be empty"),
    (["--db", "a.db", "--backup", "s3://bucket"], "--backup must be the path of a file"),
    (["--db", "a.db", "--backup", "b.db", "--node-id", "n1", "--peer-listen", "127.0.0.1:0"], "excludes --node-id"),
    (["--engine", "postgres", "--db", "postgresql:///shop", "--backup", "b.db"], "and PostgreSQL"),
])
def test_a_backup_that_cannot_be_a_node_is_refused(tmp_path, flags, why):
    result = run("config", "check", *flags, cwd=tmp_path)
    assert result.returncode == 2 and why in result.stderr


def test_the_former_name_of_the_preferred_leader(make_server):
    cluster = make_server().wait_caught_up()
    assert len(cluster["nodes"]) == 3
    for node in cluster["nodes"]:
        assert node["preferred_master"] == node["preferred_leader"] == (node["id"] == "n1")


def parts_of(node, seen):
    """Every object in a part of the document, and in what it refers to."""
    if isinstance(node, dict) and id(node := resolve(node)) not in seen:
        seen.add(id(node))
        yield node
        node = list(node.values())
    for child in node if isinstance(node, list) else []:
        yield from parts_of(child, seen)


def test_every_response_may_gain_fields():
    schemas = DOCUMENT["components"]["schemas"]
    # The schema Value names these two in words only.
    roots = [schemas["Base64Value"], schemas["RealValue"], *(each["responses"] for _, _, each in operations())]
    parts = list(parts_of(roots, set()))
    assert schemas["Node"] in parts
    assert [part for part in parts if part.get("additionalProperties") is False] == []


def test_our_own_tests_still_notice_a_field_that_is_not_documented():
    schema = {"$ref": "#/components/schemas/TransactionState"}
    check({"key": "k", "state": "in_doubt"}, schema)
    with pytest.raises(AssertionError, match="'more' was unexpected"):
        check({"key": "k", "state": "in_doubt", "more": 1}, schema)
