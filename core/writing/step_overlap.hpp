// Says which steps may run on top of undecided batches. The others wait until all are decided, and
// commit in a batch of their own (docs/internals/decisions/0030-the-lock-ends-in-the-draft.md).
#pragma once

#include "core/cluster/cluster_config.hpp"
#include "core/writing/maintenance.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// Loads, commands and schema changes may take long, and would delay responses that are due.
inline bool may_overlap(const Transaction& step, ConsistencyMode cluster_mode,
                        const CoreLimits& limits) {
  return limits.early_lock_release && is_step(step) && !step.is_load && !has_commands(step) &&
         stronger(cluster_mode, step.mode.value_or(cluster_mode)) == ConsistencyMode::quorum &&
         !changes_schema(step) && !is_maintenance(step);
}

}  // namespace quorate
