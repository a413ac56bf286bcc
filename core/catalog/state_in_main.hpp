// The files of `main` have a spare copy of the cluster's state. A node takes it from there while it
// has no catalog with that state: at its first start, in a recovery, and in a restore.
#pragma once

#include "core/catalog/catalog.hpp"
#include "core/storage/cluster_meta.hpp"

namespace quorate {

// Gives the catalog those parts of the state in `main` that are newer than its own: all of them,
// unless it knows its cluster. The later entries of `main` must follow. Error: corrupt.
Result<void> adopt_state_of_main(Catalog& catalog, const ClusterMeta& main);

}  // namespace quorate
