// An INSERT of one row with named placeholders, from which columns can be left out, so that they
// get their defaults.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/sql/sql_lexer.hpp"

namespace quorate {

class InsertPattern {
 public:
  // Returns nullopt unless the SQL is INSERT INTO table [(columns)] VALUES (values) [more], and one
  // of the values is just a named placeholder.
  static std::optional<InsertPattern> parse(std::string_view sql, SqlDialect dialect);

  // Returns the table whose columns name_columns() must supply, or nothing if the SQL lists them.
  std::string_view unlisted_table() const { return columns_.empty() ? table_ : std::string_view(); }
  // Returns false if there is not one for each value.
  bool name_columns(const std::vector<std::string>& names);

  // Returns the statement without the values that are a placeholder of none of these names.
  std::string with_only(const std::vector<std::string>& names) const;

 private:
  std::string sql_;
  // The text up to the table's name, and after the values.
  std::string head_;
  std::string tail_;
  std::string table_;
  std::vector<std::string> columns_;
  std::vector<std::string> values_;
  // For each value, the name of the placeholder that is all of it; or empty.
  std::vector<std::string> placeholders_;
};

}  // namespace quorate
