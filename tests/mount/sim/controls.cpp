#include "tests/mount/sim/controls.hpp"

#include <algorithm>
#include <array>

namespace quorate::mount_sim {
namespace {

bool has_only(const Plan& plan, std::string_view fault) {
  return plan.faults == std::set{fault};
}

bool is_orderly(const Plan& plan) {
  return plan.habits.unpublished_commits == 0 && plan.habits.lost_locks == 0 &&
         plan.habits.unnoticed_commits == 0;
}

bool is_busy(const Plan& plan) {
  return plan.habits.transfers > 100 && plan.habits.longest_pause_us < 100'000 &&
         plan.hosts.front().applications > 1;
}

bool is_busy_under(const Plan& plan, std::string_view fault) {
  return is_busy(plan) && is_orderly(plan) && has_only(plan, fault) && plan.is_hurried;
}

bool competes_under(const Plan& plan, std::string_view fault) {
  return !plan.has_one_writer() && is_busy_under(plan, fault);
}

// The other host must get on while this one has the fault.
bool is_overtaken_under(const Plan& plan, std::string_view fault) {
  return !plan.has_one_writer() && is_busy(plan) && is_orderly(plan) && has_only(plan, fault) &&
         !plan.is_hurried;
}

bool is_linearizable(const Plan& plan) {
  return std::ranges::all_of(plan.hosts, &HostPlan::has_linearizable_reads);
}

bool leaves_commits_unpublished(const Plan& plan) {
  return is_busy(plan) && plan.habits.unpublished_commits != 0 && has_only(plan, "rough network");
}

constexpr auto kControls = std::to_array<Control>({
    {MountRule::check_base, "check_base", 3387,
     [](const Plan& plan) { return is_overtaken_under(plan, "paused mount"); }},
    {MountRule::check_epoch, "check_epoch", 10,
     [](const Plan& plan) { return plan.has_owners() && plan.ends_with_restore; }},
    {MountRule::check_owner, "check_owner", 1,
     [](const Plan& plan) { return plan.has_owners() && plan.hosts.size() > 2 && is_busy(plan); }},
    {MountRule::commit_once, "commit_once", 1305,
     [](const Plan& plan) {
       return plan.habits.expects_no_error && is_busy_under(plan, "lost responses");
     }},
    {MountRule::wait_out_lease, "wait_out_lease", 1,
     [](const Plan& plan) { return plan.has_owners(); }},
    {MountRule::find_commits, "find_commits", 1, is_busy},
    {MountRule::check_frames, "check_frames", 28808,
     [](const Plan& plan) {
       return plan.habits.shuffles_writes && is_busy_under(plan, "rough network");
     }},
    {MountRule::check_published, "check_published", 4,
     [](const Plan& plan) { return plan.habits.unnoticed_commits != 0 && is_busy(plan); }},
    {MountRule::hold_commit, "hold_commit", 12737,
     [](const Plan& plan) { return is_overtaken_under(plan, "paused mount"); }},
    {MountRule::settle_first, "settle_first", 134737,
     [](const Plan& plan) {
       return !plan.has_owners() && plan.has_one_writer() && !plan.has_sql_client &&
              plan.habits.transfers < 100 && plan.habits.longest_pause_us < 100'000 &&
              is_orderly(plan) && has_only(plan, "commit held up");
     }},
    {MountRule::catch_up_first, "catch_up_first", 1610,
     [](const Plan& plan) { return competes_under(plan, "rough network"); }},
    {MountRule::let_lock_run_out, "let_lock_run_out", 15,
     [](const Plan& plan) {
       return !plan.has_one_writer() && is_orderly(plan) && plan.habits.transfers < 100;
     }},
    {MountRule::distrust_dead_writer, "distrust_dead_writer", 31834,
     [](const Plan& plan) { return is_busy_under(plan, "killed application"); }},
    {MountRule::follow_last_commit, "follow_last_commit", 12734, leaves_commits_unpublished},
    {MountRule::restart_when_checkpointed, "restart_when_checkpointed", 12734,
     leaves_commits_unpublished},
    {MountRule::only_writer_writes, "only_writer_writes", 34207,
     [](const Plan& plan) {
       return is_busy(plan) && plan.habits.lost_locks != 0 && has_only(plan, "rough network");
     }},
    {MountRule::only_accepted_pages, "only_accepted_pages", 2641,
     [](const Plan& plan) { return is_busy_under(plan, "stray write"); }},
    {MountRule::check_cached_pages, "check_cached_pages", 1931,
     [](const Plan& plan) { return is_busy_under(plan, "damaged cache"); }},
    {MountRule::end_at_recovery, "end_at_recovery", 8,
     [](const Plan& plan) { return plan.ends_with_recovery && is_orderly(plan); }},
    {MountRule::confirm_reads, "confirm_reads", 205,
     [](const Plan& plan) {
       return is_linearizable(plan) && competes_under(plan, "rough network");
     }},
    {MountRule::read_what_is_published, "read_what_is_published", 971006,
     [](const Plan& plan) {
       return is_linearizable(plan) && is_overtaken_under(plan, "paused application");
     }},
});

}  // namespace

std::span<const Control> all_controls() {
  return kControls;
}

}  // namespace quorate::mount_sim
