// Decides when a mount asks for a database's write lock in the cluster, keeps it, and gives it
// back. It keeps it for a short slice, so that a busy host pays one round trip for a commit.
//
// Threads: one at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/util/random_number.hpp"
#include "clients/fuse/patience.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {

class ClusterLock {
 public:
  // After catching up, SQLite finds its snapshot stale, unlocks, and sleeps for up to 100 ms. A
  // host that gave the lock away in between might never commit.
  static constexpr fuse::Millis kLongestBusySleep{110};

  // LockStep::id. 0 unless it is held, or has been asked for.
  std::uint64_t id() const { return id_; }
  std::uint64_t request_id() {
    if (id_ == 0) id_ = random_number() | 1U;
    return id_;
  }
  bool was_granted() const { return confirmed_.has_value(); }
  // The leader keeps it for longer than this after each step.
  bool is_held(fuse::Clock::time_point now) const {
    return confirmed_ && (now < *confirmed_ + kTrust || !obeys(MountRule::let_lock_run_out));
  }
  bool needs_renewal(fuse::Clock::time_point now) const {
    return confirmed_ && now > *confirmed_ + kRenewal;
  }
  // Whether it should go back before the next transaction.
  bool is_spent(fuse::Clock::time_point now) const {
    return confirmed_ && now > spent_at_ && obeys(MountRule::let_lock_run_out);
  }
  bool is_kept_after_commit(fuse::Clock::time_point now) const { return now < slice_end_; }

  // A request sent at `sent` has been granted.
  void confirm(fuse::Clock::time_point sent) {
    if (!confirmed_) spent_at_ = fuse::Clock::time_point::max();
    confirmed_ = sent;
  }
  // The replica has caught up, so that a transaction can begin.
  void begin_slice(fuse::Clock::time_point now, bool has_applied_pages) {
    slice_end_ = now + kSlice;
    spent_at_ = now + kLongestBusySleep;
    first_commit_due_ = has_applied_pages ? spent_at_ : now;
  }
  bool has_slice() const { return confirmed_ && spent_at_ != fuse::Clock::time_point::max(); }
  void end_transaction(fuse::Clock::time_point now, bool has_committed) {
    if (has_committed) first_commit_due_ = now;
    if (has_slice()) spent_at_ = std::max(first_commit_due_, std::min(now + kIdle, slice_end_));
  }
  // It may or may not be held, and must be given back.
  void distrust() {
    if (!confirmed_) return;
    spent_at_ = slice_end_ = first_commit_due_ = {};
    confirmed_ = fuse::Clock::time_point();
  }
  void forget() { *this = {}; }

 private:
  static constexpr fuse::Millis kTrust{1'000};
  static constexpr fuse::Millis kRenewal{300};
  static constexpr fuse::Millis kSlice{30};
  static constexpr fuse::Millis kIdle{5};

  std::uint64_t id_ = 0;
  std::optional<fuse::Clock::time_point> confirmed_;
  fuse::Clock::time_point slice_end_;
  fuse::Clock::time_point spent_at_;
  fuse::Clock::time_point first_commit_due_;
};

}  // namespace quorate::mount
