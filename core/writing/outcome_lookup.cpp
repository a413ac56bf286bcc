#include "core/writing/outcome_lookup.hpp"

#include <algorithm>
#include <utility>

#include "core/data/commit_key.hpp"
#include "core/data/read_stamp.hpp"

namespace quorate {
namespace {

Result<WriteReceipt> response_to_retry(WriteReceipt stored, const Transaction& retry) {
  if (auto may = check_may_see(stored, retry.rights); !may) return fail(may);
  return stored;
}

}  // namespace

OutcomeLookup::OutcomeLookup(const NodeRuntime& node, const ClusterState& cluster,
                             EngineReplica& engine, const ReplicaProgress& progress,
                             OutcomeMemory& memory, Index remembered_from, Term opened_in)
    : node_(node),
      cluster_(cluster),
      engine_(engine),
      progress_(progress),
      opened_in_(opened_in),
      memory_(memory),
      remembered_from_(remembered_from) {
  const auto restored = kept_under(std::string(kRestoredKey));
  if (restored && *restored) restored_at_ = (*restored)->receipt.index;
}

Result<std::optional<KeptOutcome>> OutcomeLookup::kept_under(const std::string& key) const {
  Result<std::optional<std::string>> bytes = progress_.deferred.find_outcome(key);
  if (!*bytes) bytes = engine_.find_outcome(key);
  if (!bytes) return fail(bytes);
  if (!*bytes) return std::nullopt;
  auto kept = decode_kept_outcome(**bytes);
  if (!kept) return fail(kept);
  name_nodes(kept->receipt);
  return std::move(*kept);
}

Result<std::optional<WriteReceipt>> OutcomeLookup::outcome_under(const IdempotencyKey& key) const {
  if (!node_.keeps(Rule::look_up_keys)) return std::nullopt;
  auto kept = kept_under(key.key);
  if (!kept) return fail(kept);
  if (!*kept) return std::nullopt;
  WriteReceipt& receipt = (*kept)->receipt;
  if (!key.is_for((*kept)->request)) {
    // A user's name may stand before it, on a line of its own.
    const std::string sent = key.key.substr(key.key.find('\n') + 1);
    return fail(ErrorCode::idempotency_key_reused,
                "The Idempotency-Key \"" + sent +
                    "\" was used for another request, which was committed at index " +
                    std::to_string(receipt.index) + ".");
  }
  return std::move(receipt);
}

std::optional<Result<WriteReceipt>> OutcomeLookup::outcome_of(const Submission& submission) const {
  const Transaction& transaction = submission.transaction;
  if (transaction.forwarded) {
    if (auto outcome = recall(transaction.id)) return outcome;
  }
  if (transaction.key) {
    auto kept = outcome_under(*transaction.key);
    if (!kept) return fail(kept);
    if (*kept) return response_to_retry(std::move(**kept), transaction);
    if (!transaction.forwarded || submission.since >= restored_at_) return std::nullopt;
    return fail(ErrorCode::node_unavailable,
                "The database was restored while the transaction was under way. It may be in the "
                "restored content.",
                Outcome::unknown);
  }
  if (transaction.forwarded && !reaches_back_to(submission.since)) {
    return fail(
        ErrorCode::node_unavailable,
        "The leader cannot tell whether the transaction has run: since it was sent, the leader has "
        "restarted, restored a backup, or applied too much else.",
        Outcome::unknown);
  }
  return std::nullopt;
}

Result<WriteReceipt> OutcomeLookup::outcome_of_copies(const WriteCall& call, Term term,
                                                      bool is_in_flight) const {
  const Transaction& transaction = call.transaction;
  if (auto outcome = recall(transaction.id)) return std::move(*outcome);
  const bool in_doubt = term <= opened_in_ || !reaches_back_to(call.since) || is_in_flight;
  Error answer = not_leader(node_.id());
  answer.outcome = in_doubt ? Outcome::unknown : Outcome::not_applied;
  return std::unexpected(std::move(answer));
}

std::optional<Error> OutcomeLookup::refusal_under(const std::string& key) const {
  auto refusal = memory_.find_key(node_.database(), key);
  if (!refusal || *refusal) return std::nullopt;
  return std::move(refusal->error());
}

Result<WriteReceipt> OutcomeLookup::refuse(const Transaction& transaction, Error error,
                                           bool is_in_flight) {
  // What is only tried has its key just to look it up.
  if (const auto& key = transaction.key;
      key && error.outcome == Outcome::not_applied && !is_only_tried(transaction)) {
    if (auto kept = outcome_under(*key); kept && *kept)
      return response_to_retry(std::move(**kept), transaction);
    memory_.remember_key(node_.database(), key->key, progress_.applied.index, fail(error));
    // Otherwise, the client is told `unknown`.
    if (!is_retryable(error.code)) note_failure(transaction);
  }
  if (error.outcome == Outcome::not_applied && transaction.forwarded) {
    if (auto known = recall(transaction.id)) return std::move(*known);
    if (is_in_flight) {
      error.outcome = Outcome::unknown;
    } else {
      memory_.remember(node_.database(), transaction.id, progress_.applied.index, fail(error));
    }
  }
  return fail(std::move(error));
}

void OutcomeLookup::note_failure(const Transaction& transaction) {
  if (!transaction.key || is_only_tried(transaction)) return;
  memory_.note_failure(node_.database(), transaction.key->key, node_.now_us());
}

bool OutcomeLookup::is_overtaken(const Submission& submission) const {
  if (!submission.is_forwarded || !submission.transaction.key ||
      !node_.keeps(Rule::turn_back_overtaken_attempts))
    return false;
  const auto failed_us = memory_.failed_us(node_.database(), submission.transaction.key->key);
  return failed_us && submission.sent_after_us <= *failed_us;
}

void OutcomeLookup::remember(const WriteReceipt& receipt) {
  memory_.remember(node_.database(), receipt.transaction_id, receipt.index, receipt);
}

void OutcomeLookup::remember(std::vector<KnownTransaction> transactions, ConsistencyMode mode,
                             Position at) {
  const SharedValue<WriteNodes> nodes =
      WriteNodes{.committed = {node_.id()}, .pending = cluster_.other_members()};
  for (KnownTransaction& transaction : transactions) {
    if (!transaction.forwarded) continue;
    WriteReceipt receipt{.transaction_id = transaction.id,
                         .index = at.index,
                         .term = at.term,
                         .mode = mode,
                         .result = std::move(transaction.result)};
    receipt.nodes = nodes;
    memory_.remember(node_.database(), transaction.id, at.index, receipt);
  }
}

void OutcomeLookup::forget_refusals(const std::vector<KnownTransaction>& transactions,
                                    Index index) {
  for (const KnownTransaction& transaction : transactions) {
    if (transaction.key && memory_.find_key(node_.database(), transaction.key->key))
      memory_.remember_key(node_.database(), transaction.key->key, index, WriteReceipt{});
  }
}

void OutcomeLookup::note_commits(const std::vector<KnownTransaction>& transactions) {
  constexpr std::int64_t kLatelyUs = 60'000'000;
  const auto may_have_had_lock = [](const KnownTransaction& each) {
    return each.key && is_commit_key(each.key->key);
  };
  if (std::ranges::any_of(transactions, may_have_had_lock))
    lock_in_use_until_us_ = node_.now_us() + kLatelyUs;
}

void OutcomeLookup::name_nodes(WriteReceipt& receipt) const {
  WriteNodes nodes;
  for (const Member& each : cluster_.membership.members) {
    if (each.witness) continue;
    const NodeId& member = each.id;
    bool has = member == node_.id();
    if (receipt.mode == ConsistencyMode::dual_write) {
      const auto report = cluster_.reports.find(member);
      has = has ||
            (report != cluster_.reports.end() && report->second.applied.index >= receipt.index);
    } else {
      const auto match = cluster_.matches.find(member);
      has = has || (match != cluster_.matches.end() && match->second >= receipt.index);
    }
    (has ? nodes.committed : nodes.pending).push_back(member);
  }
  receipt.nodes = std::move(nodes);
}

}  // namespace quorate
