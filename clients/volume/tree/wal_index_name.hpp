// Recognises SQLite's WAL index, which a volume does not replicate. Beside a database in WAL mode,
// SQLite overwrites and deletes the file NAME-shm. Anywhere else, that name is the user's.
//
// See https://sqlite.org/fileformat.html#file_format_version_numbers.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::volume {

// How much of a file is_in_wal_mode() needs.
inline constexpr std::size_t kWalModeHeaderBytes = 20;

// Returns the name or path of the database whose WAL index this one would be.
inline std::optional<std::string_view> database_of_wal_index(std::string_view name) {
  constexpr std::string_view kSuffix = "-shm";
  if (!name.ends_with(kSuffix)) return std::nullopt;
  return name.substr(0, name.size() - kSuffix.size());
}

inline bool is_in_wal_mode(std::string_view header) {
  constexpr std::size_t kReadVersionField = 19;
  return header.size() >= kWalModeHeaderBytes && header.starts_with(format::kDatabaseMagic) &&
         header[kReadVersionField] == 2;
}

}  // namespace quorate::volume
