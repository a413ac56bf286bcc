#include "engines/sqlite/schema/alter_column.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/schema/column_storage.hpp"
#include "engines/sqlite/schema/existing_rows.hpp"

namespace quorate {
namespace {

// Sets an option of sqlite3_db_config() for a scope.
class ScopedOption {
 public:
  ScopedOption(sqlite3* database, int option, bool value) : database_(database), option_(option) {
    sqlite3_db_config(database, option, -1, &former_);
    sqlite3_db_config(database, option, value ? 1 : 0, nullptr);
  }
  ~ScopedOption() { sqlite3_db_config(database_, option_, former_, nullptr); }
  ScopedOption(const ScopedOption&) = delete;
  ScopedOption& operator=(const ScopedOption&) = delete;

 private:
  sqlite3* database_;
  int option_;
  int former_ = 0;
};

// Lets SQLite judge the definition in an empty database, where a bad one can do no harm.
Result<ColumnStorage> try_definition(Connection& connection, const ColumnChange& change,
                                     const std::string& table_sql) {
  SQLite::Database empty(":memory:", SQLITE_OPEN_READWRITE);
  Authorizer authorizer(empty.getHandle(), Authorizer::Role::writer);
  {
    const Authorizer::ClientScope client(authorizer);
    const RequestGuard::Scope counted(connection.guard());
    if (empty.tryExec(table_sql) != SQLITE_OK) {
      if (!authorizer.refusal().empty())
        return fail(ErrorCode::forbidden_sql, authorizer.refusal());
      return fail(last_error(empty.getHandle()));
    }
  }
  return storage_of_column(empty, change.table, table_sql, change.column);
}

Result<void> check_same_storage(const ColumnStorage& before, const ColumnStorage& after) {
  const auto refuse = [](const std::string& what) {
    return fail(ErrorCode::sql_error,
                "ALTER COLUMN cannot change " + what + ". Rebuild the table for that.");
  };
  if (before.is_generated || after.is_generated) return refuse("a generated column, or make one");
  if (before.columns != after.columns) return refuse("the number of columns");
  if ((before.is_in_primary_key && !after.is_in_primary_key) ||
      (before.counts_up && !after.counts_up) || before.keys.size() > after.keys.size()) {
    return fail(ErrorCode::sql_error,
                "ALTER COLUMN cannot change a PRIMARY KEY or UNIQUE constraint. It replaces the "
                "whole definition, so repeat the column's PRIMARY KEY, AUTOINCREMENT or UNIQUE in "
                "the new one. To remove them, rebuild the table.");
  }
  if (before.is_in_primary_key != after.is_in_primary_key || before.counts_up != after.counts_up ||
      before.keys != after.keys)
    return refuse("a PRIMARY KEY or UNIQUE constraint");
  if (before.orders_table &&
      (before.conversion != after.conversion || before.collation != after.collation))
    return refuse("the type or collation of the key of a table WITHOUT ROWID");
  return {};
}

// Stores the column's values anew, which is no change that triggers or constraints should see.
void store_again(SQLite::Database& database, const std::string& update) {
  const ScopedOption triggers(database.getHandle(), SQLITE_DBCONFIG_ENABLE_TRIGGER, false);
  const ScopedOption references(database.getHandle(), SQLITE_DBCONFIG_ENABLE_FKEY, false);
  database.exec("PRAGMA ignore_check_constraints = ON");
  const Result<void> stored = guarded([&]() -> Result<void> {
    database.exec(update);
    return {};
  });
  database.tryExec("PRAGMA ignore_check_constraints = OFF");
  throw_if_failed(stored);
}

void store_definition(SQLite::Database& database, std::int64_t row, const std::string& table_sql) {
  const auto version =
      static_cast<std::uint32_t>(database.execAndGet("PRAGMA main.schema_version").getInt());
  {
    const ScopedOption writable(database.getHandle(), SQLITE_DBCONFIG_WRITABLE_SCHEMA, true);
    SQLite::Statement update(database, "UPDATE main.sqlite_master SET sql = ? WHERE rowid = ?");
    update.bind(1, table_sql);
    update.bind(2, row);
    update.exec();
  }
  // The next read makes this connection load the schema again, as it does all others.
  database.exec(
      "PRAGMA main.schema_version = " + std::to_string(static_cast<std::int32_t>(version + 1)) +
      "; SELECT 1 FROM main.sqlite_master LIMIT 1");
}

// While they are off, the end of the transaction checks them, if anything does.
bool enforces_foreign_keys(SQLite::Database& database) {
  int enforces = 0;
  sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_ENABLE_FKEY, -1, &enforces);
  return enforces != 0;
}

Result<void> replace_column(Connection& connection, const ColumnChange& change) {
  SQLite::Database& database = connection.database();
  SQLite::Statement stored(database,
                           "SELECT rowid, sql FROM main.sqlite_master WHERE type = 'table' AND "
                           "name = ? COLLATE NOCASE");
  stored.bind(1, change.table);
  stored.executeStep();
  const std::int64_t row = stored.getColumn(0).getInt64();
  const std::string old_sql = stored.getColumn(1).getString();
  stored.reset();
  const ColumnStorage before = storage_of_column(database, change.table, old_sql, change.column);
  const std::optional<std::string> new_sql = with_column(old_sql, before.place, change.definition);
  if (!new_sql) return fail(ErrorCode::sql_error, "no such column: " + change.column);
  const Result<ColumnStorage> after = try_definition(connection, change, *new_sql);
  if (!after) return fail(after);
  if (auto same = check_same_storage(before, *after); !same) return same;

  const std::string table = "main." + quoted_name(change.table);
  const std::string column = quoted_name(change.column);
  const std::string keep = table + " SET " + column + " = " + column;
  const bool converts = before.conversion != after->conversion;
  const bool changes_values = converts || before.collation != after->collation;
  const std::string& type = after->conversion;
  if (converts && (type == "NUMERIC" || type == "INTEGER" || type == "REAL")) {
    if (auto exact = check_none_rounded(database, change.table, change.column, type); !exact)
      return exact;
  }
  std::optional<TableReferences> references;
  std::vector<std::string> conditions;
  if (changes_values) {
    if (enforces_foreign_keys(database)) references.emplace(database, change.table);
    const RequestGuard::Scope counted(connection.guard());
    conditions = conditions_that_hold(database, change.table, old_sql, *new_sql);
  }
  // A row that is older than the column stores no value for it, and reads the default.
  const bool fills = before.default_sql != after->default_sql || (converts && before.default_sql);
  if (fills) store_again(database, "UPDATE OR IGNORE " + keep);
  store_definition(database, row, *new_sql);
  if (fills || changes_values) database.exec("REINDEX " + table);
  // SQLite would convert a value with the next UPDATE of its row, and leave its indexes behind.
  if (converts)
    store_again(database, "UPDATE OR ABORT " + keep + " WHERE typeof(" + column + ") <> 'null'");

  // The expressions are the client's.
  const RequestGuard::Scope counted(connection.guard());
  Result<void> fits;
  if (after->is_not_null) fits = check_no_nulls(database, change.table, change.column);
  if (fits) fits = check_conditions(database, change.table, conditions);
  return fits && references ? references->check_none_broken(database) : fits;
}

}  // namespace

Result<void> alter_column(Connection& connection, const ColumnChange& change) {
  if (sqlite3_table_column_metadata(connection.handle(), "temp", change.table.c_str(), nullptr,
                                    nullptr, nullptr, nullptr, nullptr, nullptr) == SQLITE_OK)
    return fail(ErrorCode::sql_error, "ALTER COLUMN cannot change a temporary table.");
  SQLite::Database& database = connection.database();
  return guarded([&]() -> Result<void> {
    database.exec("SAVEPOINT _cluster_column");
    Result<void> done = guarded([&] { return replace_column(connection, change); });
    // An interrupted write has ended the whole transaction.
    if (sqlite3_get_autocommit(connection.handle()) != 0) return done;
    if (!done) database.exec("ROLLBACK TO _cluster_column");
    database.exec("RELEASE _cluster_column");
    return done;
  });
}

}  // namespace quorate
