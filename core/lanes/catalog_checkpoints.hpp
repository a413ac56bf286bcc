// Stores a node's catalog from time to time, so that the log can be compacted.
//
// A checkpoint takes the changes up to now, waits until every database that has had entries since
// its last flush is durable up to there, and then writes the catalog with those changes. So idle
// databases cost it nothing, and a file that is older than the stored catalog says has been damaged
// or put back.
//
// Threads: any. The file is written on the pool.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

#include "core/catalog/catalog_file.hpp"
#include "core/lanes/node_catalog.hpp"
#include "core/storage/database_store.hpp"

namespace quorate {

class CatalogCheckpoints {
 public:
  // For each database, the index up to which it has to be flushed.
  using Flushes = std::map<DatabaseId, Index>;

  // The catalog must not have taken any entry yet.
  CatalogCheckpoints(const NodeRuntime& node, DatabaseStore& store, Executor& pool,
                     const NodeCatalog& catalog)
      : node_(node),
        store_(store),
        pool_(pool),
        catalog_(catalog),
        index_(catalog.index()),
        stored_(
            catalog.read([](const Catalog& all) { return std::make_shared<const Catalog>(all); })) {
  }

  // The other databases need the log only after this index.
  Index index() const { return index_; }
  // Where the files of this database must be at least.
  Position required_of(const DatabaseRecord& record) const;
  // Whether the stored catalog says that this database is deleted.
  bool knows_drop_of(DatabaseId id) const;

  // Takes each entry that the catalog does, before any lane. `is_for_lane`: a database has to apply
  // it.
  void note(const Entry& entry, bool is_for_lane, std::int64_t now_us);
  void note_flushed(DatabaseId id, Index through);
  // Waits no longer for a database that has been deleted.
  void forget(DatabaseId id) { note_flushed(id, std::numeric_limits<Index>::max()); }
  // Makes the next checkpoint due.
  void hurry();
  // The same, if the file is not that of the last checkpoint. Blocks.
  void check_file();

  // Writes the file of the last checkpoint again, if it is missing. Blocks. Errors: disk_full,
  // io_error.
  Result<void> put_back_file();

  bool is_due(std::int64_t now_us) const;
  // Begins a checkpoint, unless one is under way. Returns what it waits for.
  Flushes begin();
  // Returns the index that a checkpoint awaits from this database, or 0.
  Index awaited_of(DatabaseId id) const;
  // Grows whenever the other databases have written as much as makes `main` flush.
  std::uint64_t periods() const { return periods_; }

  // These two block, and are the last to change the file. Errors: disk_full, io_error.
  Result<void> replace_file(Catalog catalog, std::set<DatabaseId> lacking);
  Result<void> remove_file();

 private:
  struct Volume {
    std::size_t entries = 0;
    std::size_t bytes = 0;
  };

  // What entries have done to the catalog. A copy of all of it would hold up the consensus thread.
  struct Changes {
    // Those of the kind `catalog`.
    std::vector<Entry> entries;
    // See DatabaseRecord::last.
    std::map<DatabaseId, Position> last;
    std::optional<Position> position;
  };

  bool is_much(Volume volume) const;
  // Requires the mutex.
  void write_if_ready();
  void write(const Changes& changes);

  const NodeRuntime& node_;
  DatabaseStore& store_;
  Executor& pool_;
  const NodeCatalog& catalog_;
  std::atomic<Index> index_;
  std::atomic<std::uint64_t> periods_ = 0;

  // Guards the next two, and is held while the file is changed.
  std::mutex file_mutex_;
  bool is_file_final_ = false;
  // A catalog that could not be written, on which the next one builds.
  std::optional<Catalog> unwritten_;

  // Guards everything below.
  mutable std::mutex mutex_;
  std::shared_ptr<const Catalog> stored_;
  // The last entry of each database that may not be durable in it.
  Flushes unflushed_;
  // Since the last checkpoint began: all entries, and what they have changed.
  Volume volume_;
  Changes changes_;
  std::optional<std::int64_t> changed_us_;
  bool is_hurried_ = false;
  // The entries of other databases in the current period.
  Volume period_;
  bool is_under_way_ = false;
  // Set until it is written.
  std::optional<Changes> pending_;
  Flushes awaited_;
  std::int64_t not_before_us_ = 0;
};

}  // namespace quorate
