#include "core/replica/index_repair.hpp"

#include <string>
#include <utility>

namespace quorate {
namespace {

// How long the transaction may wait and run.
constexpr std::int64_t kRebuildUs = 3'600'000'000;

}  // namespace

void IndexRepair::note(std::uint64_t faults, Index index) {
  if (is_rebuilding_ || index < rebuilt_at_) return;
  const bool is_new = faults > std::exchange(tried_faults_, faults);
  const bool shows_result = std::exchange(rebuilt_at_, 0) != 0;
  if (shows_result && faults != 0) {
    health_.explain(NodeHealth::Topic::indexes,
                    "Indexes do not fit their tables, and REINDEX has not helped. Run PRAGMA "
                    "integrity_check on a backup to see which ones.");
  } else if (is_new) {
    rebuild(faults, index);
  } else if (!shows_result && faults == 0) {
    health_.explain(NodeHealth::Topic::indexes, "");
  }
}

void IndexRepair::rebuild(std::uint64_t faults, Index index) {
  is_rebuilding_ = true;
  const std::string found =
      "At index " + std::to_string(index) +
      ", indexes did not fit their tables (faults: " + std::to_string(faults) + "). ";
  auto finish = [this, found](const Result<WriteReceipt>& receipt) {
    if (node_.is_stopped()) return;
    is_rebuilding_ = false;
    // The next comparison tries again.
    if (!receipt && is_retryable(receipt.error().code)) tried_faults_ = 0;
    health_.explain(NodeHealth::Topic::indexes,
                    found + (receipt ? "REINDEX has rebuilt them."
                                     : "REINDEX has failed: " + receipt.error().message));
    if (!receipt) return;
    rebuilt_at_ = receipt->index;
    check_again_();
  };
  Executor& writer = node_.writer();
  router_.submit({.transaction = {.id = to_string(Digest{writer.random(), writer.random()}),
                                  .statements = {{.sql = "REINDEX"}}},
                  .since = progress_.applied.index,
                  // So that it is not passed on to the next leader.
                  .is_forwarded = true,
                  .deadline_us = node_.now_us() + kRebuildUs,
                  .done = std::move(finish)});
}

}  // namespace quorate
