// The side of a replicated engine that the log changes: the node's database.
//
// The replica changes only through apply() and commit_at(), on the leader too, in the order in
// which the batches were sealed. Both may be called whatever the draft is doing. Replicas that were
// equal before are equal afterwards, with the same digest.
//
// Threads: the node's writer thread. Calls block.
//
// Durability. commit_at() is atomic, not durable: after a power failure, the content is as of some
// earlier committed position, and the log is replayed from there (see missing_entries()). flush()
// makes everything committed so far durable.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/cluster/cluster_format.hpp"
#include "core/storage/cluster_meta.hpp"

namespace quorate {

// The log entries after `after`, up to and including `last`.
struct EntryRange {
  std::uint64_t after = 0;
  std::uint64_t last = 0;
  bool empty() const { return last <= after; }
};

class EngineReplica {
 public:
  virtual ~EngineReplica() = default;

  // Returns the stored meta, or nullopt if the database has never belonged to a cluster.
  virtual Result<std::optional<ClusterMeta>> read_meta() = 0;
  // Creates or replaces the meta, durably. No entries are missing afterwards.
  virtual Result<void> write_meta(const ClusterMeta& meta) = 0;

  // Writes one part of a batch's changes on top of the parts before it, and holds them until
  // commit_at() or release(). Errors: corrupt (the changes were not made for this content, or it
  // is damaged), quarantined, disk_full, io_error. On failure, nothing is held.
  virtual Result<void> apply(std::string_view changes) = 0;
  // Commits what is held, which may be nothing, and with it the position, the digest, the clock and
  // the contents of `change`. Storing outcomes also removes some that have expired. On failure,
  // nothing is held. The log entry remains committed: after disk_full it may be applied again,
  // otherwise the node must stop.
  virtual Result<void> commit_at(Position position, const MetaChange& change = {}) = 0;
  // Rolls back what is held, if anything.
  virtual void release() noexcept = 0;

  // An engine may keep parts that are durable on their own, so that a crash leaves them at
  // different positions. Returns the entries that some part has and another may lack. They are all
  // committed. They must be applied and committed in order, before anything but read_meta(),
  // write_meta() and a restore. Each part skips what it has.
  virtual EntryRange missing_entries() const { return {}; }

  // Returns the position of the last commit. Cheap, from memory.
  virtual Position get_version() const = 0;
  // Returns the digest chained over all changes up to get_version(). Cheap, from memory.
  virtual Digest get_digest() const = 0;

  // Returns the size of the data as of the last commit; 0 if it is unknown. Cheap, from memory.
  virtual std::uint64_t size_bytes() const { return 0; }

  // Returns the value stored under the key, or nullopt if there is none or it has expired.
  virtual Result<std::optional<std::string>> find_outcome(const std::string& key) = 0;

  // Makes everything committed durable, and returns the index up to which it now is.
  virtual Result<std::uint64_t> flush() = 0;

  // Frees disk space that is held only for speed, as far as readers allow. Does nothing while
  // changes are held. Errors: io_error.
  virtual Result<void> free_space() { return {}; }

  // Returns the damage or failure that the engine knows of, if any.
  virtual Result<void> check_health() = 0;
  // When the engine is destroyed, it puts back those of its open files that have been removed,
  // renamed or replaced, as far as it can. What has taken their place is kept beside them.
  virtual void put_back_files_on_close() {}
  // Trusts the copy again, if its content is still what the log has left. Mends what else it can.
  // Slow. Errors: corrupt (the content has changed, or the rest cannot be mended), io_error,
  // disk_full.
  virtual Result<void> confirm_content() { return {}; }
  // Takes the content as it is now for right, although another program or the disk may have changed
  // it. If it has changed, so does its digest, and the changes of other replicas no longer fit it.
  // Slow. Errors: corrupt (it is not a sound database), io_error, disk_full.
  virtual Result<void> trust_content() { return {}; }
};

}  // namespace quorate
