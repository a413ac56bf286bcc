// The schema as clients see it: without Quorate's own tables, which schema tools would try to drop.
// An empty sqlite_stat1 is left out too, because release 0.2 has put one into every database.
//
// Threads: the connection's. Everything here throws SQLite::Exception.
#pragma once

struct sqlite3;
struct sqlite3_stmt;

namespace quorate {

// A virtual table with the columns and row ids of sqlite_schema. Nothing can hide sqlite_schema
// itself, so statements are pointed at this one (statement/schema_reads.hpp).
inline constexpr const char* kClientSchema = "sqlite_client_schema";

// Adds that table, and replaces pragma_table_list.
void install_client_schema(sqlite3* database);

// Whether clients may see the current row of PRAGMA table_list.
bool is_listed_row(sqlite3_stmt* table_list);

}  // namespace quorate
