"""Files as people type them and spreadsheets save them give the clean table, without any option."""

import pytest
from loading import has_table, load_csv, names_of

BOATS = "boat,length,fee\nketch,14,120\nyawl,11,90\n"
YEARS = "boat,2025,2026\nketch,10,12\nyawl,8,9\n"
MONTHS = "boat,2025-01,2025-02\nketch,10,12\nyawl,8,9\n"
WORDS = "boat,owner,port\nketch,Ann,Ely\nyawl,Bo,Rye\n"
PAIRS = "boat,fee\nketch,120\nyawl,90\n"
QUOTED = '"' + BOATS.replace(",", '","').replace("\n", '"\n"') + '","",""\n'
# The file, the clean table, and a part of the notes.
FORMS = [
    *(("Harbour fees\n" + table, table, '"Harbour fees"') for table in (BOATS, YEARS, MONTHS, WORDS, PAIRS)),
    *((titles + BOATS, BOATS, "title row") for titles in (
        "Fees\n", "Boat,,\n", "Harbour fees\nin May,,\n", "Harbour fees,,\nby:,Ann,\n,,\n", ",Harbour fees,\n")),
    (f"Harbour fees,,\n,,\n{BOATS},,\n,,\n".replace("\n", "\r\n"), BOATS, "empty_rows=keep"),
    ("Fees,,\n" + WORDS, WORDS, "title row"),
    ("Fees,\n" + PAIRS, PAIRS, "title row"),
    (",,\n" + BOATS.replace("yawl", ",,\nyawl"), BOATS, "2 empty rows"),
    (QUOTED, BOATS, "empty row"),
    (BOATS.replace("0\n", "0,\n"), BOATS, ""),
    ("Harbour fees\n" + BOATS.replace("0\n", "0,\n"), BOATS, "title row"),
    (WORDS.replace(",", ", "), WORDS, "spaces"),
    (WORDS.replace(",", ", ", 5) + ", , \n", WORDS, "spaces"),
    (WORDS.replace("yawl", "boat,owner,port\nyawl"), WORDS, "repeated header"),
    ("\ufeff" + BOATS.replace("yawl", "\ufeffboat,length,fee\nyawl"), BOATS, "repeated header"),
]


@pytest.fixture(autouse=True)
def no_table(server):
    server.must_write("DROP TABLE IF EXISTS t")


@pytest.mark.parametrize(("way", "separator"), [("shell", ";"), ("api", ","), ("api", "\t")])
def test_each_form_gives_the_clean_table(server, tmp_path, way, separator):
    for data, clean, note in FORMS:
        server.must_write("DROP TABLE IF EXISTS t")
        names, *rows = (line.split(",") for line in clean.splitlines())
        # The first time, the table is new.
        for times in (1, 2):
            is_done, said = load_csv(way, server, tmp_path, data.replace(",", separator))
            assert is_done and note in said and names_of(server, "t") == names, (data, said)
            assert [list(map(str, row)) for row in server.rows("SELECT * FROM t")] == rows * times, data


def test_a_table_below_a_title_never_silently_becomes_one_column(server, tmp_path):
    for table in ("boat;1;2\nketch;10;12\n", "boat;owner\nketch;Ann\n", YEARS.replace(",", ";") + "Source: port\n"):
        is_done, said = load_csv("api", server, tmp_path, "Harbour fees\n" + table)
        assert not is_done and '"Harbour fees" is a title, use header_line=2' in said and not has_table(server, "t")
    is_done, said = load_csv("api", server, tmp_path, "Boat tags\nred;old;long\nblue;old;short\n")
    assert not is_done and "header_line=2" in said and not has_table(server, "t")


def test_decimal_commas_do_not_compete_with_the_separator(server, tmp_path):
    assert load_csv("api", server, tmp_path, "boat;crew;fee, net\nketch;2;1,5\n")[0]
    assert server.rows("SELECT * FROM t") == [["ketch", 2, 1.5]]


def test_options_keep_what_is_skipped_by_default(server, tmp_path):
    options = dict.fromkeys(["empty_rows", "spaces", "repeated_headers"], "keep")
    assert load_csv("api", server, tmp_path, "a, b\n,\na, b\n", **options)[0]
    assert load_csv("api", server, tmp_path, 'a,b\n"",\n')[0]
    assert server.rows("SELECT * FROM t") == [[None, None], ["a", " b"], ["", None]]
