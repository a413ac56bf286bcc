"""`quorate migrate` never runs a way down. tests/unit/clients/migrations has the spellings of markers."""

import pytest

from tests.harness.commands import quorate

GOOSE = """-- +goose Up
CREATE TABLE goose (a);
-- +goose StatementBegin
CREATE TRIGGER twice AFTER INSERT ON goose BEGIN
  UPDATE goose SET a = a || a;
END
-- +goose StatementEnd
INSERT INTO goose VALUES ('-- +goose Down');

-- +goose Down
DROP TABLE goose;
"""
DBMATE = "-- migrate:up\ncreate table dbmate(a);\n-- migrate:down\ndrop table dbmate;\n"


@pytest.fixture
def node(make_server, tmp_path):
    return make_server("--db", tmp_path / "only.db")


@pytest.fixture
def migrate(node, tmp_path):
    directory = tmp_path / "migrations"
    directory.mkdir()

    def run(files, *flags, status=0):
        for name, text in files.items():
            (directory / name).write_bytes(text.encode())
        done = quorate("migrate", directory, "--url", node.url, *flags, status=status)
        return done.stdout + done.stderr

    return run


def tables(node):
    return {table["name"] for table in node.get("/v1/tables").json()["tables"]} - {"schema_migrations"}


def test_only_up_sections_run(node, migrate):
    files = {
        "1.sql": GOOSE,
        "2.sql": "\ufeff" + DBMATE.replace("\n", "\r\n"),
        "3.sql": "-- +migrate Down\nDROP TABLE goose;\n-- +migrate Up\nCREATE TABLE third (a)",
        "4.sql": "-- migrate:up\n-- migrate:down\nDROP TABLE third;",
    }
    preview = migrate(files, "--dry-run")
    assert "+ CREATE TABLE goose" in preview and "+ CREATE TABLE dbmate" in preview and tables(node) == set()
    assert migrate({}) == "".join(f"applied {name}\n" for name in files)
    assert tables(node) == {"goose", "dbmate", "third"}
    assert node.rows("SELECT a FROM goose") == [["-- +goose Down" * 2]]
    assert migrate({}) == "nothing to apply\n"


def test_an_error_names_the_line_of_the_file(migrate):
    files = {"1.sql": "-- +migrate Down\nSELECT 1;\n-- +migrate Up\nDROP TABLE missing;"}
    for flags in ([], ["--dry-run"]):
        assert "1.sql: Line 4: no such table" in migrate(files, *flags, status=1)


def test_undo_files_are_skipped(node, migrate):
    ups = {"V1__a.sql": "CREATE TABLE a (b)", "V2__b.sql": "CREATE TABLE b (c)"}
    downs = dict.fromkeys(["U1__a.sql", "V2__b.down.sql", "down.sql", "x.DOWN.sql"], "DROP TABLE a")
    output = migrate(ups | downs)
    assert all(f"{name} undoes a migration, and is skipped" in output for name in downs)
    assert tables(node) == {"a", "b"}
    assert node.rows("SELECT name FROM schema_migrations ORDER BY name") == [[name] for name in ups]


@pytest.mark.parametrize("name, text, why", [
    ("2.sql", "CREATE TABLE b (c);\n-- +goose Down\nDROP TABLE b;", "2.sql: Line 2: "),
    ("U2__b.sql", "DROP TABLE dbmate;", "U2__b.sql: The name suggests"),
], ids=["marker", "name"])
def test_an_ambiguous_file_stops_the_earlier_ones_too(node, migrate, name, text, why):
    output = migrate({"1.sql": DBMATE, name: text}, status=1)
    assert why in output and "Nothing was applied." in output
    assert node.get("/v1/tables").json()["tables"] == []


def test_a_history_of_the_previous_release_stays_valid(node, migrate):
    """The digests are those that 661975b recorded for these files."""
    files = {"1.sql": DBMATE, "2.sql": "SELECT 1;\n-- Down\nSELECT 2;\n", "down.sql": "SELECT 3;\n"}
    digests = ["ef484584ef65efeef7168250a0f980f1", "e2cda0d9a80fa4477a78a94c66f4a647",
               "b660c69318d867ea393e33678b283a0a"]
    node.must_write("CREATE TABLE schema_migrations (name TEXT PRIMARY KEY, digest TEXT NOT NULL, applied_at TEXT)",
                    *(("INSERT INTO schema_migrations (name, digest) VALUES (?, ?)", row)
                      for row in zip(files, digests, strict=True)))
    assert migrate(files) == "nothing to apply\n"
    assert migrate({name: text.replace("\n", "\r\n") for name, text in files.items()}) == "nothing to apply\n"
    assert "1.sql was applied, and has changed" in migrate({"1.sql": DBMATE + "drop table more;"}, status=1)


def test_a_way_down_is_known_by_what_it_does(node, migrate):
    create, drop = "CREATE TABLE IF NOT EXISTS mooring (id);", 'DROP TABLE IF EXISTS main."Mooring";'
    comments = ["-- Down Migration: remove moorings", "/* DOWN (run by hand) */", "-- == 2. down, if needed ==",
                "-- Downgrade to version 1", "-- Rollback: remove moorings", "-- To undo this, run:",
                "-- ──\u00a0Down—remove moorings"]
    files = [f"{create}\n{comment}\nDELETE FROM mooring;\n{drop}" for comment in comments]
    files += [f"{up};\r\n-- Down: as it was\r\n{down}" for up, down in (
        ("ALTER TABLE a ADD b", "ALTER TABLE a DROP COLUMN b"), ("CREATE UNIQUE INDEX i ON a (b)", "DROP INDEX i"),
        ("ALTER TABLE a RENAME TO b", "ALTER TABLE b RENAME TO a"), ("INSERT INTO a VALUES (1)", "DELETE FROM a"),
        ("UPDATE a SET b = b * 100", "UPDATE a SET b = b / 100"), ("DROP VIEW v", "CREATE VIEW v AS SELECT 1"))]
    files.append("ALTER TABLE u RENAME a TO c;\n-- To undo this:\nALTER TABLE u RENAME c TO a;")
    for text in files:
        assert "Line 2: This comment may begin the way down" in migrate({"1.sql": text}, status=1), text
    assert "way down" in migrate({"1.sql": "-- +goose Up\n" + files[0]}, status=1)
    assert tables(node) == set()
    migrate({"1.sql": f"{create}\n-- Revert the old prices\nCREATE TABLE a AS SELECT * FROM mooring;\n{drop}",
             "2.sql": f"CREATE TABLE b (c);\n-- Down: DROP TABLE b;\n{create}\n-- Not needed any more\n{drop}"})
    assert tables(node) == {"a", "b"}
