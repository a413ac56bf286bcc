// Rebuilds databases as of one index of a backup, as the files of a node that does not run. Each
// begins with its latest snapshot that can be used, or empty, and no other snapshot is read. One
// database is open at a time. Blocks; not thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "core/storage/database_store.hpp"
#include "server/backup/format/backup_reader.hpp"
#include "server/backup/restoring/entry_spool.hpp"

namespace quorate {

class DatabaseRebuilder {
 public:
  // Gets each database once it is complete.
  using OnRebuilt = std::function<Result<void>(DatabaseId, ReplicatedEngine&)>;

  // The node's directory must exist, and be empty. Databases are deleted after `on_rebuilt`, unless
  // `keeps_files` is set.
  DatabaseRebuilder(BackupReader& reader, Index index, NodeConfig node, bool keeps_files);

  // Errors: corrupt or not_found (files of the backup
  // are lost), io_error, disk_full, shutting_down, and those of `on_rebuilt`.
  Result<void> rebuild(const std::vector<DatabaseRecord>& databases, const OnRebuilt& on_rebuilt);

  // Whether a digest in the backup has confirmed what was rebuilt.
  bool is_confirmed() const { return is_confirmed_; }
  // What is wrong with a snapshot that had to be passed over; usually empty.
  const std::string& damage() const { return damage_; }

 private:
  // A database is this snapshot, or empty, plus its entries after an index.
  struct Start {
    DatabaseRecord record;
    std::optional<BackupSnapshot> snapshot = {};
    Index log_after = 0;
    // What it must lead to, if the backup tells.
    std::optional<Digest> digest = {};
  };
  using Starts = std::map<DatabaseId, Start>;

  Result<void> add_starts(const BackupManifest& manifest,
                          const std::map<DatabaseId, DatabaseRecord>& lacking, Starts& starts);
  Result<void> spool_log(const Starts& starts, EntrySpool& spool);
  Result<void> rebuild(const Start& start, EntrySpool& spool, const OnRebuilt& on_rebuilt);
  Result<void> download(const BackupSnapshot& snapshot, const std::filesystem::path& path);
  Result<bool> convert(const BackupSnapshot& snapshot, const std::filesystem::path& path,
                       EntrySpool& spool);
  Result<OpenedDatabase> open_at(const Start& start, EntrySpool& spool);
  Result<void> remove(DatabaseId id);

  BackupReader& reader_;
  const Index index_;
  const NodeConfig node_;
  const bool keeps_files_;
  const std::shared_ptr<DatabaseStore> store_;
  bool is_confirmed_ = false;
  std::string damage_;
  // The first parts of snapshots that cannot be read. Many manifests may name the same.
  std::set<std::string> lost_;
};

}  // namespace quorate
