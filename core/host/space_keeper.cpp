#include "core/host/space_keeper.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

namespace quorate {
namespace {

constexpr std::int64_t kFreeingIntervalUs = 200'000;
// How long writes wait for space that is being freed.
constexpr std::int64_t kFreeingTimeUs = 1'000'000;
constexpr std::int64_t kOneAtATimeUs = 1'000'000;
// How long the others get to free space for an entry before their leader makes way.
constexpr std::int64_t kBlockedUs = 2'000'000;
constexpr std::int64_t kSilentUs = 2'000'000;
// An entry that deletes rows is smaller than this.
constexpr std::size_t kLargeBytes = 1024UL * 1024;
// For what the logs write on their own.
constexpr std::uint64_t kMarginBytes = 512UL * 1024;
// With less, a follower may refuse one part of a large batch.
constexpr std::uint64_t kLowBytes = 16UL * 1024 * 1024;

// A node that does not measure its free space does not count as full.
std::uint64_t free_of(const AppliedReport& report) {
  return report.free_bytes != 0 || report.is_short_of_space ? report.free_bytes : kAnyGrowth;
}

}  // namespace

Error SpaceKeeper::no_room(ConsistencyMode mode) const {
  const auto [free, tightest] = free_where_needed(mode, Stored::log);
  const bool is_own = reserve_ != nullptr && free_bytes() <= free;
  const NodeId& full = is_full() ? full_node_ : is_own ? node_.id() : tightest;
  return {
      .code = ErrorCode::disk_full,
      .message =
          "The disk of node " + full +
          " is nearly full (see df and df -i), and the transaction needs more room than there is. "
          "Nothing was written. Free some disk space, or delete rows, a few at a time.",
      .node = full};
}

SpaceKeeper::Need SpaceKeeper::look() {
  if (reserve_ == nullptr) return {};
  const std::int64_t now = node_.now_us();
  const bool was_full = is_full();
  const ConsensusView view = consensus_.view();
  sidelined_.clear();
  for (const auto& [member, peer] : view.peers) {
    if (peer.needs_snapshot || cluster_.silence_us(member) > kSilentUs) sidelined_.insert(member);
  }
  is_behind_ = awaits_space_ || (view.refuses_entries && !cluster_.leads);
  is_short_ = reserve_->is_short() || is_behind_;
  is_low_ = is_short_ || !reserve_->has_free(SpaceReserve::kPlentyBytes);
  full_node_ = find_full_node();
  const bool begins = is_full() && !was_full;
  if (begins) writes_wait_until_us_ = now + kFreeingTimeUs;
  const bool is_due = now - freed_us_ >= kFreeingIntervalUs;
  const bool frees = begins || (is_due && (is_full() || is_low_));
  const bool compacts = !frees && is_due && is_other_low();
  if (frees || compacts) freed_us_ = now;
  if (!blocks_others(view)) unblocked_us_ = now;
  // Even the first entry of a new leader may not fit.
  const bool cannot_begin = cluster_.leads &&
                            cluster_.applied.index < cluster_.leadership.term_start &&
                            now >= writes_wait_until_us_;
  return {.refuse_writes = is_full() && (awaits_space_ || cannot_begin),
          .free_space = frees,
          .compact_log = compacts,
          .resign = now - unblocked_us_ > kBlockedUs};
}

// Whether a majority refuses this leader's last entry, but could go on without it. Their disks may
// have filled up since they had last reported.
bool SpaceKeeper::blocks_others(const ConsensusView& view) const {
  if (!cluster_.leads || view.last_index == view.commit) return false;
  const auto refuses = [&](const Member& member) {
    const auto report = cluster_.reports.find(member.id);
    const auto peer = view.peers.find(member.id);
    return takes_part(member) && report != cluster_.reports.end() && peer != view.peers.end() &&
           peer->second.match == view.commit && report->second.free_bytes >= kMarginBytes &&
           (member.witness || report->second.applied.index == view.commit) &&
           report->second.refuses_entries;
  };
  const auto refusing = std::ranges::count_if(cluster_.membership.members, refuses);
  return std::cmp_greater_equal(refusing, cluster_.membership.majority());
}

// The room on a node that is down, hangs or waits for a snapshot helps nobody.
bool SpaceKeeper::takes_part(const Member& member) const {
  if (!member.voter || member.id == node_.id()) return member.voter;
  return !sidelined_.contains(member.id) && node_.reaches(member.id);
}

bool SpaceKeeper::is_any_copy_full() const {
  return std::ranges::any_of(cluster_.dual_write_nodes(), [this](const NodeId& member) {
    return cluster_.is_short_of_space(member);
  });
}

bool SpaceKeeper::is_other_low() const {
  return std::ranges::any_of(cluster_.reports, [this](const auto& each) {
    const auto& [member, report] = each;
    return (report.is_short_of_space || free_of(report) < kLowBytes) && node_.reaches(member);
  });
}

NodeId SpaceKeeper::find_full_node() const {
  if (is_short_) return node_.id();
  if (!cluster_.leads) return {};
  NodeId full;
  std::size_t voters_with_room = 0;
  for (const Member& member : cluster_.membership.members) {
    if (cluster_.is_short_of_space(member.id)) {
      full = member.id;
    } else if (takes_part(member)) {
      ++voters_with_room;
    }
  }
  const bool needs_all = cluster_.mode == ConsistencyMode::dual_write && is_any_copy_full();
  return needs_all || voters_with_room < cluster_.membership.majority() ? full : NodeId();
}

bool SpaceKeeper::waits_for_space(const Error& why) {
  if (why.code != ErrorCode::disk_full || reserve_ == nullptr) return false;
  reserve_->release();
  awaits_space_ = is_short_ = true;
  full_node_ = node_.id();
  return true;
}

// Small entries must go on, because they may delete rows.
bool SpaceKeeper::has_room_for(ConsistencyMode mode, std::size_t entry_bytes,
                               std::size_t earlier_bytes) const {
  if (reserve_ == nullptr) return true;
  const bool is_large = entry_bytes + earlier_bytes > kLargeBytes;
  if (is_large && free_where_needed(mode, Stored::log).first < 3 * entry_bytes + 2 * earlier_bytes)
    return false;
  return reserve_->has_room_for(entry_bytes, earlier_bytes, cluster_.membership.members.size());
}

// Nodes may share a disk, and each writes what is new three times: to its log, to the database's
// own and into the database. What the others have reported may be a moment old.
SpaceKeeper::Room SpaceKeeper::room_for_batch(ConsistencyMode mode) const {
  if (reserve_ == nullptr) return {};
  const std::uint64_t free = reserve_->recent_free_bytes();
  const std::uint64_t share =
      (std::max(free, kMarginBytes) - kMarginBytes) / cluster_.membership.members.size();
  const std::uint64_t of_others = free_where_needed(mode, Stored::content).first;
  const bool may_grow = !is_full() && (mode != ConsistencyMode::dual_write || !is_any_copy_full());
  return {.growth_bytes = may_grow ? std::min(share, of_others) / 3 : 0,
          .write_bytes = std::min(share, std::max<std::uint64_t>(of_others / 2, kLargeBytes))};
}

// Returns how much every one of the other nodes has free that a commit takes, and which of them has
// the least. These are the majority with the most room and, in dual_write, all data nodes.
std::pair<std::uint64_t, NodeId> SpaceKeeper::free_where_needed(ConsistencyMode mode,
                                                                Stored stored) const {
  std::pair least(kAnyGrowth, node_.id());
  std::vector<std::pair<std::uint64_t, NodeId>> free;
  for (const Member& member : cluster_.membership.members) {
    if (member.id == node_.id() || !takes_part(member)) continue;
    const auto report = cluster_.reports.find(member.id);
    const bool counts =
        report != cluster_.reports.end() && (!member.witness || stored == Stored::log);
    free.emplace_back(counts ? free_of(report->second) : kAnyGrowth, member.id);
    if (mode == ConsistencyMode::dual_write && counts_for_dual_write(member))
      least = std::min(least, free.back());
  }
  std::ranges::sort(free, std::greater());
  // This node is one of the majority.
  const std::size_t others = std::min(cluster_.membership.majority() - 1, free.size());
  return others == 0 ? least : std::min(least, free[others - 1]);
}

bool SpaceKeeper::writes_wait() const {
  return !full_node_.empty() && node_.now_us() < writes_wait_until_us_;
}

bool SpaceKeeper::takes_one_at_a_time() const {
  return !full_node_.empty() || node_.now_us() < one_at_a_time_until_us_;
}

void SpaceKeeper::take_one_at_a_time() {
  one_at_a_time_until_us_ = node_.now_us() + kOneAtATimeUs;
}

}  // namespace quorate
