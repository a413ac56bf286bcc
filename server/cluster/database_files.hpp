// The files that together are a node's database.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "base/files/links.hpp"

namespace quorate {

// What is appended to the database's path. The copy comes first: while it is in place, so must the
// others be.
inline constexpr std::array kDatabaseSuffixes{"",       "-wal",       "-shm",
                                              "-state", "-state-wal", "-state-shm"};

// Returns the file with one of these suffixes, also if the database's path is a symbolic link.
inline std::filesystem::path database_file(const std::string& database, std::string_view suffix) {
  return (suffix.starts_with("-state") ? std::filesystem::path(database) : link_target(database)) +=
         suffix;
}

}  // namespace quorate
