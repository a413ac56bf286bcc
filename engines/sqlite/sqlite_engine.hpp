// The SQLite engine: a copy that takes the pages in the log, a draft in which a leader's SQL runs,
// and any number of readers.
#pragma once

#include <filesystem>
#include <memory>

#include "core/storage/group_committer.hpp"
#include "core/storage/replicated_engine.hpp"
#include "core/storage/snapshot_pipe.hpp"

namespace quorate {

struct DatabaseFile;
namespace pages {
class PageCopy;
}  // namespace pages
class Writer;

class SqliteEngine : public ReplicatedEngine, public SnapshotSource, public GroupCommitter {
 public:
  // Opens the database, creating it if it does not exist. Throws SQLite::Exception and ThrownError.
  explicit SqliteEngine(const EngineOptions& options);
  ~SqliteEngine() override;

  std::string version() const override;
  Result<void> execute(const std::string& sql) override;
  Result<std::optional<ClusterMeta>> read_meta() override;
  Result<void> write_meta(const ClusterMeta& meta) override;
  Result<bool> is_empty() override;
  Result<void> check_foreign() override;
  void put_back_files_on_close() override;
  Result<void> confirm_content() override;
  Result<void> trust_content() override;

  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override;
  Result<BatchOutcome> prepare_step(const Transaction& step, const PrepareLimits& limits) override;
  bool has_open_turn() const override;
  bool runs_series() const override { return true; }
  Result<bool> release_early() override;
  std::size_t released() const override;
  Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                             const PrepareLimits& limits) override;
  Result<ChangesPart> changes(std::size_t max_bytes) override;
  void discard_batch() noexcept override;
  void drop_draft() noexcept override;
  bool needs_batch() const override;

  Result<void> apply(std::string_view changes) override;
  Result<void> commit_at(Position position, const MetaChange& change) override;
  void release() noexcept override;
  EntryRange missing_entries() const override;
  Result<std::optional<std::string>> find_outcome(const std::string& key) override;
  Position get_version() const override;
  Digest get_digest() const override;
  std::uint64_t size_bytes() const override;
  Result<void> check_health() override;
  Result<std::uint64_t> flush() override;
  Result<void> free_space() override;
  bool is_held_up_by_readers() const override;

  std::size_t batches_before_grouping() const override;
  std::optional<BatchSize> size_in_group(std::string_view changes) override;
  Result<void> commit_group(std::span<const CommittedBatch> batches) override;
  bool can_commit_during_transaction() const override;

  Result<Position> snapshot(const std::filesystem::path& target) override;
  Result<void> stream_snapshot(SnapshotPipe& pipe) override;
  Result<Position> backup(const std::filesystem::path& target) override;
  Result<void> accept(const std::filesystem::path& file) override;
  Result<void> make_snapshot_of(const std::filesystem::path& file, const ClusterMeta& meta,
                                const std::vector<KeyedOutcome>& outcomes) override;
  bool appends_to_base(const std::filesystem::path& file, std::uint64_t bytes) const override;
  Result<void> restore(const std::filesystem::path& source) override;
  std::string guess_snapshot(std::uint64_t offset, std::size_t size) const override;

  Result<std::unique_ptr<Reader>> open_reader() override;
  Result<std::unique_ptr<ContentReader>> open_content_reader() override;
  Result<std::unique_ptr<Cursor>> open_cursor(Query query) override;
  void interrupt_readers() noexcept override;

 private:
  void open();
  void close();
  Result<void> reopen_and_trust(bool accepts_changes);
  // These two throw ThrownError if there is none.
  pages::PageCopy& replica() const;
  Writer& writer();
  template <typename Change>
  Result<void> change_copy(Change change);
  void move_draft_to(std::uint64_t digest);
  Result<Position> copy_to(const std::filesystem::path& target, bool with_state) const;
  Result<void> replace_file(const std::filesystem::path& adopted);

  std::shared_ptr<DatabaseFile> file_;
  // Null while the database has no meta, and if it could not be opened after a restore.
  std::unique_ptr<pages::PageCopy> copy_;
  // Null while there is no draft.
  std::unique_ptr<Writer> writer_;
  bool is_open_ = false;
};

// Factory for the registry. options.uri is the path of the database file.
Result<std::unique_ptr<ReplicatedEngine>> open_sqlite_engine(const EngineOptions& options);

}  // namespace quorate
