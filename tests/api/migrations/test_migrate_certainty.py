"""`quorate migrate` refuses where another tool might have run a migration, or would run it differently."""

import pytest
from migrating import Migrator, step

FILES = {"001_users.sql": step(1), "002_prices.sql": step(2), "003_notes.sql": step(3)}


@pytest.fixture
def migrator(make_server, tmp_path):
    return Migrator(make_server("--db", tmp_path / "only.db"), tmp_path / "migrations")


def table(name, *values):
    return f"CREATE TABLE {name} (what); INSERT INTO {name} VALUES ({'), ('.join(map(repr, values))})"


@pytest.mark.parametrize(("history", "place"), [
    (table("DATABASECHANGELOG", "db/changelog/001_users.sql"), "DATABASECHANGELOG"),
    (table("done", "sql\\002_prices.sql"), "done"),
    (table("_yoyo", "002_prices"), "_yoyo"),
    (table("applied_migrations", 2), "applied_migrations"),
    (table("SchemaVersions", "002"), "SchemaVersions"),
    ("PRAGMA user_version = 2", "user_version"),
])
def test_an_unknown_history_needs_a_baseline(migrator, history, place):
    migrator.execute(history)
    before = migrator.tables()
    for flags in ([], ["--dry-run"]):
        output = migrator.run(FILES, *flags, status=1)
        assert place in output and "--baseline" in output
    assert migrator.tables() == before
    assert "adopted 002_prices.sql" in migrator.run({}, "--baseline", "002_prices.sql")
    assert migrator.steps() == ["3"]
    assert migrator.run({}, "--baseline", "2") == migrator.run({}) == "nothing to apply\n"


def test_ordinary_data_is_no_history(migrator):
    migrator.execute(table("item", 1, 2, "users", "003"))
    migrator.execute("CREATE TABLE goose_db_version (id, version_id, is_applied);"
                     "INSERT INTO goose_db_version VALUES (1, 0, 1)")
    migrator.run(FILES)
    assert migrator.steps() == ["1", "2", "3"]


def test_a_timestamp_counts_in_any_table(migrator):
    migrator.execute(table("done", 20240131120000))
    assert "--baseline" in migrator.run({"20240131120000_a/up.sql": step(1)}, status=1)
    migrator.run({}, "--baseline", "none")
    assert migrator.steps() == ["1"]


def test_a_baseline_beside_an_unknown_table_of_the_usual_name(migrator):
    migrator.execute("CREATE TABLE schema_migrations (id, applied); INSERT INTO schema_migrations VALUES (1, 1)")
    assert "--baseline" in migrator.run(FILES, status=1)
    migrator.run({}, "--baseline", "1")
    migrator.run({"004_more.sql": step(4)})
    assert migrator.steps() == ["2", "3", "4"]


def test_a_baseline_that_does_not_fit(migrator):
    assert "name or the version of one migration" in migrator.run(FILES, "--baseline", "9", status=1)
    migrator.execute("CREATE TABLE gorp_migrations (id, applied_at);"
                     "INSERT INTO gorp_migrations VALUES ('001_users.sql', 0)")
    assert "sql-migrate tells what is applied" in migrator.run({}, "--baseline", "2", status=1)
    migrator.run({})
    assert "has begun already" in migrator.run({"004_more.sql": step(4)}, "--baseline", "4", status=1)
    assert migrator.steps() == ["2", "3"]


def test_a_file_that_was_renamed_after_wrangler_applied_it(migrator):
    migrator.execute("CREATE TABLE d1_migrations (id, name, applied_at);"
                     "INSERT INTO d1_migrations VALUES (1, '001_users.sql', 0), (2, '002_cents.sql', 0)")
    assert "has applied its number as 002_cents.sql" in migrator.run(FILES, status=1)
    assert migrator.tables() == {"d1_migrations"}


LIQUIBASE = "--liquibase formatted sql\n"
REFUSED = [
    ("-- other up\n{}-- other down\nDROP TABLE steps;", "may begin the way down"),
    ("-- +other Up\n{}", "not supported"),
    ("-- atlas:txtar\n\n-- checks.sql --\nSELECT 0;\n-- migration.sql --\n{}", "Line 1: The directive atlas:txtar"),
    ("-- atlas:checkpoint\n{}", "atlas:checkpoint"),
    (LIQUIBASE + "--changeset ann:1\n--preconditions onFail:MARK_RAN\n{}", "Line 3: The directive preconditions"),
    (LIQUIBASE + "--changeset ann:1 splitStatements:false context:test\n{}", "The directive context"),
]
ACCEPTED = [
    "-- rambler up\n{}\n-- rambler down\nDROP TABLE steps;",
    "-- atlas:nolint destructive\n-- Atlas: written by hand\n{}",
    LIQUIBASE + "--changeset ann:1 runInTransaction:true\n--comment: a step\n{}--rollback DROP TABLE steps;",
    "-- Preconditions: none\n-- clean up\n{}SELECT '\n-- atlas:txtar';",
]


def test_directives_are_understood_or_refused(migrator):
    for text, why in REFUSED:
        assert why in migrator.run({"0.sql": text.format(step(0))}, status=1)
    assert migrator.tables() == set()
    migrator.run({f"{number}.sql": text.format(step(number)) for number, text in enumerate(ACCEPTED)})
    assert migrator.steps() == ["0", "1", "2", "3"]


def test_a_repeatable_migration_follows_its_placeholders(migrator):
    for value in ("a", "a", "b"):
        migrator.run({"V1__a.sql": step(1), "R__view.sql": step("${name}")}, "--placeholder", f"name={value}")
    assert migrator.steps() == ["1", "a", "b"]


def test_a_repeatable_migration_that_was_recorded_without_its_values_stays_applied(migrator):
    migrator.run({"V1__a.sql": step(1), "R__view.sql": step("${name}")}, "--placeholder", "name=${name}")
    assert migrator.run({}, "--placeholder", "name=a") == migrator.run({}) == "nothing to apply\n"
