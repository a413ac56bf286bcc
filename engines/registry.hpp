// Registry of the storage engines that `--engine` can name.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/storage/replicated_engine.hpp"
#include "core/storage/replication_view.hpp"

namespace quorate {

// Opens the database at options.uri with the named engine, creating it if it does not exist.
// Errors: not_found (unknown engine; the message lists the known ones), io_error, corrupt.
Result<std::unique_ptr<ReplicatedEngine>> open_engine(const std::string& name,
                                                      const EngineOptions& options);

// Engines that Quorate replicates.
std::vector<std::string> engine_names();

// A database that replicates itself.
struct SharedEngine {
  // Opens a session.
  Result<std::unique_ptr<StorageEngine>> (*open)(const EngineOptions& options);
  // Null if the engine has no modes.
  Result<std::unique_ptr<ReplicationView>> (*open_replication)(const EngineOptions& options) =
      nullptr;
  // Returns what weakens the guarantees in this database, for the log.
  Result<std::vector<std::string>> (*find_warnings)(const EngineOptions& options) = nullptr;
  // Tells users how the database does what Quorate does for those that it replicates.
  std::string own_tools;
};
// Returns nullopt for engines that Quorate replicates, and for unknown names.
std::optional<SharedEngine> find_shared_engine(const std::string& name);

// The version of the SQLite that is linked in, such as "3.53.4".
std::string linked_sqlite_version();

// Configures, for the whole process, the libraries that engines use. Must be called first, because
// SQLite accepts some performance settings only before it is first used.
void prepare_engines();

}  // namespace quorate
