// Creates databases as other programs would, and tries to restore them.
#pragma once

#include <SQLiteCpp/Database.h>
#include <sqlite3.h>

#include "tests/contract/support.hpp"

namespace quorate::testing {

inline int compare_texts(void*, int size, const void* one, int other_size, const void* other) {
  return std::string_view(static_cast<const char*>(one), static_cast<std::size_t>(size))
      .compare({static_cast<const char*>(other), static_cast<std::size_t>(other_size)});
}

inline void return_argument(sqlite3_context* context, int, sqlite3_value** values) {
  sqlite3_result_value(context, values[0]);
}

// Creates a database as a program with its own collation and function would.
inline std::filesystem::path make(const TemporaryDirectory& directory, const std::string& sql) {
  const std::filesystem::path file = directory.path() / "foreign.db";
  SQLite::Database database(file.string(), SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
  sqlite3_create_collation(database.getHandle(), "LOCALIZED", SQLITE_UTF8, nullptr, compare_texts);
  sqlite3_create_function(database.getHandle(), "app", 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC,
                          nullptr, return_argument, nullptr, nullptr);
  database.exec(sql);
  return file;
}

// Returns the reason why the file is rejected, or an empty string if it was restored and could be
// used.
inline std::string refusal_of(const std::filesystem::path& file) {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE present (id INTEGER PRIMARY KEY)"});
  if (const Result<void> accepted = engine->accept(file); !accepted) {
    CHECK(accepted.error().code != ErrorCode::io_error);
    CHECK(accepted.error().code != ErrorCode::internal);
    CHECK(engine.value("SELECT count(*) FROM present") == integer(0));
    return accepted.error().message;
  }
  ClusterMeta meta = test_meta("n1");
  meta.applied = {.index = 1, .term = 1};
  expect_ok(engine->make_snapshot_of(file, meta, {{"k", 3'600'000'000, "o"}}));
  engine.detach_follower();
  expect_ok(engine->restore(file));
  engine.apply({"CREATE TABLE later (id INTEGER PRIMARY KEY, v)",
                "INSERT INTO later (v) VALUES (1)", "CREATE TABLE copied AS SELECT * FROM later"});
  expect_value(expect_value(engine->open_reader())->describe_tables("", Deadline::max()));
  CHECK(engine.content().tables.at("later").rows == 1);
  CHECK(expect_value(engine->find_outcome("k")) == "o");
  engine.reopen();
  expect_ok(engine->check_health());
  return "";
}

struct Foreign {
  const char* sql;
  // Part of the expected error message. Empty if the database is accepted.
  const char* refusal = "";
};

inline void check(const std::vector<Foreign>& databases) {
  for (const Foreign& database : databases) {
    INFO(std::string(database.sql));
    const TemporaryDirectory directory;
    const std::string refusal = refusal_of(make(directory, database.sql));
    INFO("refusal: " << refusal);
    CHECK(refusal.empty() == std::string_view(database.refusal).empty());
    CHECK(refusal.contains(database.refusal));
  }
}

}  // namespace quorate::testing
