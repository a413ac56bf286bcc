// Restores a database, and finds out what each later batch does to it. Blocks, and throws
// ThrownError.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/replica/log_replay.hpp"
#include "core/storage/database_store.hpp"
#include "server/diff/diff_job.hpp"

namespace quorate {

class WatchedReplay {
 public:
  // The job must outlive it, and have no other.
  WatchedReplay(const DiffJob& job, Index index);

  // Takes a part of a batch that is not its last.
  void add(const Entry& entry);
  // Takes the last part, and the pages of all parts.
  diff::CommitEffects commit(const Entry& entry, std::vector<PageNumber> pages);

 private:
  const DiffJob& job_;
  const diff::Pulse pulse_;
  std::shared_ptr<DatabaseStore> store_;
  OpenedDatabase database_;
  std::optional<LogReplay> replay_;
  std::unique_ptr<diff::CommitWatch> watch_;
  std::size_t pages_in_wal_ = 0;
};

}  // namespace quorate
