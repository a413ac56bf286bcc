#include "engines/sqlite/import/foreign_database.hpp"

#include <SQLiteCpp/Transaction.h>
#include <sqlite3.h>

#include <string>

#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/import/application_mark.hpp"
#include "engines/sqlite/import/file_checks.hpp"
#include "engines/sqlite/import/utf16_database.hpp"
#include "engines/sqlite/pages/files/write_ahead_log.hpp"
#include "engines/sqlite/pages/layout/own_row.hpp"
#include "engines/sqlite/schema/schema.hpp"
#include "engines/sqlite/schema/table_descriptions.hpp"

namespace quorate {
namespace {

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

Result<void> check_reads(SQLite::Database& database) {
  // A view harms only the statements that use it, and may take long to compile.
  check_describable(database);
  check_readable(database);
  return {};
}

Result<void> settle_indexes(SQLite::Database& database) {
  SQLite::Transaction transaction(database);
  const std::string problem = repair_indexes(database);
  if (problem.empty()) {
    transaction.commit();
    return {};
  }
  return fail(ErrorCode::corrupt,
              "Its indexes do not fit its tables, and cannot be rebuilt: " + problem + ".");
}

// Changes nothing but the fields of the header that SQLite sets with each write.
void rewrite_first_page(SQLite::Database& database) {
  database.exec("PRAGMA user_version = " + database.execAndGet("PRAGMA user_version").getString());
}

// Its collations, functions and modules may be unknown here, and its indexes stay as they are.
Result<void> accept_applications(const std::filesystem::path& file) {
  {
    Connection connection(file, Connection::Access::inspect);
    SQLite::Database& database = connection.database();
    for (const auto check :
         {check_encoding, check_page_table, check_for_damage, check_cluster_names}) {
      if (auto passed = check(database); !passed) return passed;
    }
    drop_own_tables(database);
    // It records the size in the header, which very old versions of SQLite leave out.
    rewrite_first_page(database);
    database.exec("PRAGMA journal_mode = WAL");
  }
  return mark_as_applications(file);
}

Error with_mount_advice(Error error) {
  if (error.code != ErrorCode::sql_error && error.code != ErrorCode::forbidden_sql) return error;
  if (!error.message.ends_with('.')) error.message += '.';
  error.message +=
      " If its application has collations, functions or modules of its own, import it with "
      "`quorate db create NAME --file FILE --for-mount`, and use it through a mount.";
  return error;
}

}  // namespace

Result<void> check_foreign(const std::filesystem::path& file) {
  // A new node has an empty file, and SQLite takes a single byte for that too.
  if (std::filesystem::file_size(file) > 1) {
    if (auto whole = check_whole_file(file); !whole) return whole;
  }
  Connection connection(file, Connection::Access::inspect);
  for (const auto check : {check_encoding, check_page_table, check_soundness, check_cluster_names,
                           check_virtual_tables, check_reads, settle_indexes}) {
    if (auto passed = check(connection.database()); !passed) return passed;
  }
  return {};
}

Result<void> take_in_journal(const std::filesystem::path& file) {
  const Result<void> done = guarded([&file]() -> Result<void> {
    SQLite::Database database = open_own_database(file, true);
    const std::string mode = database.execAndGet("PRAGMA journal_mode = DELETE").getString();
    rewrite_first_page(database);
    return mode == "delete" ? Result<void>() : fail(ErrorCode::io_error, "It stays in WAL mode.");
  });
  if (done) return {};
  return fail(done.error().code, "SQLite cannot read the file: " + done.error().message);
}

Result<void> accept_database(const std::filesystem::path& file, const DatabasePolicy& policy) {
  if (auto whole = check_whole_file(file); !whole) return whole;
  if (auto readable = policy.serves_applications ? check_no_cksumvfs(file) : Result<void>();
      !readable)
    return readable;
  if (policy.serves_applications && is_applications(file)) return accept_applications(file);
  if (auto converted = convert_to_utf8(file); !converted) return converted;
  if (auto passed = guarded([&file] { return check_foreign(file); }); !passed)
    return policy.serves_applications ? fail(with_mount_advice(passed.error())) : passed;
  Connection connection(file, Connection::Access::apply);
  SQLite::Database& database = connection.database();
  policy.has_own_table ? pages::create_own_table(database) : drop_own_tables(database);
  // Writing page 1 records that this version of SQLite has checked the indexes.
  if (!policy.has_own_table) rewrite_first_page(database);
  // Each node would have to copy a base that is longer than its pages.
  return pages::WriteAheadLog(database, {.growth_bytes = 0}).empty();
}

}  // namespace quorate
