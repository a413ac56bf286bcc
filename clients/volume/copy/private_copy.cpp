#include "clients/volume/copy/private_copy.hpp"

#include <algorithm>

#include "clients/volume/copy/copy_progress.hpp"
#include "clients/volume/sync/follower.hpp"

namespace quorate::volume {
namespace {

constexpr MountId kOwnerOfCopy = 1;

}  // namespace

Result<VolumeState> PrivateCopy::fetch(const VolumeCache& cache) {
  const Result<VolumeState> first = link_.state();
  if (!first) return fail(first);
  CopyProgress progress("fetch", 0, first->bytes);
  const std::unique_ptr<Follower> follower = create_follower(cache, *this);
  FollowerProgress fetched;
  for (Result<bool> is_exact = false; !*is_exact;) {
    is_exact = follower->advance();
    if (const std::optional<Error> failed = failure()) return fail(*failed);
    if (!is_exact) return fail(is_exact);
    const std::uint64_t before = std::exchange(fetched, follower->progress()).fetched_bytes;
    progress.add_bytes(std::max(before, fetched.fetched_bytes) - before);
    if (fetched.state.is_importing)
      return fail(ErrorCode::precondition_failed, "The volume's import is not complete.");
  }
  if (auto complete = paths_.check_complete(); !complete) return fail(complete);
  {
    const MutexLock lock(mutex_);
    state_ = fetched.state;
  }
  tree_ = follower->into_tree({.user = ::geteuid(), .group = ::getegid()});
  shipper_.emplace(*tree_, *this, kOwnerOfCopy);
  return fetched.state;
}

Result<VolumeReply> PrivateCopy::try_query(const VolumeQuery& query) {
  const MutexLock lock(mutex_);
  if (state_ && std::holds_alternative<StateQuery>(query.subject))
    return VolumeReply{.state = *state_};
  // The tree asks for a damaged block, which may have changed in the cluster. This error is final.
  if (state_) return fail(ErrorCode::malformed_request, "This disk has damaged a fetched file.");
  Result<VolumeReply> reply = link_.query(query);
  if (reply) {
    paths_.filter(query, *reply);
    reply->state.owner = {.mount = kOwnerOfCopy};
  } else {
    failure_ = reply.error();
  }
  return reply;
}

Result<StepOutcome> PrivateCopy::try_step(const VolumeStep& step) {
  const MutexLock lock(mutex_);
  if (const auto* const commit = std::get_if<CommitStep>(&step.action))
    state_->version = std::max(state_->version, commit->version_after());
  return StepOutcome{.state = *state_};
}

std::optional<Error> PrivateCopy::failure() {
  const MutexLock lock(mutex_);
  return failure_;
}

}  // namespace quorate::volume
