// The tables of a volume, and the mark by which its file is recognised.
#pragma once

#include <filesystem>
#include <string_view>

#include "base/util/error.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): the library has named it.
namespace SQLite {
class Database;
}

namespace quorate::volume {

bool has_volume_mark(std::string_view first_page);
// Returns false if it cannot be read. No connection of this process may have it open.
bool is_volume_file(const std::filesystem::path& file);
// Error: precondition_failed, if that plain file is no volume, or one whose import has not ended.
Result<void> check_complete_volume(const std::filesystem::path& file);

// The rest throws SQLite::Exception.

bool has_no_schema(SQLite::Database& database);
// Leaves the tables empty.
void create_volume_schema(SQLite::Database& database);
// Upgrades a volume of format 1.
void add_edits_table(SQLite::Database& database);
// Error: not_a_volume, unless it has the mark, a known version, and exactly its schema.
Result<void> check_volume_schema(SQLite::Database& database);

}  // namespace quorate::volume
