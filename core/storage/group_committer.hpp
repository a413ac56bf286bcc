// An optional side of a replicated engine, for which one commit of many small batches costs much
// less than a commit of each.
//
// Threads: the node's writer thread. Calls block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/storage/cluster_meta.hpp"

namespace quorate {

// A batch of one part that the log has committed.
struct CommittedBatch {
  Position position;
  std::string changes;
  // Has only the clock and outcomes.
  MetaChange change;
};

class GroupCommitter {
 public:
  struct BatchSize {
    // See ChangesPart::written_bytes.
    std::uint64_t written_bytes = 0;
    // EngineReplica::size_bytes() after the batch.
    std::uint64_t database_bytes = 0;
    // It may differ from what the replica has now.
    bool is_resized = true;
  };

  virtual ~GroupCommitter() = default;

  // How many batches without a read between them show that grouping the next ones will pay. At
  // least 1.
  virtual std::size_t batches_before_grouping() const = 0;
  // Returns nullopt if these changes need a commit of their own. Otherwise a draft that has sealed
  // them works the same whether or not the replica has them.
  virtual std::optional<BatchSize> size_in_group(std::string_view changes) = 0;
  // Has the result of EngineReplica::apply() and commit_at() for each batch, and their errors.
  // Nothing may be held. After disk_full, it may be repeated with the same batches.
  virtual Result<void> commit_group(std::span<const CommittedBatch> batches) = 0;
  // Whether this call of PrepareLimits::stop may commit a group that the draft has sealed. True
  // every few milliseconds.
  virtual bool can_commit_during_transaction() const { return true; }
};

}  // namespace quorate
