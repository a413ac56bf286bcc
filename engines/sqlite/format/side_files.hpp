// The names of the files that SQLite keeps beside a database: https://sqlite.org/tempfiles.html
#pragma once

#include <optional>
#include <string_view>

namespace quorate::format {

inline constexpr std::string_view kWalSuffix = "-wal";
inline constexpr std::string_view kWalIndexSuffix = "-shm";
inline constexpr std::string_view kRollbackSuffix = "-journal";

// These two return the name or path of the database whose side file this one would be.
inline std::optional<std::string_view> database_of(std::string_view name, std::string_view suffix) {
  if (!name.ends_with(suffix)) return std::nullopt;
  return name.substr(0, name.size() - suffix.size());
}
// For a WAL or a rollback journal.
inline std::optional<std::string_view> database_of_journal(std::string_view name) {
  return database_of(name, name.ends_with(kWalSuffix) ? kWalSuffix : kRollbackSuffix);
}

}  // namespace quorate::format
