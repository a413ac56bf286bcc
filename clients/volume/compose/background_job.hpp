// Work that takes long, on a thread of its own, one piece at a time.
//
// Threads: one at a time, but any may call cancel(). Destruction waits for the work.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <thread>

#include "base/util/error.hpp"

namespace quorate::volume {

class BackgroundJob {
 public:
  using IsUnwanted = std::function<bool()>;

  // `on_end` is called on the work's thread, once its result can be taken.
  explicit BackgroundJob(std::function<void()> on_end = [] {}) : on_end_(std::move(on_end)) {}

  // Precondition: !is_running().
  void start(std::function<Result<void>(const IsUnwanted&)> work) {
    is_unwanted_ = false;
    thread_ = std::jthread([this, work = std::move(work)] {
      result_ = work([this] { return is_unwanted_.load(); });
      has_ended_ = true;
      on_end_();
    });
  }

  // Until its result has been taken.
  bool is_running() const { return thread_.joinable(); }
  void cancel() { is_unwanted_ = true; }

  // Returns it once, after the work has ended.
  std::optional<Result<void>> take_result() {
    if (!has_ended_.exchange(false)) return std::nullopt;
    thread_.join();
    return result_;
  }

 private:
  const std::function<void()> on_end_;
  std::atomic<bool> is_unwanted_ = false;
  std::atomic<bool> has_ended_ = false;
  Result<void> result_;
  std::jthread thread_;
};

}  // namespace quorate::volume
