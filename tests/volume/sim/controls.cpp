#include "tests/volume/sim/controls.hpp"

#include "protocol/volumes/volume_rules.hpp"
#include "tests/volume/sim/plan.hpp"

namespace quorate::volume::simulation {
namespace {

struct Control {
  VolumeRule rule;
  std::string_view name;
  // The only ones of the trial. A lasting fault has no action, and may follow any others.
  std::string_view fault;
  std::string_view action;
  // Where the search begins. If `--controls` finds a seed only after others, store that one.
  std::uint64_t first_seed;
  SyncMode sync = SyncMode::commit;
  bool mixes_modes = false;

  bool suits(std::uint64_t seed) const {
    const Plan plan(seed);
    if (action.empty()) return plan.lasting_fault == fault;
    return plan.faults == std::set{fault} && plan.actions == std::set{action} &&
           plan.sync == sync && plan.mixes_modes == mixes_modes &&
           (plan.tombstones_expire || rule != VolumeRule::restart_at_horizon);
  }

  void set_broken(bool is_broken) const {
    broken_volume_rule() = is_broken ? rule : VolumeRule::none;
  }
};

constexpr auto kControls = std::to_array<Control>({
    {VolumeRule::check_owner, "check_owner", "stranger", "write", 22392},
    {VolumeRule::check_epoch, "check_epoch", "restore", "write", 5693},
    {VolumeRule::check_version, "check_version", "repeated requests", "write", 29474},
    {VolumeRule::commit_once, "commit_once", "lost responses", "fsync", 40259},
    {VolumeRule::wait_out_lease, "wait_out_lease", "stranger", "write", 22392},
    {VolumeRule::take_at_version, "take_at_version", "stalled takeover", "write", 15990},
    {VolumeRule::hide_detached_blocks, "hide_detached_blocks", "all hosts killed", "large hole",
     1547},
    {VolumeRule::fold_before_overwrite, "fold_before_overwrite", "move", "write", 1102},
    {VolumeRule::edit_only_sent_blocks, "edit_only_sent_blocks", "move", "write", 1102},
    {VolumeRule::resend_early_commit, "resend_early_commit", "lost responses", "fsync", 33867},
    {VolumeRule::ship_one_instant, "ship_one_instant", "all hosts killed", "fsync", 72227},
    {VolumeRule::wait_for_own_commit, "wait_for_own_commit", "all hosts killed", "fsync", 23513},
    {VolumeRule::hold_after_refusal, "hold_after_refusal", "host cut off", "fsync", 7956},
    {VolumeRule::send_former_local, "send_former_local", "move", "rename a local file", 6267},
    {VolumeRule::check_size_limit, "check_size_limit", "move", "exceed the limit", 10329},
    {VolumeRule::check_cached_blocks, "check_cached_blocks", "damaged cache", "write", 12182},
    {VolumeRule::compare_cache, "compare_cache", "move", "write", 1102},
    {VolumeRule::restart_at_epoch, "restart_at_epoch", "restore", "write", 5693},
    {VolumeRule::restart_at_horizon, "restart_at_horizon", "host cut off", "link", 55493},
    {VolumeRule::wait_at_fsync, "wait_at_fsync", "killed host", "fsync", 515},
    {VolumeRule::wait_at_close, "wait_at_close", "killed host", "close", 585},
    {VolumeRule::wait_at_truncate, "wait_at_truncate", "killed host", "truncate", 24468},
    {VolumeRule::wait_at_names, "wait_at_names", "killed host", "rename", 5760},
    {VolumeRule::wait_at_commit_frame, "wait_at_commit_frame", "killed host", "WAL", 6556},
    {VolumeRule::wait_at_unknown_wal, "wait_at_unknown_wal", "killed host", "encrypted WAL", 231},
    {VolumeRule::wait_at_journal_header, "wait_at_journal_header", "killed host", "journal", 18223},
    {VolumeRule::wait_before_super_journal, "wait_before_super_journal", "killed host", "journal",
     18223},
    {VolumeRule::wait_at_bare_database, "wait_at_bare_database", "killed host", "bare database",
     11558},
    {VolumeRule::wait_at_journal_removal, "wait_at_journal_removal", "killed host", "journal",
     18813, SyncMode::fsync},
    {VolumeRule::wait_at_sqlite_truncation, "wait_at_sqlite_truncation", "killed host", "journal",
     16777, SyncMode::fsync},
    {VolumeRule::mirror_before_ticket, "mirror_before_ticket", "killed host", "passed WAL", 224,
     SyncMode::response},
    {VolumeRule::mirror_before_change, "mirror_before_change", "killed host", "passed WAL", 39027,
     SyncMode::response},
    {VolumeRule::mirror_before_wait, "mirror_before_wait", "killed host", "passed WAL", 627,
     SyncMode::response, true},
    {VolumeRule::publish_wals_together, "publish_wals_together", "killed host", "passed WAL",
     191608, SyncMode::response},
    {VolumeRule::mend_passed_wal, "mend_passed_wal", "killed host", "passed WAL", 224,
     SyncMode::response},
    {VolumeRule::catch_up_first, "catch_up_first", "stranger", "write", 22392},
    {VolumeRule::mend_wal, "mend_wal", "killed host", "blank frame", 5749},
    {VolumeRule::settle_super_journals, "settle_super_journals", "killed host", "journal", 18223},
    {VolumeRule::freeze_in_time, "freeze_in_time", "host cut off", "write", 2227},
    {VolumeRule::commit_before_thaw, "commit_before_thaw", "stalled takeover", "write", 70275},
    {VolumeRule::ship_before_release, "ship_before_release", "move", "write", 1102},
    {VolumeRule::hold_responses, "hold_responses", "killed host", "fsync", 12859,
     SyncMode::response},
    {VolumeRule::respond_under_lease, "respond_under_lease", "paused host", "fsync", 430568,
     SyncMode::response},
    {VolumeRule::yield_when_stalled, "yield_when_stalled", "hanging cache", "", 46},
    {VolumeRule::yield_when_stuck, "yield_when_stuck", "lost commits", "", 10},
    {VolumeRule::name_stalled_owner, "name_stalled_owner", "all caches hang", "", 12},
});

}  // namespace

std::vector<mount_sim::BreakableRule> breakable_rules() {
  std::vector<mount_sim::BreakableRule> rules;
  for (const Control& control : kControls) {
    rules.push_back({.name = control.name,
                     .first_seed = control.first_seed,
                     .suits = std::bind_front(&Control::suits, control),
                     .set_broken = std::bind_front(&Control::set_broken, control)});
  }
  return rules;
}

}  // namespace quorate::volume::simulation
