// Checks that a log entry is of the same format as the content that it changes.
#pragma once

#include "core/storage/engine_replica.hpp"

namespace quorate {

// Error: quarantined, after which the node gets a snapshot of the format that the others have. That
// is how a node without content joins a cluster of release 0.2.
inline Result<void> check_format(const EngineReplica& engine, bool entry_has_rows) {
  if (entry_has_rows == (engine.format() == ClusterFormat::rows)) return {};
  return fail(ErrorCode::quarantined,
              entry_has_rows
                  ? "The entry has the format of release 0.2, and the copy a later one."
                  : "The copy has the format of release 0.2, and the entry a later one.");
}

}  // namespace quorate
