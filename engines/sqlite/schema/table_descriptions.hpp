// Describes the user's tables and views, using SQLite's PRAGMAs.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>
#include <vector>

#include "protocol/sql/query.hpp"
#include "protocol/sql/table_description.hpp"

namespace quorate {

// Returns all tables and views, or only the one with this name; see Reader::describe_tables(). Must
// run in a read transaction. Throws SQLite::Exception, including when the deadline passes.
std::vector<TableDescription> describe_tables(SQLite::Database& database, const std::string& table,
                                              Deadline deadline);

// Throws SQLite::Exception if a table cannot be described. Leaves out views.
void check_describable(SQLite::Database& database);

}  // namespace quorate
