#include "server/diff/diff_channel.hpp"
#include <utility>

namespace quorate {

void DiffChannel::write(std::string_view line) {
  constexpr std::size_t kMaxWaitingBytes = 1024UL * 1024;
  std::unique_lock lock(mutex_);
  has_room_.wait(lock, [this] { return is_cancelled_ || lines_.size() < kMaxWaitingBytes; });
  if (is_cancelled_) return;
  lines_.reserve(lines_.size() + line.size() + 1);
  lines_.append(line).push_back('\n');
}

void DiffChannel::show(Stage stage) {
  const std::scoped_lock lock(mutex_);
  stage_ = stage;
}

void DiffChannel::finish(Result<void> outcome) {
  const std::scoped_lock lock(mutex_);
  // Lines may have been dropped.
  if (is_cancelled_) outcome = fail(ErrorCode::shutting_down, "The server is stopping.");
  outcome_ = std::move(outcome);
}

std::optional<Result<void>> DiffChannel::take(std::string& out) {
  const std::scoped_lock lock(mutex_);
  out += std::exchange(lines_, {});
  has_room_.notify_one();
  return outcome_;
}

DiffChannel::Stage DiffChannel::stage() const {
  const std::scoped_lock lock(mutex_);
  return stage_;
}

void DiffChannel::cancel() {
  const std::scoped_lock lock(mutex_);
  is_cancelled_ = true;
  has_room_.notify_one();
}

}  // namespace quorate
