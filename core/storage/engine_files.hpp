// The side of a replicated engine that handles whole databases: snapshots, backups, and files that
// come from elsewhere.
//
// Threads: the node's writer thread, unless a comment allows any thread. Calls block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "core/storage/engine_replica.hpp"

namespace quorate {

class EngineFiles {
 public:
  virtual ~EngineFiles() = default;

  // Returns true if the database holds no user objects.
  virtual Result<bool> is_empty() = 0;
  // Checks whether content made by other programs can be used, and rebuilds indexes that do not
  // fit. Slow: reads all of it. Errors: io_error and disk_full; any other error says what is wrong
  // with the content.
  virtual Result<void> check_foreign() = 0;

  // Writes a consistent, durable copy of everything at a committed position to a new file, without
  // blocking the writer for long. Returns the position. May be called from any thread. Errors:
  // corrupt (the replica is damaged, and no file is left), io_error, disk_full.
  virtual Result<Position> snapshot(const std::filesystem::path& target) = 0;

  // Like snapshot(), but the copy is a plain database, without anything of Quorate's own. May be
  // called from any thread.
  virtual Result<Position> backup(const std::filesystem::path& target) = 0;

  // Turns a database file of this kind, whatever its origin, into a base: a file that every node
  // takes byte for byte. Checks it like check_foreign(), and removes what another cluster has left
  // in it. Works in place; if interrupted, the file is unusable. May be called from any thread.
  // The base fits only engines with the same EngineOptions::policy. Errors: io_error and
  // disk_full; any other error says what is wrong with the file.
  virtual Result<void> accept(const std::filesystem::path& file) = 0;

  // Turns a base into a durable snapshot with this meta and these outcomes. Errors: io_error,
  // disk_full, corrupt.
  virtual Result<void> make_snapshot_of(const std::filesystem::path& file, const ClusterMeta& meta,
                                        const std::vector<KeyedOutcome>& outcomes) = 0;

  // Replaces all content, including the meta, with that of a snapshot, but keeps
  // this node's own node_id and role. No reader or cursor may be in use. The source may become the
  // database's own file, so after success it must be removed, or passed to restore() again, before
  // anything else happens. On failure, the previous content and the source are kept.
  virtual Result<void> restore(const std::filesystem::path& source) = 0;

  // Reads bytes that a snapshot of a similar replica is likely to have at the same offset, so that
  // they need not be fetched. They may be wrong in any way, and fewer or none. Any thread.
  virtual std::string guess_snapshot(std::uint64_t, std::size_t) const { return {}; }

  // Whether make_snapshot_of() leaves a base with this path and size as it is, and only replaces
  // what follows it in the file. The node then needs no copy to start over with after a crash.
  virtual bool appends_to_base(const std::filesystem::path&, std::uint64_t) const { return false; }
};

}  // namespace quorate
