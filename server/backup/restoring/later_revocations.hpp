// Keeps a restore from bringing back logins and permissions that were taken away after its point.
// Nothing that was granted later is taken over, since an intruder may have done that.
#pragma once

#include <string>
#include <vector>

#include "core/catalog/catalog.hpp"

namespace quorate {

struct Revocations {
  AccountsChange change;
  ClusterSettings settings = {};
  // For the user, such as "the token 3f9a of ann".
  std::vector<std::string> texts = {};
};

// Returns the change that leaves of the accounts and JWT rules at the point what those at the
// backup's end still allow.
Revocations later_revocations(const Catalog& at_point, const Catalog& at_end);

}  // namespace quorate
