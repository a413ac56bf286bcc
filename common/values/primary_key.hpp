// SQLite stores NULL in a primary key that is neither an INTEGER nor NOT NULL. No URL can name such
// a row, and several can have that key, so rows that users send must have a value there.
#pragma once

#include <span>
#include <string>

#include "base/util/error.hpp"
#include "protocol/sql/table_description.hpp"

namespace quorate {

// `column` is one of `all`.
bool is_nullable_key(const ColumnDescription& column, std::span<const ColumnDescription> all);

// Whether a new row that leaves this column out would get NULL in its key.
bool is_required_key(const ColumnDescription& column, std::span<const ColumnDescription> all);

// Returns constraint_failed.
Error missing_key(const std::string& column);

}  // namespace quorate
