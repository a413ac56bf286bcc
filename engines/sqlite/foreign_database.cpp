#include "engines/sqlite/foreign_database.hpp"

#include <SQLiteCpp/Transaction.h>
#include <sqlite3.h>

#include <array>
#include <limits>
#include <string>
#include <string_view>

#include "core/storage/file.hpp"
#include "engines/sqlite/definition_checks.hpp"
#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/raw_statement.hpp"
#include "engines/sqlite/schema.hpp"
#include "engines/sqlite/stale_rows.hpp"
#include "engines/sqlite/table_descriptions.hpp"
#include "engines/sqlite/table_shape.hpp"
#include "engines/sqlite/writer.hpp"

namespace quorate {
namespace {

// SQLite itself would accept a file of a few bytes as an empty database, and one with a newer
// format as read-only.
Result<void> check_header(const std::filesystem::path& path) {
  constexpr std::string_view kMagic("SQLite format 3\0", 16);
  constexpr std::size_t kWriteVersion = 18;
  constexpr std::size_t kReadVersion = 19;
  constexpr char kWithLog = 2;
  std::array<char, 100> header{};
  const File file(path, O_RDONLY);
  const bool is_read =
      file.is_open() && ::read(file.descriptor(), header.data(), header.size()) == header.size();
  if (!is_read || std::string_view(header.data(), kMagic.size()) != kMagic)
    return fail(ErrorCode::corrupt, "It is not a SQLite database.");
  if (header[kWriteVersion] > kWithLog || header[kReadVersion] > kWithLog)
    return fail(ErrorCode::corrupt, "It has a format that this version of SQLite does not know.");
  return {};
}

Result<void> check_encoding(SQLite::Database& database) {
  const std::string encoding = database.execAndGet("PRAGMA encoding").getString();
  if (encoding == "UTF-8") return {};
  return fail(
      ErrorCode::sql_error,
      "Its text is stored in " + encoding +
          ". Copy it into a database in UTF-8 first: sqlite3 old.db .dump | sqlite3 new.db");
}

// Checks that the modules of all virtual tables are available, and that a client could have created
// these tables.
Result<void> check_virtual_tables(SQLite::Database& database) {
  SQLite::Database empty(":memory:", SQLITE_OPEN_READWRITE);
  Authorizer authorizer(empty.getHandle(), Authorizer::Role::writer);
  SQLite::Statement tables(
      database, "SELECT name, sql FROM main.sqlite_master WHERE type = 'table' AND rootpage = 0");
  while (tables.executeStep()) {
    const Authorizer::ClientScope scope(authorizer);
    sqlite3_stmt* statement = nullptr;
    sqlite3_prepare_v2(empty.getHandle(), tables.getColumn(1).getText(), -1, &statement, nullptr);
    sqlite3_finalize(statement);
    if (!authorizer.refusal().empty()) return fail(ErrorCode::forbidden_sql, authorizer.refusal());
    pragma(database, "table_xinfo", tables.getColumn(0).getString()).executeStep();
  }
  return {};
}

// A table or view of that name would hide SQLite's own.
Result<void> check_page_table(SQLite::Database& database) {
  if (!find_table(database.getHandle(), "sqlite_dbpage")) return {};
  return fail(ErrorCode::forbidden_sql, "The name sqlite_dbpage belongs to SQLite.");
}

Result<void> check_rows_have_names(SQLite::Database& database) {
  const std::string table = find_unaddressable_table(database);
  return table.empty() ? Result<void>() : unaddressable(table);
}

Result<void> check_reads(SQLite::Database& database) {
  // A view harms only the statements that use it, and may take long to compile.
  for (const ListedTable& table : list_tables(database.getHandle())) {
    if (table.type != "view") describe_tables(database, table.name, Deadline::max());
  }
  check_readable(database);
  return {};
}

// SQLite takes a table's name from its definition, and lets sqlite_master spell it in another case.
Result<void> check_spelling(SQLite::Database& database) {
  for (const ListedTable& table : list_tables(database.getHandle())) {
    if (table.type == "view" || table.type == "virtual") continue;
    const RawStatement rows(database.getHandle(), "SELECT * FROM main." + quoted(table.name));
    const char* const defined = sqlite3_column_table_name(rows.handle(), 0);
    if (defined == nullptr || table.name == defined) continue;
    return fail(ErrorCode::corrupt, "The table " + std::string(defined) + " is listed as " +
                                        table.name + " in sqlite_master. VACUUM mends that.");
  }
  return {};
}

Result<void> settle_indexes(SQLite::Database& database) {
  const std::string problem = repair_indexes(database);
  if (problem.empty()) return {};
  return fail(ErrorCode::corrupt,
              "Its indexes do not fit its tables, and cannot be rebuilt: " + problem + ".");
}

// Changes nothing that a query can see, and nothing at all if it fails.
Result<void> settle_all(SQLite::Database& database, bool rebuilds_first) {
  SQLite::Transaction transaction(database);
  if (auto rebuilt = rebuilds_first ? settle_indexes(database) : Result<void>(); !rebuilt)
    return rebuilt;
  database.exec("PRAGMA ignore_check_constraints = ON");
  if (auto settled = settle_rows(database); !settled) return settled;
  if (auto rebuilt = settle_indexes(database); !rebuilt) return rebuilt;
  transaction.commit();
  return {};
}

// Rows and indexes must be what a node would make of them.
Result<void> settle_content(SQLite::Database& database) {
  sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, nullptr);
  sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_ENABLE_FKEY, 0, nullptr);
  // Otherwise, the shadow tables of virtual tables are read-only.
  sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_DEFENSIVE, 0, nullptr);
  // The file may hold longer values than clients can write.
  sqlite3_limit(database.getHandle(), SQLITE_LIMIT_LENGTH, std::numeric_limits<int>::max());
  try {
    return settle_all(database, false);
  } catch (const SQLite::Exception& failure) {
    // Writing a row needs sound indexes. They nearly always are, and checking them takes long.
    if (failure.getExtendedErrorCode() != SQLITE_CORRUPT_INDEX) throw;
  }
  return settle_all(database, true);
}

// Opens and uses the database as a node would.
Result<void> try_out(const std::filesystem::path& file) {
  Writer writer(file, Writer::Role::runs);
  if (auto written = writer.write_meta({}); !written) return written;
  if (auto prepared = writer.prepare({}, {}); !prepared) return fail(prepared);
  writer.rollback();
  return check_reads(writer.connection().database());
}

}  // namespace

Result<void> check_foreign(SQLite::Database& database) {
  for (const auto check : {check_encoding, check_soundness, check_cluster_names, check_page_table,
                           check_virtual_tables, check_rows_have_names, check_computed_values,
                           check_reads, check_spelling, settle_content}) {
    if (auto passed = check(database); !passed) return passed;
  }
  return {};
}

Result<void> accept_database(const std::filesystem::path& file) {
  if (auto known = check_header(file); !known) return known;
  {
    Connection connection(file, Connection::Access::write);
    if (auto passed = check_foreign(connection.database()); !passed) return passed;
    drop_own_tables(connection.database());
  }
  return try_out(file);
}

}  // namespace quorate
