// The base of a new replicated engine. It implements what every engine would write alike: the chain
// of digests, the check that changes fit the replica, what an entry does to the meta, and when the
// draft is dropped. An engine writes the 13 methods that are pure here, and the 2 of Reader.
// docs/internals/engines.md shows one.
//
// Threads: the node's writer thread, unless a comment allows any thread. Calls block.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/storage/replicated_engine.hpp"

namespace quorate {

enum class DraftPart : std::uint8_t { open_batch, all_batches };

// The digests of all data at one position.
struct DigestAt {
  Position position;
  ContentDigest content;
};

class BasicEngine : public ReplicatedEngine {
 public:
  // --- Required: the draft ---

  // See EngineDraft.
  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override = 0;
  // Returns the next part of what the open batch has changed, of about `max_bytes`. The last part
  // seals the batch. A batch that has changed nothing has one empty part.
  virtual Result<ChangesPart> take_changes(std::size_t max_bytes) = 0;
  // Discards the open batch, if any, or the sealed ones too. `open_batch` is never given once
  // take_changes() has returned bytes of the open batch.
  virtual void discard(DraftPart part) noexcept = 0;

  // --- Required: the replica ---

  // Returns the meta as last stored; nullopt if there has never been one. Cheap, from memory.
  virtual const std::optional<ClusterMeta>& stored_meta() const = 0;
  // Writes a part from take_changes() on top of the parts before it, and holds them until store()
  // or undo_changes(). The part is not empty, and was made for exactly this data. Errors: corrupt,
  // disk_full, io_error.
  virtual Result<void> write_changes(std::string_view changes) = 0;
  // Commits what is held, which may be nothing, with the meta and the outcomes: all or none of it.
  // This need not be durable. An outcome expires when ClusterMeta::elapsed_us has grown by its
  // `keep_us`, and should be removed some time later. If changes are held and the draft has sealed
  // batches with changes, they are those of the oldest. Errors: disk_full, io_error.
  virtual Result<void> store(const ClusterMeta& meta,
                             const std::vector<KeyedOutcome>& outcomes) = 0;
  // Rolls back what is held, if anything.
  virtual void undo_changes() noexcept = 0;
  // See EngineReplica.
  Result<std::optional<std::string>> find_outcome(const std::string& key) override = 0;
  Result<std::uint64_t> flush() override = 0;

  // --- Required: files ---

  // See EngineFiles. Any thread.
  Result<Position> snapshot(const std::filesystem::path& target) override = 0;
  // Works as EngineFiles::restore(), and is durable. The draft is empty, and nothing is held.
  virtual Result<void> load_snapshot(const std::filesystem::path& source) = 0;

  // --- Required: reads, from any thread ---

  Result<std::unique_ptr<Reader>> open_reader() override = 0;
  // Reads all committed data and returns its digests. Error: corrupt, if it is damaged.
  virtual Result<DigestAt> digest_content() = 0;

  // --- Optional, with a default that works ---

  // Empty: nodes do not compare their versions.
  std::string version() const override { return {}; }
  // Discards the open batch, so that it is run again together with the new transactions.
  Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                             const PrepareLimits& limits) override;
  // Whether Reader::describe_tables() finds no table.
  Result<bool> is_empty() override;
  // Knows of no damage: the call that meets it reports it.
  Result<void> check_health() override { return {}; }
  // The reader runs no queries. It calls digest_content() in pin(), so a comparison of replicas
  // holds up writes for that long.
  Result<std::unique_ptr<ContentReader>> open_content_reader() override;

  // --- Optional; the default fails with not_supported ---

  Result<void> execute(const std::string& sql) override;
  Result<std::unique_ptr<Cursor>> open_cursor(Query query) override;
  // Accepts only an empty database.
  Result<void> check_foreign() override;
  Result<Position> backup(const std::filesystem::path& target) override;
  // Override both of these or neither: a file that was accepted goes into the log.
  Result<void> accept(const std::filesystem::path& file) override;
  Result<void> make_snapshot_of(const std::filesystem::path& file, const ClusterMeta& meta,
                                const std::vector<KeyedOutcome>& outcomes) override;

  // --- The same for every engine ---

  Result<ChangesPart> changes(std::size_t max_bytes) final;
  void discard_batch() noexcept final;
  void drop_draft() noexcept final;
  Result<std::optional<ClusterMeta>> read_meta() final { return stored_meta(); }
  Result<void> write_meta(const ClusterMeta& meta) final;
  Result<void> apply(std::string_view changes) final;
  Result<void> commit_at(Position position, const MetaChange& change) final;
  void release() noexcept final;
  Position get_version() const final;
  Digest get_digest() const final;
  Result<void> restore(const std::filesystem::path& source) final;

 private:
  // The digest after each sealed batch that has changes and is not committed, oldest first.
  std::deque<Digest> sealed_;
  // The digest after the parts of the open batch that were taken; nullopt if none had bytes.
  std::optional<Digest> taken_;
  // The digest after the parts that are held; nullopt if there are none.
  std::optional<Digest> held_;
};

}  // namespace quorate
