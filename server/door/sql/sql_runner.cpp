#include "server/door/sql/sql_runner.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <cstring>
#include <string>

#include "engines/common/parameter_binding.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/connection/sqlite_setup.hpp"

namespace quorate::door {
namespace {

constexpr int kBusyTimeoutMs = 2'000;
// From SQLite's day 0 to 1970-01-01.
constexpr sqlite3_int64 kUnixEpochMs = 210'866'760'000'000;

thread_local std::int64_t transaction_clock_us = 0;

// Returns the name of a VFS whose clock shows transaction_clock_us.
const char* stopped_clock_vfs() {
  static const sqlite3_vfs* const registered = [] {
    prepare_sqlite();
    static sqlite3_vfs vfs = *sqlite3_vfs_find("unix");
    vfs.zName = "quorate-0.1";
    vfs.xCurrentTimeInt64 = [](sqlite3_vfs*, sqlite3_int64* now_ms) {
      *now_ms = kUnixEpochMs + transaction_clock_us / 1'000;
      return SQLITE_OK;
    };
    sqlite3_vfs_register(&vfs, 0);
    return &vfs;
  }();
  return registered->zName;
}

SqlRunner::Context& context_of(sqlite3_context* call) {
  return *static_cast<SqlRunner::Context*>(sqlite3_user_data(call));
}

// SplitMix64 (Steele, Lea, Flood: "Fast Splittable Pseudorandom Number Generators").
std::uint64_t next_random(sqlite3_context* call) {
  std::uint64_t mixed = context_of(call).random += 0x9e3779b97f4a7c15U;
  mixed = (mixed ^ (mixed >> 30U)) * 0xbf58476d1ce4e5b9U;
  mixed = (mixed ^ (mixed >> 27U)) * 0x94d049bb133111ebU;
  return mixed ^ (mixed >> 31U);
}

void random_integer(sqlite3_context* call, int, sqlite3_value**) {
  sqlite3_result_int64(call, static_cast<sqlite3_int64>(next_random(call)));
}

void random_blob(sqlite3_context* call, int, sqlite3_value** arguments) {
  const sqlite3_int64 size = std::max<sqlite3_int64>(1, sqlite3_value_int64(arguments[0]));
  if (size > sqlite3_limit(sqlite3_context_db_handle(call), SQLITE_LIMIT_LENGTH, -1))
    return sqlite3_result_error_toobig(call);
  std::string bytes(static_cast<std::size_t>(size), '\0');
  for (std::size_t at = 0; at < bytes.size(); at += sizeof(std::uint64_t)) {
    const std::uint64_t word = next_random(call);
    std::memcpy(&bytes[at], &word, std::min(sizeof(word), bytes.size() - at));
  }
  sqlite3_result_blob64(call, bytes.data(), bytes.size(), SQLITE_TRANSIENT);
}

std::int64_t changes_so_far(sqlite3_context* call) {
  return sqlite3_total_changes64(sqlite3_context_db_handle(call)) - context_of(call).changes_before;
}

void total_changes(sqlite3_context* call, int, sqlite3_value**) {
  sqlite3_result_int64(call, changes_so_far(call));
}

// Until the transaction has changed something, SQLite's own count is that of an earlier one.
void changes(sqlite3_context* call, int, sqlite3_value**) {
  sqlite3_result_int64(
      call, changes_so_far(call) == 0 ? 0 : sqlite3_changes64(sqlite3_context_db_handle(call)));
}

// Statistics about the cluster's own tables would differ between nodes.
int skip_own_statistics(void*, int action, const char* table, const char*, const char*,
                        const char*) {
  const bool skips = action == SQLITE_ANALYZE && std::string_view(table).starts_with("_cluster_");
  return skips ? SQLITE_IGNORE : SQLITE_OK;
}

Placeholders placeholders_of(sqlite3_stmt* statement) {
  Placeholders placeholders;
  for (int i = 1; i <= sqlite3_bind_parameter_count(statement); ++i) {
    const char* name = sqlite3_bind_parameter_name(statement, i);
    placeholders.emplace_back(name == nullptr || *name == '?' ? "" : name + 1);
  }
  return placeholders;
}

// Runs a statement once with the values that are bound, and adds its outcome to the result.
Result<void> run_bound(sqlite3_stmt* compiled, const Statement& statement, StatementKind kind,
                       StatementResult& result) {
  sqlite3* const database = sqlite3_db_handle(compiled);
  std::int64_t rows = 0;
  int code = sqlite3_step(compiled);
  for (; code == SQLITE_ROW; code = sqlite3_step(compiled), ++rows) {
    Row& row = result.rows.emplace_back();
    for (int i = 0; i < sqlite3_column_count(compiled); ++i)
      row.push_back(to_value(view_of(sqlite3_column_value(compiled, i))));
  }
  if (code != SQLITE_DONE) return fail(last_error(database));
  sqlite3_reset(compiled);
  const bool must_match = kind == StatementKind::update || kind == StatementKind::remove;
  if (must_match || kind == StatementKind::insert) {
    rows = sqlite3_changes64(database);
    result.rows_affected += rows;
  }
  const bool is_as_required = statement.expect_rows
                                  ? rows == *statement.expect_rows
                                  : rows > 0 || !must_match || statement.allow_no_rows;
  if (is_as_required) return {};
  return fail(ErrorCode::row_count_mismatch,
              "a statement affects " + std::to_string(rows) + " rows, unlike on its leader");
}

}  // namespace

SqlRunner::SqlRunner(const std::filesystem::path& file)
    : database_(std::filesystem::absolute(file).string(), SQLITE_OPEN_READWRITE, kBusyTimeoutMs,
                stopped_clock_vfs()) {
  sqlite3* const handle = database_.getHandle();
  sqlite3_extended_result_codes(handle, 1);
  sqlite3_limit(handle, SQLITE_LIMIT_ATTACHED, 0);
  for (const int option :
       {SQLITE_DBCONFIG_DEFENSIVE, SQLITE_DBCONFIG_DQS_DML, SQLITE_DBCONFIG_DQS_DDL})
    sqlite3_db_config(handle, option, 1, nullptr);
  // Merely looking at a database must not move its write-ahead log into it.
  if (std::filesystem::exists(file.string() + "-wal"))
    sqlite3_db_config(handle, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  sqlite3_set_authorizer(handle, skip_own_statistics, nullptr);
  const auto install = [&](const char* name, int arguments, auto function) {
    database_.check(sqlite3_create_function(handle, name, arguments, SQLITE_UTF8 | SQLITE_INNOCUOUS,
                                            &context_, function, nullptr, nullptr));
  };
  install("random", 0, random_integer);
  install("randomblob", 1, random_blob);
  install("changes", 0, changes);
  install("total_changes", 0, total_changes);
  database_.exec("PRAGMA foreign_keys = ON; PRAGMA synchronous = NORMAL");
}

Result<TransactionResult> SqlRunner::run(const Transaction& transaction, std::int64_t clock_us,
                                         std::uint64_t seed) {
  transaction_clock_us = clock_us;
  context_ = {.random = seed, .changes_before = sqlite3_total_changes64(database_.getHandle())};
  sqlite3_set_last_insert_rowid(database_.getHandle(), 0);
  TransactionResult result;
  for (const Statement& statement : transaction.statements) {
    auto done = run_statement(statement);
    if (!done) return fail(done);
    result.statements.push_back(std::move(*done));
  }
  // Virtual tables write what they hold back, in the same portions as on the other nodes.
  database_.exec("SAVEPOINT settle; RELEASE settle");
  return result;
}

Result<StatementResult> SqlRunner::run_statement(const Statement& statement) {
  sqlite3* const database = database_.getHandle();
  sqlite3_stmt* compiled = nullptr;
  // Empty statements may come first.
  for (const char* rest = statement.sql.c_str(); compiled == nullptr;) {
    if (*rest == '\0') return fail(ErrorCode::sql_error, "a statement is empty");
    if (sqlite3_prepare_v2(database, rest, -1, &compiled, &rest) != SQLITE_OK)
      return fail(last_error(database));
  }
  const OwnedStatement owner(compiled);
  const StatementKind kind = kind_of(statement.sql);
  StatementResult result;
  if (statement.rows.empty()) {
    const auto values = match_parameters(placeholders_of(compiled), statement.parameters);
    if (!values) return fail(values);
    for (std::size_t i = 0; i < values->size(); ++i)
      database_.check(bind_value(compiled, static_cast<int>(i) + 1, *(*values)[i]));
    if (auto done = run_bound(compiled, statement, kind, result); !done) return fail(done);
  } else {
    const auto places = match_rows(placeholders_of(compiled), statement.rows);
    if (!places) return fail(places);
    for (ParameterRowsReader reader(statement.rows); reader.next();) {
      for (std::size_t i = 0; i < places->size(); ++i)
        database_.check(bind_value(compiled, static_cast<int>(i) + 1, reader.row()[(*places)[i]]));
      if (auto done = run_bound(compiled, statement, kind, result); !done) return fail(done);
    }
  }
  for (int i = 0; i < sqlite3_column_count(compiled); ++i)
    result.columns.emplace_back(sqlite3_column_name(compiled, i));
  result.last_insert_id = sqlite3_last_insert_rowid(database);
  return result;
}

}  // namespace quorate::door
