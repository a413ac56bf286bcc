// A node's database as release 0.2 has it, which follows a leader of that release by applying its
// rows. It stays a file that release 0.2 can open, until a base replaces it.
//
// Threads: the engine's. Everything here may throw SQLite::Exception.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "engines/common/value_digest.hpp"
#include "server/door/rows/change_applier.hpp"
#include "server/door/rows/cluster_keys.hpp"
#include "server/door/rows/cluster_meta.hpp"
#include "engines/sqlite/pages/copy/replica.hpp"
#include "engines/sqlite/pages/files/file_watch.hpp"

namespace quorate {

class RowCopy final : public pages::SqliteCopy {
 public:
  // Precondition: the file has a meta.
  explicit RowCopy(const std::filesystem::path& file);
  ~RowCopy() override { release(); }

  ClusterMeta read_meta() override { return meta_; }
  Result<void> write_meta(const ClusterMeta& meta) override;
  pages::CopyProgress progress() const override { return pages::progress_of(meta_); }
  Result<void> apply(std::string_view changes) override;
  Result<void> commit_at(Position position, const MetaChange& change) override;
  void release() noexcept override;
  std::optional<std::string> find_outcome(const std::string& key) override {
    return keys_.find(key, meta_.elapsed_us);
  }
  Result<std::uint64_t> flush() override;
  Result<void> free_space() override { return is_writing_ ? Result<void>() : log_.shrink(); }
  Result<void> check_health() override;
  void empty_log() override { [[maybe_unused]] const Result<void> emptied = log_.empty(); }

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

// Checks a snapshot of release 0.2 in place, and gives it the node_id and role of `own`, if there
// is one. Can be repeated after an interruption. Errors: corrupt, io_error.
Result<void> adopt_row_snapshot(const std::filesystem::path& file,
                                const std::optional<ClusterMeta>& own);

// Copies the database at a committed position into a new file, and returns that position.
Position copy_rows(const std::filesystem::path& source, const std::filesystem::path& target);

}  // namespace quorate
