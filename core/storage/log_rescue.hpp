// Reads what is still readable in a node's log, damaged or not. Changes nothing.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/storage/file_log_store.hpp"

namespace quorate {

struct RescuedLog {
  LogOwner owner;
  HardState hard_state;
  // The last readable entry.
  Position last;
  // The entries after `applied`, without a gap.
  std::vector<Entry> entries;
  // The first damage found; empty if there is none.
  std::string damage;
  // nullopt if no readable frame tells it.
  std::optional<LogBase> base = {};

  // Returns the number of entries that cannot be applied, because they are missing or follow a gap.
  Index lost_after(Index applied) const {
    const Index end = applied + entries.size();
    return last.index > end ? last.index - end : 0;
  }
};

// Reads the log in this directory for a database that has applied the entries up to `applied`.
// Blocks, and loads all later entries into memory. Errors: io_error, corrupt (not written by this
// version).
Result<RescuedLog> rescue_log(const std::filesystem::path& directory, Index applied);

// Passes the entries after `after` up to `last`, which must be decided, to `take`, from the log of
// a node that may be running. Holds one segment in memory at a time. `from` is 0 at first, and then
// tells the next call where to begin. Errors: io_error, not_found (some are damaged or no longer
// there), node_unavailable (some are not there yet), and those of `take`.
Result<void> read_decided(const std::filesystem::path& directory, Index after, Index last,
                          LogOffset& from, const std::function<Result<void>(Entry)>& take);

}  // namespace quorate
