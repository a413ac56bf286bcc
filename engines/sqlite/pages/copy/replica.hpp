// A node's database as the log changes it, in one of the two formats. The members work as those of
// EngineReplica with the same names, and may throw SQLite::Exception. After a failure, the
// caller calls release().
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/pages/state/state_database.hpp"

namespace quorate::pages {

class SqliteCopy {
 public:
  virtual ~SqliteCopy() = default;

  virtual ClusterMeta read_meta() = 0;
  virtual Result<void> write_meta(const ClusterMeta& meta) = 0;
  // As of the last commit.
  virtual CopyProgress progress() const = 0;

  virtual Result<void> apply(std::string_view changes) = 0;
  virtual Result<void> commit_at(Position position, const MetaChange& change) = 0;
  virtual void release() noexcept = 0;
  virtual std::optional<std::string> find_outcome(const std::string& key) = 0;

  virtual Result<std::uint64_t> flush() = 0;
  virtual Result<void> free_space() = 0;
  virtual Result<void> check_health() = 0;
  // Moves all of the write-ahead log into the database file, if possible.
  virtual void empty_log() = 0;
};

}  // namespace quorate::pages
