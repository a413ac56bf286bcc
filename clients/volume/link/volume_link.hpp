// A host's way to one volume in the cluster.
//
// Threads: any. Calls block for a bounded time.
#pragma once

#include "protocol/volumes/volume_query.hpp"
#include "protocol/volumes/volume_step.hpp"

namespace quorate::volume {

// Whether a retry cannot help: the volume is deleted or is none, the login is refused, or the
// request is malformed. An outage, a busy cluster and a node's full disk all pass.
bool is_final(const Error& error);

class VolumeLink {
 public:
  virtual ~VolumeLink() = default;

  // Each makes one attempt. A step that fails may still happen.
  virtual Result<VolumeReply> try_query(const VolumeQuery& query) = 0;
  virtual Result<StepOutcome> try_step(const VolumeStep& step) = 0;
};

}  // namespace quorate::volume
