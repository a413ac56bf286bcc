#include "core/node/leadership_transfer.hpp"

#include <algorithm>
#include <utility>

namespace quorate {

// Raft gives up after an election timeout.
bool LeadershipTransfer::holds_writes() const {
  if (!pending_) return false;
  if (!pending_->started_us) return true;
  return node_.now_us() < std::min(*pending_->started_us + election_us(), pending_->deadline_us);
}

void LeadershipTransfer::begin(NodeId to, std::int64_t deadline_us, Answer done) {
  // Raft ignores a transfer until it has given up the previous one, which it notices at a tick.
  const std::int64_t not_before_us =
      pending_ && pending_->started_us
          ? *pending_->started_us + election_us() + 2 * to_us(node_.timing().heartbeat)
          : 0;
  pending_ = {.to = std::move(to),
              .begun_us = node_.now_us(),
              .deadline_us = deadline_us,
              .done = std::move(done),
              .not_before_us = not_before_us};
  on_begin_();
}

void LeadershipTransfer::withdraw() {
  if (pending_ && !pending_->done && !pending_->started_us) pending_.reset();
}

void LeadershipTransfer::advance(std::optional<std::int64_t> busy_until_us) {
  if (!pending_ || pending_->started_us || !cluster_.leads) return;
  const std::int64_t now = node_.now_us();
  if (now < pending_->not_before_us) return;
  if (busy_until_us) {
    const std::int64_t patient_until =
        std::max(*busy_until_us, pending_->begun_us + to_us(node_.limits().turn_time));
    if (now < std::min(patient_until, pending_->deadline_us - election_us())) return;
  }
  pending_->started_us = now;
  pending_->deadline_us = std::min(pending_->deadline_us, now + 2 * election_us());
  driver_.transfer(pending_->to);
}

void LeadershipTransfer::check() {
  if (!pending_) return;
  if (cluster_.leadership.leader == pending_->to) return end(IndexAnswer{cluster_.applied.index});
  if (!pending_->started_us && !cluster_.leads) return end(fail(not_leader(node_.id())));
  if (node_.now_us() < pending_->deadline_us) return;
  end(fail(ErrorCode::node_unavailable,
           "Node " + pending_->to + " did not become leader in time."));
}

void LeadershipTransfer::abort(const Error& why) {
  end(fail(why));
}

void LeadershipTransfer::end(Result<CallResponse> result) {
  std::optional<Pending> ended = std::exchange(pending_, std::nullopt);
  if (ended && ended->done) ended->done(std::move(result));
}

}  // namespace quorate
