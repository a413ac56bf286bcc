// Rewrites strings in double quotes, such as CHECK (state IN ("new")), with single quotes. SQLite
// reads such a word as a string if no column has its name. A strict build, as the sqlite3 shell is
// since 3.41, accepts that only in tables and indexes that are stored already:
// https://sqlite.org/quirks.html#dblquote
//
// Whatever may be a name stays as it is, and so does all other text.
#pragma once

#include <string>
#include <string_view>

#include "engines/sqlite/diff/image_schema.hpp"

namespace quorate::diff {

// Each takes a definition, and all columns of the table, including generated ones.
std::string requote_table(std::string_view sql, const ColumnNames& columns);
std::string requote_index(std::string_view sql, const ColumnNames& columns);

// Takes a trigger up to its BEGIN.
std::string requote_trigger_head(std::string_view sql);
// Takes a step that writes to a virtual table, and the definition of that table.
std::string requote_trigger_step(std::string_view sql, std::string_view virtual_table);

}  // namespace quorate::diff
