#include "core/writing/batch_holder.hpp"

#include <string>
#include <utility>

namespace quorate {

Result<void> BatchHolder::hold(BatchRecord record) {
  if (auto written = deferred_.write(); !written) return written;
  if (record.part == 0) held_.emplace(engine_, record);
  Result<void> added = held_->add(std::move(record));
  held_->since_us = node_.now_us();
  if (!added) held_.reset();
  return added;
}

Error failure_to_apply(Error error, Index index) {
  const bool may_be_repeated = error.code == ErrorCode::io_error ||
                               error.code == ErrorCode::disk_full ||
                               error.code == ErrorCode::node_unavailable;
  if (may_be_repeated) return error;
  error.code = ErrorCode::quarantined;
  error.message = "Its copy cannot take entry " + std::to_string(index) + ": " + error.message;
  return error;
}

}  // namespace quorate
