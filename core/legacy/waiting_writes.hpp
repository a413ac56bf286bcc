// Keeps submissions that a leader cannot carry out yet, until it can, their deadline passes or
// another node leads.
//
// Threads: the writer thread, except for members marked [any].
#pragma once

#include <string>

#include "core/host/node_runtime.hpp"
#include "core/host/write_router.hpp"
#include "core/writing/commit_queue.hpp"
#include "core/writing/outcome_lookup.hpp"

namespace quorate {

class WaitingWrites {
 public:
  WaitingWrites(const NodeRuntime& node, WriteRouter& router, OutcomeLookup& outcomes)
      : node_(node), router_(router), outcomes_(outcomes), queue_(node.limits()) {}

  // [any] Fails the submission with `overloaded` if too many are waiting.
  void add(Submission&& submission);
  // Fails those whose deadline has passed, as not applied, for this reason.
  void expire(const std::string& why);
  // Submits all of them to this node again.
  void release();
  // Hands all of them back, for the next leader.
  void give_back();

 private:
  const NodeRuntime& node_;
  WriteRouter& router_;
  OutcomeLookup& outcomes_;
  CommitQueue queue_;
};

}  // namespace quorate
