// What an engine must do beyond core/storage/engine.hpp, so that Quorate can keep equal copies of
// its content.
//
// Threads. Members are called from the node's writer thread, unless their comment allows any
// thread. None takes Quorate's locks.
//
// Durability. commit_at() makes the batch atomic, not durable: after a power failure, the content
// is as of some earlier committed position, consistent with the applied index stored in it, and the
// log is replayed from there. flush() makes everything committed so far durable.
//
// Replication. One engine runs the SQL (prepare) and reports what has changed (changes), and all
// others of its kind apply that (apply). Engines that were equal before are equal afterwards, with
// the same digest. An SQL statement runs only once.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/content_digest.hpp"
#include "core/digest.hpp"
#include "core/membership.hpp"
#include "core/storage/engine.hpp"
#include "core/transaction_time.hpp"

namespace quorate {

// The contents of _cluster_meta: which cluster and node the content belongs to, and how far it has
// applied the log. Stored in the database itself, so that it changes in the same database
// transaction as the data.
struct ClusterMeta {
  std::string cluster_id;
  std::string node_id;
  // "master" (the preferred leader) or "backup".
  std::string role;
  ConsistencyMode mode = ConsistencyMode::quorum;
  // The last log entry that the content includes.
  Position applied;
  // Chained over all changes up to `applied`.
  Digest digest;
  // The current time as the last transaction saw it.
  std::int64_t clock_us = 0;
  // The transaction time that has passed (core/transaction_time.hpp).
  std::int64_t elapsed_us = 0;
  // As of `applied`.
  Membership membership;
  // The users and tokens, as of `applied`. See encode(Accounts).
  std::string accounts = {};
  bool operator==(const ClusterMeta&) const = default;
};

// Advances transaction time for the next entry, whose leader has its clock at `leader_us`.
inline void pass_time(ClusterMeta& meta, std::int64_t leader_us,
                      std::int64_t most_us = kMaxClockStepUs) {
  const std::int64_t now_us = clock_after(meta.clock_us, leader_us);
  meta.elapsed_us += time_between(meta.clock_us, now_us, most_us);
  meta.clock_us = now_us;
}

// What an entry changes besides the position and the data.
struct MetaChange {
  // The clock of the leader that ran the transactions; 0 if no time passes.
  std::int64_t clock_us = 0;
  std::optional<ConsistencyMode> mode = {};
  std::optional<Membership> membership = {};
  std::optional<std::string> accounts = {};
  std::vector<KeyedOutcome> outcomes = {};
};

// A part of what a prepared batch has changed, for apply() (core/changes.hpp).
struct ChangesPart {
  std::string bytes;
  bool is_last = false;
  // The next part continues it, see PreparedBatch::next_chunk().
  bool is_cut = false;
};

// Rows that differed from the leader's when the leader changed them.
struct Differences {
  std::uint64_t rows = 0;
  // A sentence that names the first one.
  std::string first;
};

// Reads all content at one position.
class ContentReader : public Reader {
 public:
  // Freezes what this reader sees at the current committed position until unpin(), and returns that
  // position.
  virtual Result<Position> pin() = 0;
  virtual void unpin() = 0;

  // Reads all content and returns its digests, table by table. Slow: takes time proportional to the
  // content.
  virtual Result<ContentDigest> content_digest() = 0;
};

class ReplicatedEngine : public StorageEngine {
 public:
  // Returns the stored meta, or nullopt if the database has never belonged to a cluster.
  virtual Result<std::optional<ClusterMeta>> read_meta() = 0;
  // Creates or replaces the meta, durably.
  virtual Result<void> write_meta(const ClusterMeta& meta) = 0;
  // Returns true if the database holds no user objects.
  virtual Result<bool> is_empty() = 0;
  // Checks whether content made by other programs can be used, by trying everything that its use
  // could run into, and rebuilds indexes that do not fit. Slow: reads all of it. Errors: io_error
  // and disk_full; any other error says what is wrong with the content.
  virtual Result<void> check_foreign() = 0;

  // Runs more transactions in the held batch, as if prepare() had been given them after its own.
  // Returns nullopt if the whole batch has to be re-run. Fails as prepare() does. In both cases,
  // nothing is held any more.
  virtual Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                                     const PrepareLimits& limits) = 0;

  // Returns what the held batch has changed, in parts of about `max_bytes` each; one row may take a
  // part beyond that. After the first call, nothing more can be run in the batch. On failure,
  // nothing is held any more.
  virtual Result<ChangesPart> changes(std::size_t max_bytes) = 0;

  // Used instead of prepare(): applies one part of another engine's changes on top of those applied
  // since the last commit() or rollback(), and holds them open in the same way. A row that differs
  // from the leader's does not fail the call: it gets the new values, keeps its others, and is
  // reported. So is whatever does not fit the schema here. Errors: those of prepare(), corrupt. On
  // failure, nothing is held.
  virtual Result<Differences> apply(std::string_view changes) = 0;

  // Commits what is held, and with it the position, the digest, the clock and the contents of
  // `change`. Storing outcomes also removes some that have expired. Precondition: after prepare(),
  // changes() has returned the last part. On failure, nothing is held. The log entry remains
  // committed: after disk_full it may be applied again, otherwise the node must stop.
  //
  // Returns false if the engine changed rows by itself after changes() was called, or cannot commit
  // what it ran although the database is sound. Nothing is committed or held then, and the changes
  // have to be applied like another engine's.
  virtual Result<bool> commit_at(Position position, const MetaChange& change = {}) = 0;

  // Returns the digest chained over all changes up to get_version(). Cheap, from memory.
  virtual Digest get_digest() const = 0;

  // Makes everything committed durable, and returns the index up to which it now is.
  virtual Result<std::uint64_t> flush() = 0;

  // Frees disk space that is held only for speed, as far as readers allow. Does nothing while a
  // batch is held. Errors: io_error.
  virtual Result<void> free_space() { return {}; }

  // Writes a consistent, durable copy of the content at a committed position to a new file, without
  // blocking the writer for long. Returns the position. May be called from any thread.
  virtual Result<Position> snapshot(const std::filesystem::path& target) = 0;

  // Like snapshot(), but the copy is a plain database, without anything of Quorate's own. May be
  // called from any thread.
  virtual Result<Position> backup(const std::filesystem::path& target) = 0;

  // Prepares a database file of this kind, whatever its origin, to become a node's content: checks
  // it like check_foreign(), and removes what another cluster has left in it. Works in place; if
  // interrupted, the file is unusable. Errors: io_error and disk_full; any other error says what is
  // wrong with the file.
  virtual Result<void> accept(const std::filesystem::path& file) = 0;

  // Turns an accepted file into a durable snapshot with this meta and these outcomes. Errors:
  // io_error, disk_full.
  virtual Result<void> make_snapshot_of(const std::filesystem::path& file, const ClusterMeta& meta,
                                        const std::vector<KeyedOutcome>& outcomes) = 0;

  // Replaces all content, including the meta, with that of a snapshot, but keeps this node's own
  // node_id and role. No reader or cursor may be in use. The source may become the database's own
  // file, so after success it must be removed, or passed to restore() again, before anything else
  // happens. On failure, the previous content and the source are kept.
  virtual Result<void> restore(const std::filesystem::path& source) = 0;

  // May be called from any thread.
  virtual Result<std::unique_ptr<ContentReader>> open_content_reader() = 0;

  // Commits at the next position, without a log.
  Result<void> commit(const std::vector<KeyedOutcome>& outcomes) final;
};

}  // namespace quorate
