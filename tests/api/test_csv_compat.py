"""QUORATE_COMPAT=0.3 and titles=skip give back what release 0.3 skipped, but not what it misread."""

import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from conftest import BINARY, Server
from loading import has_table, load_csv, run_shell, upload

CLEAN = "id,name,city\n1,Zoë,London\n2,Grace,Paris\n"
PEOPLE = [[1, "Zoë", "London"], [2, "Grace", "Paris"]]
# Each with an option and a value that overrides the variable.
OLD_FORMS = [
    ("Sales report,,\n" + CLEAN, "titles", "detect"),
    (CLEAN + ",,\n", "empty_rows", "keep"),
    (CLEAN.replace("2,", "id,name,city\n2,"), "repeated_headers", "keep"),
    (CLEAN.replace(",", ", "), "spaces", "keep"),
]


@pytest.fixture(autouse=True)
def no_table(server: Server) -> None:
    server.must_write("DROP TABLE IF EXISTS t")


def take_rows(server: Server) -> list[list[object]] | None:
    """Drops the table, if there is one."""
    rows: list[list[object]] | None = server.rows("SELECT * FROM t") if has_table(server, "t") else None
    server.must_write("DROP TABLE IF EXISTS t")
    return rows


def check_defaults_of_0_3(server: Server, load: Callable[..., object]) -> None:
    for data, option, value in OLD_FORMS:
        load(data)
        assert take_rows(server) == PEOPLE, data
        load(data, **{option: value})
        assert take_rows(server) != PEOPLE, data
    for options, rows in (({}, [[1067]]), ({"conversions": "refuse"}, [])):
        server.must_write("CREATE TABLE t (zip STRING)")
        load("zip\n01067\n", **options)
        assert take_rows(server) == rows
    for data, kept in (
        ("a,b\n x,y\nz, w\n", [[" x", "y"], ["z", " w"]]),
        ('a\n""\n\nx\n', [[""], ["x"]]),
        ('a,b\nx,"1;2\n3;4\n5;6"\n', [["x", "1;2\n3;4\n5;6"]]),
        ("name;price, net\ntea;1,5\n", None),
    ):
        load(data)
        assert take_rows(server) == kept, data


def test_the_shell_has_the_defaults_of_0_3(server: Server, tmp_path: Path) -> None:
    def load(data: str, **options: str) -> None:
        (tmp_path / "old.csv").write_text(data)
        flags = " ".join(f"--{name.replace('_', '-')} {value}" for name, value in options.items())
        done = run_shell(server, tmp_path, f".import {flags} {tmp_path}/old.csv t", QUORATE_COMPAT="0.3")
        assert b"Usage" not in done.stderr

    check_defaults_of_0_3(server, load)


def test_a_server_has_the_defaults_of_0_3(make_server: Callable[..., Server], tmp_path: Path) -> None:
    server = make_server(environment={"QUORATE_COMPAT": "0.3"})
    check_defaults_of_0_3(server, lambda data, **options: load_csv("api", server, tmp_path, data, **options))
    server.must_write("CREATE TABLE t (zip STRING)")
    assert upload(server, '["01067"]', "application/x-ndjson", table="t").status_code == 400


def test_a_server_ignores_0_2_and_refuses_other_releases(make_server: Callable[..., Server], tmp_path: Path) -> None:
    server = make_server(environment={"QUORATE_COMPAT": "0.2"})
    assert load_csv("api", server, tmp_path, CLEAN.replace(",", ";"))[0] and take_rows(server) == PEOPLE
    command = [BINARY, "serve", "--listen", "127.0.0.1:0", "--data-dir", str(tmp_path / "other")]
    done = subprocess.run(command, env={"QUORATE_COMPAT": "3"}, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode != 0 and 'QUORATE_COMPAT must be a release from 0.1 to 1.0, not "3"' in done.stderr


@pytest.mark.parametrize("titles", [
    "Sales report,,\n", ",Sales report,\n,,\n", "Sales report,,\nin May,,\n", "Sales report\nin May,,\n",
    "Sales report,,\nby:,Ada,\n,,\n", "Sales report\nin May\n",
])
@pytest.mark.parametrize("separator", ",;")
def test_declared_titles_are_skipped_and_shown(server: Server, tmp_path: Path, titles: str, separator: str) -> None:
    # The first time, the table is new.
    for times in (1, 2):
        is_done, said = load_csv("api", server, tmp_path, (titles + CLEAN).replace(",", separator), titles="skip")
        assert is_done and 'Sales report"' in said, said
        assert server.rows("SELECT * FROM t") == PEOPLE * times


def test_rows_are_not_skipped_as_declared_titles(server: Server, tmp_path: Path) -> None:
    for data, count in (
        (CLEAN, 2),
        ("mail,stars,\na,n/a,\nb,n/a,\nc,n/a,bounced\nd,4,\ne,5,\n", 5),
        ("Report,,\nmail,stars,\na,n/a,\nc,n/a,bounced\nd,4,\n", 3),
        ("tags\na;b\nc;d\n", 2),
        (",a\n0,x\n1,y\n", 2),
        ("mail,stars,\na,n/a,\n\nc,n/a,bounced\nd,4,\n", None),
        ("name,\nAda,\nBob,late\nCy,5\n", None),
        ("name;price\ntea;1,5\nrum;2,5;x\n", None),
    ):
        said = load_csv("api", server, tmp_path, data, titles="skip")[1]
        rows = take_rows(server)
        assert (rows and len(rows)) == count, (data, said)
    server.must_write("CREATE TABLE t (id INTEGER, name TEXT, city TEXT)")
    assert "header_line=2" in load_csv("api", server, tmp_path, "3,Ada,\n" + CLEAN, titles="skip")[1]


@pytest.mark.parametrize("release", ["0.3", "0.4"])
def test_what_may_have_one_column_keeps_it(make_server, tmp_path, release):
    server = make_server(environment={"QUORATE_COMPAT": release})
    for data in ("my tags\nred;old\nblue;new\n", "my tags\nred;old;long\nblue;new;short\n"):
        is_done, said = load_csv("api", server, tmp_path, data)
        assert is_done and "header_line=2" in said
        assert take_rows(server) == [[line] for line in data.splitlines()[1:]]
    assert load_csv("api", server, tmp_path, "Harbour fees\nboat;fee\nketch;120\n")[0]
    assert take_rows(server) == [["ketch", 120]]
