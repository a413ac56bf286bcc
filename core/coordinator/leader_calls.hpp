// Routes requests other than writes to the leader, in this process or another one, and retries
// until there is an answer or the deadline passes.
//
// Thread-safe.
#pragma once

#include <atomic>

#include "core/coordinator/routing.hpp"

namespace quorate {

class LeaderCalls : public std::enable_shared_from_this<LeaderCalls> {
 public:
  // It may safely be sent twice.
  struct Request {
    CallBody body;
    std::int64_t deadline_us = 0;
    // See Submission::in_doubt.
    bool in_doubt = false;
    DbNode::Answer done;
    RequestContext context = {};
    // See Submission::lost_in_term.
    Term lost_in_term = 0;
    DatabaseId database = kMainDatabase;
  };

  explicit LeaderCalls(Routing routing) : routing_(std::move(routing)) {}

  // Error: overloaded, if too many are not answered yet.
  void ask(Request request);

 private:
  void route(Request request);
  void retry(Request request);
  SentCall track(Request request, Leadership leader);
  void on_end(Request request, Term term, CallEnd end, Result<CallResponse> answer);
  void on_answer(Request request, Result<CallResponse> answer);

  const Routing routing_;
  std::atomic<std::size_t> outstanding_ = 0;
};

}  // namespace quorate
