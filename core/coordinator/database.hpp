// The interface through which clients use a database, wherever it is stored.
//
// Threads. Every member may be called from any thread and returns immediately. Each callback is
// called exactly once, at the deadline at the latest (plus scheduling). It must not block: pass the
// result on to where it is needed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/cluster/accounts.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/cluster/position.hpp"
#include "core/data/answers.hpp"
#include "core/data/request_context.hpp"
#include "core/telemetry/core_counts.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

class QueryStream;

struct ReadOptions {
  ReadConsistency consistency = ReadConsistency::linearizable;
  // Reads only content that includes this index.
  std::uint64_t min_index = 0;
  Deadline deadline;
  // The node to read, with ReadConsistency::local. Empty: any running node, preferably the leader.
  std::string node = {};
  // Passed on to other processes that take part. Its rights apply to the query.
  RequestContext context = {};
};

// For everything that the leader commits or answers.
struct WriteOptions {
  Deadline deadline;
  // Passed on to other processes that take part. Its rights apply to the transaction.
  RequestContext context = {};
  // Transactions with the same random number run in the order of their calls of write(), if the
  // database keeps_sequences(). 0 for none.
  std::uint64_t sequence = 0;
};

class Database {
 public:
  template <typename T>
  using Callback = std::move_only_function<void(Result<T>)>;

  virtual ~Database() = default;

  // Runs and commits one transaction, all or nothing. Assigns an id if it has none. Errors: every
  // code that applies to a write, with its outcome.
  virtual void write(Transaction transaction, WriteOptions options,
                     Callback<WriteReceipt> done) = 0;

  // See WriteOptions::sequence.
  virtual bool keeps_sequences() const { return false; }

  // Returns the outcome of the transaction that was sent with this key, as the leader knows it.
  // Linearizable.
  virtual void find_key(std::string key, WriteOptions options, Callback<KeyState> done) = 0;

  // May run the query on the calling thread, like try_fast_query().
  virtual void query(Query query, ReadOptions options, Callback<QueryResponse> done) = 0;

  // See Query::moment.
  virtual void end_moment(std::uint64_t) {}

  // Runs the query on the calling thread, if it needs no waiting and is certain to be fast, such as
  // a lookup by key on a node of this process. nullopt: it is not such a query, or that is not
  // known yet; call query() instead.
  virtual std::optional<Result<QueryResponse>> try_fast_query(Query& query,
                                                              const ReadOptions& options) = 0;

  // Runs a query whose result is read in chunks, on a data node of this process. `leader`
  // consistency is raised to linearizable. The deadline applies only to the first chunk. Additional
  // errors: overloaded, and node_unavailable immediately if no such node can be read.
  virtual void open_stream(Query query, ReadOptions options,
                           Callback<std::unique_ptr<QueryStream>> done) = 0;

  // Copies the current content of a node of this process into a new file, and returns its position.
  // Error: node_unavailable, if no node here has content that may be read.
  virtual void backup(std::filesystem::path target, CopyKind kind, Callback<Position> done) = 0;

  // Sends a chunk of a base to all data nodes, or the end of it, which then replaces their content:
  // see RestoreRecord. Errors: malformed_request (not a base), node_unavailable (chunks are
  // missing).
  virtual void restore(RestoreRecord record, WriteOptions options,
                       Callback<std::uint64_t> done) = 0;

  // --- the cluster ---

  // Switches the cluster's mode through the log. Returns the index from which it applies.
  virtual void set_mode(ConsistencyMode mode, WriteOptions options,
                        Callback<std::uint64_t> done) = 0;

  // Commits the last change that was applied to these accounts. Error: precondition_failed, if it
  // is not based on the latest version.
  virtual void set_accounts(const Accounts& accounts, WriteOptions options,
                            Callback<std::uint64_t> done) = 0;

  // Compares the content of all data nodes at one index. Reads everything; writes continue.
  virtual void verify(WriteOptions options, Callback<VerifyReport> done) = 0;

  // Returns the cluster as the leader sees it, or as this process does if no leader answers before
  // the deadline.
  virtual void status(WriteOptions options, Callback<ClusterStatus> done) = 0;

  // Transfers leadership to this node. Writes continue. Errors: not_found, malformed_request (it
  // cannot lead), node_unavailable.
  virtual void transfer_leadership(NodeId to, WriteOptions options,
                                   Callback<std::uint64_t> done) = 0;

  // Adds a node as a learner, which is promoted automatically once it has caught up, or removes a
  // node. Returns the index from which the change applies. Errors: not_found, identity_mismatch
  // (the id is in use), malformed_request.
  virtual void change_member(MemberCall change, WriteOptions options,
                             Callback<std::uint64_t> done) = 0;

  // Returns the users and tokens as the leader knows them. From then on, known_accounts() knows
  // them, too.
  virtual void latest_accounts(Callback<std::shared_ptr<const Accounts>> done) = 0;

  // --- what this process knows; cheap ---

  virtual ClusterStatus known_status() const = 0;
  // As in known_status(), without the cost of the rest.
  virtual std::string known_cluster_id() const = 0;
  // `quorum` if no node of this process is a data node.
  virtual ConsistencyMode known_mode() const = 0;
  // The latest users and tokens that this process has heard of; null if it has heard of none yet.
  virtual std::shared_ptr<const Accounts> known_accounts() const = 0;
  // The outcomes of the writes that this process was asked for, and the state of its nodes.
  virtual CoreCounts counts() const = 0;
  // The highest index applied on any node of this process.
  virtual std::uint64_t applied_index() const = 0;
  // Succeeds if a leader is known and a node of this process has caught up with it. Errors, whose
  // messages say what each node lacks: no_leader, node_unavailable (all are down or catching up),
  // shutting_down.
  virtual Result<void> check_ready() const = 0;
};

}  // namespace quorate
