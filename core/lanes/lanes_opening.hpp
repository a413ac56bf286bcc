// Finds out where the databases other than `main` resume when a node starts.
#pragma once

#include <optional>

#include "core/catalog/catalog_file.hpp"
#include "core/consensus/log_store.hpp"
#include "core/consensus/rules.hpp"
#include "core/storage/cluster_meta.hpp"
#include "core/storage/database_store.hpp"

namespace quorate {

struct LanesStart {
  // The last entry that `main` has applied.
  Position main = {};
  // Entries are delivered after this one.
  Position delivered = {};
  // The node's term.
  Term term = 0;
  // nullopt if it has to be fetched.
  std::optional<StoredCatalog> catalog = {};
  // Then the one that has become too old for the log, if there is one.
  std::optional<StoredCatalog> former = {};
  ClusterRecord cluster = {};
  // `catalog` was stored with its ClusterRecord, so the node does not depend on `main`.
  bool is_state_stored = false;
  // The cluster's state is known. Otherwise, nothing is delivered, and only `main` is opened.
  bool is_active = true;
};

// `main` is the meta of that database, and `applied` where it resumes. A catalog that is damaged or
// of another log counts as lost. Blocks. Errors: io_error, corrupt.
Result<LanesStart> load_lanes(DatabaseStore& store, const StoredLog& log, const ClusterMeta& main,
                              Position applied, bool trusts_main, std::optional<Rule> broken);

}  // namespace quorate
