// Finds the Up section of a migration file that also holds the way down.
#pragma once

#include <string>
#include <string_view>

#include "base/sql/sql_lexer.hpp"
#include "base/util/error.hpp"

namespace quorate {

// What comments such as "-- Down" mean. A tool that does not know them runs what follows.
enum class Headings : bool { divide, are_comments };

// Returns the SQL to apply: the Up section, or all of a file without sections. Each statement stays
// on its line. Error: it is not certain where the way down begins; the message starts with "Line".
// docs/reference/migrations.md lists the markers.
Result<std::string> up_section(std::string_view file, SqlDialect dialect,
                               Headings headings = Headings::divide);

}  // namespace quorate
