// How much of the log a backup has, which a server keeps elsewhere.
#pragma once

#include <atomic>
#include <limits>
#include <memory>
#include <string>

#include "core/consensus/types.hpp"
#include "core/data/answers.hpp"

namespace quorate {

// The last entry that the backup has. A leader keeps the entries after it, unless its log grows too
// long. Without a backup, it is the highest index.
inline std::atomic<Index>& backed_up_to() {
  static std::atomic<Index> index = std::numeric_limits<Index>::max();
  return index;
}

// A disk is low on space, and the log waits for the backup. Its next round should begin now.
inline std::atomic<bool>& is_backup_awaited() {
  static std::atomic<bool> is_awaited = false;
  return is_awaited;
}

// The state of the backup that this process keeps; null if it keeps none.
inline std::atomic<std::shared_ptr<const BackupReport>>& backup_report() {
  static std::atomic<std::shared_ptr<const BackupReport>> report;
  return report;
}

// What an operator should know about that backup although nothing has failed; null or empty if
// there is nothing.
inline std::atomic<std::shared_ptr<const std::string>>& backup_notice() {
  static std::atomic<std::shared_ptr<const std::string>> notice;
  return notice;
}

}  // namespace quorate
