// Keeps SQL from writing index entries that an application's own SQLite would compute differently,
// perhaps with other functions under the same names.
//
// Threads: the engine's. Everything here may throw SQLite::Exception.
#pragma once

#include <optional>

#include "engines/sqlite/statement/compiled_statement.hpp"

namespace quorate {

class ApplicationIndexes {
 public:
  // Error: forbidden_sql.
  Result<void> check(SQLite::Database& database, CompiledStatement& statement,
                     std::string_view sql);
  void forget_schema() { permitted_.reset(); }

 private:
  // Only lets the tables with computed indexes be read. Has no value if there are none.
  std::optional<SharedValue<Rights>> permitted_;
};

}  // namespace quorate
