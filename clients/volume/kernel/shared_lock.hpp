// Tells from a process's locks whether it will keep a WAL index in the file NAME-shm. SQLite opens
// a WAL under the database's shared lock. Under an exclusive one, it keeps the index in its memory:
// https://sqlite.org/wal.html#use_of_wal_without_shared_memory
#pragma once

#include <cstdint>
#include <string_view>

#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

// Reads /proc, and makes no call on the volume. False in any doubt.
bool holds_shared_lock(std::uint32_t thread, std::string_view database, InodeId inode);

}  // namespace quorate::volume
