// A small in-memory engine for tests and the simulator. It shares no code with SQLite, so the
// contract of storage engines is tested against two independent implementations. It supports the
// subset of SQL in syntax.hpp.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <random>

#include "core/storage/replicated_engine.hpp"
#include "engines/memory/memory_changes.hpp"
#include "engines/memory/memory_disk.hpp"
#include "engines/memory/statement_cache.hpp"

namespace quorate {

class MemoryEngine : public ReplicatedEngine {
 public:
  // Opens the content of the disk. Only one engine at a time may use a disk. Only a plain database
  // keeps to PrepareLimits::growth_bytes, because only it can have a size limit.
  explicit MemoryEngine(std::shared_ptr<MemoryDisk> disk, DatabasePolicy policy = kMainPolicy)
      : disk_(std::move(disk)), policy_(policy) {}

  std::string version() const override { return "1"; }
  Result<void> execute(const std::string& sql) override;
  Result<std::optional<ClusterMeta>> read_meta() override;
  Result<void> write_meta(const ClusterMeta& meta) override;
  Result<bool> is_empty() override;
  Result<void> check_foreign() override { return {}; }
  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override;
  Result<BatchOutcome> prepare_step(const Transaction& step, const PrepareLimits& limits) override;
  bool has_open_turn() const override { return open_ && turn_insert_id_; }
  Result<bool> release_early() override;
  std::size_t released() const override { return shelf_ ? shelf_->transactions : 0; }
  Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                             const PrepareLimits& limits) override;
  Result<ChangesPart> changes(std::size_t max_bytes) override;
  void discard_batch() noexcept override;
  void drop_draft() noexcept override;
  Result<void> apply(std::string_view changes) override;
  Result<void> commit_at(Position position, const MetaChange& change) override;
  void release() noexcept override;
  EntryRange missing_entries() const override;
  Result<std::optional<std::string>> find_outcome(const std::string& key) override;
  Position get_version() const override;
  Digest get_digest() const override;
  std::uint64_t size_bytes() const override { return content_bytes(*disk_->current()); }
  Result<void> check_health() override { return {}; }
  Result<std::uint64_t> flush() override;
  Result<Position> snapshot(const std::filesystem::path& target) override;
  Result<void> restore(const std::filesystem::path& source) override;
  Result<Position> backup(const std::filesystem::path& target) override;
  Result<void> accept(const std::filesystem::path& file) override;
  Result<void> make_snapshot_of(const std::filesystem::path& file, const ClusterMeta& meta,
                                const std::vector<KeyedOutcome>& outcomes) override;
  Result<std::unique_ptr<Reader>> open_reader() override;
  Result<std::unique_ptr<ContentReader>> open_content_reader() override;
  Result<std::unique_ptr<Cursor>> open_cursor(Query query) override;

 protected:
  bool is_holding() const { return held_.has_value(); }
  // Number of sealed batches with changes that are not committed yet.
  std::size_t sealed_batches() const { return sealed_.size(); }
  // Write and read snapshots, as files. The simulator overrides these.
  virtual Result<void> save(const MemoryContent& content, const std::filesystem::path& target);
  virtual Result<MemoryContent> load(const std::filesystem::path& source);

 private:
  struct Shelf {
    explicit Shelf(const MemoryContent& base) : before(base), after(base) {}

    MemoryContent before;
    ChangedContent after;
    TouchedRows touched = {};
    std::size_t transactions = 0;
  };

  Result<void> check_fault(std::string_view operation) const;
  Result<void> open_batch();
  void move_to_shelf();
  // Discards the open batch if it is too large.
  Result<void> check_growth(const PrepareLimits& limits);
  Result<BatchOutcome> run_in_open_batch(const Batch& batch, const PrepareLimits& limits);
  Result<TransactionResult> run(MemoryContent& content, const Transaction& transaction,
                                const PrepareLimits& limits);
  // Runs the statements from `begin` to `end`. Those before get empty results.
  Result<TransactionResult> run_part(MemoryContent& content, const Transaction& transaction,
                                     std::size_t begin, std::size_t end,
                                     const PrepareLimits& limits, std::int64_t& last_insert_id);

  std::shared_ptr<MemoryDisk> disk_;
  const DatabasePolicy policy_;
  ParsedStatementCache statements_;
  std::mt19937_64 random_;
  // The content before the open batch, and with it. Nullopt if no batch is open.
  MemoryContent before_open_;
  std::optional<ChangedContent> open_;
  // Set if the open batch is a transaction that waits for its next step: its last row id.
  std::optional<std::int64_t> turn_insert_id_;
  // Rows that may have changed in open_.
  TouchedRows touched_;
  std::unique_ptr<Shelf> shelf_;
  // The content after each sealed batch, oldest first.
  std::deque<MemoryContent> sealed_;
  // The copy with the changes that are held; nullopt if there are none.
  std::optional<ChangedContent> held_;
  // What is held instead while entries are missing.
  std::vector<std::string> missing_changes_;
};

// Factory for the registry. Engines that are opened with the same URI in one process share a disk,
// which lives until it is forgotten.
Result<std::unique_ptr<ReplicatedEngine>> open_memory_engine(const EngineOptions& options);

}  // namespace quorate
