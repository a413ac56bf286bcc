// Tracks which interactive transaction has the write lock, how far it has come, and for how long it
// may keep others waiting. See core/data/write_lock_steps.hpp.
//
// Threads: the writer thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/cluster/membership.hpp"
#include "core/data/write_lock_steps.hpp"

namespace quorate {

class WriteLock {
 public:
  explicit WriteLock(const CoreLimits& limits);

  bool is_held() const { return holder_.has_value(); }
  bool is_holder(const Transaction& step) const;
  // Whether the holder's commit would have this key.
  bool has_key(const std::string& key) const { return holder_ && holder_->key == key; }
  // Whether this continuation follows the holder's last step.
  bool may_continue(const Transaction& step) const;
  // Whether the holder has changed the schema. It then keeps the lock until it falls silent.
  bool has_changed_schema() const { return holder_ && holder_->has_changed_schema; }

  // Call this with each opening and continuation that has run. `via` has forwarded it.
  void note(const Transaction& step, const Result<TransactionResult>& result, std::int64_t now_us,
            const NodeId& via = {});
  void end() { holder_.reset(); }

  // --- while the lock is held ---
  // When the holder loses the lock, if somebody waits and it sends nothing more.
  std::int64_t held_until_us() const;
  // Whether it does even so.
  bool is_overdue(std::int64_t now_us) const;
  // Whether its sender no longer accepts its state.
  bool is_expired(std::int64_t now_us) const;
  // The node that has forwarded the holder's last step, and when that step ended.
  const NodeId& via() const { return holder_->via; }
  std::int64_t last_step_us() const { return holder_->last_step_us; }
  // Frees the lock for those who wait. Returns whether the holder was silent.
  bool set_aside(std::int64_t now_us);

  // Whether this is a step of the user who was silent last.
  bool is_of_silent_user(const Transaction& step) const;

 private:
  struct Holder {
    std::uint64_t id = 0;
    std::string user;
    std::string key = {};
    Digest progress = {};
    // Without the failures at its end. Their sender need not keep them.
    Digest progress_at_success = {};
    std::int64_t since_us = 0;
    std::int64_t last_step_us = 0;
    bool holds_writer = false;
    bool has_changed_schema = false;
    NodeId via = {};
  };

  const Live<std::chrono::milliseconds> silence_;
  const Live<std::chrono::milliseconds> time_;
  std::optional<Holder> holder_;
  // Each lock that this user abandons halves the wait for their next one, until they commit one.
  std::optional<std::string> silent_user_;
  int halvings_ = 0;
  std::int64_t silent_since_us_ = 0;
};

}  // namespace quorate
