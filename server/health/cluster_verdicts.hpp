// Judges from the leader's view whether a cluster can commit, and whether nodes may stop. These are
// pure functions.
#pragma once

#include <set>
#include <string>

#include "core/data/answers.hpp"
#include "server/health/verdict.hpp"

namespace quorate {

// What the status does not say about a cluster.
struct CommitRules {
  // The database replicates itself, so Quorate's processes hold no copy and no vote.
  bool is_shared = false;
  // See ClusterConfig::dual_write_degrade.
  bool degrades = false;
};

Verdict can_commit(const ClusterStatus& status, CommitRules rules);

// Whether the cluster would continue to commit and serve reads without these nodes.
Verdict safe_to_stop(const ClusterStatus& status, CommitRules rules,
                     const std::set<std::string>& stopped);

}  // namespace quorate
