// Recognizes the statements that the shell asks about before it runs them.
#pragma once

#include <string_view>

#include "base/sql/sql_words.hpp"

namespace quorate {

// Returns true for a DELETE or UPDATE that has neither a WHERE nor a LIMIT of its own.
inline bool lacks_where(std::string_view sql, const SqlScan& scan, SqlDialect dialect) {
  if (scan.verb != "DELETE" && scan.verb != "UPDATE") return false;
  SqlLexer lexer(sql, dialect);
  int depth = 0;
  while (const SqlToken token = lexer.next()) {
    if (token.is("(")) ++depth;
    if (token.is(")")) --depth;
    if (depth == 0 && (token.is("WHERE") || token.is("LIMIT"))) return false;
  }
  return true;
}

}  // namespace quorate
