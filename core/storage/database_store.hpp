// Holds the files of a node's databases other than `main`, by their ids.
//
// Threads: any, but one at a time for the same database. Calls block.
#pragma once

#include <filesystem>
#include <memory>
#include <vector>

#include "base/files/disk.hpp"
#include "core/storage/replicated_engine.hpp"
#include "core/storage/snapshot_store.hpp"
#include "protocol/databases/database_id.hpp"

namespace quorate {

struct OpenedDatabase {
  std::unique_ptr<ReplicatedEngine> engine;
  std::unique_ptr<SnapshotStore> snapshots;
};

class DatabaseStore {
 public:
  virtual ~DatabaseStore() = default;

  // Opens a database, or creates an empty one without a meta. It is not open elsewhere. Errors:
  // corrupt or quarantined (its files cannot be used), io_error, disk_full.
  virtual Result<OpenedDatabase> open(DatabaseId id) = 0;
  // Moves the files of a closed database out of the way, durably. They may be the last copy of
  // something, so they are kept until remove().
  virtual Result<void> set_aside(DatabaseId id) = 0;
  // Deletes all files of a closed database, durably. Succeeds if there are none.
  virtual Result<void> remove(DatabaseId id) = 0;
  // Returns the databases that have any file.
  virtual Result<std::vector<DatabaseId>> list() = 0;
  // Returns the size of a closed database; 0 if it has no file. May be called at any time.
  virtual std::uint64_t bytes(DatabaseId id) = 0;
  // Returns the size of all files of a database, which may be `main`. May be called at any time.
  virtual std::uint64_t disk_bytes(DatabaseId /*id*/) { return 0; }

  // Remember across restarts that no node has a sound copy of a database, or forget it. `main` has
  // a mark of its own, see MainFiles. May be called at any time.
  virtual void mark_unusable(DatabaseId /*id*/, bool /*is_unusable*/) {}
  virtual bool is_marked_unusable(DatabaseId /*id*/) { return false; }

  // Where the catalog is kept. Its directory exists.
  virtual Disk& disk() = 0;
  virtual std::filesystem::path catalog_file() const = 0;
};

}  // namespace quorate
