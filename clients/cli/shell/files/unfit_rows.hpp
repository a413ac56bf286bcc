// Finds rows that do not fit the constraints of their table, as libSQL's ALTER COLUMN leaves them.
// A dump has to allow for them, or it would not load.
#pragma once

#include <string>
#include <vector>

#include "clients/cpp/api_client.hpp"

namespace quorate {

struct UnfitRows {
  bool exist() const { return fail_check || !null_columns.empty(); }

  // The NOT NULL columns that hold a NULL.
  std::vector<std::string> null_columns = {};
  // Also if a CHECK cannot be evaluated.
  bool fail_check = false;
};

// Reads the table up to twice, and not at all if it has no such constraints.
Result<UnfitRows> find_unfit_rows(ApiClient& server, const std::string& table,
                                  const std::string& definition,
                                  const std::vector<std::string>& not_null_columns);

}  // namespace quorate
