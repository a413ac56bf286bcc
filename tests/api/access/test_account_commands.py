"""`quorate user`, `quorate token` and `quorate certs`, as an admin types them."""

import pytest

from tests.harness.commands import quorate

PASSWORD = "a long password"


@pytest.fixture
def run(make_server):
    """Runs a command for a new server, whose admin is root, and returns what it prints."""
    url = make_server().url

    def run(*arguments, pipe="", status=0, **environment):
        done = quorate(*arguments, env={"QUORATE_URL": url, **environment}, input=pipe, status=status)
        return done.stdout + done.stderr

    run("user", "set", "root", "--role", "admin", "--password", pipe=PASSWORD)
    token = run("token", "create", "root", "--login", "root", pipe=PASSWORD).strip()
    return lambda *arguments, **options: run(*arguments, **{"QUORATE_TOKEN": token, **options})


def test_new_rights_leave_the_limits_as_they_are(run):
    run("user", "set", "shop", "--role", "read", "--requests-per-second", "5")
    assert "requests_per_second 5" in run("user", "set", "shop", "--role", "none")
    assert "requests_per_second" not in run("user", "set", "shop", "--role", "none", "--requests-per-second", "0")


def test_names_that_are_probably_wrong_are_pointed_out(run):
    assert "there is no table ordres yet" in run("user", "set", "shop", "--role", "read", "--table", "ordres=write")
    assert "A user's name has" in run("user", "set", "a b?c", "--role", "read", status=1)
    assert "There is no user a%41." in run("user", "remove", "a%41", status=1)


def test_a_token_is_listed_with_its_end_and_revoked_as_it_is(run):
    assert "not in range" in run("token", "create", "root", "--expires-in-s", "0", status=2)
    token = run("token", "create", "root", "--expires-in-s", "500", "--note", "till").strip()
    assert "till (until 20" in run("token", "list")
    run("token", "revoke", token)
    assert "till" not in run("token", "list")


def test_files_that_exist_or_are_missing_are_named(run, tmp_path):
    assert "Cannot read the file nowhere" in run("user", "list", status=1, QUORATE_CA="nowhere")
    folder = tmp_path / "certs"
    run("certs", "--out", folder, "n1")
    assert "n1.crt is kept" in run("certs", "--out", folder, "n1=10.0.0.1")
    (folder / "n1.crt").unlink()
    assert "delete " + str(folder / "n1.key") in run("certs", "--out", folder, "n1=10.0.0.1", status=1)
