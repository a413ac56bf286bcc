#include "engines/sqlite/write/kept_results.hpp"

#include <utility>

#include "base/util/error_reason.hpp"
#include "engines/common/result_budget.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kMeasureKeptEvery{1};

std::size_t returned_bytes(const TransactionResult& result) {
  std::size_t bytes = 0;
  for (const StatementResult& statement : result.statements) {
    for (const std::string& column : statement.columns) bytes += column.size();
    for (const Row& row : statement.rows) bytes += payload_bytes(row);
  }
  return bytes;
}

}  // namespace

void KeptResults::begin_batch() {
  added_bytes_ += std::exchange(batch_bytes_, 0);
}

Result<void> KeptResults::admit(const Transaction& transaction, const TransactionResult& result,
                                const PrepareLimits& limits) {
  if (limits.all_kept_bytes == kAnyGrowth) {
    measured_at_.reset();
    return {};
  }
  if (!transaction.key || is_only_tried(transaction)) return {};
  const std::size_t bytes = returned_bytes(result);
  if (bytes <= kSmallResultBytes) return {};
  const auto fits = [&] {
    return measured_bytes_ + added_bytes_ + batch_bytes_ + bytes <= limits.all_kept_bytes;
  };
  const Deadline now = std::chrono::steady_clock::now();
  if (!measured_at_ ||
      (!fits() && (added_bytes_ != 0 || now - *measured_at_ > kMeasureKeptEvery))) {
    measured_bytes_ = copy_.bytes_of_outcomes_above(kSmallResultBytes);
    measured_at_ = now;
    added_bytes_ = 0;
  }
  if (!fits()) {
    return fail(ErrorCode::limit_exceeded, ErrorReason::database_full,
                "The results that this database keeps under idempotency keys would exceed " +
                    std::to_string(limits.all_kept_bytes) +
                    " bytes. Nothing was written. Return fewer rows, or raise max_bytes.");
  }
  batch_bytes_ += bytes;
  return {};
}

}  // namespace quorate
