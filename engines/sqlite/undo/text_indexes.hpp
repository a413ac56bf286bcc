// Full-text indexes with external content. Triggers usually keep them, and an undo fires none.
// Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <set>
#include <string>

#include "protocol/sql/rights.hpp"

namespace quorate {

using TableNames = std::set<std::string, TableNameOrder>;

// Returns those whose content is one of these tables, or that a trigger on one of them names.
TableNames text_indexes_over(SQLite::Database& database, const TableNames& tables);

// Whether a trigger adds new rows to it only on a condition, so that a rebuild would add others.
bool may_omit_rows(SQLite::Database& database, const std::string& index);

// Reads all of its content.
void rebuild_text_index(SQLite::Database& database, const std::string& name);

}  // namespace quorate
