// Brings the parts of an engine to one position after a crash, before its node starts.
#pragma once

#include "core/consensus/log_store.hpp"
#include "core/storage/engine_replica.hpp"
#include "core/writing/held_batch.hpp"

namespace quorate {

// Writes the entries of one database to its engine again, and repeats nothing else that they do.
class LogReplay {
 public:
  LogReplay(EngineReplica& engine, DatabaseId database) : engine_(engine), database_(database) {}

  // Takes the next entry, and skips it if it is of another database or of the catalog. The end of a
  // restore only moves the position. Blocks. Errors: quarantined (the engine cannot take it),
  // io_error, disk_full.
  Result<void> add(const Entry& entry);

 private:
  Result<void> write(const Entry& entry);

  EngineReplica& engine_;
  const DatabaseId database_;
  std::optional<HeldBatch> held_;
};

// Replays these entries of `main`. The log must have them all. Reads a bounded amount at a time.
// Errors: those of LogReplay::add() and LogStore::read().
Result<void> replay_entries(EntryRange range, LogStore& log, EngineReplica& engine);

}  // namespace quorate
