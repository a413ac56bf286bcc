// What a statement touches, and whether a client may run it for that.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "base/util/shared_value.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

struct StatementReach {
  // The tables and views that it reads and writes, including through views, triggers and foreign
  // keys.
  std::vector<std::string> reads = {};
  std::vector<std::string> writes = {};
  // It reads the definitions of all tables.
  bool reads_schema = false;
  // It changes the schema, rebuilds an index or updates statistics.
  bool defines = false;
};

// Returns the table whose rights count for this one: a full-text index keeps its data in tables of
// its own.
using OwnerOf = std::function<std::string(const std::string& table)>;

// Returns how long a statement may run with these rights.
std::chrono::microseconds statement_time(const SharedValue<Rights>& rights);

// Error: not_permitted.
Result<void> check_rights(const SharedValue<Rights>& rights, const StatementReach& reach,
                          const OwnerOf& owner_of = {});

}  // namespace quorate
