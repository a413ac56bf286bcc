// What a volume still stores of removed things. A row of `cuts` hides the older blocks in its range
// until they are collected. A tombstone tells readers of a removal until it is old.
#pragma once

#include "engines/sqlite/volumes/volume_tables.hpp"

namespace quorate::volume {

void detach_blocks(VolumeTables& tables, const CutRow& cut, std::uint64_t version);
// `version` is the block's.
bool is_detached(VolumeTables& tables, const BlockPlace& place, std::uint64_t version);
void add_tombstone(VolumeTables& tables, const Change& removal, std::uint64_t version);

// Visits at most this many blocks and as many tombstones, and moves the horizon.
void collect_garbage(VolumeTables& tables, VolumeState& state, std::size_t rows);
bool has_garbage(VolumeTables& tables, const VolumeState& state);

}  // namespace quorate::volume
