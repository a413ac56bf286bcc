// The rows of a file that one statement runs with, and where they come from.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

#include "base/data/parameter_rows.hpp"
#include "base/util/error_reason.hpp"

namespace quorate {

struct RowBatch {
  ParameterRows rows = {};
  // The line on which each row begins, from 1.
  std::vector<std::uint64_t> lines = {};

  // Names the line of the row at which the statement has failed. Returns false if it was at none.
  bool name_failed_line(Error& error) const {
    if (error.params_index.value_or(lines.size()) >= lines.size()) return false;
    name_line(error, lines[*error.params_index]);
    return true;
  }
};

// A transaction is complete once it reaches one of these. By default, it has the whole file.
struct BatchLimits {
  std::size_t rows = std::numeric_limits<std::size_t>::max();
  std::size_t bytes = std::numeric_limits<std::size_t>::max();
};

}  // namespace quorate
