// As leader, rebuilds indexes that do not fit their tables although all pages match their
// checksums. Such a fault is the database library's own and equal in all copies, so no other copy
// can help. REINDEX runs as an ordinary transaction, and the node's status reports the result.
//
// Threads: the writer thread.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/write_router.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class IndexRepair {
 public:
  // `check_again` asks for another comparison of the copies.
  IndexRepair(const NodeRuntime& node, NodeHealth& health, WriteRouter& router,
              const ReplicaProgress& progress, std::function<void()> check_again)
      : node_(node),
        health_(health),
        router_(router),
        progress_(progress),
        check_again_(std::move(check_again)) {}

  // Takes the number of faults that a comparison has found at this index. Faults that one rebuild
  // has not removed are only reported, until there are more of them.
  void note(std::uint64_t faults, Index index);

 private:
  void rebuild(std::uint64_t faults, Index index);

  const NodeRuntime& node_;
  NodeHealth& health_;
  WriteRouter& router_;
  const ReplicaProgress& progress_;
  const std::function<void()> check_again_;
  // The number of faults that the last rebuild started with or, once that is known, has left.
  std::uint64_t tried_faults_ = 0;
  // Comparisons before this index do not show the result of the last rebuild.
  Index rebuilt_at_ = 0;
  bool is_rebuilding_ = false;
};

}  // namespace quorate
