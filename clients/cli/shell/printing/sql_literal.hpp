// Writes values as SQL that every release of SQLite reads back exactly.
#pragma once

#include <string>

#include "common/json/json_tree.hpp"

namespace quorate {

// Appends a value of a query's result. The SQL has no control characters but tabs and line feeds.
void append_sql_literal(std::string& out, const JsonTree& value);

}  // namespace quorate
