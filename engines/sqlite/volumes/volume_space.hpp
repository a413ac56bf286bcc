// Gives a volume's free pages back to the file system, a few at a time.
#pragma once

#include <cstdint>

#include "engines/sqlite/volumes/volume_tables.hpp"

namespace quorate::volume {

// Returns how many free pages the file has beyond those that it keeps for later writes. That is 0
// unless its auto_vacuum is incremental.
std::uint64_t surplus_pages(VolumeTables& tables);

// Returns how many of them one step should give back. A commit waits until that is worth its cost.
std::uint64_t pages_to_give_back(std::uint64_t surplus, bool is_commit);

}  // namespace quorate::volume
