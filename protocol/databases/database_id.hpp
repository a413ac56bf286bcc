// Identifies one database of a cluster, in log entries, messages and the names of files.
#pragma once

#include <cstdint>

namespace quorate {

// Drawn at random and never reused, so a name that is used again inherits nothing.
using DatabaseId = std::uint64_t;

// The database that every cluster has. Its entries also hold the mode and the members.
inline constexpr DatabaseId kMainDatabase = 0;
// No database: marks the catalog's entries that change the accounts or the settings.
inline constexpr DatabaseId kClusterEntry = UINT64_MAX;

}  // namespace quorate
