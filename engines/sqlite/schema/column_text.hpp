// The text of libSQL's ALTER TABLE t ALTER COLUMN c TO <definition>, and of the table it changes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

struct ColumnChange {
  // Both without quotes.
  std::string table;
  std::string column;
  // Begins with the column's name.
  std::string definition;
  // A statement of SQLite's that takes the same rights, and compiles only if the column can be
  // altered. It is not meant to run.
  std::string stand_in;
};

// Returns nullopt for any other statement. Error: sql_error, unless what follows TO can stand for
// one column of that name.
Result<std::optional<ColumnChange>> column_change_of(std::string_view sql);

// Takes CREATE TABLE as SQLite has stored it, and replaces the definition of the column at `place`,
// counted from 0. Returns nullopt if there is no such column.
std::optional<std::string> with_column(std::string_view table, std::size_t place,
                                       std::string_view definition);

}  // namespace quorate
