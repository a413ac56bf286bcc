// Orders values as SQLite does: NULL, numbers, text, BLOBs.
#pragma once

#include "base/data/value.hpp"

namespace quorate {

// Returns a negative number, zero or a positive number. Integers and doubles are compared by their
// exact numeric values.
int compare_values(const Value& left, const Value& right);

struct ValueLess {
  bool operator()(const Value& left, const Value& right) const {
    return compare_values(left, right) < 0;
  }
};

}  // namespace quorate
