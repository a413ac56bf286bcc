// Holds what a process keeps for one database that it serves. A handler of data gets the one that
// its request names, and can reach no other from it. It passes on only the parts that a helper
// uses.
//
// Thread-safe. HttpRequest::database keeps it alive until the response has been sent, or the
// WebSocket has ended: see ServedDatabases.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <stop_token>
#include <string>

#include "core/storage/database_policy.hpp"
#include "core/telemetry/database_activity.hpp"
#include "server/api/api_limits.hpp"
#include "server/api/catalog_entry.hpp"
#include "server/api/database_access.hpp"
#include "server/api/interactive_transactions.hpp"
#include "server/api/server_process.hpp"

namespace quorate {

struct FeedServices;
class WebhookControl;

struct ServedDatabase {
  // What `access` and `activity` refer to.
  struct Owned {
    std::shared_ptr<Database> database;
    std::shared_ptr<DatabaseActivity> activity;
  };

  // How whole files of it are downloaded and restored.
  struct Files {
    std::string download_name;
    DatabasePolicy policy = kPlainPolicy;
    // The slots for such work that no other database can take.
    std::size_t own_slots = 0;
  };

  bool is_deleted() const { return deletion.stop_requested(); }

  const Owned owned;
  const std::string name;
  const DatabaseAccess access;
  const CatalogEntry entry;
  // These three are shared with other databases.
  const ApiLimits& limits;
  ServerProcess& process;
  InteractiveTransactions& transactions;
  // A backup is made in a file whose name starts with this path.
  const std::string file;
  Files files = {};
  DatabaseActivity& activity;
  // A stop is requested soon after the database has been deleted, through whichever process. A
  // std::stop_callback on it runs on any thread, and must not block.
  std::stop_source deletion;
  // These two are null if the engine keeps no history.
  std::shared_ptr<FeedServices> feeds = {};
  std::shared_ptr<WebhookControl> webhooks = {};
  // Requests in progress; see RequestSlot.
  mutable std::atomic<std::size_t> backups = 0;
  mutable std::atomic<std::size_t> restores = 0;
  mutable std::atomic<std::size_t> vacuums = 0;
};

}  // namespace quorate
