#include "clients/volume/host/owner_watch.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "clients/child/lease_clock.hpp"
#include "clients/volume/tree/change_outbox.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

constexpr fuse::Millis kOwnerCheckPause{100};
constexpr fuse::Millis kTreeVisitPause{500};
constexpr fuse::Millis kSuccessorCheckPause{1'000};
constexpr fuse::Millis kMinReportedStall{1'000};
// A busy disk can take seconds for one call. The default lease adds 4 s.
constexpr fuse::Millis kMaxOwnerStall{8'000};
// They take 7 s for a small commit, and 15 s for the largest.
constexpr unsigned kMaxStuckAttempts = 2;
constexpr fuse::Millis kStuckStayTime{60'000};
// A report is due every 400 ms.
constexpr fuse::Millis kMaxReportGap{1'500};

}  // namespace

OwnerWatch::OwnerWatch(fuse::MountLease& lease, StallWatch& rounds, Link link,
                       FindSuccessor has_successor, CacheStall cache_stall)
    : lease_(lease),
      rounds_(rounds),
      link_(link),
      has_successor_(std::move(has_successor)),
      cache_stall_(std::move(cache_stall)),
      checker_(repeat_in_background([this](const std::stop_token&) { return check(); })) {}

// Each call of the tree holds its lock for a bounded amount of work.
void OwnerWatch::follow(VolumeTree& tree) {
  tree_visitor_ = repeat_in_background([this, &tree](const std::stop_token&) {
    tree.outbox().latest_batch();
    tree_watch_.beat();
    return fuse::Clock::now() + kTreeVisitPause;
  });
  has_tree_ = true;
}

fuse::Millis OwnerWatch::stalled_for() const {
  const fuse::Millis silence(std::max(rounds_.silence_us(), tree_watch_.silence_us()) / 1'000);
  const fuse::Millis stall = std::max(silence, cache_stall_());
  return stall < kMinReportedStall ? fuse::Millis(0) : stall;
}

bool OwnerWatch::is_link_stuck(SteadyTime now) {
  // The cluster may be away for all hosts.
  if (was_withheld_) withheld_at_ = now;
  if (now > std::max(lease_.heard_at(), withheld_at_) + kMaxReportGap) link_.steps.excuse(now);
  return link_.steps.count() >= kMaxStuckAttempts && child::since_boot() >= link_.stays_until;
}

SteadyTime OwnerWatch::check() {
  const SteadyTime now = fuse::Clock::now();
  const std::int64_t now_us =
      std::chrono::floor<std::chrono::microseconds>(now.time_since_epoch()).count();
  rounds_.check(now_us);
  if (has_tree_) tree_watch_.check(now_us);
  const bool is_stuck = is_link_stuck(now) && obeys(VolumeRule::yield_when_stuck);
  const bool is_stalled =
      is_stuck || (stalled_for() >= kMaxOwnerStall && obeys(VolumeRule::yield_when_stalled));
  if (!is_stalled || now >= successor_check_due_) {
    successor_check_due_ = is_stalled ? now + kSuccessorCheckPause : SteadyTime();
    const bool withholds = is_stalled && has_successor_().value_or(was_withheld_);
    // First, because the log may be on the same disk.
    lease_.set_withheld(withholds);
    if (withholds && is_stuck) stays_stuck_until_ = child::since_boot() + kStuckStayTime;
    if (!std::exchange(was_withheld_, withholds) && withholds) {
      spdlog::warn("This host makes no progress, so it leaves the volume to a standby. {}",
                   is_stuck ? "Its reports reach the cluster, but its commits do not."
                            : "Its cache's disk may hang or fail.");
    }
  }
  return now + kOwnerCheckPause;
}

}  // namespace quorate::volume
