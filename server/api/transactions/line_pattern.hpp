// The text around the parameters in a line of a stream. A line with the same text around its own is
// the same transaction with other values, so only these have to be read.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/cluster/cluster_config.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

class LinePattern {
 public:
  // `line` must be a valid transaction of one statement, which has parameters. Returns nullopt if
  // their place is not certain.
  static std::optional<LinePattern> of(std::string_view line);

  // Returns nullopt if the line differs in more than its parameters, or if they are not valid.
  std::optional<Parameters> parameters_in(std::string_view line, const CoreLimits& limits) const;

 private:
  LinePattern(std::string_view before, std::string_view after) : before_(before), after_(after) {}

  std::string before_;
  std::string after_;
};

}  // namespace quorate
