// Stores a node's snapshots: the one that other nodes fetch from it, and the one that it receives.
// A received snapshot counts only once it is complete: all of its bytes received, verified by
// digest, on stable storage, and renamed into place. What was received before a crash is kept, so
// that the transfer can resume.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "core/storage/engine_files.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

struct SnapshotInfo {
  // Unique: two snapshots with the same name are equal, byte by byte.
  std::string name;
  Position position;
  std::uint64_t total_bytes = 0;
  Digest digest;
  bool operator==(const SnapshotInfo&) const = default;
};

class SnapshotStore {
 public:
  virtual ~SnapshotStore() = default;

  // --- for other nodes; any one thread at a time; blocks ---
  // Makes a snapshot of the engine's current content and deletes the previous one.
  virtual Result<SnapshotInfo> make(EngineFiles& engine) = 0;
  // Returns up to `max_bytes` of the latest snapshot.
  virtual Result<std::string> read(std::uint64_t offset, std::size_t max_bytes) = 0;
  virtual void forget() = 0;

  // --- received; writer thread; blocks ---
  // Returns the snapshot that is being received, if any, and the number of bytes received so far.
  virtual std::optional<std::pair<SnapshotInfo, std::uint64_t>> incoming() = 0;
  // Begins to receive this snapshot, and drops what was received of another one.
  virtual Result<void> begin(const SnapshotInfo& info) = 0;
  // Appends the next bytes.
  virtual Result<void> append(const std::string& bytes) = 0;
  // Returns the digest of the bytes received so far.
  virtual Result<Digest> incoming_digest() = 0;
  virtual void drop_incoming() = 0;
  // Makes the snapshot complete, durably. All of its bytes must have been received and verified.
  virtual Result<void> complete() = 0;

  // --- a file from the log that is to replace the data (RestoreRecord); writer thread; blocks ---
  // Writes a chunk, durably. Writing the same chunk again changes nothing. A chunk that would leave
  // a gap is dropped.
  virtual Result<void> write_replacement(const RestoreRecord& chunk) = 0;
  // Returns true if the whole file is there. An interrupted snapshot's state may follow it.
  virtual Result<bool> has_replacement(const RestoreEnd& end) = 0;
  virtual bool has_part_of_replacement() = 0;
  // Deletes the file, because it is no longer wanted.
  virtual void drop_replacement() = 0;
  // Copies the file, unless that has been done or the engine only appends to it. Its own bytes stay
  // as they are until the snapshot is complete, so that all of this can be repeated after a crash.
  virtual Result<void> prepare_replacement(const EngineFiles& engine, const RestoreEnd& end) = 0;
  // Turns the file or its copy into a complete snapshot with EngineFiles::make_snapshot_of().
  virtual Result<void> complete_replacement(EngineFiles& engine, const ClusterMeta& meta,
                                            const std::vector<KeyedOutcome>& outcomes) = 0;

  // --- when the node is opened ---
  // Returns the complete snapshot that is to be installed, if there is one.
  virtual std::optional<std::filesystem::path> completed() = 0;
  virtual Result<void> remove_completed() = 0;
};

}  // namespace quorate
