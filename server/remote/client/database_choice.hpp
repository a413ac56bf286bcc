// Decides which database a command works on.
#pragma once

#include <string>

#include "core/util/error.hpp"

namespace quorate {

struct DatabaseChoice {
  // Empty if nothing names one.
  std::string name = {};
  // Whether the command line names it, and not the environment.
  bool is_explicit = false;
};

// `option` is the value of --database, and `urls` that of --url or QUORATE_URL, which may end in
// /db/NAME. The command line wins over the environment, where QUORATE_DATABASE also counts.
// Error: malformed_request, for a bad name, or for two names of the same rank.
Result<DatabaseChoice> choose_database(const std::string& option, const std::string& urls);

// Returns what is wrong with the name, or an empty text. For the checks of options.
std::string database_name_problem(const std::string& name);

}  // namespace quorate
