// Holds what may not fit into memory, in a temporary file that has no name.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>

#include "engines/sqlite/connection/sqlite_setup.hpp"

namespace quorate::diff {

inline SQLite::Database open_scratch_database(const std::string& schema) {
  prepare_sqlite();
  SQLite::Database database("", SQLite::OPEN_READWRITE | SQLite::OPEN_NOMUTEX);
  database.exec("PRAGMA journal_mode = OFF; PRAGMA cache_size = -8192; BEGIN; " + schema);
  return database;
}

}  // namespace quorate::diff
