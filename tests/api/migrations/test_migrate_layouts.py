"""`quorate migrate` reads directories as their tools lay them out, and files as people save them."""

import json

import pytest

from migrating import Migrator, step

DOWN = "DROP TABLE steps;"


@pytest.fixture
def migrator(make_server, tmp_path):
    return Migrator(make_server("--db", tmp_path / "only.db"), tmp_path / "migrations")


def goose(number):
    return f"-- +goose Up\n{step(number)}-- +goose Down\n{DOWN}"


def dbmate(number):
    return f"-- migrate:up\n{step(number)}-- migrate:down\n{DOWN}"


def journal(*tags):
    return json.dumps({"entries": [{"tag": tag, "when": 1000 * i} for i, tag in enumerate(tags, 1)]})


# The files that run as steps 1, 2 and 3, and those that are skipped.
LAYOUTS = {
    "plain": ({"1_a.sql": step(1), "2_b.SQL": step(2), "10_c.sql": step(3)}, ["down.sql", "._1_a.sql", "a.sql.bak"]),
    "dotted": ({"1_a.sql": step(1), "1.1_b.sql": step(2), "1.10_c.sql": step(3)}, []),
    "same number": ({"01_a.sql": step(1), "01_b.sql": step(2), "seed.sql": step(3)}, []),
    "goose": ({"1_a.sql": goose(1), "02_b.sql": goose(2), "10_c.sql": goose(3)}, ["schema.sql", "embed.go"]),
    "dbmate": ({"001_a.sql": dbmate(1), "0025_b.sql": dbmate(2), "003_c.sql": dbmate(3)}, ["schema.sql"]),
    "golang-migrate": (
        {"1_a.up.sql": step(1), "2_revert.up.sql": step(2), "10_c.up.sql": "SELECT 1;\n-- Rollback\n" + step(3)},
        ["1_a.down.sql", "2_revert.down.sql"],
    ),
    "sqlx": ({"1_a.sql": step(1), "2_b.up.sql": step(2), "3_c.sql": step(3)}, ["2_b.down.sql"]),
    "Flyway": (
        {"V1_2__a.sql": step(1), "later/V1.10__b.sql": step(2), "R__c.sql": step(3)},
        ["U1_2__a.sql", "afterMigrate.sql"],
    ),
    "Flyway's baseline": (
        {"B2__all.sql": step(1), "V3__b.sql": step(2), "V10__c.sql": step(3)},
        ["V1__a.sql", "V2__b.sql", "B1__all.sql"],
    ),
    "Flyway below": ({"z/V1__a.sql": step(1), "y/V2__b.sql": step(2), "x/V10__c.sql": step(3)}, []),
    "Prisma": (
        {"0_init/migration.sql": step(1), "2024_b/migration.sql": step(2), "2025_c/migration.sql": step(3)},
        ["migration_lock.toml", "2024_b/down.sql"],
    ),
    "Diesel": (
        {"20231231000000_a/up.sql": step(1), "2024-01-02-000000_b/up.sql": step(2), "20240103_c/up.sql": step(3)},
        ["20240103_c/down.sql", ".keep"],
    ),
    "Drizzle": (
        {
            "0000_z.sql": step(1).replace(";", "--> statement-breakpoint"),
            "0000_a.sql": step(2),
            "0001_c.sql": step(3),
            "meta/_journal.json": journal("0000_z", "0000_a", "0001_c"),
        },
        ["0001_abandoned.sql"],
    ),
    "Drizzle 1": (
        {f"2025010100000{n}_a/migration.sql": step(n) for n in (1, 2, 3)},
        ["20250101000001_a/snapshot.json"],
    ),
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_way_up_runs_in_the_order_of_the_tool(migrator, layout):
    files, skipped = LAYOUTS[layout]
    output = migrator.run(files | dict.fromkeys(skipped, DOWN))
    assert migrator.steps() == ["1", "2", "3"]
    named = {line.split()[1] for line in output.splitlines() if line.endswith(", and is skipped")}
    assert named - {"meta/"} == set(skipped)
    assert migrator.run({}).startswith("nothing to apply\n")


AMBIGUOUS = [
    ({"V1__a.sql": step(1), "V2__b.sql": step(2), "V2.0__c.sql": step(3)}, "same version as"),
    ({"1_a.sql": goose(1), "01_b.sql": goose(2)}, "same version as"),
    ({"1_a.up.sql": step(1), "1_b.up.sql": step(2)}, "same version as"),
    ({"1_a.sql": step(1), "01_b.sql": step(2)}, "before or after"),
    ({"001_a.sql": step(1), "0015_b.sql": step(2), "002_c.sql": step(3)}, "before or after"),
    ({"202312311200_a.sql": step(1), "20240101_b.sql": step(2)}, "before or after"),
    ({"V1__a.sql": step(1), "V2_b.sql": step(2)}, "V2_b.sql: Other files here have Flyway's names"),
    ({"V1__a.sql": step(1), "mysql/V1__a.sql": step(1)}, "of one database only"),
    ({"V1__a.sql": step(1), "V2__b.sql": step("${who}")}, "Line 2: Flyway's placeholder ${who}"),
    ({"V1__a.sql": step(1), "V2__b.java": ""}, "V2__b.java: This migration is a program"),
    ({"1_a.sql": goose(1), "2_b.go": ""}, "2_b.go: This migration is a program"),
    ({"1_a/up.sql": step(1), "2_b/migration.sql": step(2)}, "laid out for Diesel"),
    ({"1_a/up.sql": step(1), "2_b.sql": step(2)}, "Use one layout"),
    ({"1_a/up.sql": step(1), "2_b/down.sql": DOWN}, "2_b/: It has no up.sql"),
    ({"a.sql": step(1), "meta/_journal.json": journal("a", "b")}, "b.sql, which is missing"),
    ({"a.sql": step(1), "meta/_journal.json": "<<<<<<< HEAD"}, "It is not JSON"),
    ({"1_a.up.sql": f"-- Up\n{step(1)}-- Down\n{DOWN}"}, "may begin the way down"),
    ({"1.sql": step(1), "2.sql": step("Zoë").encode("cp1252")}, "--encoding windows-1252"),
]


def test_an_ambiguous_directory_is_refused_before_anything_runs(migrator, tmp_path):
    for number, (files, why) in enumerate(AMBIGUOUS):
        migrator.directory = tmp_path / str(number)
        output = migrator.run(files, status=1)
        assert why in output and "Nothing was applied." in output
    assert migrator.tables() == set()


def test_options_resolve_what_is_refused(migrator):
    files = {"V1__a.sql": "-- ${note}\n" + step("${who}"), "V2__b.java": "", "seed.sql": DOWN}
    output = migrator.run(files, "--placeholder", "who=a=b", "--skip", "V2__b.java", "--skip", "seed.sql")
    assert migrator.steps() == ["a=b"] and "seed.sql is named by --skip" in output


def test_a_repeatable_migration_runs_again_when_it_has_changed(migrator):
    migrator.run({"V1__a.sql": step(1), "R__view.sql": step("old")})
    migrator.run({"V2__b.sql": step(2), "R__view.sql": step("new")})
    assert "R__view.sql: Line 1" in migrator.run({"R__view.sql": "nonsense"}, status=1)
    migrator.run({"R__view.sql": step("new")})
    assert migrator.steps() == ["1", "old", "2", "new"]


def test_a_late_file_runs_with_a_note_and_a_renamed_one_does_not(migrator):
    migrator.run({"1_a.sql": step(1), "3_c.sql": step(3)})
    assert "2_b.sql runs out of order, after 3_c.sql" in migrator.run({"2_b.sql": step(2)})
    (migrator.directory / "1_a.sql").rename(migrator.directory / "01_a.sql")
    assert "01_a.sql: It was applied as 1_a.sql" in migrator.run({}, status=1)
    assert migrator.steps() == ["1", "3", "2"]


def test_every_form_of_a_file_is_the_same_migration(migrator):
    text = "-- migrate:up\n-- It's first.\n" + step("Zoë\nMüller") + "-- migrate:down\n" + DOWN
    forms = [text.replace("\n", end).encode() for end in ("\n", "\r\n", "\r")]
    forms += [text.encode(name) for name in ("utf-8-sig", "cp1252")]
    files = {f"{number}.sql": form for number, form in enumerate(forms)}
    migrator.run(files, "--encoding", "windows-1252")
    assert migrator.steps() == ["Zoë\nMüller"] * len(forms)
    converted = dict(zip(files, forms[1:] + forms[:1], strict=True))
    assert migrator.run(converted, "--encoding", "windows-1252") == "nothing to apply\n"


def test_a_file_in_utf_16_needs_the_option_and_keeps_its_checksum(migrator):
    files = {"001_a.sql": dbmate("Zoë"), "0025_b.sql": dbmate(2), "003_c.sql": dbmate(3)}
    wide = {name: text.encode("utf-16") for name, text in files.items()}
    assert "Line 1 is not UTF-8. Name the encoding, as in --encoding" in migrator.run(wide, status=1)
    migrator.run(wide, "--encoding", "utf-16")
    assert migrator.steps() == ["Zoë", "2", "3"]
    assert "Line 1 is not UTF-8" in migrator.run(wide, status=1)
    assert migrator.run(files) == "nothing to apply\n"


def test_other_line_ends_than_those_of_the_file_are_data(migrator):
    migrator.run({"1.sql": step("a\r\nb\rc") + "CREATE TABLE t (a,\r\nb);"})
    assert migrator.node.rows("SELECT sql FROM sqlite_schema WHERE name = 't'") == [["CREATE TABLE t (a,\nb)"]]
    assert migrator.steps() == ["a\r\nb\rc"]


@pytest.mark.parametrize("flags", [[], ["--dry-run"]], ids=["run", "dry"])
def test_a_rebuild_keeps_the_rows_that_refer_to_the_table(migrator, flags):
    files = {
        "1.sql": """CREATE TABLE a (id INTEGER PRIMARY KEY); INSERT INTO a VALUES (1), (2);
                    CREATE TABLE b (a REFERENCES a ON DELETE CASCADE); INSERT INTO b VALUES (1), (2);""",
        "2.sql": """CREATE TABLE new (id INTEGER PRIMARY KEY, more); INSERT INTO new SELECT id, 0 FROM a;
                    DROP TABLE IF EXISTS "a"; ALTER TABLE new RENAME TO A; PRAGMA foreign_keys = ON;""",
        "3.sql": "DELETE FROM a WHERE id = 2; CREATE TABLE c (n CHECK (n = 1)); INSERT INTO c SELECT count(*) FROM b;",
    }
    migrator.run(files, *flags)
    assert migrator.tables() == set() if flags else migrator.node.rows("SELECT * FROM b") == [[1]]


def test_references_may_be_broken_within_a_migration(migrator):
    files = {
        "1.sql": """CREATE TABLE a (id INTEGER PRIMARY KEY); CREATE TABLE b (a REFERENCES a);
                    INSERT INTO b VALUES (1); INSERT INTO a VALUES (1);""",
        "2.sql": "DROP TABLE a; DROP TABLE b;" + step(2),
        "3.sql": "-- +goose NO TRANSACTION\n-- +goose Up\nVACUUM;\n",
    }
    assert "+ CREATE TABLE steps" in migrator.run(files, "--dry-run")
    migrator.run({})
    assert migrator.tables() == {"steps", "schema_migrations"}
