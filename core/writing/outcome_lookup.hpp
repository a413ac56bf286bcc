// Looks up the outcomes of transactions that may be retried: by idempotency key in the database, by
// transaction id in this node's memory. So each transaction is committed at most once, and every
// copy of it gets the same response.
//
// Threads: the writer thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/services/cluster_state.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/submission.hpp"
#include "core/storage/engine_replica.hpp"
#include "core/wire/batch_codec.hpp"
#include "core/wire/outcome_codec.hpp"
#include "core/writing/outcome_memory.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class OutcomeLookup {
 public:
  // `opened_in` is the term in which this node was opened. What it committed as leader up to then
  // is not in its memory, nor is anything up to the index `remembered_from`.
  OutcomeLookup(const NodeRuntime& node, const ClusterState& cluster, EngineReplica& engine,
                const ReplicaProgress& progress, OutcomeMemory& memory, Index remembered_from,
                Term opened_in);

  // Returns what is stored under the key, with the nodes that are known to have it by now.
  Result<std::optional<KeptOutcome>> kept_under(const std::string& key) const;
  // Returns the receipt of the transaction that was committed under that key, or nullopt if the
  // transaction has to be run. This takes only applied transactions into account; WriteAdmission
  // looks among the undecided ones. Error: idempotency_key_reused.
  Result<std::optional<WriteReceipt>> outcome_under(const IdempotencyKey& key) const;
  // Returns the outcome of a transaction that already has one, or nullopt if it has to be run. If
  // this leader cannot tell, it never will, so its error does not make the sender try again.
  std::optional<Result<WriteReceipt>> outcome_of(const Submission& submission) const;
  // Answers a write that was sent to this node as the leader of `term`, which it is not. The write
  // was not applied, unless another copy of the message may have arrived earlier. Copies that
  // arrive later are not accepted either.
  Result<WriteReceipt> outcome_of_copies(const WriteCall& call, Term term, bool is_in_flight) const;
  // Returns the latest refusal of a request with that key, or nullopt if there is none or the
  // request has succeeded since.
  std::optional<Error> refusal_under(const std::string& key) const;

  // Returns the response to a transaction that failed with `error`. There may be several copies of
  // the transaction, and the client may see the response to any of them. So it must be true for all
  // copies, earlier and later ones.
  Result<WriteReceipt> refuse(const Transaction& transaction, Error error, bool is_in_flight);

  // Records that the transaction has failed, before its client is told. From now on, an attempt
  // with the same key that was sent earlier is overtaken.
  void note_failure(const Transaction& transaction);
  // Whether the submission may have been under way when another attempt with its key failed. Its
  // client may have been told `unknown` for this one, and `not_applied` for the other. So it may
  // run only if the process that forwarded it still waits for it, and sends it again.
  bool is_overtaken(const Submission& submission) const;

  // Records a transaction that this node has committed as leader.
  void remember(const WriteReceipt& receipt);
  // Records transactions that another leader has committed, in case this node becomes the leader.
  void remember(std::vector<KnownTransaction> transactions, ConsistencyMode mode, Position at);
  // Forgets earlier refusals of these transactions, because they have succeeded.
  void forget_refusals(const std::vector<KnownTransaction>& transactions, Index index);

  // Notes that these transactions have been committed, by any leader.
  void note_commits(const std::vector<KnownTransaction>& transactions);
  // Whether a transaction that may take several requests has been committed lately.
  bool is_write_lock_in_use() const { return node_.now_us() < lock_in_use_until_us_; }

  // Fills in which nodes are known to have the transaction by now, and which are not.
  void name_nodes(WriteReceipt& receipt) const;

 private:
  OutcomeMemory::Known recall(const std::string& id) const {
    return memory_.find(node_.database(), id);
  }
  bool reaches_back_to(Index since) const {
    return remembered_from_ <= since && memory_.reaches_back_to(node_.database(), since);
  }

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  EngineReplica& engine_;
  const ReplicaProgress& progress_;
  const Term opened_in_;
  // Index of the last restore. Keys from before it are gone. 0: there was none recently.
  Index restored_at_ = 0;
  std::int64_t lock_in_use_until_us_ = 0;
  OutcomeMemory& memory_;
  const Index remembered_from_;
};

// The key under which a restore records itself in the new content.
inline constexpr std::string_view kRestoredKey = "_restored";

}  // namespace quorate
