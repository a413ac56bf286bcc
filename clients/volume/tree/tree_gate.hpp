// The lock of an owner's tree. Operations and the taking of batches exclude each other, so a batch
// is the state of one instant. The lock is never held while the cluster is waited for.
//
// Threads: any.
#pragma once

#include <condition_variable>
#include <mutex>
#include <type_traits>

#include "clients/volume/tree/change_outbox.hpp"
#include "clients/volume/tree/local_names.hpp"
#include "core/util/waiting.hpp"

namespace quorate::volume {

class TreeGate final : public ChangeOutbox {
 public:
  TreeGate(OwnedTree& tree, const LocalNames& local) : tree_(tree), local_(local) {}

  // Repeats the operation, which returns an OrObstacle, until it succeeds or is refused.
  template <typename Operation>
  OrErrno<typename std::invoke_result_t<Operation>::value_type> run(const Operation& operation) {
    Lock lock(mutex_);
    while (true) {
      auto result = operation();
      announce();
      if (!result) {
        if (const int error = overcome(result.error(), lock)) return std::unexpected(error);
      } else if constexpr (std::is_void_v<decltype(*result)>) {
        return {};
      } else {
        return std::move(*result);
      }
    }
  }

  // For work that notes no change and meets no obstacle.
  [[nodiscard]] std::unique_lock<std::mutex> hold() { return Lock(mutex_); }

  void connect(TreeUplink* uplink) override;
  VolumeState first_state() const override { return tree_.replica().state; }
  std::uint64_t latest_batch() override;
  std::uint64_t next_batch() override;
  Result<std::vector<Change>> take_batch() override;
  void set_max_bytes(std::uint64_t max_bytes) override;

 private:
  using Lock = std::unique_lock<std::mutex>;

  static constexpr std::chrono::seconds kWarningPause{10};

  bool has_changes() const { return !tree_.unsent().is_empty() || tree_.has_leftovers(); }
  void announce();
  // These return 0 for another attempt, or else the caller's errno, perhaps without the lock.
  int overcome(const Obstacle& obstacle, Lock& lock);
  int repair(const Obstacle& damage, Lock& lock);
  int give_up(const Error& error, Lock& lock);
  bool is_damaged(BlockPlace place);

  // Guards all below.
  std::mutex mutex_;
  std::condition_variable move_ended_;
  OwnedTree& tree_;
  const LocalNames& local_;
  TreeUplink* uplink_ = nullptr;
  std::uint64_t taken_ = 0;
  bool is_announced_ = false;
  SteadyTime next_warning_ = {};
};

}  // namespace quorate::volume
