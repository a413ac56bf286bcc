#include "clients/volume/sync/follower.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <stop_token>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/sync/cache_comparison.hpp"
#include "clients/volume/sync/cache_scan.hpp"
#include "clients/volume/sync/history_watch.hpp"
#include "clients/volume/sync/link_faults.hpp"
#include "clients/volume/sync/replica_builder.hpp"
#include "clients/volume/sync/replica_reader.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

class CacheFollower final : public Follower {
 public:
  CacheFollower(const VolumeCache& cache, VolumeLink& link, StateCheck check_state)
      : link_(link),
        check_state_(std::move(check_state)),
        replica_(std::make_unique<TreeReplica>(cache)),
        scan_(replica_->blocks) {}

  Result<bool> advance() override {
    if (stop_.stop_requested()) return fail(ErrorCode::shutting_down, "The host is stopping.");
    if (phase_ == Phase::scan) {
      const Result<bool> is_scanned = scan_.advance();
      if (!is_scanned) return fail(is_scanned);
      if (!*is_scanned) return false;
      start_over();
    }
    history_.note_query();
    const Result<VolumeReply> reply = link_.try_query(next_query());
    if (!reply) {
      history_.note_failure();
      if (is_final(reply.error())) return fail(reply);
      sleep_unless_stopped(stop_.get_token(), faults_.pause_after(reply.error()));
      return false;
    }
    faults_.end();
    if (check_state_) {
      if (const Result<void> checked = check_state_(reply->state); !checked) return fail(checked);
    }
    Result<bool> is_current;
    reader_.change([&] {
      is_current = accept(*reply);
      has_completed_ = is_current && phase_ == Phase::changes && (has_completed_ || *is_current);
      return has_completed_ ? replica_.get() : nullptr;
    });
    publish(*reply, is_current.value_or(false));
    return is_current;
  }

  Result<VolumeState> catch_up() override {
    while (true) {
      const Result<bool> is_current = advance();
      if (!is_current) return fail(is_current);
      if (*is_current) return replica_->state;
    }
  }

  void cancel() override { stop_.request_stop(); }

  FollowerProgress progress() const override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return progress_;
  }

  CopyReader& files() override { return reader_; }

  std::unique_ptr<VolumeTree> into_tree(const TreeOptions& options) override {
    cancel();
    reader_.change([] { return nullptr; });
    return std::make_unique<VolumeTree>(std::move(replica_), options);
  }

 private:
  enum class Phase : std::uint8_t { scan, metadata, comparison, changes };

  void start_over() {
    phase_ = Phase::metadata;
    position_ = 0;
    first_state_.reset();
    builder_.emplace(*replica_);
    comparison_.emplace(replica_->blocks);
  }

  VolumeQuery next_query() const {
    if (phase_ == Phase::comparison) return comparison_->next_query();
    return {ChangesQuery{.after = position_,
                         .with_blocks = phase_ == Phase::changes,
                         .removals_after = first_state_ ? first_state_->version : 0}};
  }

  // Returns null if it can continue.
  const char* reason_to_start_over(const VolumeState& state) {
    const bool may_be_rewound = history_.note_reply(state);
    if (state.epoch != first_state_->epoch || state.version < position_)
      return obeys(VolumeRule::restart_at_epoch) ? "The volume was restored." : nullptr;
    // A comparison continues, since what it fetches shortens the next one.
    if (phase_ != Phase::comparison && state.horizon > std::max(position_, first_state_->version))
      return obeys(VolumeRule::restart_at_horizon) ? "This host has missed too many changes."
                                                   : nullptr;
    return may_be_rewound ? "The owner has changed while this host was not following." : nullptr;
  }

  Result<bool> accept(const VolumeReply& reply) {
    if (!first_state_) first_state_ = reply.state;
    if (const char* const reason = reason_to_start_over(reply.state)) {
      spdlog::info("{} Comparing the cache again.", reason);
      start_over();
      return false;
    }
    for (const Change& change : reply.changes) {
      if (const Result<void> applied = builder_->apply(change); !applied) return fail(applied);
    }
    if (phase_ == Phase::comparison) return compare(reply);
    position_ = reply.next_after;
    if (!reply.is_complete) return false;
    if (phase_ == Phase::metadata) {
      phase_ = Phase::comparison;
      return false;
    }
    if (const Result<void> checked = builder_->complete(reply.state); !checked)
      return fail(checked);
    return true;
  }

  Result<bool> compare(const VolumeReply& reply) {
    if (const Result<void> compared = comparison_->accept(reply); !compared) return fail(compared);
    if (!comparison_->is_done()) return false;
    if (comparison_->mismatches() > 0)
      spdlog::info("Replaced {} blocks in which the cache differed from the volume.",
                   comparison_->mismatches());
    phase_ = Phase::changes;
    return false;
  }

  void publish(const VolumeReply& reply, bool is_current) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    progress_.state = reply.state;
    progress_.is_current = is_current;
    for (const Change& change : reply.changes) {
      if (const auto* const block = std::get_if<BlockRow>(&change))
        progress_.fetched_bytes += block->bytes.size();
    }
  }

  VolumeLink& link_;
  const StateCheck check_state_;
  std::unique_ptr<TreeReplica> replica_;
  CacheScan scan_;
  std::optional<ReplicaBuilder> builder_;
  std::optional<CacheComparison> comparison_;
  Phase phase_ = Phase::scan;
  // It rests during the comparison, so the changes that follow cover all that happens meanwhile.
  std::uint64_t position_ = 0;
  std::optional<VolumeState> first_state_;
  // The copy has been complete since it last started over.
  bool has_completed_ = false;
  ReplicaReader reader_;
  LinkFaults faults_;
  HistoryWatch history_;
  std::stop_source stop_;

  mutable Mutex mutex_;
  FollowerProgress progress_ GUARDED_BY(mutex_);
};

}  // namespace

std::unique_ptr<Follower> create_follower(const VolumeCache& cache, VolumeLink& link,
                                          StateCheck check_state) {
  return std::make_unique<CacheFollower>(cache, link, std::move(check_state));
}

}  // namespace quorate::volume
