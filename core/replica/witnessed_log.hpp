// Tells whether a data node that is behind has to catch up through the log.
#pragma once

#include <algorithm>

#include "core/cluster/membership.hpp"

namespace quorate {

// An entry may be on a witness and one data node only. A snapshot of `main` takes the other node's
// log past that entry before its other databases have it, and it cannot get the entry back from the
// witness if the first node fails just then.
inline bool must_catch_up_by_log(const Membership& membership) {
  return membership.has_databases && std::ranges::any_of(membership.members, &Member::witness);
}

}  // namespace quorate
