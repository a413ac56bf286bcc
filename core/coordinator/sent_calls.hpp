// Calls that were sent to a leader, until they are answered or given up.
//
// Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "core/coordinator/process_nodes.hpp"
#include "core/runtime/executor.hpp"

namespace quorate {

enum class CallEnd : std::uint8_t {
  answered,
  // The answer may never arrive, because another leader or another link is needed.
  lost,
  // The same, and its leader has died or hung, rather than given way.
  leader_lost,
  // Its deadline has passed.
  late,
};

struct SentCall {
  // The leader of `term`, usually in another process.
  Leadership to;
  std::int64_t deadline_us = 0;
  // Called once. The answer counts only with CallEnd::answered.
  std::move_only_function<void(CallEnd, Result<CallResponse>)> done;

  // SentCalls sets these. `via` is the node of this process that receives the reply.
  NodeId via = {};
  std::int64_t sent_us = 0;
  bool is_write = false;
};

// Notes the loss of a leader in `lost_in_term`, and returns whether it is the request's second. A
// leader usually refuses a request that brings it down (core/writing/culprit_watch.hpp). One that
// is killed for lack of memory cannot, and looks like any other that is killed.
bool is_second_loss(Term& lost_in_term, Term term);

class SentCalls : public std::enable_shared_from_this<SentCalls> {
 public:
  SentCalls(Executor& executor, std::shared_ptr<const ProcessNodes> nodes)
      : executor_(executor), nodes_(std::move(nodes)) {}

  // Sends the body, context and database of `call` to another process.
  void send(SentCall sent, Call call);
  // For a call that the caller delivers itself. Returns the id for on_reply().
  std::uint64_t remember(SentCall sent);
  void on_reply(CallReply reply);
  // Ends the calls for which `is_lost` returns true.
  void end_if(const std::function<bool(const SentCall&)>& is_lost, CallEnd end);

 private:
  void sweep();
  void sweep_later(std::int64_t now_us);

  Executor& executor_;
  const std::shared_ptr<const ProcessNodes> nodes_;
  Mutex mutex_;
  std::map<std::uint64_t, SentCall> calls_ GUARDED_BY(mutex_);
  bool is_sweeping_ GUARDED_BY(mutex_) = false;
  // The latest term whose leader has answered a write, and its clock then.
  std::pair<Term, std::int64_t> leaders_clock_ GUARDED_BY(mutex_);
};

}  // namespace quorate
