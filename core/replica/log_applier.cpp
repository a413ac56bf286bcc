#include "core/replica/log_applier.hpp"

#include <algorithm>
#include <utility>

#include "core/replica/last_copy.hpp"
#include "core/runtime/contention.hpp"

namespace quorate {

namespace {

// After an entry did not fit, a node rests this many times as long as the attempt took.
constexpr std::int64_t kRestFactor = 10;
constexpr std::int64_t kLeastRestUs = 20'000;
constexpr std::int64_t kMostRestUs = 10'000'000;

}  // namespace

bool LogApplier::apply_decided() {
  while (!progress_.to_apply.empty() && health_.is_running() && !node_.is_stopped() &&
         !rereads_parts_ && node_.now_us() >= retry_us_) {
    if (!write_deferred_if_due()) return health_.is_running();
    const Entry entry = progress_.to_apply.front();
    if (decider_.waits_for_followers(entry)) return true;
    if (copy_before_restore_.delays(entry, [this] { loop_.advance(); })) return true;
    if (!held_ || !space_.awaits_space()) tried_us_ = node_.now_us();
    Result<bool> is_replaced = apply(entry);
    if (!is_replaced) {
      if (waits_for_space(entry.index, is_replaced.error())) return true;
      if (std::exchange(lacks_parts_, false)) {
        reread_parts(0);
        return true;
      }
      // The entry remains committed. Every future leader has it; only this node does not.
      decider_.complete_unapplied(entry);
      health_.go_down(failure_to_apply(std::move(is_replaced.error()), entry.index));
      return false;
    }
    progress_.to_apply.pop_front();
    space_.note_applied();
    if (*is_replaced) {
      install_replacement(entry);
      return false;
    }
    note_part(entry);
    progress_.own_index = entry.index;
    // Must come before any response, because the client's next request has to see this entry.
    move_to(entry.position());
    decider_.settle(entry);
  }
  if (!write_deferred_if_due()) return health_.is_running();
  pass_others();
  return true;
}

void LogApplier::move_to(Position applied) {
  progress_.applied = applied;
  if (progress_.deferred.empty() || !node_.keeps(Rule::read_what_is_deferred))
    progress_.applied_index = applied.index;
  listener_.on_progress(applied);
}

bool LogApplier::defer(BatchRecord& record, Position position) {
  // If another program changed the only copy, the batches would no longer fit it, and be lost.
  if (is_only_data_node(cluster_.membership, node_.id())) return false;
  const bool is_own = decider_.has_in_flight(record.id);
  if (held_ || !progress_.deferred.add(record, position, is_own)) return false;
  if (is_own && progress_.answered_index < position.index)
    progress_.answered_index = position.index;
  remember(record.id, std::move(record.transactions), record.mode, position);
  return true;
}

bool LogApplier::write_deferred_if_due() {
  DeferredBatches& deferred = progress_.deferred;
  if (!deferred.is_due() || !health_.is_running()) return true;
  if (node_.now_us() < retry_us_) return false;
  tried_us_ = node_.now_us();
  const Result<void> written = space_.awaits_space() ? deferred.retry() : deferred.write();
  if (written) {
    space_.note_applied();
  } else if (!waits_for_space(deferred.last_index(), written.error())) {
    health_.go_down(failure_to_apply(written.error(), deferred.last_index()));
  }
  return written.has_value();
}

void LogApplier::note_part(const Entry& entry) {
  if (!is_unfinished_part(entry)) return parts_.clear();
  if (const auto record = decode_batch(*entry.payload); record && record->part == 0) parts_.clear();
  parts_.push_back(entry.position());
}

void LogApplier::pass_others() {
  const Position passed = progress_.passed;
  if (passed.index <= progress_.applied.index || !progress_.to_apply.empty() ||
      !health_.is_running() || node_.is_stopped())
    return;
  // No leader ends the batch of an earlier one.
  if (!parts_.empty() && parts_.back().term < passed.term) {
    parts_.clear();
    if (held_ && held_->is_in_log) held_.release();
  }
  move_to(passed);
  decider_.pass(passed);
}

bool LogApplier::waits_for_space(Index index, const Error& why) {
  const bool is_open = engine_.get_version().index < index;
  if (!is_open || !space_.waits_for_space(why)) return false;
  const std::int64_t now = node_.now_us();
  retry_us_ = now + std::clamp(kRestFactor * (now - tried_us_), kLeastRestUs, kMostRestUs);
  return true;
}

// The new content is ready, and the lane is reopened to install it. Until then, the entry does not
// count as applied here: reads that wait for its index must not see the old content.
void LogApplier::install_replacement(const Entry& entry) {
  decider_.settle(entry);
  health_.go_down(NodeState::installing,
                  {.code = ErrorCode::node_unavailable,
                   .message = "Node " + node_.id() + " puts the new content, of index " +
                              std::to_string(entry.index) + ", in place.",
                   .node = node_.id()});
}

Result<bool> LogApplier::apply(const Entry& entry) {
  checkpoints_.note(entry);
  if (entry.kind != EntryKind::batch) {
    if (auto written = progress_.deferred.write(); !written) return fail(written);
  }
  if (entry.kind == EntryKind::restore) {
    const auto record = decode_restore(*entry.payload);
    if (!record) return fail(record);
    const auto is_replaced = restore_.apply(*record, entry);
    if (!is_replaced || *is_replaced) return is_replaced;
  }
  const auto applied = apply_kept(entry);
  if (!applied) return fail(applied);
  return false;
}

// Applies an entry that does not replace the content.
Result<void> LogApplier::apply_kept(const Entry& entry) {
  const auto change = meta_change_of(entry);
  if (!change) return fail(change);
  switch (entry.kind) {
    case EntryKind::batch: return apply_batch(entry);
    case EntryKind::catalog: break;
    case EntryKind::noop:
    case EntryKind::restore:
    case EntryKind::membership:
    case EntryKind::mode:
    case EntryKind::accounts: return apply_empty(entry, *change);
    case EntryKind::barrier: {
      const auto barrier = decode_barrier(*entry.payload);
      if (!barrier) return fail(barrier);
      auto result = apply_empty(entry, {});
      if (result) verifier_.report_content(*barrier, entry.index);
      return result;
    }
  }
  return fail(ErrorCode::corrupt,
              "entry " + std::to_string(entry.index) + " is of an unknown kind");
}

// Applies an entry that is not part of a batch. This discards the batch that is held, if any.
Result<void> LogApplier::apply_empty(const Entry& entry, const MetaChange& change) {
  if (held_ && held_->is_in_log && !node_.keeps(Rule::discard_unfinished_series))
    return commit_held(entry);
  held_.release();
  return engine_.commit_at(entry.position(), change);
}

Result<void> LogApplier::apply_batch(const Entry& entry) {
  auto record = decode_batch(*entry.payload);
  if (!record) return fail(record);
  process_contention.note(node_.database());
  if (defer(*record, entry.position())) return {};
  const bool is_last = record->is_last;
  const bool is_held = held_ && held_->parts > record->part &&
                       (held_->id == record->id || !node_.keeps(Rule::match_held_batch));
  if (!is_held) {
    const bool is_missing_parts = record->part != 0 && (!held_ || !held_->continues_with(*record));
    // Most likely, the leader has given up the batch. If it is committed after all, the log has the
    // parts.
    if (is_missing_parts && !is_last) return {};
    if (is_missing_parts && parts_.size() != record->part)
      return fail(ErrorCode::corrupt, "The first parts of its batch are not in this node's log.");
    if (is_missing_parts) {
      lacks_parts_ = true;
      return fail(
          ErrorCode::node_unavailable,
          "The parts before entry " + std::to_string(entry.index) + " are not held any more.");
    }
    if (auto held = held_.hold(std::move(*record)); !held) return held;
  }
  held_->is_in_log = true;
  return is_last ? commit_held(entry) : Result<void>();
}

// Holds the earlier parts of a batch again, which are read back from the log. They may have been
// released because there was no space for them.
void LogApplier::reread_parts(std::size_t next) {
  rereads_parts_ = next < parts_.size();
  if (!rereads_parts_) return loop_.advance();
  consensus_.read(parts_[next].index, [this, next](Entry part) {
    node_.post([this, next, part = std::move(part)] {
      if (!health_.is_running()) return;
      if (auto held = apply_batch(part); !held) {
        if (!waits_for_space(part.index, held.error()))
          return health_.go_down(failure_to_apply(held.error(), part.index));
        rereads_parts_ = false;
        return;
      }
      reread_parts(next + 1);
    });
  });
}

Result<void> LogApplier::commit_held(const Entry& entry) {
  HeldBatch& held = *held_;
  if (held.mode == ConsistencyMode::dual_write) progress_.report_due = true;
  if (!cluster_.leads && !node_.keeps(Rule::keep_outcomes_everywhere)) {
    for (KnownTransaction& transaction : held.transactions) transaction.key.reset();
  }
  auto done = held.commit(entry.position());
  if (done) remember(held.id, std::move(held.transactions), held.mode, entry.position());
  held_.release();
  return done;
}

void LogApplier::remember(BatchId id, std::vector<KnownTransaction> transactions,
                          ConsistencyMode mode, Position position) {
  outcomes_.forget_refusals(transactions, position.index);
  outcomes_.note_commits(transactions);
  if (!decider_.has_in_flight(id)) outcomes_.remember(std::move(transactions), mode, position);
}

void LogApplier::handle(const NodeId& from, PrepareRequest& request) {
  // From a leader that has been replaced.
  if (request.term < cluster_.leadership.term) return;
  const auto refuse = [&](ErrorCode code, std::string why) {
    node_.send(from, PrepareReply{.term = request.term,
                                  .batch = request.batch,
                                  .refusal = Error{.code = code, .message = std::move(why)}});
  };
  if (!health_.is_running()) return refuse(ErrorCode::quarantined, health_.detail());
  if (space_.awaits_space()) return refuse(ErrorCode::disk_full, kNoRoomForEntries);
  if (request.base > progress_.applied.index) {
    loop_.advance_at(request.base);
    waiting_prepare_ = {from, std::move(request)};
    return;
  }
  prepare_for(from, std::move(request));
}

void LogApplier::handle(const ReleaseBatch& release) {
  if (waiting_prepare_ && waiting_prepare_->second.batch == release.batch) waiting_prepare_.reset();
  if (held_ && !decider_.is_deciding() && held_->id == release.batch) held_.release();
}

void LogApplier::prepare_waiting() {
  if (!waiting_prepare_ || waiting_prepare_->second.base > progress_.applied.index) return;
  auto [leader, request] = std::move(*std::exchange(waiting_prepare_, std::nullopt));
  prepare_for(leader, std::move(request));
}

void LogApplier::prepare_for(const NodeId& leader, PrepareRequest request) {
  // Outdated: other entries have been committed since, and the sender does not wait for a reply.
  if (cluster_.leads || request.base < progress_.own_index || !health_.is_running()) return;
  PrepareReply answer{.term = request.term, .batch = request.batch};
  const auto refuse = [&](Error error) {
    held_.release();
    answer.refusal = std::move(error);
    node_.send(leader, std::move(answer));
  };
  auto record = decode_batch(*request.payload);
  if (!record) return refuse(record.error());
  answer.part = record->part;
  const bool has_parts_before = held_ && held_->id == record->id && held_->parts >= record->part;
  if (record->part != 0 && !has_parts_before) {
    return refuse({.code = ErrorCode::node_unavailable,
                   .message = "It does not hold the batch's first parts."});
  }
  const bool is_repeated = has_parts_before && held_->parts > record->part;
  const auto held = is_repeated ? Result<void>() : held_.hold(std::move(*record));
  if (held) return node_.send(leader, std::move(answer));
  const Error error = failure_to_apply(held.error(), request.base + 1);
  refuse(error);
  if (error.code != ErrorCode::disk_full) health_.go_down(error);
}

}  // namespace quorate
