// What the simulated clients have asked of one database, and have been told about it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "core/cluster/database_info.hpp"

namespace quorate::sim {

struct Ledger {
  bool is_main() const { return info.id == kMainDatabase; }

  // With the name and the size limit that its creator has asked for.
  DatabaseInfo info = {};
  // The value of its counter without any write. They are far apart, so a value tells its database.
  std::int64_t origin = 0;
  // The highest value that the counter can have by now.
  std::int64_t attempts = 0;
  // Highest counter value that any client has been shown.
  std::int64_t acknowledged = 0;
  // When `acknowledged` grew, and to which value. Only kept as long as it matters.
  std::deque<std::pair<std::int64_t, std::int64_t>> acknowledgements = {};
  // The log index and the counter value of the latest write that was acknowledged.
  std::pair<std::uint64_t, std::int64_t> last_write = {};
  // Latest known version of each register, by id.
  std::map<std::int64_t, std::int64_t> register_versions = {};
  // The keys of the writes that a fork has from its base.
  std::set<std::int64_t> inherited = {};
  // The log indexes of its committed entries that are a part of a batch, but not the last.
  std::set<std::uint64_t> unfinished_parts = {};

  // Its name was acknowledged, or refused in every attempt.
  bool is_named = false;
  bool is_refused = false;
  // It has its name and its tables.
  bool is_usable = false;
  // Its creator has finished or given up.
  bool is_settled = false;
  // A request to delete it was sent, and one was acknowledged.
  bool may_be_dropped = false;
  bool is_dropped = false;
  // A request to lift its size limit was sent.
  bool may_be_unlimited = false;
};

}  // namespace quorate::sim
