// Divides a limited number of long requests, such as uploads, among clients: the last tenth of them
// is for those who have none or few. Thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace quorate {

class SharedSlots {
 public:
  // A request in progress. It ends when this is destroyed.
  using Slot = std::shared_ptr<void>;

  // Returns null if there is none for this client. `limit` is the number for all of them together.
  Slot take(const std::string& client, std::size_t limit) {
    const std::lock_guard lock(state_->mutex);
    std::size_t& own = state_->taken[client];
    const std::size_t reserved = own <= limit / 30 ? 0 : limit / 10;
    if (state_->total + reserved >= limit) {
      if (own == 0) state_->taken.erase(client);
      return nullptr;
    }
    ++own;
    ++state_->total;
    return {state_.get(), [state = state_, client](void*) {
              const std::lock_guard returning(state->mutex);
              --state->total;
              if (--state->taken[client] == 0) state->taken.erase(client);
            }};
  }

 private:
  struct State {
    std::mutex mutex;
    // Guarded by the mutex. By client.
    std::map<std::string, std::size_t> taken;
    // Guarded by the mutex.
    std::size_t total = 0;
  };
  const std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace quorate
