#include "core/writing/held_batch.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/outcome_codec.hpp"

namespace quorate {

void BatchParts::take(BatchRecord& record) {
  ++parts;
  std::ranges::move(record.transactions, std::back_inserter(transactions));
}

Result<void> skip_stray_part(const BatchRecord& record) {
  if (!record.is_last) return {};
  return fail(ErrorCode::corrupt, "The first parts of its batch are missing.");
}

Result<void> HeldBatch::add(BatchRecord record) {
  if (record.has_rows) return fail(needs_rows());
  take(record);
  clock_us_ = record.clock_us;
  return engine_.apply(record.changes);
}

Result<void> HeldBatch::commit(Position position) {
  MetaChange change{.clock_us = clock_us_};
  change.outcomes = keyed_outcomes_of(transactions, mode, position);
  return engine_.commit_at(position, change);
}

std::vector<KeyedOutcome> keyed_outcomes_of(const std::vector<KnownTransaction>& transactions,
                                            ConsistencyMode mode, Position position) {
  std::vector<KeyedOutcome> outcomes;
  for (const KnownTransaction& transaction : transactions) {
    if (!transaction.key) continue;
    const KeptOutcome outcome{.request = transaction.key->request,
                              .receipt = {.transaction_id = transaction.id,
                                          .index = position.index,
                                          .term = position.term,
                                          .mode = mode,
                                          .result = transaction.result}};
    outcomes.push_back({.key = transaction.key->key,
                        .keep_us = transaction.key->keep_us,
                        .bytes = encode(outcome)});
  }
  return outcomes;
}

Result<MetaChange> meta_change_of(const Entry& entry) {
  MetaChange change;
  if (entry.kind == EntryKind::mode) {
    const auto mode = decode_mode(*entry.payload);
    if (!mode) return fail(mode);
    change.mode = *mode;
  } else if (entry.kind == EntryKind::membership) {
    auto membership = parse_membership(*entry.payload);
    if (!membership) return fail(membership);
    change.membership = std::move(*membership);
  } else if (entry.kind == EntryKind::accounts) {
    change.accounts = *entry.payload;
  }
  return change;
}

}  // namespace quorate
