// Applies log entries to a database of release 0.2, until the switch turns it into pages (decision
// 0015). Each step survives a crash. Blocks; not thread-safe.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/consensus/types.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/writing/held_batch.hpp"

namespace quorate {
class RowCopy;
}  // namespace quorate

namespace quorate::door {

// Errors of all members: corrupt or quarantined (the database or an entry cannot be used),
// io_error, disk_full. After one, the object must be destroyed.
class RowReplay {
 public:
  // Installs the snapshot that waits beside `log`, if there is one. The database gets the node_id
  // and role of `own` whenever it is replaced.
  static Result<std::unique_ptr<RowReplay>> open(const std::filesystem::path& database,
                                                 const std::filesystem::path& log, ClusterMeta own);
  ~RowReplay();
  RowReplay(const RowReplay&) = delete;
  RowReplay& operator=(const RowReplay&) = delete;

  // The file is then a snapshot of pages, which the engine opens or restores.
  bool has_pages() const { return copy_ == nullptr; }

  // Precondition of the rest: !has_pages().
  const ClusterMeta& meta() const;
  // Takes the next entry. If the switch has other rows than a node's database, this first copies
  // that to DATABASE.before-upgrade. It does not for a backup, whose `own` has no node_id.
  Result<void> add(const Entry& entry);
  // Returns quarantined if the file is older than its WAL.
  Result<void> check_health();
  // Reads all rows. Faults of indexes do not count, because a base gets new ones.
  Result<ContentDigest> digest_rows();
  // Copies the rows into a base. Further errors: those of EngineFiles::accept().
  Result<void> make_base(const std::filesystem::path& target);
  // Makes pages at the present position, for a database that has no other copies.
  Result<void> switch_alone();

 private:
  // The parts of a batch that have been applied.
  struct OpenBatch : BatchParts {
    explicit OpenBatch(const BatchRecord& first) : BatchParts(first) {}
    // The beginning of changes that continue in the next part.
    std::string cut;
  };

  RowReplay(std::filesystem::path database, std::filesystem::path log, ClusterMeta own);
  Result<void> add_part(const Entry& entry);
  Result<void> add_restore(const Entry& entry);
  Result<void> replace(const Entry& entry, const RestoreEnd& end);
  Result<void> keep_if_different(const std::filesystem::path& base);
  void add_state(const std::filesystem::path& base, const ClusterMeta& meta,
                 const std::vector<KeyedOutcome>& outcomes);
  Result<void> install(const std::filesystem::path& prepared);
  Result<void> reopen();

  const std::filesystem::path database_;
  const std::filesystem::path log_;
  const ClusterMeta own_;
  const std::unique_ptr<SnapshotStore> snapshots_;
  std::unique_ptr<RowCopy> copy_;
  std::optional<OpenBatch> batch_;
};

}  // namespace quorate::door
