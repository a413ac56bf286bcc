// The schema of one state, without the objects of SQLite and Quorate. SQLite parses its tables in
// an empty database, as it does when it opens a file.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engines/sqlite/diff/database_image.hpp"
#include "engines/sqlite/diff/row_layout.hpp"
#include "engines/sqlite/undo/foreign_key.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate::diff {

using ColumnNames = std::set<std::string, TableNameOrder>;

class ImageSchema {
 public:
  struct Object {
    // The table that an index or a trigger belongs to; otherwise, its own name.
    std::string table;
    std::string sql;
    PageNumber root = 0;
    // Its rowid in sqlite_schema.
    std::int64_t place = 0;
  };
  // By kind and name, such as "index" and "orders_by_day".
  using Objects = std::map<std::pair<std::string, std::string>, Object>;
  using NamedObject = Objects::value_type;
  // The highest key that each table with AUTOINCREMENT has ever had.
  using Counters = std::map<std::string, std::int64_t>;

  struct Table {
    ListedTable listed;
    // Its root is 0 if the table is virtual.
    const Object& object;
  };
  using Tables = std::map<std::string, Table, TableNameOrder>;

  explicit ImageSchema(const DatabaseImage& image);

  const Objects& objects() const { return objects_; }
  std::vector<const NamedObject*> in_stored_order() const;
  const Tables& tables() const { return tables_; }
  // Returns null if there is none.
  const Table* find(const std::string& name) const;
  // A missing or virtual table has no columns.
  const RowLayout& layout(const std::string& name);
  // Unlike the layout, it has the generated columns. The table must not be virtual.
  ColumnNames all_columns(const std::string& name);
  bool has_virtual_table() const;
  std::vector<ForeignKey> foreign_keys() { return list_foreign_keys(parsed_); }
  // The image must have this schema.
  Counters read_counters(const DatabaseImage& image) const;

 private:
  void read_objects(const DatabaseImage& image);

  Objects objects_;
  PageNumber counters_root_ = 0;
  SQLite::Database parsed_;
  Tables tables_;
  std::map<std::string, RowLayout> layouts_;
};

// Returns the first page of sqlite_schema, or 0 for an empty file.
inline PageNumber schema_root(const DatabaseImage& image) {
  return image.pages() == 0 ? 0 : 1;
}

}  // namespace quorate::diff
