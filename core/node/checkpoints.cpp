#include "core/node/checkpoints.hpp"

#include <algorithm>
#include <utility>

#include "core/storage/backed_up.hpp"

namespace quorate {
namespace {

// On a full disk, the log is kept only for so long for a node that is away, hangs or is full
// itself. It may take the room that the others need to go on.
constexpr std::int64_t kStuckUs = 20'000'000;
// The same for a backup, which is told to hurry.
constexpr std::int64_t kBackupStuckUs = 5'000'000;

}  // namespace

void Checkpoints::note(const Entry& entry) {
  unflushed_bytes_ += entry.bytes();
  ++unflushed_entries_;
}

void Checkpoints::flush_if_due() {
  const CoreLimits& limits = node_.options.limits;
  const std::uint64_t flush_bytes =
      std::min<std::uint64_t>(limits.flush_bytes, limits.log_retain_bytes);
  if (unflushed_bytes_ >= flush_bytes || unflushed_entries_ >= limits.flush_entries)
    trim_now(Drops::durable);
}

void Checkpoints::trim_now(Drops drops) {
  if (unflushed_entries_ == 0) return compact_if_due(drops);
  unflushed_bytes_ = 0;
  unflushed_entries_ = 0;
  const auto durable = node_.options.engine->flush();
  // After a failed flush, this database must not be relied on. Once reopened, it trusts only what
  // it has written again.
  if (!durable) return node_.go_down(durable.error());
  // Before the last part of a batch, the database contains nothing of it, so the log is needed back
  // to the first part.
  node_.durable = std::max(node_.durable,
                           node_.keeps(Rule::keep_log_of_series) ? *durable : node_.applied.index);
  compact_if_due(drops);
}

void Checkpoints::note_progress() {
  for (const Member& member : node_.membership.members) {
    const auto report = node_.reports.find(member.id);
    const Index applied = report == node_.reports.end() ? 0 : report->second.applied.index;
    Progress& known = progress_[member.id];
    if (applied != known.applied || applied >= node_.applied.index ||
        known.at_us < node_.leadership_since_us)
      known = {.applied = applied, .at_us = node_.now_us()};
  }
}

void Checkpoints::note_backup(Drops drops) {
  const Index kept = backed_up_to();
  const bool lacks = kept < node_.applied.index;
  if (std::exchange(backed_up_, kept) != kept || !lacks) backup_awaited_us_.reset();
  if (drops == Drops::durable || !lacks) return;
  is_backup_awaited() = true;
  if (backup_awaited_us_.value_or(-1) < node_.leadership_since_us)
    backup_awaited_us_ = node_.now_us();
}

Index Checkpoints::first_needed(Drops drops) const {
  Index needed = node_.durable;
  for (const Member& member : node_.membership.members) {
    if (member.id == node_.id() || member.witness) continue;
    if (drops == Drops::all_possible && node_.now_us() - progress_.at(member.id).at_us > kStuckUs)
      continue;
    const auto found = node_.reports.find(member.id);
    if (found == node_.reports.end()) return 0;
    const AppliedReport& report = found->second;
    needed = std::min(needed, drops == Drops::durable ? report.durable : report.applied.index);
  }
  const bool is_stuck = backup_awaited_us_ && node_.now_us() - *backup_awaited_us_ > kBackupStuckUs;
  return drops == Drops::all_possible && is_stuck ? needed : std::min(needed, backed_up_);
}

// The log is needed from the point where the least durable database ends. Data nodes keep only as
// much of it as the limit allows, and a node that misses more gets a snapshot. A witness cannot
// provide snapshots, so it keeps everything that is needed: if all data nodes but a lagging one are
// lost, that one gets the rest from the witness. A backup needs the log, too.
void Checkpoints::compact_if_due(Drops drops) {
  if (!node_.leads) return;
  note_progress();
  note_backup(drops);
  const Index needed = first_needed(drops);
  const Index surplus = surplus_below(node_.driver->view(), node_.options.limits.log_retain_bytes);
  Index floor = std::max(needed, std::min(surplus, node_.durable));
  // The receiver of the snapshot continues from there in the log. Without these entries it would
  // have to start over, again and again. But it may have no room to receive it, and keep asking.
  const auto lent = snapshots_.log_needed_from();
  if (lent && drops != Drops::all_possible) floor = std::min(floor, *lent);
  // A node that lacks space is told again, because it may not have been able to follow last time.
  if (drops == Drops::durable && floor <= compacted_below_ && needed <= needed_from_) return;
  compacted_below_ = std::max(compacted_below_, floor);
  needed_from_ = std::max(needed_from_, needed);
  for (const Member& member : node_.membership.members) {
    const bool keeps_all = member.witness && node_.keeps(Rule::witness_keeps_what_is_missing);
    // Only its own full disk is a reason for a witness to drop what another node lacks.
    const Drops its_own =
        node_.is_short_of_space(member.id) ? drops : std::min(drops, Drops::applied);
    if (member.id != node_.id())
      node_.send(member.id, CompactBelow{.index = keeps_all ? first_needed(its_own) : floor});
  }
  node_.driver->compact(floor);
}

void Checkpoints::handle(const NodeId& from, const CompactBelow& compact) const {
  if (node_.is_running() && from == node_.leadership.leader)
    node_.driver->compact(std::min(compact.index, node_.durable));
}

}  // namespace quorate
