// Tells the write path about changes of the members and of the leader.
//
// Threads: the writer thread.
#pragma once

#include "core/services/cluster_state.hpp"

namespace quorate {

class MemberChanges {
 public:
  virtual ~MemberChanges() = default;
  // Returns the membership after the change; the present one if there is nothing to do.
  virtual Result<Membership> changed(const ClusterState& cluster,
                                     const MemberCall& change) const = 0;
  // Whether new writes must stay in the queue, for the next leader.
  virtual bool holds_writes() const = 0;
};

}  // namespace quorate
