#include "core/replica/checkpoints.hpp"

#include <algorithm>
#include <cstdint>

namespace quorate {

void Checkpoints::note(const Entry& entry) {
  unflushed_bytes_ += entry.bytes();
  ++unflushed_entries_;
}

bool Checkpoints::is_due() const {
  const CoreLimits& limits = node_.limits();
  const std::uint64_t flush_bytes =
      std::min<std::uint64_t>(limits.flush_bytes, limits.log_retain_bytes);
  return unflushed_bytes_ >= flush_bytes || unflushed_entries_ >= limits.flush_entries;
}

void Checkpoints::make(bool is_forced) {
  if (unflushed_entries_ == 0 && !is_forced) return;
  unflushed_bytes_ = 0;
  unflushed_entries_ = 0;
  if (!flush()) return;
  // Before the last part of a batch, the database contains nothing of it, so the log is needed back
  // to the first part.
  if (!node_.keeps(Rule::keep_log_of_series))
    progress_.durable = std::max(progress_.durable, progress_.applied.index);
}

std::optional<Index> Checkpoints::flush() {
  if (node_.keeps(Rule::flush_what_is_deferred) && !progress_.deferred.write()) return std::nullopt;
  const auto durable = engine_.flush();
  if (!durable) {
    // After a failed flush, this database must not be relied on. Once reopened, it trusts only what
    // it has written again.
    health_.go_down(durable.error());
    return std::nullopt;
  }
  progress_.durable = std::max(progress_.durable, *durable);
  return *durable;
}

}  // namespace quorate
