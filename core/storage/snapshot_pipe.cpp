#include "core/storage/snapshot_pipe.hpp"

#include <chrono>
#include <utility>

namespace quorate {
namespace {

constexpr std::chrono::minutes kPipeReadTime{10};

std::unexpected<Error> pipe_is_silent() {
  return fail(ErrorCode::deadline_exceeded, "The node did not read its database in time.");
}

}  // namespace

void SnapshotPipe::begin(const Head& head) {
  const std::lock_guard lock(mutex_);
  head_ = head;
  changed_.notify_all();
}

Result<void> SnapshotPipe::write(std::string_view bytes) {
  std::unique_lock lock(mutex_);
  while (!bytes.empty()) {
    // The reader's requests have deadlines, and it ends the pipe when it gives up.
    changed_.wait(lock, [this] { return result_ || bytes_.size() < part_bytes_; });
    if (result_) return *result_;
    const std::string_view fitting = bytes.substr(0, part_bytes_ - bytes_.size());
    bytes_ += fitting;
    bytes.remove_prefix(fitting.size());
    if (bytes_.size() == part_bytes_) changed_.notify_all();
  }
  return {};
}

void SnapshotPipe::end(Result<void> result) {
  const std::lock_guard lock(mutex_);
  if (!result_) result_ = std::move(result);
  changed_.notify_all();
}

Result<SnapshotPipe::Head> SnapshotPipe::head() {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, kPipeReadTime, [this] { return result_ || head_; });
  if (result_ && !*result_) return fail(*result_);
  if (!head_) return pipe_is_silent();
  return *head_;
}

Result<std::string> SnapshotPipe::read() {
  std::unique_lock lock(mutex_);
  const auto has_part = [this] { return result_ || bytes_.size() == part_bytes_; };
  if (!changed_.wait_for(lock, kPipeReadTime, has_part)) return pipe_is_silent();
  if (result_ && !*result_) return fail(*result_);
  changed_.notify_all();
  return std::exchange(bytes_, {});
}

}  // namespace quorate
