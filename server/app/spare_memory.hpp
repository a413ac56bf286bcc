// Looks after the allocator's spare memory. Puts the first of it on huge pages, and returns to the
// system what large requests have left behind, which tcmalloc would keep.
#pragma once

#include <thread>

namespace quorate {

class SpareMemory {
 public:
  SpareMemory();

 private:
  std::jthread thread_;
};

}  // namespace quorate
