// The cluster's responses to writes, reads and status requests.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/util/shared_value.hpp"
#include "core/data/content_digest.hpp"
#include "protocol/sql/consistency_mode.hpp"
#include "protocol/sql/query.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// Which nodes have a write.
struct WriteNodes {
  // Known to have it in their log or, in dual_write, to have committed it.
  std::vector<std::string> committed = {};
  // Data nodes not known to have it yet. They will catch up.
  std::vector<std::string> pending = {};
};

// The response to a write that is committed and applied.
struct WriteReceipt {
  std::string transaction_id;
  // Index of its log entry. A later read can pass it as min_index to see this write.
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  // Mode under which it was committed.
  ConsistencyMode mode = ConsistencyMode::quorum;
  TransactionResult result;
  // The same for all writes of a batch.
  SharedValue<WriteNodes> nodes = {};
};

// The state of a transaction that was sent with an idempotency key.
struct KeyState {
  // committed: `receipt` is its outcome. aborted: the leader rejected it for the reason in
  // `refusal`, and nothing was written. in_doubt: it is still in progress. unknown: there is no
  // such key, because nothing was written or the outcome has expired.
  enum class State : std::uint8_t { unknown, in_doubt, committed, aborted };
  State state = State::unknown;
  std::optional<WriteReceipt> receipt = {};
  std::optional<Error> refusal = {};
};

struct QueryResponse {
  QueryResult result;
  // The node whose data was read.
  std::string node;
};

// A copy of the content in a file.
enum class CopyKind : std::uint8_t {
  // Without anything of Quorate's own.
  plain,
  // With all that a node needs to go on from it.
  snapshot
};

// Asks for a plain copy of the data that a restore is about to replace.
struct ReplacedDataWish {
  // See RestoreEnd.
  Digest token;
  // No copy is needed unless a write follows this index.
  std::uint64_t saved_index = 0;
  std::filesystem::path target;
  // For the restore to reach the node.
  Deadline deadline;
};

struct NodeStatus {
  std::string id;
  // "leader", "follower", "witness" or "learner".
  std::string role;
  bool preferred_leader = false;
  // "running", "starting", "catching_up", "repairing" (re-syncing, because its data is not
  // trusted), "installing" (a snapshot), "failed", "quarantined", "removed", "stopped",
  // "unreachable", or "unknown" (as seen by a node that is not the leader).
  std::string state;
  // Human-readable details, such as why the node is not running. May be empty.
  std::string detail;
  // URL at which its process serves clients; empty if unknown.
  std::string url;
  // HOST:PORT of its peer port; empty in an embedded cluster.
  std::string peer;
  // The instance of this node id (core/cluster/membership.hpp), as 16 hexadecimal digits.
  std::string instance;
  // dual_write currently proceeds without this node.
  bool out = false;
  std::string engine;
  std::string engine_version;
  // Its release of Quorate; empty if unknown.
  std::string version = {};
  // The last index at which its log is known to match the leader's.
  std::uint64_t match_index = 0;
  std::uint64_t applied_index = 0;
  // Number of committed entries that it has not applied yet.
  std::uint64_t lag = 0;
  std::string digest;
  // Free space on its disk; 0 if it is not known.
  std::uint64_t disk_free_bytes = 0;
  // Time since the leader last heard from it; nullopt for the leader itself.
  std::optional<std::int64_t> last_contact_ms = {};
  // The nodes that it cannot reach, although the leader reaches both.
  std::vector<std::string> missing_links = {};
};

// The continuous backup, as the process that keeps it sees it. Times are in milliseconds since
// 1970, and 0 means never.
struct BackupReport {
  // The last log entry that can be restored.
  std::uint64_t index = 0;
  // Everything that was written before this time is in the backup.
  std::int64_t complete_ms = 0;
  // The backup is late if this is still the latest report by then.
  std::int64_t due_ms = 0;
  // Why it is not up to date; empty if the last attempt succeeded.
  std::string failure = {};
  // When a restore check last passed, and the index that it restored.
  std::int64_t checked_ms = 0;
  std::uint64_t checked_index = 0;
  // Why a later check failed; empty if none did.
  std::string check_failure = {};
  // The directory in the backup that it adds to; empty if that is not decided yet.
  std::string timeline = {};
  // All databases but the unrestorable ones restore up to this entry; 0 if none is known to.
  // `index` and `complete_ms` hold for all of them.
  std::uint64_t log_index = 0;
  // The names of some of those, and the number of all.
  std::vector<std::string> unrestorable = {};
  std::uint64_t unrestorable_count = 0;
};

struct ClusterStatus {
  std::string cluster_id;
  ConsistencyMode mode = ConsistencyMode::quorum;
  std::uint64_t term = 0;
  std::uint64_t commit_index = 0;
  // Node id; empty if no leader is known.
  std::string leader;
  // The node whose view this is: the leader, or the queried node itself while no leader is known.
  std::string source;
  std::vector<NodeStatus> nodes;
  // nullopt unless the process of `source` keeps a continuous backup.
  std::optional<BackupReport> backup = {};
  // Why the leader refuses writes whichever nodes run: disk_full, or node_unavailable (a database
  // that replicates itself lacks standbys).
  std::optional<Error> write_refusal = {};
};

struct VerifyReport {
  struct Node {
    std::string id;
    // Why the node could not be compared.
    std::optional<Error> error = {};
    // Digest chained over all transactions.
    Digest chain;
    // See ContentReport::copied_at.
    std::uint64_t copied_at = 0;
    ContentDigest content;
  };
  // Log index at which all nodes were read.
  std::uint64_t index = 0;
  // Every data node responded, and all of them have the same content.
  bool equal = false;
  // One sentence per difference, such as "table t: n3 differs from n1".
  std::vector<std::string> differences;
  std::vector<Node> nodes;
};

}  // namespace quorate
