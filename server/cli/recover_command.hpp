// `quorate recover`: lists the copies of a cluster's content on this machine and continues with the
// one that the operator chooses.
#pragma once

#include <iosfwd>
#include <string>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "server/cluster/database_recovery.hpp"

namespace quorate {

struct RecoverOptions {
  // The configuration that the nodes are started with.
  ClusterConfig cluster;
  // The node id or database path of the copy to keep. If empty, the copies are only listed.
  std::string keep;
  // Skip the confirmation.
  bool yes = false;
  RecoveryChoices choices = {};
};

// Returns the process's exit code; see run_command_line().
int run_recover(const RecoverOptions& options, std::istream& in, std::ostream& out);

}  // namespace quorate
