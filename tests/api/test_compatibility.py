"""What programs written for earlier releases rely on. `./dev released` runs their own tests."""

import pytest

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


@pytest.mark.parametrize("flags, leader, follower", [
    ([], "leader", "follower"),
    (["--legacy-roles"], "master", "backup"),
])
def test_the_former_names_of_roles(make_server, flags, leader, follower):
    cluster = make_server(*flags).wait_caught_up()
    assert len(cluster["nodes"]) == 3
    for node in cluster["nodes"]:
        assert node["role"] == (leader if node["id"] == cluster["leader"] else follower)
        assert node["preferred_master"] == node["preferred_leader"] == (node["id"] == "n1")
