// Hashes the content of a row, so that replicas can be compared when the row is about to change.
// The hash is the same whether the pre-update hook reports the row on one node or a SELECT reads it
// on another, although SQLite represents some values differently: 5 for 5.0, and NULL for the
// default of a column that was added after the row was written.
#pragma once

#include <cstdint>
#include <string>

#include "base/data/value_bytes.hpp"
#include "server/door/rows/table_shape.hpp"

namespace quorate {

// Below this, a double represents every integer exactly. Beyond it, SQLite's hook may report an
// INTEGER as the nearest REAL.
inline constexpr double kExactIntegers = 9007199254740992.0;

// Appends a value as the hash sees it: 5.0 equals 5, and 9007199254740993 equals
// 9007199254740992.0.
void put_canonical(std::string& bytes, const ValueView& value);

class RowHash {
 public:
  // Values must be added in the order of TableShape::columns.
  void add(const ColumnShape& column, const ValueView& value);

  // Returns the hash, which is never 0, and starts over.
  std::uint64_t finish();

 private:
  std::string bytes_;
};

}  // namespace quorate
