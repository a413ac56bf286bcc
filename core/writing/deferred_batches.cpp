#include "core/writing/deferred_batches.hpp"

#include <tuple>

#include "core/storage/prepare_limits.hpp"
#include "core/writing/held_batch.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kMaxDeferredUs = 1'000'000;
// A database that has had no batch for this long is not busy.
constexpr std::int64_t kMaxBatchGapUs = 250'000;
// Of changes and outcomes, and of the pages that they write, which a leader's draft keeps too.
constexpr std::size_t kMaxDeferredBytes = 256UL * 1024;
constexpr std::uint64_t kMaxDeferredWrittenBytes = 2UL * 1024 * 1024;
// A batch with more than this share of either limit gains little.
constexpr std::size_t kMinBatchesInGroup = 4;
// Deferred batches have no reservation. With so much, those of all open databases fit.
constexpr std::uint64_t kFreeBytesToDefer = 1024UL * 1024 * 1024;

}  // namespace

bool DeferredBatches::is_busy_after_batch() {
  if (is_read_.exchange(false)) unread_batches_ = 0;
  const std::int64_t now = node_.now_us();
  const bool is_soon = now - std::exchange(last_batch_us_, now) < kMaxBatchGapUs;
  return ++unread_batches_ > engine_->batches_before_grouping() && is_soon;
}

bool DeferredBatches::add(const BatchRecord& record, Position position, bool is_own) {
  if (engine_ == nullptr || has_failed() || !is_busy_after_batch()) return false;
  if (record.part != 0 || !record.is_last || record.has_rows ||
      record.mode != ConsistencyMode::quorum ||
      record.changes.size() > kMaxDeferredBytes / kMinBatchesInGroup)
    return false;
  const auto size = engine_->size_in_group(record.changes);
  if (!size || size->written_bytes > kMaxDeferredWrittenBytes / kMinBatchesInGroup) return false;
  if (reserve_ != nullptr && reserve_->recent_free_bytes() < kFreeBytesToDefer) return false;

  if (empty()) group_.since_us = last_batch_us_;
  std::vector<KeyedOutcome> outcomes =
      keyed_outcomes_of(record.transactions, record.mode, position);
  for (std::size_t place = 0; place < outcomes.size(); ++place) {
    group_.keys[outcomes[place].key] = {group_.batches.size(), place};
    group_.bytes += outcomes[place].key.size() + outcomes[place].bytes.size();
    group_.has_large_outcome |= outcomes[place].bytes.size() > kSmallResultBytes;
  }
  CommittedBatch& batch = group_.batches.emplace_back(position, std::string(record.changes),
                                                      MetaChange{.clock_us = record.clock_us});
  batch.change.outcomes = std::move(outcomes);
  group_.bytes += sizeof(batch) + batch.changes.size();
  group_.written_bytes += size->written_bytes;
  group_.database_bytes = size->database_bytes;
  group_.is_resized = size->is_resized;
  group_.has_foreign |= !is_own;
  awaited_index_ = position.index;
  return true;
}

bool DeferredBatches::is_due() const {
  if (empty()) return false;
  const std::int64_t now = node_.now_us();
  return is_read_ || has_failed() || group_.bytes >= kMaxDeferredBytes ||
         group_.written_bytes >= kMaxDeferredWrittenBytes ||
         now - group_.since_us >= kMaxDeferredUs || now - last_batch_us_ >= kMaxBatchGapUs;
}

Result<void> DeferredBatches::write() {
  if (group_.failure) return fail(*group_.failure);
  return empty() ? Result<void>() : retry();
}

void DeferredBatches::write_during_transaction(bool is_long) {
  if (!empty() && (is_long || is_read_) && engine_->can_commit_during_transaction())
    std::ignore = write();
}

Result<void> DeferredBatches::retry() {
  Result<void> written = engine_->commit_group(group_.batches);
  awaited_index_ = 0;
  if (written) {
    group_ = {};
    on_written_();
  } else {
    group_.failure = written.error();
  }
  return written;
}

std::optional<std::string> DeferredBatches::find_outcome(const std::string& key) const {
  const auto found = group_.keys.find(key);
  if (found == group_.keys.end() || !node_.keeps(Rule::look_among_deferred)) return std::nullopt;
  const auto [batch, place] = found->second;
  return group_.batches[batch].change.outcomes[place].bytes;
}

// The writer looks at the flag after it has set the index, so one of the two notices the other.
Index DeferredBatches::note_read() {
  const bool is_first = !is_read_ && !is_read_.exchange(true);
  const Index awaited = awaited_index_;
  if (is_first && awaited != 0) node_.post([this] { loop_.advance(); });
  return awaited;
}

}  // namespace quorate
