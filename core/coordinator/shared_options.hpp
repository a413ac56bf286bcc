// How a SharedDatabase reaches and uses its database.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/shared_mode.hpp"
#include "core/storage/engine.hpp"

namespace quorate {

struct SharedOptions {
  // Opens a session. Called from any thread; may block for a few seconds.
  std::function<Result<std::unique_ptr<StorageEngine>>()> open;
  CoreLimits limits;
  // Transactions that run at the same time, and as many queries.
  std::size_t sessions = 16;
  // What clients see as the node that has served them.
  std::string name = "database";
  // How the database does what Quorate only does for databases that it replicates itself: one
  // sentence for users.
  std::string own_tools;
  // Null if the database's own settings say when a write is acknowledged.
  std::shared_ptr<SharedMode> mode = {};
  // Is told again and again why SharedDatabase::open() waits. Returns false to give up.
  std::function<bool(const Error&)> keeps_waiting = [](const Error&) { return true; };
};

}  // namespace quorate
