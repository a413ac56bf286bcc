#include "tests/mount/sim/plan.hpp"

#include "tests/mount/sim/faults.hpp"

namespace quorate::mount_sim {

Plan::Plan(std::uint64_t seed) {
  using mount::MountMode;
  sim::Random random(~seed);
  const MountMode first = random.chance(350) ? MountMode::exclusive : MountMode::shared;
  const bool follows = first == MountMode::shared && random.chance(300);
  std::vector modes{first, follows ? MountMode::read_only : first};
  if (!follows && random.chance(400)) modes.push_back(MountMode::shared);
  for (const MountMode mode : modes) {
    hosts.push_back({.mode = mode,
                     .has_linearizable_reads = random.chance(400),
                     .applications = static_cast<std::size_t>(random.between(1, 3)),
                     .may_write = mode == first});
  }
  const bool is_mild = habits.expects_no_error = has_one_writer() && random.chance(200);
  if (random.chance(300)) habits.transfers = 30;
  habits.longest_pause_us = random.chance(300) ? 400 * kMs : 80 * kMs;
  if (!is_mild && random.chance(150)) habits.unpublished_commits = 100;
  if (!is_mild && random.chance(150)) habits.lost_locks = 100;
  while (faults.empty()) {
    for (const Fault& fault : all_faults()) {
      if ((fault.is_mild || !is_mild) && random.chance(200)) faults.insert(fault.name);
    }
  }
  is_hurried = random.chance(400);
  has_sql_client = !is_mild && random.chance(400);
  ends_with_restore = random.chance(300);
  ends_with_recovery = !has_owners() && random.chance(200);
  habits.shuffles_writes = random.chance(500);
  if (!is_mild && habits.unpublished_commits == 0 && habits.lost_locks == 0 && random.chance(150))
    habits.unnoticed_commits = 50;
}

}  // namespace quorate::mount_sim
