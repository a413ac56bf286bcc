// Holds what a process keeps for one database that it serves. A handler of data gets the one that
// its request names, and can reach no other from it. It passes on only the parts that a helper
// uses.
//
// Thread-safe; outlives every request for it.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>

#include "core/telemetry/database_activity.hpp"
#include "server/api/api_limits.hpp"
#include "server/api/database_access.hpp"
#include "server/api/interactive_transactions.hpp"
#include "server/api/server_process.hpp"

namespace quorate {

struct FeedServices;
class WebhookSender;

struct ServedDatabase {
  const DatabaseAccess access;
  // These two are shared with other databases.
  const ApiLimits& limits;
  ServerProcess& process;
  // The database's file on the first node of this process. A backup is made beside it.
  const std::string file;
  DatabaseActivity& activity;
  // These two are null if the engine keeps no history.
  std::shared_ptr<FeedServices> feeds = {};
  std::shared_ptr<WebhookSender> webhooks = {};
  mutable InteractiveTransactions transactions{limits.core};
  // Requests in progress; see RequestSlot.
  mutable std::atomic<std::size_t> backups = 0;
  mutable std::atomic<std::size_t> vacuums = 0;
};

}  // namespace quorate
