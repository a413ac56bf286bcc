#include "engines/sqlite/write/schema_memory.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <string>

#include "base/sql/sql_lexer.hpp"
#include "base/util/memory_budget.hpp"

namespace quorate {
namespace {

// There are at most about this many connections.
constexpr std::size_t kConnections = 64;
// One character can be a node of an expression, or a whole constraint with its index.
constexpr std::size_t kMostBytesForCharacter = 256;

std::size_t schema_limit() {
  return result_memory().limit() / kConnections;
}

// False for a table that takes its columns from a query or a module, and for ALTER TABLE.
bool adds_only_its_text(std::string_view sql) {
  SqlLexer lexer(sql);
  if (!lexer.next().is("CREATE")) return false;
  const SqlToken kind = lexer.next();
  if (!kind.is("TABLE"))
    return kind.is("INDEX") || kind.is("UNIQUE") || kind.is("VIEW") || kind.is("TRIGGER");
  SqlToken token = lexer.next();
  while (token && !token.is("(") && !token.is("AS")) token = lexer.next();
  return token.is("(");
}

}  // namespace

std::size_t SchemaMemory::measure() {
  int used = 0;
  int highest = 0;
  sqlite3_db_status(database_, SQLITE_DBSTATUS_SCHEMA_USED, &used, &highest, 0);
  const auto bytes = static_cast<std::size_t>(used);
  most_measured_ = std::max(most_measured_.value_or(0), bytes);
  unmeasured_ = 0;
  return bytes;
}

void SchemaMemory::before_definition(std::string_view sql) {
  unmeasured_ += sql.size() * kMostBytesForCharacter;
  const bool is_safe =
      most_measured_ && *most_measured_ + unmeasured_ <= schema_limit() && adds_only_its_text(sql);
  before_ = is_safe ? std::nullopt : std::optional(measure());
}

Result<void> SchemaMemory::after_definition() {
  if (!before_) return {};
  const std::size_t now = measure();
  if (now <= *before_ || now <= schema_limit()) return {};
  return fail(ErrorCode::limit_exceeded,
              "The tables, views and triggers need more memory than there is for them on each "
              "connection (a " +
                  std::to_string(kConnections) + "th of --max-result-memory-bytes).");
}

}  // namespace quorate
