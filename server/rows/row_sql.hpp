// Generates the SQL for the API's rows. All names are quoted, and qualified where they are read,
// because a quoted name that matches no column would be read as a string. All values are
// parameters. Names come from the database's own description of the table, never from a client.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/sql/query.hpp"
#include "protocol/sql/transaction.hpp"
#include "server/rows/row_id.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_precondition.hpp"

namespace quorate {

// Values with the names of their columns, all of which the table has.
using ColumnValues = std::vector<std::pair<std::string, Value>>;

// Returns the counter that the values name, if they do.
std::optional<Value> named_version(const ColumnValues& values, const RowLayout& layout);

// What a row must meet, besides having its key. Without `sql`, every row does.
struct RowCondition {
  std::string sql = {};
  Row values = {};
};
// For Kind::version, the layout must have a version.
RowCondition version_condition(const RowLayout& layout, const RowPrecondition& precondition);

// Selects the row with this key, if it exists. It has the columns layout.selected, and then the
// value of `expression` if there is one.
Query select_row(const RowLayout& layout, const RowKey& key, std::string_view expression = {});

enum class IfExists { fail, skip, update };
// What to do with a row whose key is there already.
struct OnConflict {
  IfExists if_exists = IfExists::fail;
  // Empty: the primary key. Others must be unique.
  std::vector<std::string> key = {};
  bool checks_versions = true;
};
// Inserts rows in order. Those that follow one another and have the same columns share a statement.
// An update of a row that names another version than the stored one fails with row_count_mismatch.
std::vector<Statement> insert_rows(const RowLayout& layout, std::vector<ColumnValues> rows,
                                   const OnConflict& conflict, bool returns_rows);

// All statements below must affect exactly one row, otherwise they fail with row_count_mismatch.
// All but remove_row() return the row with the columns layout.columns. A new row without a version
// gets version 1.
Statement insert_row(const RowLayout& layout, ColumnValues values);

// Inserts the row unless one with the same key exists; any other constraint violation is an error.
// `values` does not have the key.
Statement create_row(const RowLayout& layout, const RowKey& key, ColumnValues values);

// The statements below change the row with this key if it meets the condition. They increment its
// version, if it has one; `values` has neither the version nor the key.
Statement change_row(const RowLayout& layout, const RowKey& key, const RowCondition& condition,
                     ColumnValues values);
// Columns that are not in `values` get their default. `writable` has all columns that can be set,
// without key and version.
Statement replace_row(const RowLayout& layout, const RowKey& key, const RowCondition& condition,
                      ColumnValues values, const std::vector<std::string>& writable);
Statement remove_row(const RowLayout& layout, const RowKey& key, const RowCondition& condition);

}  // namespace quorate
