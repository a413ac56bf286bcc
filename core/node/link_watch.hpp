// Notes which members a node has had no connection to for a while. The leader sees only its own
// links, but an election needs those between the others.
//
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/cluster/membership.hpp"

namespace quorate {

class LinkWatch {
 public:
  // Longer than a node waits before it dials again.
  static constexpr std::int64_t kPatienceUs = 3'000'000;

  // Returns those members. Time in which the node reaches nobody does not count, because its
  // connections come back one by one.
  template <typename Reaches>
  std::vector<NodeId> look(const Membership& membership, const NodeId& self, std::int64_t now_us,
                           Reaches reaches) {
    std::map<NodeId, std::int64_t> lacking;
    bool reaches_any = false;
    for (const Member& member : membership.members) {
      if (member.id == self) continue;
      if (reaches(member.id)) {
        reaches_any = true;
      } else {
        lacking[member.id] = since_us_.try_emplace(member.id, now_us).first->second;
      }
    }
    if (!reaches_any) lacking.clear();
    since_us_ = std::move(lacking);
    std::vector<NodeId> unreached;
    for (const auto& [id, since_us] : since_us_) {
      if (now_us - since_us >= kPatienceUs) unreached.push_back(id);
    }
    return unreached;
  }

 private:
  std::map<NodeId, std::int64_t> since_us_;
};

}  // namespace quorate
