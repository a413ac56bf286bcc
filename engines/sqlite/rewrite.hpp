// A batch whose rows SQLite may have written wrongly (change_capture_damage.cpp). The leader
// discards what the SQL has written, and applies the changes like a follower. It does so before
// they reach the log, so that a batch that no node could apply is refused.
//
// Threads: the engine's.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engines/sqlite/changes_spool.hpp"
#include "engines/sqlite/writer.hpp"

namespace quorate {

class Rewrite {
 public:
  explicit Rewrite(const std::filesystem::path& database) : parts_(database) {}

  // Takes all changes from the writer that has run the SQL. These may throw SQLite::Exception.
  Result<void> take_changes(Writer& runner, std::size_t max_bytes);
  // Applies the next part, and returns it. Error: replica_mismatch, if the changes do not fit.
  Result<ChangesPart> apply_next(Writer& applier);

 private:
  static void on_change(void* self, sqlite3*, int operation, const char*, const char* table,
                        long long, long long);

  ChangesSpool parts_;
  // How many more rows each table must gain. Applying a row removes the rows that are in its way.
  std::map<std::string, std::int64_t, std::less<>> missing_rows_;
};

}  // namespace quorate
