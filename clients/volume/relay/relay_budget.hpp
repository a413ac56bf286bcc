// The memory for responses that wait for a commit, beyond the little that each connection has by
// itself. A stream passes on at most what it holds with each commit, so a download needs much.
//
// Threads: the relay's.
#pragma once

#include <cstddef>

namespace quorate::volume {

class RelayBudget {
 public:
  // A stream never takes more than is left, so others find some too.
  bool has_room_beside(std::size_t own) const { return used_ + own < kBytes; }
  void change_share(std::size_t from, std::size_t to) { used_ = used_ - from + to; }

 private:
  static constexpr std::size_t kBytes = 64UL * 1024 * 1024;

  std::size_t used_ = 0;
};

}  // namespace quorate::volume
