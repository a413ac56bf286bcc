// What the text of a SQL statement alone reveals. SQLite does the parsing; this only finds
// keywords.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Determines how the rows of a statement are counted, and whether it may change the schema.
enum class StatementKind {
  // SELECT, VALUES, EXPLAIN, PRAGMA.
  read,
  // Also REPLACE.
  insert,
  update,
  // DELETE
  remove,
  // CREATE, DROP, ALTER, ANALYZE, ...
  other,
};

// Skips comments and WITH.
StatementKind kind_of(std::string_view sql);

bool is_alter_table(std::string_view sql);
bool is_savepoint(std::string_view sql);
// VACUUM of the main database, but not VACUUM INTO.
bool is_vacuum(std::string_view sql);

// Both are in lower case, and without quotes.
struct Pragma {
  std::string name;
  std::optional<std::string> value;
};
// Returns nullopt unless the text is one well-formed PRAGMA about the main database.
std::optional<Pragma> pragma_of(std::string_view sql);

// Estimates how many pairs of words SQLite compares when it compiles the statement, in addition to
// linear work: it compares each term of GROUP BY, ORDER BY and DISTINCT, and each aggregate, with
// all the others.
std::size_t comparisons_of(std::string_view sql);

// Returns true if the text has "AS (", as each generated column does.
bool may_generate_columns(std::string_view sql);

struct TableOptions {
  bool without_rowid = false;
  bool is_strict = false;
};
// Takes the definition of a table, as SQLite has stored it.
TableOptions options_of(std::string_view definition);

// Returns the module that the definition of a virtual table names, in lower case.
std::string module_of(std::string_view definition);
// Returns the table that a full-text table takes its content from, in lower case, or "".
std::string content_of(std::string_view definition);

// Counts the tokens, apart from blanks and comments.
std::size_t count_tokens(std::string_view sql);

// Returns true if the text has nothing but whitespace, comments and semicolons.
bool is_blank(std::string_view sql);

}  // namespace quorate
