#include "engines/sqlite/base/pragmas.hpp"

#include "base/util/quoting.hpp"

namespace quorate {

SQLite::Statement pragma(SQLite::Database& database, const std::string& name,
                         const std::string& object) {
  return {database, "PRAGMA main." + name + '(' + quoted_name(object) + ')'};
}

}  // namespace quorate
