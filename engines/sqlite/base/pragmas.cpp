#include "engines/sqlite/base/pragmas.hpp"

namespace quorate {

std::string quoted(const std::string& name) {
  std::string text = "\"";
  for (const char c : name) text += c == '"' ? "\"\"" : std::string(1, c);
  return text + '"';
}

SQLite::Statement pragma(SQLite::Database& database, const std::string& name,
                         const std::string& object) {
  return {database, "PRAGMA main." + name + '(' + quoted(object) + ')'};
}

}  // namespace quorate
