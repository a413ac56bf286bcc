// The replicated engine of docs/internals/engines.md: named counters in one file. It implements
// only the required methods of BasicEngine and Reader.
//
// It knows two statements. `INCREMENT ?` adds one to the counter of that name and returns the new
// count. `SELECT * FROM counters` reads them all. The table appears with its first counter.
#pragma once

#include <map>
#include <mutex>
#include <utility>

#include "core/storage/basic_engine.hpp"
#include "tests/unit/example/counter_data.hpp"

namespace quorate::example {

class CounterEngine final : public BasicEngine {
 public:
  CounterEngine(std::filesystem::path file, CounterData data)
      : file_(std::move(file)), data_(std::move(data)) {}

  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override;
  Result<ChangesPart> take_changes(std::size_t max_bytes) override;
  void discard(DraftPart part) noexcept override;

  const std::optional<ClusterMeta>& stored_meta() const override { return data_.meta; }
  Result<void> write_changes(std::string_view changes) override;
  Result<void> store(const ClusterMeta& meta, const std::vector<KeyedOutcome>& outcomes) override;
  void undo_changes() noexcept override { held_.clear(); }
  Result<std::optional<std::string>> find_outcome(const std::string& key) override;
  Result<std::uint64_t> flush() override;

  Result<Position> snapshot(const std::filesystem::path& target) override;
  Result<void> load_snapshot(const std::filesystem::path& source) override;

  Result<std::unique_ptr<Reader>> open_reader() override;
  Result<DigestAt> digest_content() override;

  // Any thread.
  CounterData committed() const;

 private:
  using Counts = std::map<std::string, std::int64_t>;

  Result<TransactionResult> run(const Transaction& transaction, const PrepareLimits& limits);
  std::int64_t count_in_draft(const std::string& name) const;
  void publish(CounterData data);

  const std::filesystem::path file_;
  mutable std::mutex mutex_;
  // The writer thread changes it under mutex_, and other threads read it under mutex_.
  CounterData data_;
  // The new counts of the open batch, of the sealed ones, and of the changes that are held.
  Counts open_;
  Counts sealed_;
  Counts held_;
};

// The engine must outlive it.
class CounterReader final : public Reader {
 public:
  explicit CounterReader(const CounterEngine& engine) : engine_(engine) {}

  Result<QueryResult> query(const Query& query) override;
  Result<SchemaDescription> describe_tables(const std::string& table, Deadline deadline) override;

 private:
  const CounterEngine& engine_;
};

// options.uri is the path of the file, which need not exist. Errors: corrupt, io_error.
Result<std::unique_ptr<ReplicatedEngine>> open_counter_engine(const EngineOptions& options);

}  // namespace quorate::example
