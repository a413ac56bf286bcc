// What goes wrong in a trial.
#pragma once

#include <span>
#include <string_view>

#include "tests/mount/sim/hosts.hpp"

namespace quorate::mount_sim {

struct Fault {
  std::string_view name;
  void (*cause)(SimCluster& cluster, Host& host);
  // A single writer must get no error from it.
  bool is_mild = false;
};

std::span<const Fault> all_faults();

}  // namespace quorate::mount_sim
