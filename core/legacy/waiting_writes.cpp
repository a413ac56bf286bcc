#include "core/legacy/waiting_writes.hpp"

#include <utility>
#include <vector>

namespace quorate {

void WaitingWrites::add(Submission&& submission) {
  if (queue_.push(submission)) return;
  submission.done(fail(ErrorCode::overloaded, "Too many writes are waiting. Retry shortly."));
}

void WaitingWrites::expire(const std::string& why) {
  for (Submission& submission : queue_.take_expired(node_.now_us())) {
    submission.done(
        outcomes_.refuse(submission.transaction,
                         {.code = ErrorCode::deadline_exceeded,
                          .message = "The deadline passed before the transaction started. " + why},
                         false));
  }
}

void WaitingWrites::release() {
  for (Submission& submission : queue_.take_all()) router_.submit(std::move(submission));
}

void WaitingWrites::give_back() {
  std::vector<Submission> back;
  for (Submission& submission : queue_.take_all()) {
    // An earlier leader may have committed it. This node knows, but forgets when it is reopened.
    auto known = node_.is_stopped() ? std::nullopt : outcomes_.outcome_of(submission);
    if (known && *known) {
      submission.done(std::move(*known));
    } else {
      back.push_back(std::move(submission));
    }
  }
  if (!back.empty()) router_.give_back(std::move(back));
}

}  // namespace quorate
