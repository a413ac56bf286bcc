// Tells from file names which files of a directory undo a migration.
#pragma once

#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

// Returns true if the .sql file `name` is a way down: 1.down.sql, down.sql, 1.undo.a.sql,
// 1-down.sql beside 1-up.sql or 1.sql, or Flyway's U1__a.sql. `all` are the names of all .sql files
// in its directory. Error: it may be either; the message does not repeat the name.
Result<bool> is_down_file(const std::string& name, const std::vector<std::string>& all);

}  // namespace quorate
