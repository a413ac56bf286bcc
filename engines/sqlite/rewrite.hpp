// A batch whose rows SQLite may have written wrongly (change_capture_damage.cpp). The leader
// discards what the SQL has written, and applies the changes like a follower. It does so before
// they reach the log, so that a batch that no node could apply is refused.
//
// Threads: the engine's.
#pragma once

#include <filesystem>

#include "engines/sqlite/changes_spool.hpp"
#include "engines/sqlite/writer.hpp"

namespace quorate {

class Rewrite {
 public:
  explicit Rewrite(const std::filesystem::path& database) : parts_(database) {}

  // Takes all changes from the writer that has run the SQL. These may throw SQLite::Exception.
  Result<void> take_changes(Writer& runner, std::size_t max_bytes);
  // Applies the next part, and returns it. Error: replica_mismatch, if the changes do not fit.
  Result<ChangesPart> apply_next(Writer& writer);

 private:
  ChangesSpool parts_;
};

}  // namespace quorate
