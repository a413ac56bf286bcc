// What the simulated admins have been told about their changes of users and settings.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/consensus/types.hpp"

namespace quorate::sim {

struct StateLedger {
  std::uint64_t attempts = 0;
  // Whether each user must exist, or must not. Those in doubt are not listed.
  std::map<std::string, bool> users;
  // The settings that must exist.
  std::set<std::string> settings;
  // The acknowledged versions of the accounts, by the index of their entry.
  std::map<Index, std::uint64_t> versions{{0, 0}};
  // The last acknowledged change of the settings.
  Index settings_index = 0;
};

}  // namespace quorate::sim
