// Tracks the databases of which a node has no usable copy, and says which to open next for a
// repair. Not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "protocol/databases/database_id.hpp"

namespace quorate {

class LackingDatabases {
 public:
  struct Lack {
    std::string why;
    std::int64_t since_us = 0;
    // It came with a fetched catalog, so the node has not had it as it is now.
    bool is_new = false;
    // Its file was not found, and no lane has confirmed that yet.
    bool is_suspected = false;
    // No other node has a sound copy either.
    bool is_unusable = false;
    // Set while its lane is closed: the earliest time for the next attempt.
    std::optional<std::int64_t> rests_until_us = {};
  };

  const std::map<DatabaseId, Lack>& all() const { return lacks_; }
  // Returns null if the node has the database.
  const Lack* find(DatabaseId id) const {
    const auto found = lacks_.find(id);
    return found == lacks_.end() ? nullptr : &found->second;
  }
  std::size_t new_ones() const { return new_ones_; }
  bool has_due(std::int64_t now_us) const {
    return !resting_.empty() && resting_.begin()->first <= now_us;
  }

  // Changes only the reason of one that is known.
  void add(DatabaseId id, Lack lack) {
    const auto [found, is_added] = lacks_.try_emplace(id, lack);
    if (is_added && lack.is_new) ++new_ones_;
    found->second.is_suspected = lack.is_suspected;
    found->second.is_unusable = lack.is_unusable;
    found->second.why = std::move(lack.why);
  }

  void remove(DatabaseId id) {
    const auto lack = lacks_.extract(id);
    if (lack.empty()) return;
    if (lack.mapped().is_new) --new_ones_;
    if (const auto until_us = lack.mapped().rests_until_us) resting_.erase({*until_us, id});
  }

  // Its lane is closed.
  void rest(DatabaseId id, std::int64_t until_us) {
    lacks_.at(id).rests_until_us = until_us;
    resting_.emplace(until_us, id);
  }

  // Returns the one that has rested longest, unless enough are being repaired.
  std::optional<DatabaseId> take_due(std::int64_t now_us) {
    if (!has_due(now_us) || lacks_.size() - resting_.size() >= kRepairsAtOnce) return std::nullopt;
    const DatabaseId id = resting_.extract(resting_.begin()).value().second;
    lacks_.at(id).rests_until_us.reset();
    return id;
  }

 private:
  static constexpr std::size_t kRepairsAtOnce = 8;

  std::map<DatabaseId, Lack> lacks_;
  std::set<std::pair<std::int64_t, DatabaseId>> resting_;
  std::size_t new_ones_ = 0;
};

}  // namespace quorate
