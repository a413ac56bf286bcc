// The meta of a database other than `main`. It has no members or accounts, and its mode means
// nothing.
#pragma once

#include <string>

#include "core/catalog/catalog.hpp"
#include "core/storage/cluster_meta.hpp"

namespace quorate {

// Returns its ClusterMeta::cluster_id, which tells its files from those of any other database.
inline std::string identity_of_database(const std::string& cluster_id, DatabaseId id) {
  return cluster_id + database_suffix("/", id);
}

// Returns the meta with which each node creates the empty database.
inline ClusterMeta first_meta(const std::string& cluster_id, const NodeId& node,
                              const DatabaseRecord& record) {
  ClusterMeta meta;
  meta.cluster_id = identity_of_database(cluster_id, record.info.id);
  meta.node_id = node;
  meta.role = "backup";
  meta.applied = record.created;
  return meta;
}

}  // namespace quorate
