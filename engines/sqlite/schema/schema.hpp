// Inspects the schema and content of a SQLite database: what belongs to the user, and whether it
// leaves Quorate's own tables alone.
#pragma once

#include <SQLiteCpp/Database.h>

#include "core/storage/replicated_engine.hpp"
#include "engines/common/value_digest.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {

// All of these functions throw SQLite::Exception.

// Returns true if there are no user objects at all.
bool has_no_user_objects(SQLite::Database& database);

// Adds the definitions of all user objects to a digest, in name order.
void feed_schema(SQLite::Database& database, ValueDigest& digest);

// Returns a hash of all user objects' definitions. Never 0.
std::uint64_t schema_hash(SQLite::Database& database);

// Returns a FROM clause that reads the table itself, and never an index instead.
std::string from_table(SQLite::Database& database, const ListedTable& table);

// Checks the database for damage. Errors: corrupt.
Result<void> check_soundness(SQLite::Database& database);

// The same, but other problems, such as a missing collation, do not count. They are the same on the
// node that a snapshot comes from, and it works with them.
Result<void> check_for_damage(SQLite::Database& database);

// Rebuilds indexes that do not match their tables. Returns what is still wrong, for example that
// two rows have the same unique value, or an empty string.
std::string repair_indexes(SQLite::Database& database);

// Checks what the authorizer cannot see in a definition. Errors: forbidden_sql, for an object named
// _cluster_... that is not Quorate's own, and for a foreign key to any _cluster_ table.
Result<void> check_cluster_names(SQLite::Database& database);

// Drops _cluster_meta and the _cluster_keys of release 0.2, and overwrites what they held.
void drop_own_tables(SQLite::Database& database);

// Throws if digest_content() could not run.
void check_readable(SQLite::Database& database);

// Digests every table that has rows, including sqlite_sequence and the shadow tables of virtual
// tables. Reads the whole database. Must run in a read transaction.
ContentDigest digest_content(SQLite::Database& database);

}  // namespace quorate
