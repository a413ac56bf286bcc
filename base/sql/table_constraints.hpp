// Reads and edits the constraints in the text of a SQLite table's definition.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// Returns the expression of each CHECK, with its parentheses. The text may also be the definition
// of one column, or ALTER TABLE. The views point into it.
std::vector<std::string_view> check_expressions_of(std::string_view definition);

// Takes CREATE TABLE, and writes CHECK (column IS NOT NULL) for the NOT NULL of each chosen column.
// That refuses the same writes, but PRAGMA ignore_check_constraints lifts it. An ON CONFLICT clause
// is dropped. `is_chosen` gets the name without quotes.
std::string with_not_null_as_check(std::string_view definition,
                                   const std::function<bool(const std::string&)>& is_chosen);

}  // namespace quorate
