// The topology, limits and timing of a cluster as plain values. config/ fills them in, and the
// composition root passes them on.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/data/parameter_rows.hpp"
#include "base/util/live.hpp"
#include "core/cluster/cluster_settings.hpp"
#include "core/runtime/usable_cores.hpp"
#include "protocol/databases/database_id.hpp"
#include "protocol/sql/consistency_mode.hpp"

namespace quorate {

struct DatabaseActivity;

// Id of the witness that runs in the process holding the lock in MemberConfig::witness_lock.
inline constexpr std::string_view kSharedWitnessId = "witness";

struct NodeConfig {
  // "n1", "n2" and so on; unique in the cluster.
  std::string id;
  // Campaigns first. Its role in _cluster_meta is "master"; the other data nodes are "backup".
  bool preferred_leader = false;
  // URI for the engine; for SQLite, a file path.
  std::string database;
  // Path of this node's replicated log.
  std::string log;
  // Votes and keeps the log, but has no database.
  bool witness = false;
  // See EngineOptions::activity. Set by the composition root.
  std::shared_ptr<DatabaseActivity> activity = {};
  // The same for another database, asked whenever that is opened. May be null.
  std::function<std::shared_ptr<DatabaseActivity>(DatabaseId)> activity_of = {};
};

// Limits on what a client may request, and on what it can make the server hold. Exceeding one fails
// with limit_exceeded, result_too_large or overloaded. The live ones are the cluster's settings.
struct CoreLimits {
  Live<std::size_t> statements_per_transaction = 10'000;
  // Length of one statement's text.
  Live<std::size_t> sql_bytes = 1024UL * 1024;
  Live<std::size_t> parameters_per_statement = kMaxParametersPerRow;
  // Rows of parameters in one transaction.
  Live<std::size_t> parameter_rows = 1'000'000;
  Live<std::size_t> result_rows = 100'000;
  Live<std::size_t> result_bytes = 64UL * 1024 * 1024;
  // Result of a transaction with an idempotency key.
  Live<std::size_t> kept_result_bytes = 1024UL * 1024;
  // Total for running SQL, results, and responses that clients have not read yet.
  std::size_t result_memory_bytes = 1024UL * 1024 * 1024;
  // Minimum time for which the outcome of a transaction with a key is kept.
  Live<std::chrono::milliseconds> key_retention = std::chrono::milliseconds(24 * 3600 * 1000);
  // Transactions waiting to be prepared, per node.
  std::size_t queue_transactions = 20'000;
  std::size_t queue_bytes = 256UL * 1024 * 1024;
  // Transactions committed together by one log entry.
  std::size_t batch_transactions = 1'000;
  std::size_t batch_bytes = 8UL * 1024 * 1024;
  // While a batch waits for more transactions, the engine starts running it once it has this many.
  std::size_t batch_part_transactions = 8;
  // Log entries in one message to a follower.
  std::size_t append_bytes = 1024UL * 1024;
  std::size_t waiting_reads = 20'000;
  // Entries applied before the database is flushed, which allows the log to be compacted.
  std::size_t flush_entries = 10'000;
  // Bytes applied before the database is flushed.
  std::size_t flush_bytes = 32UL * 1024 * 1024;
  // Databases besides `main` that a node keeps open, not counting those that clients hold open.
  std::size_t open_databases = 72;
  // Log kept for members that are away. A member that misses more needs a snapshot.
  std::uint64_t log_retain_bytes = 1024UL * 1024 * 1024;
  // Log kept by a witness for members that are away.
  std::uint64_t witness_retain_bytes = 16UL << 30;
  // Size of the chunks in which a node requests a snapshot.
  std::size_t snapshot_chunk_bytes = 256UL * 1024;
  // Whether a node requests compressed chunks.
  bool snapshot_compression = true;
  // Rate at which one node receives a snapshot; 0 means unlimited.
  std::uint64_t snapshot_bytes_per_second = 0;
  // For requests that do not specify one.
  Live<std::chrono::milliseconds> default_timeout = std::chrono::milliseconds(10'000);
  Live<std::chrono::milliseconds> max_timeout = std::chrono::milliseconds(120'000);
  // For the statements of one transaction together, one query, or one chunk of a stream.
  Live<std::chrono::milliseconds> statement_time = std::chrono::milliseconds(10'000);
  // How long one transaction may run while others are waiting to write.
  Live<std::chrono::milliseconds> busy_write_time = std::chrono::milliseconds(1'000);
  // While others wait to write: how long a transaction over several requests may send nothing, and
  // how long it may hold the writer in all.
  Live<std::chrono::milliseconds> turn_silence = std::chrono::milliseconds(1'000);
  Live<std::chrono::milliseconds> turn_time = std::chrono::milliseconds(3'000);
  // Whether such a transaction may run on top of undecided ones.
  bool early_lock_release = false;
  // In a database that replicates itself: after so much silence, it is rolled back.
  std::chrono::milliseconds idle_transaction_time{10'000};
  // Results being read in chunks, per node.
  std::size_t streams = 100;
  // Lifetime of one stream. The database has to keep what a stream sees until it ends.
  Live<std::chrono::milliseconds> stream_time = std::chrono::milliseconds(600'000);
};

struct Timing {
  std::chrono::milliseconds heartbeat{50};
  // A random delay of up to the same length is added.
  std::chrono::milliseconds election_timeout{600};
  // The longest a batch waits for more transactions from the clients of the previous one.
  std::chrono::microseconds gather{1'000};
  // dual_write: how long a node may take to prepare.
  std::chrono::milliseconds prepare_timeout{3'000};
  // dual_write: how long the leader waits for the other data nodes to commit.
  std::chrono::milliseconds commit_wait{2'000};
  // --dual-write-degrade: how long a node must be gone before dual_write proceeds without it.
  std::chrono::milliseconds degrade_after{2'000};
  // How long the preferred leader must be healthy before it gets leadership back.
  std::chrono::milliseconds hand_back_after{2'000};
  // Interval at which all copies of the data are compared.
  std::chrono::milliseconds compare_every{24 * 3600 * 1000};
  // How long a database other than `main` stays open without being used.
  std::chrono::milliseconds close_after{10'000};
  // Delay before a failed embedded node is reopened. Doubles with each failure.
  std::chrono::milliseconds restart_delay{1'000};
  std::chrono::milliseconds max_restart_delay{30'000};
};

// How this process's node takes part in a cluster of processes. If `id` is empty, all nodes run in
// this process.
struct MemberConfig {
  // Id of this process's node.
  std::string id;
  // Address of its peer port.
  std::string listen_host;
  // PEM files for TLS between the nodes: this node's certificate and key, and the authority of all.
  // Empty: without TLS.
  std::string certificate;
  std::string key;
  std::string authority;
  std::uint16_t listen_port = 0;
  // HOST:PORT at which other nodes reach it; empty if that is the listen address.
  std::string advertise;
  // Id and HOST:PORT of the nodes that bootstrap the cluster.
  std::vector<std::pair<std::string, std::string>> initial;
  // HOST:PORT of members to contact when joining an existing cluster.
  std::vector<std::string> join;
  // Directory of a witness that runs in the process holding the lock there; empty if there is none.
  std::string witness_lock;
  // URL at which clients reach this process.
  std::string api_url;
};

struct ClusterConfig {
  // If empty, the stored id is kept, or a new cluster gets a generated one.
  std::string cluster_id;
  // For a new cluster; an existing one keeps its own.
  ConsistencyMode mode = ConsistencyMode::quorum;
  std::string engine = "sqlite";
  std::vector<NodeConfig> nodes;
  MemberConfig member;
  // dual_write proceeds without a data node that is gone, until that node has caught up.
  bool dual_write_degrade = false;
  std::size_t reader_threads = usual_threads();
  CoreLimits limits;
  Timing timing;
};

}  // namespace quorate
