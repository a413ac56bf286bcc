// Carries submissions into a node, and back to their senders.
//
// Threads: any. All members return immediately.
#pragma once

#include <utility>
#include <vector>

#include "core/services/submission.hpp"

namespace quorate {

class WriteRouter {
 public:
  virtual ~WriteRouter() = default;

  // Queues the submission or, if this node is not the leader, gives it back.
  virtual void submit(Submission&& submission) = 0;
  // Hands back submissions that were definitely not applied here and may be retried on the leader.
  virtual void give_back(std::vector<Submission> submissions) = 0;
  // Whether writes from other nodes have arrived that are not queued yet.
  virtual bool has_arrivals() const = 0;
};

// Hands back a submission that has not run here.
inline void return_to_sender(WriteRouter& router, Submission submission) {
  std::vector<Submission> back;
  back.push_back(std::move(submission));
  router.give_back(std::move(back));
}

}  // namespace quorate
