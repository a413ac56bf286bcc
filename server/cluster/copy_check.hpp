// Refuses a copy of a member's files that is pointed at its original's cluster.
#pragma once

#include "server/cluster/peer_record.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

// Looks for the original at its stored address, and remembers in `record` and on disk that it was
// found. This process must not be listening yet. Blocks. Error: identity_mismatch.
Result<void> check_is_no_copy(const NodeConfig& node, const PeerOptions& options,
                              const Membership& stored, PeerRecord& record);

}  // namespace quorate
