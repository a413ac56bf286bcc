#include "core/writing/prepare_round.hpp"

#include <utility>

namespace quorate {
namespace {

Error absence_of(const NodeId& member, bool is_late) {
  return {.code = ErrorCode::node_unavailable,
          .message = "Node " + member +
                     (is_late ? " did not prepare the transaction in time" : " is down") +
                     ". In dual_write every data node must take it, so nothing was written.",
          .node = member};
}

Error refusal_of(const NodeId& member, const Error& why) {
  const bool is_sick = why.code == ErrorCode::io_error || why.code == ErrorCode::quarantined;
  return {.code = why.code == ErrorCode::disk_full ? why.code
                  : is_sick                        ? ErrorCode::node_unavailable
                                                   : ErrorCode::replica_mismatch,
          .message = "Node " + member +
                     " refused the transaction, so nothing was written anywhere: " + why.message,
          .node = member};
}

}  // namespace

// The other nodes get the usual timeout, plus twice the time that the batch has taken here.
void PrepareRound::begin(const WriteBatch& batch) {
  const std::int64_t now = node_.now_us();
  is_open_ = true;
  request_ = {.term = batch.term,
              .base = progress_.applied.index,
              .batch = batch.id,
              .payload = batch.payload};
  part_ = batch.parts - 1;
  deadline_us_ = now + to_us(node_.timing().prepare_timeout) + 2 * (now - batch.begun_us);
  replies_.clear();
  for (const NodeId& member : cluster_.dual_write_nodes()) {
    replies_[member] = std::nullopt;
    node_.send(member, request_);
  }
}

void PrepareRound::note(const NodeId& from, PrepareReply reply) {
  if (!is_open_ || reply.batch != request_.batch || reply.part != part_) return;
  if (const auto asked = replies_.find(from); asked != replies_.end())
    asked->second = std::move(reply);
}

void PrepareRound::remind(const NodeId& member) const {
  const auto asked = replies_.find(member);
  if (is_open_ && asked != replies_.end() && !asked->second) node_.send(member, request_);
}

std::optional<Result<void>> PrepareRound::conclude() {
  if (!is_open_) return std::nullopt;
  const bool is_late = node_.now_us() >= deadline_us_;
  Result<void> result;
  bool all_hold = true;
  for (const auto& [member, reply] : replies_) {
    all_hold &= reply.has_value();
    if (!reply && (is_late || !node_.reaches(member))) result = fail(absence_of(member, is_late));
    if (reply && reply->refusal) result = fail(refusal_of(member, *reply->refusal));
    if (!result) break;
  }
  if (result && !all_hold) return std::nullopt;
  is_open_ = false;
  request_.payload.reset();
  return result;
}

void PrepareRound::cancel(BatchId batch) {
  if (batch != request_.batch) return;
  is_open_ = false;
  request_.payload.reset();
  for (const auto& [member, reply] : std::exchange(replies_, {}))
    node_.send(member, ReleaseBatch{.batch = batch});
}

}  // namespace quorate
