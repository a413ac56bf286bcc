#include "clients/volume/copy/private_copy.hpp"

#include <algorithm>

#include "clients/volume/copy/copy_progress.hpp"
#include "clients/volume/sync/follower.hpp"
#include "clients/volume/tree/running_user.hpp"

namespace quorate::volume {
namespace {

// Shows a follower only the chosen files, and keeps the failure that the follower would wait out.
class ChoosingLink final : public VolumeLink {
 public:
  ChoosingLink(PatientLink& link, PathChoice& paths) : link_(link), paths_(paths) {}

  Result<VolumeReply> try_query(const VolumeQuery& query) override {
    Result<VolumeReply> reply = link_.query(query);
    if (reply) {
      note_top(*reply);
      paths_.filter(query, *reply);
      reply->state.owner = {.mount = DetachedTree::kOwner};
    } else {
      failure_ = reply.error();
    }
    return reply;
  }

  Result<StepOutcome> try_step(const VolumeStep&) override {
    return fail(ErrorCode::not_supported, "A copy does not change the volume.");
  }

  const std::optional<Error>& failure() const { return failure_; }
  const InodeRow& top() const { return top_; }

 private:
  void note_top(const VolumeReply& reply) {
    for (const Change& change : reply.changes) {
      const auto* const row = std::get_if<InodeRow>(&change);
      if (row != nullptr && row->id == kRootInode) top_ = *row;
    }
  }

  PatientLink& link_;
  PathChoice& paths_;
  std::optional<Error> failure_;
  InodeRow top_;
};

}  // namespace

Result<std::unique_ptr<DetachedTree>> fetch_private_copy(PatientLink& link, PathChoice& paths,
                                                         const VolumeCache& cache) {
  const Result<VolumeState> first = link.state();
  if (!first) return fail(first);
  CopyProgress progress("fetch", 0, first->bytes);
  ChoosingLink choosing(link, paths);
  const std::unique_ptr<Follower> follower = create_follower(cache, choosing);
  FollowerProgress fetched;
  for (Result<bool> is_exact = false; !*is_exact;) {
    is_exact = follower->advance();
    if (const std::optional<Error>& failed = choosing.failure()) return fail(*failed);
    if (!is_exact) return fail(is_exact);
    const std::uint64_t before = std::exchange(fetched, follower->progress()).fetched_bytes;
    progress.add_bytes(std::max(before, fetched.fetched_bytes) - before);
    if (fetched.state.is_importing)
      return fail(ErrorCode::precondition_failed, "The volume's import is not complete.");
  }
  if (auto complete = paths.check_complete(); !complete) return fail(complete);
  return std::make_unique<DetachedTree>(follower->into_tree(last_running_user(choosing.top())));
}

}  // namespace quorate::volume
