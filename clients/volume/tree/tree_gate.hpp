// The lock of an owner's tree. Operations and the taking of batches exclude each other, so a batch
// is the state of one instant. The lock is never held while the cluster is waited for.
//
// Threads: any. An operation gets the TreeParts, and may use them only while it runs.
#pragma once

#include <atomic>
#include <type_traits>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/tree/change_outbox.hpp"
#include "clients/volume/tree/tree_parts.hpp"

namespace quorate::volume {

class TreeGate final : public ChangeOutbox {
 public:
  TreeGate(std::unique_ptr<TreeReplica> replica, const TreeOptions& options)
      : parts_(std::move(replica), options) {}

  // Repeats the operation, which returns an OrObstacle, until it succeeds or is refused.
  template <typename Operation>
  OrErrno<typename std::invoke_result_t<Operation, TreeParts&>::value_type> run(
      const Operation& operation) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    while (true) {
      auto result = operation(parts_);
      announce();
      if (!result) {
        if (const int error = overcome(result.error())) return std::unexpected(error);
      } else if constexpr (std::is_void_v<decltype(*result)>) {
        return {};
      } else {
        return std::move(*result);
      }
    }
  }

  // For an operation that notes no change and meets no obstacle.
  template <typename Operation>
  auto run_once(const Operation& operation) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return operation(parts_);
  }

  void fail_for_good(const Error& error, AfterFailure next) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (uplink_ != nullptr) give_up(error, next);
  }

  void connect(TreeUplink* uplink) override EXCLUDES(mutex_);
  VolumeState first_state() override EXCLUDES(mutex_);
  std::uint64_t latest_batch() override EXCLUDES(mutex_);
  std::uint64_t next_batch() override { return taken_ + 1; }
  Result<std::vector<Change>> take_batch() override EXCLUDES(mutex_);
  void set_max_bytes(std::uint64_t max_bytes) override EXCLUDES(mutex_);
  void set_crowded(bool is_crowded) override EXCLUDES(mutex_);

 private:
  static constexpr std::chrono::seconds kWarningPause{10};

  bool has_changes() REQUIRES(mutex_) {
    return !parts_.tree.unsent().is_empty() || parts_.tree.has_leftovers();
  }
  void announce() REQUIRES(mutex_);
  // These return 0 for another attempt, or else the caller's errno. They unlock to wait.
  int overcome(const Obstacle& obstacle) REQUIRES(mutex_);
  int repair(const Obstacle& damage) REQUIRES(mutex_);
  int give_up(const Error& error, AfterFailure next = AfterFailure::exit) REQUIRES(mutex_);
  bool is_damaged(BlockPlace place) REQUIRES(mutex_);

  Mutex mutex_;
  ConditionVariable move_ended_;
  TreeParts parts_ GUARDED_BY(mutex_);
  TreeUplink* uplink_ GUARDED_BY(mutex_) = nullptr;
  // It changes under the mutex.
  std::atomic<std::uint64_t> taken_ = 0;
  bool is_announced_ GUARDED_BY(mutex_) = false;
  SteadyTime next_warning_ GUARDED_BY(mutex_) = {};
};

}  // namespace quorate::volume
