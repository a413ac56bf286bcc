#include "core/node/log_compactor.hpp"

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

// An entry may be on a witness and one data node only. A snapshot of `main` takes the other node's
// log past that entry before its other databases have it, and it cannot get the entry back from the
// witness if the first node fails just then.
bool must_catch_up_by_log(const Membership& membership) {
  return std::ranges::any_of(membership.members, &Member::witness);
}

}  // namespace

void LogCompactor::hurry() {
  lanes_.anchor().checkpoint();
  if (lanes_.checkpoints().index() < lanes_.delivered().index()) lanes_.checkpoints().hurry();
  lanes_.anchor().move_on();
}

void LogCompactor::maintain() {
  const std::uint64_t periods = lanes_.checkpoints().periods();
  if (std::exchange(periods_, periods) != periods) lanes_.anchor().move_on();
  if (const Index durable = lanes_.durable(); std::exchange(durable_, durable) != durable)
    compact_if_due(std::exchange(next_drops_, Drops::durable));
}

void LogCompactor::trim_now(Drops drops) {
  hurry();
  if (lanes_.durable() < cluster_.applied.index) next_drops_ = drops;
  compact_if_due(drops);
}

void LogCompactor::note_progress() {
  for (const Member& member : cluster_.membership.members) {
    const auto report = cluster_.reports.find(member.id);
    const Index applied = report == cluster_.reports.end() ? 0 : report->second.applied.index;
    Progress& known = progress_[member.id];
    if (applied != known.applied || applied >= cluster_.applied.index ||
        known.at_us < cluster_.leadership_since_us)
      known = {.applied = applied, .at_us = node_.now_us()};
  }
}

void LogCompactor::note_backup(Drops drops) {
  const Index kept = backed_up_to();
  const bool lacks = kept < cluster_.applied.index;
  if (std::exchange(backed_up_, kept) != kept || !lacks) backup_awaited_us_.reset();
  if (drops == Drops::durable || !lacks) return;
  is_backup_awaited() = true;
  if (backup_awaited_us_.value_or(-1) < cluster_.leadership_since_us)
    backup_awaited_us_ = node_.now_us();
}

Index LogCompactor::first_needed_by_nodes(Drops drops) const {
  Index needed = lanes_.durable();
  for (const Member& member : cluster_.membership.members) {
    if (member.id == node_.id() || member.witness) continue;
    if (drops == Drops::all_possible && node_.now_us() - progress_.at(member.id).at_us > kStuckUs)
      continue;
    const auto found = cluster_.reports.find(member.id);
    if (found == cluster_.reports.end()) return 0;
    const AppliedReport& report = found->second;
    needed = std::min(needed, drops == Drops::durable ? report.durable : report.applied.index);
  }
  return needed;
}

Index LogCompactor::first_needed(Drops drops) const {
  const Index needed = first_needed_by_nodes(drops);
  const bool is_stuck = backup_awaited_us_ && node_.now_us() - *backup_awaited_us_ > kBackupStuckUs;
  return drops == Drops::all_possible && is_stuck ? needed : std::min(needed, backed_up_);
}

// Returns the index up to which data nodes drop entries even if they are needed.
Index LogCompactor::surplus(Drops drops) const {
  const ConsensusView view = driver_.view();
  const Index surplus = surplus_below(view, node_.limits().log_retain_bytes);
  if (!must_catch_up_by_log(cluster_.membership) || !node_.keeps(Rule::keep_log_like_witness))
    return surplus;
  const Index of_witness = surplus_below(view, node_.limits().witness_retain_bytes);
  return std::min(surplus, std::max(of_witness, first_needed_by_nodes(drops)));
}

// The log is needed from the point where the least durable database ends. Data nodes keep only as
// much of it as the limit allows, and a node that misses more gets a snapshot. A witness cannot
// provide snapshots, so it keeps everything that is needed: if all data nodes but a lagging one are
// lost, that one gets the rest from the witness. A backup needs the log, too.
void LogCompactor::compact_if_due(Drops drops) {
  if (!cluster_.leads) return;
  note_progress();
  note_backup(drops);
  const Index needed = first_needed(drops);
  Index floor = std::max(needed, std::min(surplus(drops), lanes_.durable()));
  // The receiver of the snapshot continues from there in the log. Without these entries it would
  // have to start over, again and again. But it may have no room to receive it, and keep asking.
  const auto lent = lanes_.anchor().status().log_needed_from;
  if (lent && drops != Drops::all_possible) floor = std::min(floor, *lent);
  // A node that lacks space is told again, because it may not have been able to follow last time.
  if (drops == Drops::durable && floor <= compacted_below_ && needed <= needed_from_) return;
  compacted_below_ = std::max(compacted_below_, floor);
  needed_from_ = std::max(needed_from_, needed);
  for (const Member& member : cluster_.membership.members) {
    const bool keeps_all = member.witness && node_.keeps(Rule::witness_keeps_what_is_missing);
    // Only its own full disk is a reason for a witness to drop what another node lacks.
    const Drops its_own =
        cluster_.is_short_of_space(member.id) ? drops : std::min(drops, Drops::applied);
    const Index of_witness = keeps_all ? first_needed(its_own) : lanes_.durable();
    if (member.id != node_.id())
      node_.send(member.id, CompactBelow{.index = member.witness ? of_witness : floor});
  }
  driver_.compact(floor);
}

void LogCompactor::handle(const NodeId& from, const CompactBelow& compact) const {
  if (from == cluster_.leadership.leader)
    driver_.compact(std::min(compact.index, lanes_.durable()));
}

}  // namespace quorate
