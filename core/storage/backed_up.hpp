// How much of the log a backup has, which a server keeps elsewhere.
#pragma once

#include <atomic>
#include <limits>
#include <memory>
#include <string>

#include "core/consensus/types.hpp"

namespace quorate {

// The last entry that the backup has. A leader keeps the entries after it, unless its log grows too
// long. Without a backup, it is the highest index.
inline std::atomic<Index>& backed_up_to() {
  static std::atomic<Index> index = std::numeric_limits<Index>::max();
  return index;
}

// Why the backup that this process keeps is not up to date; null if it is, or if there is none.
inline std::atomic<std::shared_ptr<const std::string>>& backup_failure() {
  static std::atomic<std::shared_ptr<const std::string>> failure;
  return failure;
}

}  // namespace quorate
