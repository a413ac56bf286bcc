// The copies of a cluster's content on this machine, damaged or not, as found by `quorate recover`.
// Nothing is changed. Blocks.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/files/directory_lock.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/storage/log_rescue.hpp"
#include "core/storage/replicated_engine.hpp"
#include "server/cluster/database_survey.hpp"

namespace quorate {

struct LocalCopy {
  // The location of its files and its node id, according to the command-line options.
  NodeConfig node;
  // The node id stored in the database, or the configured one if the database cannot be read.
  std::string id;
  // Keeps other processes away from the log. Null if there is no log.
  std::unique_ptr<DirectoryLock> lock;
  // Why the copy cannot be used. If set, only the members above are valid.
  std::optional<Error> error = {};
  ClusterMeta meta = {};
  ContentDigest content = {};
  // See InspectedDatabase.
  bool has_changed_pages = false;
  RescuedLog log = {};
  // Why the node did not trust its content. Empty if it did.
  std::string quarantine = {};
  // Where `log` was read.
  std::string log_directory = {};
  // The cluster is certain to have had no other database, so it needs no catalog.
  bool has_only_main = false;
  // The databases besides `main`. nullopt in that case, or if a recovery that keeps this copy has
  // begun.
  std::optional<DatabaseSurvey> further = {};

  bool is_absent() const { return error && error->code == ErrorCode::not_found; }
  // Returns the index of the last entry that the copy has, applied or ready to be applied.
  Index end() const { return meta.applied.index + log.entries.size(); }
};

// Returns LocalCopy::has_only_main, from the members above that one.
using HasOnlyMain = std::function<Result<bool>(const LocalCopy&)>;

// Reads the files of all nodes. Errors: io_error (another process uses them), not_found (there is
// no copy), identity_mismatch (they belong to different clusters).
Result<std::vector<LocalCopy>> find_copies(const std::vector<NodeConfig>& nodes,
                                           const HasOnlyMain& has_only_main);

}  // namespace quorate
