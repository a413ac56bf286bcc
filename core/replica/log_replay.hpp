// Brings the parts of an engine to one position after a crash, before its node starts.
#pragma once

#include <span>

#include "core/consensus/log_store.hpp"
#include "core/storage/engine_replica.hpp"

namespace quorate {

// Writes these entries to the engine again, and repeats nothing else that they do. The log must
// have them all. Blocks, and reads a bounded amount at a time. Errors: quarantined (the engine
// cannot take an entry), io_error, disk_full, and those of LogStore::read().
Result<void> replay_entries(EntryRange range, LogStore& log, EngineReplica& engine);
// The same for entries in memory.
Result<void> replay_entries(std::span<const Entry> entries, EngineReplica& engine);

}  // namespace quorate
