// The files of a node: opens them, checks which node and cluster they belong to, and sets up new
// ones. Blocks.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/replica/replica_opening.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/storage/replicated_engine.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/storage/space_reserve.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

struct NodeFiles {
  // Null for a witness.
  std::unique_ptr<ReplicatedEngine> engine;
  std::unique_ptr<FileLogStore> log;
  std::unique_ptr<SnapshotStore> snapshots;
  std::shared_ptr<SpaceReserve> space;
  // nullopt if the database has never belonged to a cluster.
  std::optional<ClusterMeta> meta;
  LogIdentity log_identity;
  StoredLog stored;
  // The content is not trusted and has to be re-synced.
  bool quarantined = false;
  // The database is not as this node left it, see note_closed().
  bool is_altered = false;

  // Returns whether the node belongs to a cluster. The log decides, because a node that has lost
  // its log no longer knows what it promised.
  bool belongs_to_cluster() const { return stored.belongs_to_cluster(); }
  // Empty if the node belongs to no cluster.
  std::string cluster_id() const { return belongs_to_cluster() ? log_identity.cluster_id : ""; }
};

// Opens the node's files. A log that has lost durable entries is moved aside; the node then belongs
// to no cluster, as if its files were gone. A damaged database is also moved aside if the log knows
// of other nodes that may have a copy, or if the node has further databases. Errors: io_error,
// corrupt, not_found (engine).
Result<NodeFiles> open_node_files(const std::string& engine, const NodeConfig& node);

// Returns identity_mismatch, naming the value that differs, if the database or the log does not
// match the configuration. Missing ones match.
Result<void> check_identity(const NodeConfig& node, const NodeFiles& files,
                            const std::string& cluster_id);

// Position of content that was adopted from an existing database. Replaying the log from its start
// does not produce this content, so it has an index of its own.
inline constexpr Position kAdopted{.index = 1, .term = 1};

// Returns identity_mismatch if the database belongs to no cluster but is not empty. Its data must
// not be lost when the node receives other content.
Result<void> check_no_foreign_data(const NodeConfig& node, const NodeFiles& files,
                                   const std::string& cluster_id);

// Durably makes new files (database metadata and log) those of a member of this cluster. `base` is
// the position of the database's content. Existing content of this cluster is replaced later. A
// database that belongs to no cluster must be empty, unless `base` is set. Further databases are
// set aside.
Result<void> initialize_node_files(const NodeConfig& node, NodeFiles& files,
                                   const ClusterAssignment& cluster, Position base);

// For a member that has lost its database but not its log: creates an empty, untrusted database, so
// that the node can keep voting while it re-syncs its content. Error: identity_mismatch if there is
// another database in its place.
Result<void> replace_lost_database(const NodeConfig& node, NodeFiles& files, ConsistencyMode mode);

// Moves the database aside. A damaged database cannot tell which cluster it belongs to and may be
// the last copy of something, so it is never deleted.
Result<void> set_database_aside(const NodeConfig& node, const Error& damage);

// Where a log that has lost durable entries is moved to.
std::string damaged_log_of(const NodeConfig& node);

std::string new_cluster_id();
std::string role_of(const NodeConfig& node);

// Writes a durable marker next to the database. While it exists, the node does not serve but
// re-syncs its content from the other nodes.
Result<void> write_quarantine_marker(const NodeConfig& node, const std::string& reason);
void remove_quarantine_marker(const NodeConfig& node);

// For a running node that was opened with these files. It checks the database as a start does.
MainFiles main_files_of(const std::string& engine_name, const NodeConfig& node,
                        const NodeFiles& started, ConsistencyMode mode);

// Records how a database that has just been closed looks from outside. If it looks different when
// the node is opened again, another program may have changed it. A missing record proves nothing,
// because a process that is killed leaves none.
void note_closed(const NodeConfig& node);
void forget_closed(const NodeConfig& node);

}  // namespace quorate
