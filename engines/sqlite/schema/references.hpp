// Foreign keys when tables are dropped or rebuilt.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>

#include "base/util/error.hpp"

namespace quorate {

// Checks that dropping the table changes no rows of other tables: SQLite first deletes its rows,
// with all that their foreign keys do. Error: constraint_failed. Throws SQLite::Exception.
Result<void> check_droppable(SQLite::Database& database, const std::string& table);

}  // namespace quorate
