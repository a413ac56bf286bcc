#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "clients/cli/migrations/migration_names.hpp"
#include "clients/cli/migrations/migration_sections.hpp"

namespace quorate {
namespace {

std::string up_of(const std::string& file, SqlDialect dialect = SqlDialect::sqlite) {
  const Result<std::string> sql = up_section(file, dialect);
  return sql ? *sql : "refused: " + sql.error().message;
}

std::string fate_of(const std::string& name, std::vector<std::string> others = {}) {
  others.push_back(name);
  const Result<bool> is_down = is_down_file(name, others);
  if (!is_down) return "refused";
  return *is_down ? "skipped" : "applied";
}

TEST_CASE("only the Up section of a migration is kept") {
  const std::vector<std::pair<std::string, std::string>> markers{
      {"-- +goose Up", "-- +goose Down"},
      {"--+GOOSE   up ", " \t--\t+goose\tDOWN\t"},
      {"\xEF\xBB\xBF-- +goose Up", "-- + goose Down"},
      {"-- +goose NO TRANSACTION\n-- +goose Up", "-- +goose Down"},
      {"-- +migrate Up notransaction", "-- +migrate Down notransaction"},
      {"-- migrate:up transaction:false", "--migrate:down transaction:false"},
      {"-- Migrate : Up", "-- MIGRATE: DOWN"},
      {"-- !Ups", "-- !Downs"},
      {"-- // Create a", "-- //@UNDO"},
      {"", "---- create above / drop below ----"},
      {"-- Up", "-- Down"},
      {"-- Up Migration", "-- ===== DOWN migration ====="},
      {"/* up */", "/* rollback */"}};
  for (const auto& [up, down] : markers) {
    for (const char* const end : {"\n", "\r\n"}) {
      std::string file = up;
      file.append(end).append("CREATE TABLE a (b);").append(end).append(down).append(end);
      const std::string sql = up_of(file + "DROP TABLE a;");
      CAPTURE(file);
      CHECK(sql.contains("CREATE TABLE a (b);"));
      CHECK_FALSE(sql.contains("DROP"));
    }
  }
}

TEST_CASE("a Down section above the Up section leaves its lines empty") {
  CHECK(up_of("-- +migrate Down\nDROP TABLE a;\n-- +migrate Up\nSELECT 1") ==
        "\n\n-- +migrate Up\nSELECT 1");
}

TEST_CASE("a marker ends a statement without a semicolon") {
  CHECK(up_of("-- migrate:up\nSELECT 1\n-- migrate:down\nSELECT 2") ==
        "-- migrate:up\nSELECT 1\n\n");
  CHECK(up_of("-- +goose StatementBegin\nSELECT 1\n-- +goose StatementEnd\nSELECT 2") ==
        "-- +goose StatementBegin\nSELECT 1\n;-- +goose StatementEnd\nSELECT 2");
}

TEST_CASE("text that only resembles a marker is kept") {
  for (const std::string file :
       {"", "INSERT INTO a VALUES ('-- +goose Down');\nSELECT 1;",
        "INSERT INTO a VALUES ('\n-- Down\n');\nSELECT 1;",
        "CREATE TABLE votes (\n-- up\nup,\n-- down\ndown);\nSELECT 1;",
        "SELECT 1; -- down\nSELECT 2;", "-- Migrate: users to accounts\nSELECT 1;",
        "-- migrate down the totals\nSELECT 1;", "-- migrate:\nSELECT 1;",
        "-- Rollback:\n--   DROP TABLE a;\nCREATE TABLE a (b);",
        "CREATE TABLE a (b);\n-- Down\n-- DROP TABLE a;\n",
        "CREATE TABLE a (b);\n--rollback DROP TABLE a;\nSELECT 1;"})
    CHECK(up_of(file) == file);
}

TEST_CASE("an ambiguous migration is refused with the line") {
  const std::vector<std::pair<std::string, std::string>> files{
      {"SELECT 1;\n-- +goose Up\n", "Line 2: There is SQL above"},
      {"SELECT 1;\n-- migrate:down\nSELECT 2;", "Line 2: The SQL above"},
      {"-- migrate:down\nSELECT 2;", "Line 1: The file has a Down marker"},
      {"-- migrate:up\n-- migrate:down\n-- migrate:up\n", "Line 3: This is a second"},
      {"-- +goose Up\nSELECT 1; -- +goose Down\nSELECT 2;", "Line 2: A marker needs"},
      {"-- +goose Up\n/* +goose Down */\nSELECT 2;", "Line 2: A marker needs"},
      {"-- +goose Up\nSELECT '\n-- +goose Down\n';", "Line 3: This marker is inside"},
      {"-- +goose Up\n/*\n  -- +goose Down\n*/ SELECT 2;", "Line 3: This marker is inside"},
      {"-- +goose Up\n-- +goose Dwon\nSELECT 2;", "Line 2: This marker is not"},
      {"-- migrate:up\n-- migrate:dwon\nSELECT 2;", "Line 2: This marker is not"},
      {"-- +goose ENVSUB ON\n", "Line 1: This marker is not"},
      {"-- +goose Up\n-- +goose StatementBegin\n-- +goose Down\n", "Line 2: StatementBegin"},
      {"-- +goose Up\n-- +goose StatementBegin\nSELECT 1;", "Line 2: StatementBegin"},
      {"-- migrate:up\rSELECT 1;\r-- migrate:down\rSELECT 2;", "Line 1: A line ends with CR"},
      {"SELECT 1;\n-- Rollback\nSELECT 2;", "Line 2: This comment may"},
      {"-- +goose Up\nSELECT 1;\n-- goose Down\nSELECT 2;", "Line 3: This comment may"},
      {"-- Up: add a\nSELECT 1;\n-- Down: drop a\nSELECT 2;", "Line 3: This comment may"},
      {"-- Down\nSELECT 2;\n-- Up\nSELECT 1;", "Line 1: This comment may"},
      {"-- Up\nSELECT 1;\n-- Down\nSELECT 2;\n-- Up\nSELECT 3;", "Line 5: The way down has"},
      {"-- Up\nSELECT 1;\n-- Undo\nSELECT 2;\n-- Down\nSELECT 3;", "Line 5: The way down has"}};
  for (const auto& [file, why] : files) {
    const std::string result = up_of(file);
    INFO(result);
    CHECK(result.starts_with("refused: " + why));
  }
}

TEST_CASE("markers are found behind PostgreSQL's quotes") {
  const std::string up = "-- migrate:up\nSELECT $a$ it's $a$, E'\\'', ARRAY['a]'];\n";
  CHECK(up_of(up + "-- migrate:down\nDROP TABLE a;", SqlDialect::postgres) == up + "\n");
}

TEST_CASE("files that undo a migration are known by their names") {
  for (const char* const name : {"down.sql", "Down.sql", "1.DOWN.sql", "1_a.tx.down.sql",
                                 "1.undo.a.sql", "1.a.rollback.sql"})
    CHECK(fate_of(name) == "skipped");
  CHECK(fate_of("1-a-down.sql", {"1-a-up.sql"}) == "skipped");
  CHECK(fate_of("1_a_rollback.sql", {"1_a.sql"}) == "skipped");
  CHECK(fate_of("down_1.sql", {"up_1.sql"}) == "skipped");
  CHECK(fate_of("U1.2__drop_a.sql", {"V1.2__a.sql"}) == "skipped");

  CHECK(fate_of("U1__a.sql", {"V2__a.sql"}) == "refused");
  CHECK(fate_of("1_undo_b.sql", {"1_a.sql"}) == "refused");
  CHECK(fate_of("2_b_down.sql", {"1_a_up.sql"}) == "refused");
  CHECK(fate_of("tear_down.sql", {"schema.sql"}) == "refused");

  for (const char* const name : {"up.sql", "2_downloads.sql", "2_revert_a.sql", "V2__undo_a.sql",
                                 "2_scale_down.sql", "Users__a.sql"})
    CHECK(fate_of(name, {"1_a.sql", "V1__a.sql"}) == "applied");
  CHECK(fate_of("2024-02-01-revert-a.sql", {"2024-01-05-a.sql"}) == "applied");
}

}  // namespace
}  // namespace quorate
