// Compares the end of a timeline in a backup with a node's own past. Blocks.
#pragma once

#include <cstdint>

#include "server/backup/format/log_cutter.hpp"

namespace quorate {

enum class TimelineFit : std::uint8_t {
  // The node's log leads from the timeline's end to the node's content.
  continues,
  // The timeline has no snapshot.
  empty,
  // The node's log no longer reaches back to the timeline's end, so nothing can be compared.
  gap,
  // The end of the node's log, or its digest, cannot be read at the moment.
  unread,
  // The timeline has entries that the node does not know to be committed.
  ahead,
  // It has another history.
  foreign,
};

// Errors: io_error, corrupt.
Result<TimelineFit> fit_of(BackupStore& store, const BackupCatalog& timeline,
                           const LogCutter::Target& own);

}  // namespace quorate
