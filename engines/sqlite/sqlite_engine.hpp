// The SQLite engine: one database file in WAL mode, with one writer and any number of readers.
#pragma once

#include <memory>

#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/rewrite.hpp"
#include "engines/sqlite/sqlite_reader.hpp"
#include "engines/sqlite/writer.hpp"

namespace quorate {

class SqliteEngine : public ReplicatedEngine {
 public:
  // Opens the database, creating it if it does not exist. Throws SQLite::Exception.
  explicit SqliteEngine(const std::filesystem::path& path);

  std::string version() const override;
  Result<void> execute(const std::string& sql) override;
  Result<std::optional<ClusterMeta>> read_meta() override;
  Result<void> write_meta(const ClusterMeta& meta) override;
  Result<bool> is_empty() override;
  Result<void> check_foreign() override;
  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override;
  Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                             const PrepareLimits& limits) override;
  Result<ChangesPart> changes(std::size_t max_bytes) override;
  Result<Differences> apply(std::string_view changes) override;
  Result<bool> commit_at(Position position, const MetaChange& change) override;
  Result<std::optional<std::string>> find_outcome(const std::string& key) override;
  void rollback() noexcept override;
  Position get_version() const override;
  Digest get_digest() const override;
  Result<void> check_health() override;
  Result<std::uint64_t> flush() override;
  Result<void> free_space() override;
  Result<Position> snapshot(const std::filesystem::path& target) override;
  Result<void> restore(const std::filesystem::path& source) override;
  Result<Position> backup(const std::filesystem::path& target) override;
  Result<void> accept(const std::filesystem::path& file) override;
  Result<void> make_snapshot_of(const std::filesystem::path& file, const ClusterMeta& meta,
                                const std::vector<KeyedOutcome>& outcomes) override;
  Result<std::unique_ptr<Reader>> open_reader() override;
  Result<std::unique_ptr<ContentReader>> open_content_reader() override;
  Result<std::unique_ptr<Cursor>> open_cursor(Query query) override;
  void interrupt_readers() noexcept override { file_->closing = true; }

 private:
  Result<Position> copy_to(const std::filesystem::path& target) const;
  Result<void> take_role(Writer::Role role);
  Result<void> replace_file(const std::filesystem::path& adopted);
  std::unexpected<Error> not_open() const;

  std::shared_ptr<DatabaseFile> file_;
  // Null if the file could not be opened after a restore.
  std::unique_ptr<Writer> writer_;
  // Of the prepared batch, if it needs one.
  std::optional<Rewrite> rewrite_;
};

// Factory for the registry. options.uri is the path of the database file.
Result<std::unique_ptr<ReplicatedEngine>> open_sqlite_engine(const EngineOptions& options);

}  // namespace quorate
