// Reads SQL text as far as scripts and the libSQL protocol need: its words, its placeholders, and
// where a statement of a script ends.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/sql/sql_lexer.hpp"

namespace quorate {

struct SqlScan {
  // The first words, in upper case, such as BEGIN IMMEDIATE or PRAGMA FOREIGN_KEYS = OFF. Signs and
  // numbers count as words, but not "main." before the name of a PRAGMA.
  std::vector<std::string> words;
  // What the statement does, such as SELECT or INSERT, also after WITH.
  std::string verb;
  // As they are written; "?" for those without a name.
  std::vector<std::string> placeholders;
  // Where the statement begins, after comments and white space.
  std::size_t begin = 0;
  // Where the next statement of the script begins, or the length of the text.
  std::size_t end = 0;
  // False if there is nothing but comments.
  bool has_statement = false;
  // Whether the statement ends with a semicolon.
  bool is_ended = false;
};

// Scans the first statement of the text.
SqlScan scan_sql(std::string_view text, SqlDialect dialect = SqlDialect::sqlite);

// Whether the statement is COMMIT or END.
bool is_commit(const SqlScan& scan);
// Whether it is ROLLBACK without TO, which ends the transaction.
bool is_rollback(const SqlScan& scan);

// Whether SQLite takes this value of a PRAGMA as "off".
bool is_off(const std::string& word);

}  // namespace quorate
