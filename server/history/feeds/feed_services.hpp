// Holds what the feeds, live queries, shapes and webhooks of one database work with. Thread-safe.
#pragma once

#include "config/history_options.hpp"
#include "server/api/api_limits.hpp"
#include "server/api/database_access.hpp"
#include "server/api/server_process.hpp"
#include "server/history/feeds/change_hub.hpp"

namespace quorate {

struct FeedServices {
  // All must outlive it.
  FeedServices(const DatabaseAccess& followed, const ApiLimits& limits, ServerProcess& shared)
      : access(followed),
        options(limits.history),
        process(shared),
        hub(followed.database, followed.cluster, limits.history, limits.http.connections) {}

  const DatabaseAccess& access;
  const HistoryOptions& options;
  ServerProcess& process;
  mutable ChangeHub hub;
};

}  // namespace quorate
