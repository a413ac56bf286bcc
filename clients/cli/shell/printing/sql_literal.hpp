// Writes values as readable SQL, for dumps and the shell. Quorate's SQLite reads them back exactly.
// Older versions may round a real differently in its last bit; exact_literal.hpp avoids that.
#pragma once

#include <string>

#include "base/json/json_tree.hpp"

namespace quorate {

// Appends a value of a query's result. The SQL has no control characters but tabs and line feeds.
void append_sql_literal(std::string& out, const JsonTree& value);

}  // namespace quorate
