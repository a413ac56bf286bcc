// Release 0.4 stores the cluster's state in the files of `main`, and so does a cluster that may go
// back to it. Once it has ClusterFormat::catalog, the catalog decides. What `main` has is then a
// spare copy, for a recovery without the catalog.
#pragma once

#include "core/catalog/catalog.hpp"
#include "core/storage/cluster_meta.hpp"

namespace quorate {

// Gives the catalog those parts of the state in `main` that are newer than its own: all of them,
// unless it knows its cluster. The later entries of `main` must follow. Error: corrupt.
Result<void> adopt_state_of_main(Catalog& catalog, const ClusterMeta& main);

}  // namespace quorate
