// The messages between nodes, and the interface of the transports that carry them: in memory
// between nodes of one process, over the peer port between processes, and the simulator's network
// in tests.
#pragma once

#include <limits>

#include "core/cluster/database_info.hpp"
#include "core/consensus/types.hpp"
#include "core/data/answers.hpp"
#include "core/data/request_context.hpp"
#include "core/data/sequence_place.hpp"
#include "protocol/reports/mount_report.hpp"

namespace quorate {

class Accounts;

// Identifies a batch from its preparation to its commit.
struct BatchId {
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  auto operator<=>(const BatchId&) const = default;
};

// dual_write, from the leader to every data node: apply this on top of `base`, or of the earlier
// parts of the batch, and hold it.
struct PrepareRequest {
  Term term = 0;
  // Index up to which the leader has applied the log.
  Index base = 0;
  BatchId batch;
  // The payload of the future log entry.
  std::shared_ptr<const std::string> payload;
};

struct PrepareReply {
  Term term = 0;
  BatchId batch;
  std::uint32_t part = 0;
  // Why the node does not hold it; nullopt if it does.
  std::optional<Error> refusal;
};

// dual_write: roll the held batch back. Losing this message costs time, not safety.
struct ReleaseBatch {
  BatchId batch;
};

// running: applies entries and serves clients. repairing: its data is not trusted, or not there
// yet, and is being fetched. It votes, but neither applies nor serves, and leads only to hand
// leadership over. The other states are final until the node is reopened.
enum class NodeState : std::uint8_t {
  running,
  repairing,
  installing,
  failed,
  quarantined,
  removed
};

// A node's progress, reported to the leader.
struct AppliedReport {
  Position applied;
  // Up to this index, the database survives a power failure without the log.
  Index durable = 0;
  Digest digest;
  NodeState state = NodeState::running;
  // Takes another value whenever there is a new reason to doubt that all copies are equal. 0: none.
  std::uint64_t doubt = 0;
  // Its disk is nearly full.
  bool is_short_of_space = false;
  // Free space on its disk.
  std::uint64_t free_bytes = 0;
  // It could lead: it is connected to a majority of the voters, and can run transactions.
  bool reaches_majority = true;
  // Human-readable details, such as why the node is not running.
  std::string detail = {};
  // Name of the storage engine.
  std::string engine = {};
  std::string engine_version = {};
  // URL at which its process serves clients; empty if it is the same as the leader's.
  std::string api_url = {};
  // Its release of Quorate.
  std::string version = {};
  // Its process has been told to stop.
  bool is_stopping = false;
  // It stays behind, because its disk has no room for further entries.
  bool refuses_entries = false;
  // It lacks the catalog, or databases that it has never had.
  bool fetches_databases = false;
  // It has no usable copy of some database other than `main`.
  bool lacks_databases = false;
  // See LinkWatch.
  std::vector<NodeId> unreached = {};
};

// From the leader to a data node whose copy differs from the majority's: re-sync from a snapshot.
struct RepairContent {
  Term term = 0;
  std::string why;
};

// From the leader to all members: the log is no longer needed up to this index.
struct CompactBelow {
  Index index = 0;
};

// The content at a barrier entry, sent to the node that requested the comparison.
struct ContentReport {
  std::uint64_t token = 0;
  Index index = 0;
  Digest chain;
  // Index of the snapshot that this copy was installed from since the node started; 0 if none.
  Index copied_at = 0;
  Result<ContentDigest> content;
};

// Tells a new member that it belongs to this cluster. Sent by any node that knows the receiver's
// instance to be a member.
struct ClusterAssignment {
  std::string cluster_id;
  ConsistencyMode mode = ConsistencyMode::quorum;
  Membership membership;
};

// --- snapshots: a node that needs one requests the chunks from an up-to-date node ---

// Requests one chunk. If `name` is not that of the current snapshot, the transfer starts over, and
// the response names the current one.
struct SnapshotRequest {
  // Identifies the transfer; echoed in the response.
  std::uint64_t token = 0;
  // The snapshot being received; empty if there is none yet.
  std::string name;
  // The snapshot must have reached this index.
  Index at_least = 0;
  std::uint64_t offset = 0;
  // Maximum size of the chunk.
  std::uint64_t max_bytes = 0;
  // Whether to compress the chunk, if that makes it smaller.
  bool compressed = false;
  // Checksums of the blocks that the receiver has from `offset` on, see core/wire/chunk_blocks.hpp.
  std::vector<std::uint64_t> checksums = {};
};

struct SnapshotChunk {
  std::uint64_t token = 0;
  // Why no snapshot is available here at the moment.
  std::optional<Error> refusal = {};
  // Changes when the sender has made a new snapshot. Empty if it is not ready yet: retry.
  std::string name;
  Position position = {};
  std::uint64_t total_bytes = 0;
  // Digest of the whole file.
  Digest digest = {};
  std::uint64_t offset = 0;
  // See core/wire/chunk_compression.hpp.
  bool compressed = false;
  std::string bytes;
  // The numbers of the blocks that are left out of `bytes`, because the receiver has them.
  std::vector<std::uint32_t> omitted = {};
};

// Asks a data node for the catalog, as of this index or a later one. It may not respond.
struct CatalogRequest {
  Index at_least = 0;
};

struct CatalogCopy {
  // See Catalog::encode().
  std::string catalog;
};

// --- calls: requests from one node to another, with a reply ---

// May be retried under the same transaction id, even with another leader: it is committed only
// once.
struct WriteCall {
  Transaction transaction;
  // Commit index known before the call was first sent. The log cannot contain the transaction up to
  // there.
  Index since = 0;
  // A time on the leader's steady clock before which this call was not sent, from an earlier reply
  // in the same term. 0 if there was none.
  std::int64_t sent_after_us = std::numeric_limits<std::int64_t>::max();
  SequencePlace place = {};
};
struct ModeCall {
  ConsistencyMode mode = ConsistencyMode::quorum;
};
struct ReadIndexCall {};
struct QueryCall {
  // Its deadline is not sent; Call::timeout_us takes its place.
  Query query;
  Index min_index = 0;
};
// Asks for the outcome of the transaction with this key.
struct OutcomeCall {
  std::string key;
};
struct VerifyCall {};
struct StatusCall {};
struct TransferCall {
  NodeId to;
};
// Adds or changes a member; with `remove`, removes it.
struct MemberCall {
  Member member;
  bool remove = false;
  // Replaces Membership::settings instead. Only a leader makes such a call, for itself.
  std::optional<ClusterSettings> settings = {};
};
struct RestoreEnd {
  // Unique. A restore that is retried with the same token happens only once.
  Digest token;
  std::uint64_t total_bytes = 0;
  // Digest of the whole file.
  Digest digest;
  // The next three are in the log, but in no call. Only release 0.2 restores a file that has not
  // passed EngineFiles::accept().
  bool is_base = true;
  // The base is a copy of rows, made into pages.
  bool is_switch = false;
  // For the switch: no entry after this index holds a transaction.
  Index last_write = 0;

  // Whether only server/door can apply it.
  bool is_of_rows() const { return !is_base || is_switch; }
};
// A chunk of a database file that is to replace the data of every node. A record with `end` and
// without bytes marks the end of the file and makes the replacement happen. Chunks arrive in order,
// and one at offset 0 starts a new file.
struct RestoreRecord {
  std::uint64_t offset = 0;
  std::string bytes;
  std::optional<RestoreEnd> end = {};
};
struct RestoreCall {
  RestoreRecord record;
};
// Changes users and tokens. Fails if the change is not based on the latest version.
struct AccountsCall {
  // See encode(AccountsChange).
  std::string accounts;
};
// Asks for the users and tokens, and the settings.
struct KnownAccountsCall {
  // The version that the sender has, if any.
  std::optional<std::uint64_t> version = {};
};
struct CatalogCall {
  CatalogChange change;
};

struct DatabasesCall {
  DatabaseFilter filter;
};

// Changes the settings, after raising the format to `catalog` if necessary. Answered with a
// WriteReceipt, which has only its index.
struct SettingsCall {
  SettingsChange change;
};

using CallBody =
    std::variant<WriteCall, ModeCall, ReadIndexCall, QueryCall, VerifyCall, StatusCall,
                 TransferCall, MemberCall, OutcomeCall, RestoreCall, AccountsCall,
                 KnownAccountsCall, CatalogCall, DatabasesCall, MountsCall, SettingsCall>;

struct Call {
  // Unique for its sender; echoed in the reply.
  std::uint64_t id = 0;
  // The receiver must be the leader in exactly this term; 0 if it need not be the leader.
  Term term = 0;
  // Time left when the call was sent.
  std::int64_t timeout_us = 0;
  CallBody body;
  // The client request that the call is made for; empty if there is none.
  RequestContext context = {};
  // For a write, query, outcome, comparison or restore.
  DatabaseId database = kMainDatabase;
};

// Reply to ReadIndexCall, ModeCall, MemberCall, TransferCall, RestoreCall and AccountsCall: the
// index from which the result holds.
struct IndexAnswer {
  Index index = 0;
};
struct KnownAccounts {
  // The change since KnownAccountsCall::version, see encode(AccountsChange).
  std::string accounts;
  ClusterSettings settings = {};
};
// A CatalogCall is answered with a DatabasePage that has its database.
using CallResponse = std::variant<IndexAnswer, WriteReceipt, QueryResponse, VerifyReport,
                                  ClusterStatus, KeyState, KnownAccounts, DatabasePage, MountList>;

struct CallReply {
  std::uint64_t id = 0;
  Result<CallResponse> answer;
  // When the call arrived, by the steady clock of the node that replies.
  std::int64_t received_us = 0;
};

using MessageBody =
    std::variant<RaftBody, PrepareRequest, PrepareReply, ReleaseBatch, AppliedReport, RepairContent,
                 CompactBelow, ContentReport, ClusterAssignment, SnapshotRequest, SnapshotChunk,
                 Call, CallReply, CatalogRequest, CatalogCopy>;

struct Message {
  NodeId from;
  NodeId to;
  MessageBody body;
  // Instance of the sender.
  Instance instance = 0;
  // The database whose replica has sent it. Calls name theirs themselves.
  DatabaseId database = kMainDatabase;
};

class MessageReceiver {
 public:
  virtual ~MessageReceiver() = default;
  // Called from any thread; must not block.
  virtual void receive(Message message) = 0;
  // The connection to this node was closed or refused, so its process has most likely stopped.
  // Messages to it that were not answered may or may not have arrived. Called from any thread; must
  // not block.
  virtual void on_unreachable(const NodeId& node) = 0;
};

// Messages may be lost, delayed, duplicated or reordered, but not altered. Thread-safe; never
// blocks.
class Transport {
 public:
  virtual ~Transport() = default;
  virtual void send(Message message) = 0;
  // Returns false if the node is known to be unreachable (not attached, or its connection is
  // closed), so there is no point in waiting for it.
  virtual bool is_reachable(const NodeId& node) const = 0;
};

// A transport that nodes of this process can be attached to.
class LocalTransport : public Transport {
 public:
  // `receiver` must stay valid until detach() has returned.
  virtual void attach(const NodeId& node, MessageReceiver& receiver) = 0;
  virtual void detach(const NodeId& node) = 0;
};

}  // namespace quorate
