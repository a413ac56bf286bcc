// The names and ids of databases, as clients spell them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"
#include "protocol/databases/database_id.hpp"

namespace quorate {

inline constexpr std::string_view kMainName = "main";
inline constexpr std::size_t kMaxDatabases = 100'000;
inline constexpr std::size_t kMaxDatabasesInPage = 1'000;

// Accepts 1 to 128 letters, digits, '.', '_' and '-' that can be the name of a database file in any
// directory, `main` included. Error: malformed_request, which says what is wrong.
Result<void> check_database_name(std::string_view name);
// Error: not_supported, for `main`.
Result<void> check_name_is_mountable(std::string_view name);
// Returns what sets a database apart in a name or a token: the separator and its id. Those of
// `main` are as in the releases that had no other database.
std::string database_suffix(std::string_view separator, DatabaseId id);
// Whether the catalog can have a database of this name.
inline bool is_catalog_name(std::string_view name) {
  return name != kMainName && check_database_name(name);
}

// Returns 16 hexadecimal digits, and reads them back.
std::string database_id_text(DatabaseId id);
std::optional<DatabaseId> parse_database_id(std::string_view text);

}  // namespace quorate
