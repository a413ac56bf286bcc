#include "engines/sqlite/schema/schema.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/schema/indexes.hpp"

namespace quorate {
namespace {

// Selects the user's objects. Both reserved prefixes are case-insensitive. Uses main.sqlite_master,
// because a database from elsewhere may contain a table called sqlite_schema, but none that hides
// sqlite_master.
constexpr const char* kUserObjects =
    " FROM main.sqlite_master WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND tbl_name NOT LIKE "
    "'\\_cluster\\_%' ESCAPE '\\'";

struct TableColumns {
  // In lower case.
  std::vector<std::string> names;
  // Comma-separated. Leaves out VIRTUAL columns, which may fail for a sound row.
  std::string stored;
  // In key order.
  std::vector<std::string> primary_key;
};

TableColumns columns_of(SQLite::Database& database, const std::string& table) {
  SQLite::Statement info = pragma(database, "table_xinfo", table);
  TableColumns columns;
  std::vector<std::pair<int, std::string>> key;
  while (info.executeStep()) {
    std::string name = info.getColumn("name").getString();
    if (info.getColumn("hidden").getInt() != kVirtualColumn)
      columns.stored += (columns.stored.empty() ? "" : ", ") + quoted_name(name);
    if (const int place = info.getColumn("pk").getInt(); place > 0) key.emplace_back(place, name);
    columns.names.push_back(to_lower(name));
  }
  std::ranges::sort(key);
  for (auto& [position, name] : key) columns.primary_key.push_back(std::move(name));
  return columns;
}

// Returns a query for all rows, in an order that is the same on all replicas.
std::string ordered_rows(SQLite::Database& database, const ListedTable& table) {
  const std::string from = from_table(database, table);
  if (table.name == "sqlite_sequence")
    return "SELECT name, seq FROM main.sqlite_sequence ORDER BY name, rowid";
  const TableColumns columns = columns_of(database, table.name);
  if (table.without_rowid) {
    std::string order;
    for (const std::string& name : columns.primary_key)
      order += (order.empty() ? "" : ", ") + quoted_name(name);
    return "SELECT " + columns.stored + from + " ORDER BY " + order;
  }
  // A column may hide a name of the rowid. If all three names are hidden, the table's own order is
  // still by rowid.
  static constexpr std::array<const char*, 3> kRowIds{"rowid", "_rowid_", "oid"};
  for (const char* row_id : kRowIds) {
    if (std::ranges::find(columns.names, row_id) != columns.names.end()) continue;
    // The widest table leaves no room for the rowid in the result.
    const auto most =
        static_cast<std::size_t>(sqlite3_limit(database.getHandle(), SQLITE_LIMIT_COLUMN, -1));
    const std::string first = columns.names.size() < most ? std::string(row_id) + ", " : "";
    return "SELECT " + first + columns.stored + from + " ORDER BY " + row_id;
  }
  return "SELECT " + columns.stored + from;
}

// Returns the tables that have the same content on all replicas.
std::vector<ListedTable> tables_with_rows(SQLite::Database& database) {
  std::vector<ListedTable> tables = list_tables(database.getHandle());
  std::erase_if(tables, [](const ListedTable& table) {
    const char* name = table.name.c_str();
    const bool is_left_out = (is_cluster_object(name) && table.name != "_cluster_keys") ||
                             (is_sqlite_object(name) && table.name != "sqlite_sequence");
    return is_left_out || (table.type != "table" && table.type != "shadow");
  });
  return tables;
}

void feed_column(ValueDigest& digest, const SQLite::Column& column) {
  if (column.isInteger()) {
    digest.add_integer(column.getInt64());
  } else if (column.isFloat()) {
    digest.add_real(column.getDouble());
  } else if (column.isText()) {
    digest.add_text(column.getString());
  } else if (column.isBlob()) {
    const auto* bytes = static_cast<const char*>(column.getBlob());
    digest.add_blob({bytes, static_cast<std::size_t>(column.getBytes())});
  } else {
    digest.add_null();
  }
}

}  // namespace

bool has_no_user_objects(SQLite::Database& database) {
  return database.execAndGet(std::string("SELECT count(*)") + kUserObjects).getInt() == 0;
}

void feed_schema(SQLite::Database& database, ValueDigest& digest) {
  digest.add_tag('s');
  SQLite::Statement objects(database, std::string("SELECT type, name, tbl_name, sql") +
                                          kUserObjects + " ORDER BY name, type");
  while (objects.executeStep()) {
    for (int i = 0; i < objects.getColumnCount(); ++i) feed_column(digest, objects.getColumn(i));
  }
  for (const char* const number : {"PRAGMA main.user_version", "PRAGMA main.application_id"}) {
    const std::int64_t value = database.execAndGet(number).getInt64();
    if (value != 0) digest.add_integer(value);
  }
}

std::uint64_t schema_hash(SQLite::Database& database) {
  ValueDigest digest;
  feed_schema(database, digest);
  return std::max<std::uint64_t>(digest.finish().low, 1);
}

std::string from_table(SQLite::Database& database, const ListedTable& table) {
  const std::string from = " FROM main." + quoted_name(table.name);
  // SQLite ignores NOT INDEXED for such a table.
  if (table.without_rowid) {
    for (const ListedIndex& index : indexes_of(database, table.name)) {
      if (index.is_key) return from + " INDEXED BY " + quoted_name(index.name);
    }
  }
  return from + " NOT INDEXED";
}

// Returns false for problems that ordinary statements can cause in a sound database: ALTER TABLE
// can admit values of the wrong type, a full-text table may index content that has changed
// elsewhere, and clients can write to the shadow tables of virtual tables.
bool is_damage(std::string_view verdict) {
  constexpr std::array<std::string_view, 4> kHarmless{"fts5: ", " value in ",
                                                      " inverted index for ", "In RTree "};
  return verdict != "ok" && std::ranges::none_of(kHarmless, [verdict](std::string_view text) {
           return verdict.contains(text);
         });
}

// Ignores CHECK constraints within a scope. One that depends on the current time may have become
// false since the row was written.
class WithoutChecks {
 public:
  explicit WithoutChecks(SQLite::Database& database) : database_(database) {
    database_.exec("PRAGMA ignore_check_constraints = ON");
  }
  WithoutChecks(const WithoutChecks&) = delete;
  WithoutChecks& operator=(const WithoutChecks&) = delete;
  ~WithoutChecks() { database_.tryExec("PRAGMA ignore_check_constraints = OFF"); }

 private:
  SQLite::Database& database_;
};

struct Damage {
  // Up to 100.
  std::vector<std::string> problems;
  // False if not all indexes have been checked. A VIRTUAL column that fails for a row ends the
  // check, but only after all pages have been checked.
  bool is_complete = true;
};

// Returns what quick_check or integrity_check finds.
Damage find_damage(SQLite::Database& database, const std::string& check) {
  const WithoutChecks without_checks(database);
  Damage damage;
  // The limit includes harmless problems.
  SQLite::Statement verdicts(database, "PRAGMA " + check + "(1000000)");
  try {
    while (damage.problems.size() < 100 && verdicts.executeStep()) {
      std::string verdict = verdicts.getColumn(0).getString();
      if (is_damage(verdict)) damage.problems.push_back(std::move(verdict));
    }
  } catch (const SQLite::Exception& exception) {
    if (is_database_failure(to_error(exception).code)) throw;
    damage.is_complete = false;
  }
  return damage;
}

Result<void> check_soundness(SQLite::Database& database) {
  Damage damage = find_damage(database, "quick_check");
  // Such an index can be rebuilt from its table.
  std::erase_if(damage.problems, [](const std::string& problem) {
    return problem.starts_with("wrong # of entries in index ");
  });
  if (damage.problems.empty()) return {};
  return fail(ErrorCode::corrupt, "The database is damaged: " + damage.problems.front() + ".");
}

Result<void> check_for_damage(SQLite::Database& database) {
  try {
    return check_soundness(database);
  } catch (const SQLite::Exception& exception) {
    if (is_database_failure(to_error(exception).code)) throw;
    return {};
  }
}

// Checks nothing if any index needs a function or collation that is missing here.
Damage find_faults(SQLite::Database& database) {
  try {
    return find_damage(database, "integrity_check");
  } catch (const SQLite::Exception& exception) {
    if (is_database_failure(to_error(exception).code)) throw;
    return {.is_complete = false};
  }
}

std::string repair_indexes(SQLite::Database& database) {
  if (const Damage found = find_faults(database); found.problems.empty() && found.is_complete)
    return {};
  std::vector<std::string> indexes;
  for (const ListedTable& table : list_tables(database.getHandle())) {
    if (table.type != "table" && table.type != "shadow") continue;
    for (const ListedIndex& index : indexes_of(database, table.name)) indexes.push_back(index.name);
  }
  try {
    for (const std::string& index : indexes) {
      if (can_reindex(database, index)) database.exec("REINDEX main." + quoted_name(index));
    }
  } catch (const SQLite::Exception& exception) {
    if (is_database_failure(to_error(exception).code)) throw;
    return exception.what();
  }
  const Damage left = find_faults(database);
  return left.problems.empty() ? "" : left.problems.front();
}

void drop_own_tables(SQLite::Database& database) {
  database.exec(
      "PRAGMA secure_delete = ON; BEGIN; DROP TABLE IF EXISTS _cluster_meta; DROP TABLE IF EXISTS "
      "_cluster_keys; COMMIT");
}

Result<void> check_cluster_names(SQLite::Database& database) {
  SQLite::Statement names(
      database,
      "SELECT name FROM main.sqlite_master WHERE name LIKE '\\_cluster\\_%' ESCAPE '\\' "
      "AND (type = 'view' OR tbl_name NOT IN ('_cluster_meta', '_cluster_keys'))");
  if (names.executeStep()) {
    return fail(ErrorCode::forbidden_sql, "Names that begin with _cluster_ belong to the cluster.");
  }
  // The definition of a table with such a foreign key contains the name.
  SQLite::Statement suspects(
      database,
      "SELECT name FROM main.sqlite_master WHERE type = 'table' AND rootpage <> 0 "
      "AND sql LIKE '%\\_cluster\\_%' ESCAPE '\\'");
  while (suspects.executeStep()) {
    SQLite::Statement keys =
        pragma(database, "foreign_key_list", suspects.getColumn(0).getString());
    while (keys.executeStep()) {
      if (!is_cluster_object(keys.getColumn("table").getText())) continue;
      return fail(ErrorCode::forbidden_sql, "A foreign key cannot refer to a _cluster_ table.");
    }
  }
  return {};
}

void check_readable(SQLite::Database& database) {
  for (const ListedTable& table : tables_with_rows(database)) {
    const SQLite::Statement compared(database, ordered_rows(database, table));
    const SQLite::Statement all_columns(database, "SELECT * FROM main." + quoted_name(table.name));
  }
}

ContentDigest digest_content(SQLite::Database& database) {
  ContentDigest result;
  ValueDigest digest;
  feed_schema(database, digest);
  result.schema = digest.finish();
  for (const ListedTable& table : tables_with_rows(database)) {
    digest.reset();
    std::uint64_t rows = 0;
    for (SQLite::Statement row(database, ordered_rows(database, table)); row.executeStep();
         ++rows) {
      for (int i = 0; i < row.getColumnCount(); ++i) feed_column(digest, row.getColumn(i));
    }
    if (rows == 0 && table.name == "_cluster_keys") continue;
    result.tables[table.name] = {digest.finish(), rows};
  }
  if (const std::uint64_t faults = find_faults(database).problems.size(); faults != 0)
    result.tables[std::string(kFaults)] = {.digest = {}, .rows = faults};
  return result;
}

}  // namespace quorate
