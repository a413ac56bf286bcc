#include "core/services/space_keeper.hpp"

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
// With so much free space on each node, the small entries of all open databases fit, and need no
// reservation.
constexpr std::uint64_t kAmpleShareBytes = 512UL * 1024 * 1024;
constexpr std::uint64_t kUnreservedBytes = 64UL * 1024;
// How long a database retries while others have reserved the space that it needs.
constexpr std::int64_t kMaxCrowdedUs = 3'000'000;
// A refusal that follows the last one by more than this is not that of its retry.
constexpr std::int64_t kMaxRetryGapUs = 60'000'000;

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
bool SpaceKeeper::fits_alone(ConsistencyMode mode, EntrySize size) const {
  const bool is_large = size.bytes + size.earlier_bytes > kLargeBytes;
  if (is_large &&
      free_where_needed(mode, Stored::log).first < 3 * size.bytes + 2 * size.earlier_bytes)
    return false;
  return reserve_->has_room_for(size.bytes, size.earlier_bytes, cluster_.membership.members.size());
}

std::optional<SpaceReservation> SpaceKeeper::reserve(ConsistencyMode mode, EntrySize size) {
  if (reserve_ == nullptr) return SpaceReservation();
  if (!fits_alone(mode, size)) return std::nullopt;
  const std::uint64_t written = std::max<std::uint64_t>(size.bytes, size.written_bytes);
  if (is_ample_ && written <= kUnreservedBytes) return SpaceReservation();
  const std::uint64_t needed = size.bytes + 2 * written;
  const std::uint64_t elsewhere = free_where_needed(mode, Stored::content).first;
  const auto fits = [&](std::uint64_t of_others) {
    const std::uint64_t free = reserve_->recent_free_bytes();
    // Others may have used up the room since the transaction began to run.
    if (of_others == 0)
      return written <= std::min(free, std::max<std::uint64_t>(elsewhere, kLargeBytes));
    return of_others + needed + 2 * size.earlier_bytes + kMarginBytes <=
           std::min(free / cluster_.membership.members.size(), elsewhere);
  };
  if (SpaceReservation reserved = reserve_->ledger().reserve(node_.database(), needed, fits)) {
    if (size.is_last) retry_us_ = 0;
    return reserved;
  }
  wait_for_others();
  return std::nullopt;
}

// Reservations are generous, so most of their space is soon free again.
void SpaceKeeper::wait_for_others() {
  const std::int64_t now = node_.now_us();
  if (retry_us_ == 0 || now - retry_us_ > kMaxRetryGapUs) crowded_since_us_ = now;
  retry_us_ = now - crowded_since_us_ < kMaxCrowdedUs ? now + kFreeingIntervalUs : 0;
}

// Nodes may share a disk, and each writes what is new three times: to its log, to the database's
// own and into the database. What the others have reported may be a moment old.
SpaceKeeper::Room SpaceKeeper::room_for_batch(ConsistencyMode mode) const {
  if (reserve_ == nullptr) return {};
  const std::uint64_t free = reserve_->recent_free_bytes();
  const std::uint64_t share =
      (std::max(free, kMarginBytes) - kMarginBytes) / cluster_.membership.members.size();
  const std::uint64_t of_others = free_where_needed(mode, Stored::content).first;
  is_ample_ = std::min(share, of_others) >= kAmpleShareBytes + SpaceLedger::process_bytes();
  // A database that was idle has not looked at the disk lately.
  const bool may_grow = !is_full() && !reserve_->was_short() &&
                        (mode != ConsistencyMode::dual_write || !is_any_copy_full());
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

// A shortage often passes once the nodes have freed space. Only look() begins the wait for that.
bool SpaceKeeper::writes_wait() const {
  const bool awaits_look = reserve_ != nullptr && !is_short_ &&
                           (reserve_->was_short() || !reserve_->has_free(SpaceReserve::kBytes));
  return awaits_look || waits_for_others() || (is_full() && node_.now_us() < writes_wait_until_us_);
}

bool SpaceKeeper::takes_one_at_a_time() const {
  return !full_node_.empty() || node_.now_us() < one_at_a_time_until_us_;
}

void SpaceKeeper::take_one_at_a_time() {
  one_at_a_time_until_us_ = node_.now_us() + kOneAtATimeUs;
}

}  // namespace quorate
