// What the text of a SQL statement alone reveals. SQLite does the parsing; this only finds
// keywords.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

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
bool creates_index(std::string_view sql);

// How SQL resolves conflicts between rows.
struct Resolutions {
  // ON CONFLICT ... DO
  bool upserts = false;
  // One INSERT has several such clauses.
  bool repeats = false;
  bool replaces = false;

  bool are_mixed() const { return repeats || (upserts && replaces); }
  Resolutions& operator|=(const Resolutions& more) {
    upserts |= more.upserts;
    repeats |= more.repeats;
    replaces |= more.replaces;
    return *this;
  }
};
// Takes a statement, or the definition of a table or trigger.
Resolutions resolutions_of(std::string_view sql);

// Estimates how many pairs of words SQLite compares when it compiles the statement, in addition to
// linear work: it compares each term of GROUP BY, ORDER BY and DISTINCT, and each aggregate, with
// all the others.
std::size_t comparisons_of(std::string_view sql);

// Returns true if the text has "AS (", as each generated column does.
bool may_generate_columns(std::string_view sql);

// Returns the expression of each generated column in the definition of a table, in parentheses.
std::vector<std::string_view> generated_expressions(std::string_view definition);

// Whether the definition of an index, or a generated column in that of a table, calls a function
// that builds JSON from values.
bool stores_built_json(std::string_view sql, bool is_index);

// Whether an index or a generated column has IN, COLLATE, and a string in double quotes. `columns`
// are the table's, in lower case.
bool collates_quoted_string(std::string_view sql, bool is_index,
                            const std::set<std::string>& columns);

enum class ColumnChange : std::uint8_t { none, add, drop };

// What an ALTER TABLE does to the number of columns.
ColumnChange column_change_of(std::string_view sql);

// Splits the definition of a table into its head, each column, each constraint and its options.
// Comments, quotes and the case of letters are left out.
std::vector<std::string> parts_of_table(std::string_view definition);

// SQLite ignores the case of ASCII letters in names.
std::string lower_case(std::string_view name);

// Whether an index or a generated column uses a name, given in lower case, that is valid although
// the table has no such column: rowid, true or "text", for example.
bool computes_with_name(std::string_view sql, bool is_index, std::string_view name);

struct TableOptions {
  bool without_rowid = false;
  bool is_strict = false;
};
// Takes the definition of a table, as SQLite has stored it.
TableOptions options_of(std::string_view definition);

// Returns the module that the definition of a virtual table names, in lower case.
std::string module_of(std::string_view definition);

// Counts words, quoted strings and other characters, apart from blanks and comments.
std::size_t count_tokens(std::string_view sql);

// Returns true if the text has nothing but whitespace, comments and semicolons.
bool is_blank(std::string_view sql);

}  // namespace quorate
