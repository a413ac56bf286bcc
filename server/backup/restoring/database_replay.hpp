// Applies the entries of one database to a snapshot of it, as a node would. Unlike LogReplay, it
// also puts the files of restores in place. Blocks; not thread-safe.
#pragma once

#include <optional>

#include "core/replica/log_replay.hpp"
#include "core/storage/database_store.hpp"

namespace quorate {

class DatabaseReplay {
 public:
  DatabaseReplay(OpenedDatabase& database, DatabaseId id)
      : database_(database), id_(id), replay_(std::in_place, *database.engine, id) {}
  // Discards an unfinished batch or file.
  ~DatabaseReplay() { database_.snapshots->drop_replacement(); }
  DatabaseReplay(const DatabaseReplay&) = delete;
  DatabaseReplay& operator=(const DatabaseReplay&) = delete;

  // Takes the database's next entry, also one that its snapshot has. Errors: corrupt (the entry
  // does not fit, or the beginning of its batch or file is missing), io_error, disk_full.
  Result<void> add(const Entry& entry);

 private:
  Result<void> write(const Entry& entry);

  OpenedDatabase& database_;
  const DatabaseId id_;
  std::optional<LogReplay> replay_;
};

}  // namespace quorate
