// Stores the changes of a commit.
#pragma once

#include "engines/sqlite/volumes/volume_tables.hpp"

namespace quorate::volume {

// Gives the change the next version, and counts it in the state.
void store_change(VolumeTables& tables, VolumeState& state, const Change& change);

}  // namespace quorate::volume
