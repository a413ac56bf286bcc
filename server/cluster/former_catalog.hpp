// Finds out which databases a stopped node has, from its stored catalog and its log. Changes
// nothing. Blocks.
#pragma once

#include <algorithm>
#include <string>

#include "core/catalog/catalog.hpp"
#include "core/cluster/cluster_config.hpp"
#include "server/cluster/former_log.hpp"

namespace quorate {

struct FormerCatalog {
  // With all later creations and deletions that the log has. Each `last` is as of the checkpoint.
  Catalog catalog = Catalog();
  // The position of the stored catalog.
  Position checkpoint = {};
  // Up to here, the log has no gap after the checkpoint.
  Index reach = 0;

  // Returns the index after which a database that has come up to `applied` needs the log.
  Index needs_log_after(const DatabaseRecord& record, Index applied) const {
    const bool is_at_checkpoint =
        catalog.find(record.info.id) != nullptr && applied >= record.last.index;
    return is_at_checkpoint ? std::max(applied, checkpoint.index) : applied;
  }
};

// The stored catalog may be that of another node of the cluster. Errors: corrupt (there is none
// that fits the log; the message says why), io_error.
Result<FormerCatalog> read_former_catalog(const NodeConfig& node, const std::string& cluster_id,
                                          FormerLog& log);

// Returns a catalog without databases. It has the changes of accounts and settings that are still
// in the log, which the spare copy in `main` may lack. Errors: those of rescue_log().
Result<FormerCatalog> rescue_cluster_state(FormerLog& log);

}  // namespace quorate
