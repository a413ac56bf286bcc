// Follows the log that a backup gets, and knows where each database's unfinished batch and the
// chunks of its unfinished restore begin. A snapshot has neither, so the log is needed from there.
//
// A plain value; not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>

#include "base/util/error.hpp"
#include "core/consensus/types.hpp"

namespace quorate {

class UnfinishedWrites {
 public:
  // The next entry will be the one after `end`. If that skips any, nothing is known of the past.
  void resume_at(Index end);
  // Takes the next entries, and skips those that it has had. Error: corrupt.
  Result<void> take(std::span<const Entry> entries, std::int64_t now_ms);
  // Forgets writes that have not moved for an hour, so that they do not hold the log for ever.
  void forget_abandoned(std::int64_t now_ms);

  // The last entry that was taken.
  Index end() const { return end_; }
  // Returns the highest index up to end() after which all unfinished writes begin: those of all
  // databases, or of one.
  Index all_after() const;
  Index all_after(DatabaseId database) const;
  // The last entry that has replaced the database with a file, or 0. A node applies it later.
  Index replaced_at(DatabaseId database) const;
  // Returns the writes since the last call that the backup may be unable to repeat: their beginning
  // is not known, or they build on pages that have changed outside the log.
  std::map<DatabaseId, Index> take_losses() { return std::exchange(losses_, {}); }

 private:
  struct Write {
    Index after = 0;
    std::int64_t moved_ms = 0;
  };
  // Has only those whose beginning is known.
  using Writes = std::map<DatabaseId, Write>;

  Result<void> take(const Entry& entry, std::int64_t now_ms);
  void take_part(Writes& writes, const Entry& entry, bool is_first, bool is_last,
                 std::int64_t now_ms);

  Writes batches_;
  Writes files_;
  Index end_ = 0;
  Term term_ = 0;
  std::map<DatabaseId, Index> losses_;
  std::map<DatabaseId, Index> replacements_;
};

}  // namespace quorate
