// A node's database as release 0.2 has it, which takes that release's changes of rows. The members
// work as those of EngineReplica. Everything here may throw SQLite::Exception.
#pragma once

#include <filesystem>
#include <vector>

#include "engines/common/value_digest.hpp"
#include "engines/sqlite/pages/files/file_watch.hpp"
#include "engines/sqlite/pages/state/state_database.hpp"
#include "server/door/rows/change_applier.hpp"
#include "server/door/rows/cluster_keys.hpp"
#include "server/door/rows/cluster_meta.hpp"

namespace quorate {

class RowCopy {
 public:
  // Precondition: the file has a meta.
  explicit RowCopy(const std::filesystem::path& file);
  ~RowCopy() { release(); }
  RowCopy(const RowCopy&) = delete;
  RowCopy& operator=(const RowCopy&) = delete;

  const ClusterMeta& meta() const { return meta_; }
  Result<void> apply(std::string_view changes);
  Result<void> commit_at(Position position, const MetaChange& change);
  void release() noexcept;
  Result<void> check_health();
  void empty_log() { [[maybe_unused]] const Result<void> emptied = log_.empty(); }

  // Leaves out those that have expired.
  void for_each_outcome(const pages::OutcomeSink& take);

 private:
  Result<void> begin_writing();

  Connection connection_;
  ClusterMeta meta_;
  pages::WriteAheadLog log_;
  pages::FileWatch watch_;
  // See load_log_base().
  std::uint64_t log_base_;
  ChangeApplier applier_;
  MetaUpdate meta_update_;
  ClusterKeys keys_;
  bool is_writing_ = false;
  // Of the held changes, if there are any.
  ValueDigest digest_;
  bool has_changes_ = false;
};

// Turns a database that a client has restored into a durable snapshot of release 0.2. Errors:
// io_error.
Result<void> mark_as_row_snapshot(const std::filesystem::path& file, const ClusterMeta& meta,
                                  const std::vector<KeyedOutcome>& outcomes);

// Checks a snapshot of release 0.2 in place, and gives it the node_id and role of `own`. Can be
// repeated after an interruption. Errors: corrupt, io_error.
Result<void> adopt_row_snapshot(const std::filesystem::path& file, const ClusterMeta& own);

// Copies the database at a committed position into a new file, and returns that position.
Position copy_rows(const std::filesystem::path& source, const std::filesystem::path& target);

}  // namespace quorate
