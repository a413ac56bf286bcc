// What a column's declared type asks of its values.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/sql/sql_lexer.hpp"

namespace quorate {

enum class ColumnKind : std::uint8_t {
  // The database stores the value as it is, or checks it itself.
  any,
  text,
  integer,
  // A float and a double.
  single_precision,
  real,
  decimal,
  boolean,
  // Also with a time.
  date,
  // A type that SQLite does not know, such as UUID. It makes a number of text that looks like one.
  unknown,
};

ColumnKind column_kind(std::string_view declared, SqlDialect dialect);

inline bool is_numeric(ColumnKind kind) {
  return kind >= ColumnKind::integer && kind <= ColumnKind::decimal;
}

}  // namespace quorate
