// What kind of trial a seed is. Many have only one kind of fault or of action, so that no kind
// hides the others.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>

#include "clients/volume/kernel/sync_mode.hpp"

namespace quorate::volume::simulation {

inline constexpr std::uint64_t kSizeLimitBytes = 16UL * 1024 * 1024;

struct Plan {
  explicit Plan(std::uint64_t seed);

  // Their names in faults.cpp and actions.cpp.
  std::set<std::string_view> faults;
  std::set<std::string_view> actions;
  // Its name in lasting_faults.cpp, or empty. It follows the others.
  std::string_view lasting_fault;
  // The faults are no reason for an ownership to end.
  bool is_mild = true;
  SyncMode sync = SyncMode::commit;
  // With `response`: as under a packet gate, each action has a mode of its own.
  bool mixes_modes = false;
  bool tombstones_expire = false;
  std::size_t hosts = 2;
};

}  // namespace quorate::volume::simulation
