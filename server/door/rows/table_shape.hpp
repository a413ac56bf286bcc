// Describes how to address, read and write single rows of a table when changes are applied: which
// columns a row carries, which name of the rowid is not hidden by a column, and which collations
// the key uses.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

// A column whose value a row carries: neither generated nor the rowid itself.
struct ColumnShape {
  std::string name;
  // Position in the table definition.
  int declared = 0;
  // Position in a stored row, which leaves out VIRTUAL columns.
  int stored = 0;
  // False if the hook reports the rowid in place of the value. This can happen to one column after
  // a VIRTUAL column.
  bool is_reported = true;
  // Whether its type has REAL affinity.
  bool is_real = false;
  // The default as written by put_canonical(); empty if there is none. A row from before the column
  // was added may lack the value. SQLite then sometimes reports NULL and sometimes the default.
  std::string default_bytes;
};

struct TableShape {
  static constexpr std::size_t kTrackedColumns = 63;
  static constexpr std::uint64_t kAllColumns = ~std::uint64_t{0};
  // Returns the bits for a column in a set of columns, given its index in `columns`.
  static std::uint64_t bit(std::size_t place) {
    return place < kTrackedColumns ? std::uint64_t{1} << place : kAllColumns;
  }

  std::string name;
  std::vector<ColumnShape> columns;
  // SQL name of the rowid; empty for WITHOUT ROWID tables.
  std::string row_id;
  // For WITHOUT ROWID tables: the indexes in `columns` of the key's columns, in key order.
  std::vector<std::size_t> key;
  // The collations of these columns.
  std::vector<std::string> collations;

  std::size_t key_values() const { return row_id.empty() ? key.size() : 1; }

  // Returns an SQL condition with one placeholder for each value of the key, starting at ?1.
  std::string where_key() const;
  // For WITHOUT ROWID tables: returns the condition for one column of the key.
  std::string where_key_value(std::size_t place) const;
  // Returns "c1, c2, ..."; empty if there are no columns.
  std::string column_list() const;
};

// The shapes of the tables of one connection, looked up on first use.
class TableShapes {
 public:
  explicit TableShapes(SQLite::Database& database) : database_(database) {}

  // Returns null if there is no such table, or if its rows cannot be addressed. Valid until
  // forget(). Throws SQLite::Exception.
  const TableShape* find(const std::string& table);

  // Must be called when the schema has changed.
  void forget() { shapes_.clear(); }

 private:
  std::unique_ptr<TableShape> describe(const std::string& table);
  std::vector<int> describe_columns(TableShape& shape, bool is_strict);
  std::string value_of_default(const std::string& type, const std::string& expression,
                               bool is_strict);

  SQLite::Database& database_;
  std::map<std::string, std::unique_ptr<TableShape>, std::less<>> shapes_;
  // An in-memory database that evaluates defaults.
  std::optional<SQLite::Database> scratch_;
};

}  // namespace quorate
