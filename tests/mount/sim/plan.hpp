// What kind of trial a seed is. Each has only some kinds of faults, so that no kind hides the
// others.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "clients/mount/mount_context.hpp"

namespace quorate::mount_sim {

// How all applications of a seed behave. Shares are per thousand.
struct Habits {
  int transfers = 500;
  std::int64_t longest_pause_us = 0;
  // These two do what SQLite does not allow for: commits fail between the last write and the
  // update of the WAL index, and processes lose their locks.
  int unpublished_commits = 0;
  int lost_locks = 0;
  // The mount's search for commits is switched off for these, so only its second check is left.
  int unnoticed_commits = 0;
  // Writes to the WAL are joined, split and reordered.
  bool shuffles_writes = false;
  // Whether faults are so mild that a commit must not fail.
  bool expects_no_error = false;
};

struct HostPlan {
  mount::MountMode mode = mount::MountMode::shared;
  bool has_linearizable_reads = false;
  std::size_t applications = 1;
  // False for a read-only mount, and beside an owner.
  bool may_write = true;
};

struct Plan {
  explicit Plan(std::uint64_t seed);

  bool has_owners() const { return hosts.front().mode == mount::MountMode::exclusive; }
  bool has_one_writer() const { return has_owners() || !hosts.at(1).may_write; }

  std::vector<HostPlan> hosts;
  Habits habits;
  // Their names in faults.cpp.
  std::set<std::string_view> faults;
  // Faults follow each other quickly.
  bool is_hurried = false;
  bool has_sql_client = false;
  bool ends_with_recovery = false;
  bool ends_with_restore = false;
};

}  // namespace quorate::mount_sim
