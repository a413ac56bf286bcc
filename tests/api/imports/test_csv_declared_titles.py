"""titles=skip leaves out lines that are probably titles, but no rows."""

from pathlib import Path

import pytest
from conftest import Server
from loading import has_table, load_csv

CLEAN = "id,name,city\n1,Zoë,London\n2,Grace,Paris\n"
PEOPLE = [[1, "Zoë", "London"], [2, "Grace", "Paris"]]


@pytest.fixture(autouse=True)
def no_table(server: Server) -> None:
    server.must_write("DROP TABLE IF EXISTS t")


def take_rows(server: Server) -> list[list[object]] | None:
    """Drops the table, if there is one."""
    rows: list[list[object]] | None = server.rows("SELECT * FROM t") if has_table(server, "t") else None
    server.must_write("DROP TABLE IF EXISTS t")
    return rows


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
        ("tags\na;b\nc;d\n", None),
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
