"""`quorate migrate` adopts the histories of other tools, and keeps those of applications apart."""

import hashlib
import json
import zlib

import pytest

from conftest import POSTGRES, PostgresServer
from migrating import Migrator, step

FIRST = step(1).encode()
SHA256 = hashlib.sha256(FIRST).hexdigest()
SHA384 = hashlib.sha384(FIRST).hexdigest()
JOURNAL = json.dumps({"entries": [{"tag": "a", "when": 1700000000123}, {"tag": "b", "when": 1800000000000}]})
FLYWAY = "CREATE TABLE flyway_schema_history (installed_rank, version, type, script, checksum, success);"
PRISMA = "CREATE TABLE _prisma_migrations (checksum, finished_at, migration_name, rolled_back_at);"
SQLX = "CREATE TABLE _sqlx_migrations (version BIGINT, description, success, checksum, execution_time);"
GOLANG_MIGRATE = "CREATE TABLE schema_migrations (version BIGINT, dirty BOOLEAN);"
GOOSE = "CREATE TABLE goose_db_version (id INTEGER PRIMARY KEY, version_id, is_applied);"
D1 = "CREATE TABLE d1_migrations (id INTEGER PRIMARY KEY, name TEXT UNIQUE, applied_at);"
ATLAS = "CREATE TABLE atlas_schema_revisions (version, description, type, applied, total, error, hash);"


def crc(text):
    return int.from_bytes(zlib.crc32(text.replace("\n", "").encode()).to_bytes(4), signed=True)


@pytest.fixture
def migrator(make_server, tmp_path):
    return Migrator(make_server("--db", tmp_path / "only.db"), tmp_path / "migrations")


# In each, the tool has applied all but step 2.
HISTORIES = {
    "goose": (
        {"001_a.sql": "-- +goose Up\n" + step(1), "002_b.go": "", "003_c.sql": "-- +goose Up\n" + step(2)},
        GOOSE + "INSERT INTO goose_db_version VALUES (1, 0, 1), (2, 1, 1), (3, 2, 1), (9, 3, 1), (10, 3, 0)",
    ),
    "dbmate": (
        {"001_a.sql": "-- migrate:up\n" + step(1), "002_b.sql": "-- migrate:up\n" + step(2)},
        "CREATE TABLE schema_migrations (version TEXT); INSERT INTO schema_migrations VALUES ('001')",
    ),
    "golang-migrate": (
        {"1_a.up.sql": step(1), "9_b.up.sql": step(1), "10_c.up.sql": step(2)},
        GOLANG_MIGRATE + "INSERT INTO schema_migrations VALUES (9, false)",
    ),
    "sqlx": (
        {"01_a.sql": step(1).replace("\n", "\r\n"), "02_b.sql": step(2)},
        SQLX + f"INSERT INTO _sqlx_migrations VALUES (1, 'a', true, x'{SHA384}', 1)",
    ),
    "Flyway": (
        {"V1__a.sql": step(0), "V1_1__b.sql": step(1), "V2__c.sql": step(2), "R__d.sql": step(3), "B1_1__e.sql": "?"},
        FLYWAY
        + f"""INSERT INTO flyway_schema_history VALUES (1, '1', 'BASELINE', '', NULL, 1),
              (2, '1.1', 'SQL', 'V1_1__b.sql', {crc(step(1))}, 1), (3, '2', 'SQL', 'V2__c.sql', 5, 1),
              (4, '2', 'UNDO_SQL', 'U2__c.sql', 6, 1), (5, NULL, 'SQL', 'R__d.sql', {crc(step(3))}, 1)""",
    ),
    "Prisma": (
        {"1_a/migration.sql": step(1), "2_b/migration.sql": step(2)},
        PRISMA + f"INSERT INTO _prisma_migrations VALUES ('{SHA256}', 1, '1_a', NULL), ('', NULL, '2_b', 2)",
    ),
    "wrangler": (
        {"0001_a.sql": step(1), "0001_b.sql": step(2), "0002_c.sql": step(3)},
        D1 + "INSERT INTO d1_migrations VALUES (1, '0001_a.sql', 0), (2, '0002_c.sql', 0)",
    ),
    "wrangler with Drizzle's files": (
        {"a.sql": step(1), "b.sql": step(2), "meta/_journal.json": JOURNAL},
        D1 + "INSERT INTO d1_migrations VALUES (1, 'a.sql', 0)",
    ),
    "Atlas from a checkpoint": (
        {"20240101_a.sql": step(0), "20240201_checkpoint.sql": "-- atlas:checkpoint\n" + step(1)}
        | {"20240301_b.sql": step(3), "20240401_c.sql": "-- atlas:txmode none\n" + step(2), "atlas.sum": ""},
        ATLAS
        + """INSERT INTO atlas_schema_revisions VALUES ('.atlas_cloud_identifier', '', 2, 0, 0, NULL, ''),
              ('20240201', '', 2, 2, 2, '', ''), ('20240301', '', 6, 1, 2, 'failed', '')""",
    ),
    "Diesel": (
        {"2024-01-31-120000_a/up.sql": step(1), "2024-02-01-120000_b/up.sql": step(2)},
        """CREATE TABLE __diesel_schema_migrations (version, run_on);
           INSERT INTO __diesel_schema_migrations VALUES ('20240131120000', 0)""",
    ),
    "Drizzle": (
        {"a.sql": step(1), "b.sql": step(2), "meta/_journal.json": JOURNAL},
        f"""CREATE TABLE __drizzle_migrations (id, hash, created_at);
            INSERT INTO __drizzle_migrations VALUES (NULL, '{SHA256}', 1700000000123)""",
    ),
    "Drizzle 1": (
        {"20231114221320_a/migration.sql": step(1), "20231114221320_a/snapshot.json": "{}"}
        | {"20240101000000_b/migration.sql": step(2), "20250101000000_c/migration.sql": step(1)},
        f"""CREATE TABLE __drizzle_migrations (id, hash, created_at, name); INSERT INTO __drizzle_migrations
            VALUES (1, '{SHA256}', 1700000000123, NULL), (2, '{SHA256}', 1735689600000, '20250101000000_c')""",
    ),
}


@pytest.mark.parametrize("tool", HISTORIES)
def test_only_what_the_tool_has_not_applied_runs(migrator, tool):
    files, history = HISTORIES[tool]
    migrator.execute(history)
    (table,) = migrator.tables()
    rows = migrator.node.rows(f"SELECT * FROM {table}")
    assert "would adopt" in migrator.run(files, "--dry-run") and migrator.tables() == {table}
    output = migrator.run({})
    assert f" from {table}\n" in output and "has changed" not in output
    assert migrator.steps() == ["2"]
    assert migrator.node.rows(f"SELECT * FROM {table}") == rows
    assert migrator.run({}).startswith("nothing to apply\n")
    migrator.execute(f"DROP TABLE {table}")
    assert migrator.run({}).startswith("nothing to apply\n")


UNUSABLE = [
    ("1_a.up.sql", GOLANG_MIGRATE + "INSERT INTO schema_migrations VALUES (1, true)", "did not finish 1"),
    ("1_a.up.sql", GOLANG_MIGRATE + "INSERT INTO schema_migrations VALUES (7, false)", "none of these migrations"),
    ("1_a.sql", "CREATE TABLE schema_migrations (id, applied)", "is not the history of a known tool"),
    ("1_a.sql", SQLX + "INSERT INTO _sqlx_migrations VALUES (1, 'a', true, x'00', 1)", "changed since sqlx"),
    ("V1__a.sql", FLYWAY + "INSERT INTO flyway_schema_history VALUES (1, '1', 'SQL', '', 5, 1)", "changed since"),
    ("V1__a.sql", FLYWAY + "INSERT INTO flyway_schema_history VALUES (1, '1', 'SQL', '', 5, 0)", "did not finish"),
    ("1_a.sql", ATLAS + "INSERT INTO atlas_schema_revisions VALUES ('1', '', 2, 1, 2, '', '')", "did not finish"),
    ("1_a.sql", D1 + "INSERT INTO d1_migrations VALUES (1, '1_renamed.sql', 0)", "--baseline"),
    ("a/migration.sql", PRISMA + "INSERT INTO _prisma_migrations VALUES ('', NULL, 'a', NULL)", "did not finish"),
]


def test_a_history_that_cannot_be_trusted_stops_the_run(migrator, tmp_path):
    for number, (name, history, why) in enumerate(UNUSABLE):
        migrator.directory = tmp_path / str(number)
        migrator.execute(history)
        assert why in migrator.run({name: step(1)}, status=1)
        (table,) = migrator.tables()
        migrator.execute(f"DROP TABLE {table}")


def test_what_the_tool_applies_later_is_adopted_too(migrator):
    migrator.execute(GOLANG_MIGRATE + "INSERT INTO schema_migrations VALUES (1, false)")
    migrator.run({"1_a.up.sql": step(1)})
    migrator.execute("UPDATE schema_migrations SET version = 2")
    migrator.run({"2_b.up.sql": step(2), "3_c.up.sql": step(3)})
    assert migrator.steps() == ["3"]


def test_a_number_is_adopted_only_once(migrator, tmp_path):
    migrator.execute(GOOSE + "INSERT INTO goose_db_version VALUES (1, 1, 1)")
    migrator.run({"1_users.sql": "-- +goose Up\n" + step(1)})
    second = Migrator(migrator.node, tmp_path / "second")
    assert "applied as 1_users.sql" in second.run({"1_bills.sql": "-- +goose Up\n" + step(2)}, status=1)


def test_a_file_that_appears_below_the_adopted_ones_is_not_taken_for_applied(migrator):
    migrator.execute(GOLANG_MIGRATE + "INSERT INTO schema_migrations VALUES (10, false)")
    migrator.run({"1_a.up.sql": step(1), "10_c.up.sql": step(10)})
    assert "give it a later number" in migrator.run({"5_merged.up.sql": step(5)}, status=1)


@pytest.mark.parametrize("flags", [[("--table", "goose_db_version"), ()], [(), ("--table", "goose_db_version")]])
def test_a_history_is_adopted_into_one_table(migrator, flags):
    migrator.execute(GOOSE + "INSERT INTO goose_db_version VALUES (1, 1, 1)")
    migrator.run({f"{n}_a.sql": "-- +goose Up\n" + step(n) for n in (1, 2)}, *flags[0])
    assert "was adopted into" in migrator.run({}, *flags[1], status=1)
    assert migrator.steps() == ["2"]


def test_a_second_application_has_its_own_history(migrator, tmp_path):
    migrator.execute(GOOSE + "INSERT INTO goose_db_version VALUES (1, 1, 1)")
    migrator.run({"1_init.sql": "-- +goose Up\n" + step("first")})
    second = Migrator(migrator.node, tmp_path / "second")
    assert "--table" in second.run({"1_init.sql": "-- +goose Up\n" + step("second")}, status=1)
    assert "goose_db_version is not adopted" in second.run({}, "--table", 'Second "app"')
    assert second.run({}, "--table", 'Second "app"') == migrator.run({}) == "nothing to apply\n"
    assert migrator.steps() == ["second"]


def test_a_tools_table_with_another_name_is_adopted(migrator):
    migrator.execute("CREATE TABLE shop (version); INSERT INTO shop VALUES ('1')")
    assert "adopted 1.sql from shop" in migrator.run({"1.sql": step(1), "2.sql": step(2)}, "--table", "shop")
    assert migrator.steps() == ["2"] and "shop_quorate" in migrator.tables()


def test_histories_in_postgresql(tmp_path):
    if POSTGRES is None:
        pytest.skip("QUORATE_TEST_POSTGRES names no server")
    server = PostgresServer(tmp_path).start()
    migrator = Migrator(server, tmp_path / "migrations")
    migrator.execute(GOLANG_MIGRATE + "INSERT INTO schema_migrations VALUES (1, false)")
    migrator.run({"1_a.up.sql": step(1), "2_b.up.sql": step(2)})
    assert migrator.run({}) == "nothing to apply\n"
    assert server.rows("SELECT n FROM steps") == [["2"]]
    assert server.stop() == 0
