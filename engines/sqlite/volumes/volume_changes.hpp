// Stores the changes of a commit.
#pragma once

#include <span>
#include <vector>

#include "engines/sqlite/volumes/replay_cache.hpp"
#include "engines/sqlite/volumes/volume_tables.hpp"

namespace quorate::volume {

// Returns the checksums of the BlockRows, in their order.
std::vector<std::uint64_t> checksums_of_blocks(const std::vector<Change>& changes);

// Gives each change the next version, and counts it in the state.
void store_changes(VolumeTables& tables, ReplayCache& replays, VolumeState& state,
                   const std::vector<Change>& changes, std::span<const std::uint64_t> checksums);

}  // namespace quorate::volume
