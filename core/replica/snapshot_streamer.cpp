#include "core/replica/snapshot_streamer.hpp"

#include <utility>

#include "base/util/guaranteed_callback.hpp"

namespace quorate {
namespace {

// How long a snapshot may keep clients from making room on a full disk.
constexpr std::int64_t kSnapshotOnFullDiskUs = 2'000'000;

}  // namespace

void SnapshotStreamer::start(const std::shared_ptr<SnapshotPipe>& pipe, bool yields) {
  if (source_ == nullptr)
    return pipe->end(fail(ErrorCode::not_supported, "This engine's snapshots need a file."));
  {
    const std::lock_guard lock(mutex_);
    if (closed_) return pipe->end(fail(*closed_));
    if (const auto earlier = running_.pipe.lock())
      earlier->end(fail(ErrorCode::node_unavailable, "Another snapshot has begun."));
    running_ = {.pipe = pipe,
                .yields = yields,
                .began_us = node_.now_us(),
                .applied = progress_.applied_index};
  }
  GuaranteedCallback<void> end([pipe](Result<void> result) { pipe->end(std::move(result)); });
  node_.readers().post([this, pipe, end = std::move(end)]() mutable {
    Result<void> streamed = source_->stream_snapshot(*pipe);
    if (!streamed) verifier_.note_failed_check(streamed.error());
    end(std::move(streamed));
  });
}

void SnapshotStreamer::expire(std::int64_t now_us, bool is_disk_full) {
  const std::lock_guard lock(mutex_);
  const auto pipe = running_.pipe.lock();
  if (!pipe) return;
  if (running_.yields && engine_reads_.is_held_up_by_readers())
    return pipe->end(fail(ErrorCode::overloaded, "Too much was written during the upload."));
  running_.had_room |= !is_disk_full;
  // On a disk that was full and idle all along, the snapshot holds nothing that could be freed.
  const bool holds_space = running_.had_room || progress_.applied.index != running_.applied;
  if (is_disk_full && holds_space && now_us - running_.began_us > kSnapshotOnFullDiskUs) {
    pipe->end(fail(ErrorCode::disk_full, "The disk of node " + node_.id() +
                                             " has no room for what is written during the "
                                             "upload. Free some disk space."));
  }
}

void SnapshotStreamer::close(const Error& why) {
  const std::lock_guard lock(mutex_);
  closed_ = why;
  if (const auto pipe = running_.pipe.lock()) pipe->end(fail(why));
}

}  // namespace quorate
