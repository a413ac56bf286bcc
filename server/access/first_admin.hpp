// Gives a new cluster its first admin, if its server can be reached by other machines.
#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "core/coordinator/cluster.hpp"

namespace quorate {

// Waits until it is certain that there are no users yet, then creates the user "admin", and passes
// its token to `tell`. Does nothing if there are users, also if another process is faster. Blocks.
//
// `restored` is not null for a cluster that is restored under a new CA. That gets the token
// whichever users it has, and forgets the keys and join tokens of the former machines. It first
// gets these settings; if it has a `backup-to`, only those that it lacks.
void create_first_admin(Cluster& cluster, const std::stop_token& stop,
                        const std::function<void(const std::string& token)>& tell,
                        const SettingsChange* restored = nullptr);

}  // namespace quorate
