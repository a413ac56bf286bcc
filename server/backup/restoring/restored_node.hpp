// What a restore from a backup has made, and how its files become a new cluster of one node.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "core/catalog/catalog.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/storage/replicated_engine.hpp"

namespace quorate {

struct RestoredNode {
  // The last entry of the former cluster that it has.
  Index index = 0;
  // `main` was restored, and has the digest that the cluster had.
  bool is_confirmed = false;
  // Of the new cluster; empty if only a plain file was made.
  std::string cluster_id = {};
  // The moment came after the last that was written, as far as the backup knows.
  bool is_after_end = false;
  // Which files had to be passed over, and what stood in for them; usually empty.
  std::string damage = {};
  // How many databases besides `main` were restored.
  std::size_t further_databases = 0;
  // Lines for the user about logins that were revoked after that index; usually empty.
  std::string revocations = {};
};

// Returns the node that a restore makes in a directory of its own.
NodeConfig restored_node_in(const std::filesystem::path& directory);

// Makes rebuilt databases those of a new cluster, with the accounts and settings of the former one.
// Blocks. Errors: io_error, disk_full, corrupt.
class RestoredCluster {
 public:
  // The catalog is the former cluster's, at the restored index.
  explicit RestoredCluster(Catalog catalog);

  const std::string& id() const { return id_; }
  // Returns the databases that the cluster needs, `main` too.
  std::vector<DatabaseRecord> databases() const;
  // Each of those comes here, and is closed before begin().
  Result<void> adopt(DatabaseId id, ReplicatedEngine& engine);
  // Writes the catalog, and an empty log that continues after the index.
  Result<void> begin(const NodeConfig& node, Index index);

 private:
  const std::string id_;
  Catalog catalog_;
};

}  // namespace quorate
