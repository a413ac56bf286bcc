// Relates the columns that a table had when its rows were recorded to those that it has now.
// Columns may have been added or dropped. Whatever else has changed makes it uncertain where a
// recorded value belongs.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "core/history/history_block.hpp"

namespace quorate {

struct TableMatch {
  struct Column {
    // As it is spelled now.
    std::string name;
    // In the recorded rows.
    std::size_t place = 0;
    // For a column of the primary key: the collation by which the key is unique.
    std::string key_collation = {};
  };
  struct Added {
    std::string name;
    // As the definition has it.
    std::string default_sql;
  };

  std::string name;
  std::shared_ptr<const HistoryTable> recorded;
  // Neither list has generated columns, or the hidden row id.
  std::vector<Column> columns = {};
  std::vector<Added> added = {};
  // The name under which SQL reaches the hidden row id. Empty if there is none.
  std::string row_id = {};
};

// Whether an INSERT gives the column its value.
inline bool is_written(const HistoryColumn& column) {
  return !column.is_generated && !column.is_row_id;
}

// Error: precondition_failed. Throws SQLite::Exception.
Result<TableMatch> match_table(SQLite::Database& database,
                               std::shared_ptr<const HistoryTable> recorded);

// Returns an SQL expression for a column's default, which is given as its definition has it.
std::string default_expression(const std::string& default_sql);

// Returns the list for a SELECT that reads rows of the table `alias` as they are recorded.
std::string recorded_columns(const HistoryTable& table, const std::string& alias);

}  // namespace quorate
