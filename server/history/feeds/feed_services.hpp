// Holds what the feeds, live queries, shapes and webhooks of one database work with. It is cheap,
// and starts nothing until somebody subscribes. Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <utility>

#include "config/history_options.hpp"
#include "server/api/api_limits.hpp"
#include "server/api/database_access.hpp"
#include "server/api/server_process.hpp"
#include "server/history/feeds/change_hub.hpp"

namespace quorate {

struct FeedServices {
  // The references must outlive its use. For `deletion`, see ServedDatabase.
  FeedServices(const std::shared_ptr<Database>& database, DatabaseId id, const ApiLimits& limits,
               ServerProcess& shared, SubscriberPool& pool, std::stop_token deletion = {})
      : access{.database = *database, .limits = limits.core, .cluster = shared.cluster, .id = id},
        options(limits.history),
        process(shared),
        owned_hub(std::make_shared<ChangeHub>(pool, database, id)),
        hub(*owned_hub),
        on_deletion(std::move(deletion), [this] { hub.note_deleted(); }) {}

  const DatabaseAccess access;
  const HistoryOptions& options;
  ServerProcess& process;
  // It keeps the database.
  const std::shared_ptr<ChangeHub> owned_hub;
  ChangeHub& hub;
  const std::stop_callback<std::function<void()>> on_deletion;
};

}  // namespace quorate
