// Copies of the blocks that were written last. SQLite writes each in several parts, and the next
// version of a page is compared with it.
//
// Threads: one at a time.
#pragma once

#include <array>
#include <string>

#include "clients/volume/tree/tree_calls.hpp"

namespace quorate::volume {

class RecentBlocks {
 public:
  struct Copy {
    bool is_of(BlockPlace wanted, std::uint64_t present_checksum) const {
      return checksum != 0 && checksum == present_checksum && place == wanted;
    }

    BlockPlace place = {};
    std::uint64_t checksum = 0;
    std::string bytes = {};
  };

  // It may hold another block, but no two blocks of one write share it.
  Copy& slot_of(BlockPlace place) {
    constexpr std::uint64_t kSlotsBetweenFiles = 61;
    return slots_[(place.inode * kSlotsBetweenFiles + place.number) % slots_.size()];
  }

 private:
  std::array<Copy, kMaxWriteBytes / kBlockBytes + 1> slots_;
};

}  // namespace quorate::volume
