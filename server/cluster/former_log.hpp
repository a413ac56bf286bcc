// Reads what is left of a stopped node's log for each of its databases, from wherever each stands.
// Changes nothing. Blocks, and keeps the entries in memory.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/storage/log_rescue.hpp"

namespace quorate {

class FormerLog {
 public:
  struct Stretch {
    // Valid until the next call of this log.
    std::span<const Entry> entries = {};
    // The log has no gap from where the stretch was asked for up to this index.
    Index reach = 0;
  };

  // The directory need not exist. Errors: those of rescue_log().
  static Result<FormerLog> open(const std::filesystem::path& directory);

  // nullopt if no frame tells it.
  const std::optional<LogBase>& base() const { return base_; }
  // The last readable entry, and the highest term that the node has seen.
  Position end() const { return end_; }

  // Returns the entries of one database after an index, up to the first gap. Those of the catalog
  // are not among them. Errors: those of rescue_log().
  Result<Stretch> entries_of(DatabaseId id, Index after);
  Result<Stretch> catalog_entries(Index after);

 private:
  struct Run {
    Index reach = 0;
    std::map<DatabaseId, std::vector<Entry>> by_database = {};
    std::vector<Entry> catalog = {};
  };

  FormerLog() = default;
  // Returns null if the entry after this index cannot be in the log.
  Result<const Run*> run_after(Index after);

  std::filesystem::path directory_;
  std::optional<LogBase> base_;
  Position end_;
  // Runs of entries without a gap, by the index before the first one.
  std::map<Index, Run> runs_;
};

}  // namespace quorate
