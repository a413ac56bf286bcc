// A tree whose changes go nowhere. So a copy can be prepared as the next owner would prepare it.
//
// Threads: one calls it, besides its own shipper.
#pragma once

#include <memory>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/copy/copy_shipper.hpp"
#include "clients/volume/tree/change_outbox.hpp"

namespace quorate::volume {

class DetachedTree final : private VolumeLink {
 public:
  // The tree's first state must name it as the owner.
  static constexpr MountId kOwner = 1;

  explicit DetachedTree(std::unique_ptr<VolumeTree> tree)
      : state_(tree->outbox().first_state()),
        tree_(std::move(tree)),
        shipper_(*tree_, *this, kOwner) {}

  VolumeTree& tree() { return *tree_; }
  CopyShipper& shipper() { return shipper_; }

 private:
  Result<VolumeReply> try_query(const VolumeQuery& query) override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (std::holds_alternative<StateQuery>(query.subject)) return VolumeReply{.state = state_};
    // The tree asks for a damaged block, which may have changed in the cluster. This error is
    // final.
    return fail(ErrorCode::malformed_request, "This disk has damaged a fetched file.");
  }

  Result<StepOutcome> try_step(const VolumeStep& step) override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (const auto* const commit = std::get_if<CommitStep>(&step.action))
      state_.version = std::max(state_.version, commit->version_after());
    return StepOutcome{.state = state_};
  }

  Mutex mutex_;
  VolumeState state_ GUARDED_BY(mutex_);
  const std::unique_ptr<VolumeTree> tree_;
  CopyShipper shipper_;
};

}  // namespace quorate::volume
