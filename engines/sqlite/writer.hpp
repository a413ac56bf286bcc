// The write connection of a SQLite database and everything tied to it: the meta, the batch that is
// held open, the write-ahead log, and the detection of other programs that write.
#pragma once

#include <SQLiteCpp/Statement.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/storage/replicated_engine.hpp"
#include "engines/common/value_digest.hpp"
#include "engines/sqlite/change_applier.hpp"
#include "engines/sqlite/cluster_keys.hpp"
#include "engines/sqlite/cluster_meta.hpp"
#include "engines/sqlite/connection.hpp"
#include "engines/sqlite/transaction_runner.hpp"
#include "engines/sqlite/write_ahead_log.hpp"

namespace quorate {

class Writer {
 public:
  // For its whole lifetime, a connection either runs clients' SQL or applies the changes of another
  // node, because virtual tables keep data in memory that only their own statements update.
  enum class Role { runs, applies };

  // Opens the database, creating it if it does not exist. Throws SQLite::Exception.
  Writer(const std::filesystem::path& file, Role role);
  ~Writer() { rollback(); }
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  Role role() const { return role_; }
  // As last committed; nullopt if there is none.
  const std::optional<ClusterMeta>& meta() const { return meta_; }
  bool is_holding() const { return held_; }
  // Whether the prepared batch needs a Rewrite, for which none of its changes may have been taken.
  bool needs_rewrite() const {
    return held_ && !has_all_changes_ && runner_ && runner_->capture().needs_rewrite();
  }
  // Null unless it has the role that applies, and a meta.
  ChangeApplier* applier() { return applier_.get(); }
  Connection& connection() { return connection_; }
  WriteAheadLog& log() { return log_; }

  // These work as in ReplicatedEngine. prepare() with an empty batch does not need a particular
  // role.
  Result<void> execute(const std::string& sql);
  Result<void> write_meta(const ClusterMeta& meta);
  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits);
  Result<std::optional<BatchOutcome>> extend(const Batch& more, const PrepareLimits& limits);
  Result<ChangesPart> changes(std::size_t max_bytes);
  Result<Differences> apply(std::string_view changes);
  Result<bool> commit(Position position, const MetaChange& change);
  Result<std::optional<std::string>> find_outcome(const std::string& key);
  void rollback() noexcept;
  Result<void> free_space();
  Result<void> check_health();
  // Distrusts the content if the database file is older than its write-ahead log, as when the two
  // were copied one after the other while they were in use. Call this before anything else writes.
  void check_file_is_current(const std::filesystem::path& file);
  // Errors: quarantined, if another program has committed to the database.
  Result<void> check_unchanged();

 private:
  // For each transaction in the batch that must not run again: what came of it. It has failed, or
  // was only tried.
  using Settled = std::vector<std::optional<Result<TransactionResult>>>;

  Result<void> begin();
  std::int64_t count_pages();
  void limit_growth(std::uint64_t bytes);
  void save_space();
  void overwrite_deleted(bool overwrites);
  std::uint64_t written_bytes();
  // Errors: disk_full, if the open transaction writes more than it may.
  Result<void> check_written(const PrepareLimits& limits);
  // Precondition: the write transaction has begun.
  Result<BatchOutcome> run_batch(const Batch& batch, const PrepareLimits& limits);
  // Runs the batch on top of what is already held. Returns false if the write transaction has been
  // rolled back, because the transaction after those in `outcome` has ended it or, without
  // savepoints, has failed.
  Result<bool> run_pass(std::span<const Transaction> batch, const PrepareLimits& limits,
                        Settled& settled, BatchOutcome& outcome, bool in_savepoints);
  void digest_changes(std::string_view changes);
  void use_meta(ClusterMeta meta);

  const Role role_;
  Connection connection_;
  WriteAheadLog log_;
  SQLite::Statement begin_;
  SQLite::Statement commit_;
  SQLite::Statement page_count_;
  const std::uint64_t page_bytes_;
  // The limit that was last set.
  std::int64_t most_pages_;
  // Commits of other connections when the database was opened.
  std::uint32_t others_commits_ = 0;
  bool quarantined_ = false;
  std::optional<ClusterMeta> meta_;
  // Exists once there is a meta, if the role is `runs`.
  std::unique_ptr<TransactionRunner> runner_;
  // Exists once there is a meta, if the role is `applies`.
  std::unique_ptr<ChangeApplier> applier_;
  // These exist once there is a meta.
  std::unique_ptr<MetaUpdate> meta_update_;
  // See load_log_base().
  std::uint64_t log_base_ = 0;
  std::unique_ptr<ClusterKeys> keys_;
  // Number of the next batches that are to use savepoints.
  int batches_in_savepoints_ = 0;
  // Default value in this build of SQLite.
  const int secure_delete_;
  std::optional<std::chrono::steady_clock::time_point> saves_space_until_;
  bool held_ = false;
  // Whether the last part of the held changes is known. Valid while held_ is true.
  bool has_all_changes_ = false;
  // Whether changes_digest_ covers any changes.
  bool has_changes_ = false;
  // Digest of the held changes.
  ValueDigest changes_digest_;
};

}  // namespace quorate
