// Decides about each write to a database's WAL. It holds back the write that completes a commit
// until the cluster has decided. SQLite has published nothing by then, so a refusal is a clean
// rollback. `fsync` and the unlock could not serve: most applications never call the one, and
// SQLite ignores errors of the other.
//
// Threads: any. The lock has the state's mutex, and is unlocked while the cluster is asked.
#pragma once

#include <cstdint>
#include <mutex>
#include <string_view>

#include "clients/mount/database_state.hpp"

namespace quorate::mount {

// `process` is the owner that the locks of the writing process have.
Result<void> write_to_wal(DatabaseState& state, std::unique_lock<std::mutex>& lock,
                          std::uint64_t process, std::uint64_t at, std::string_view bytes);

}  // namespace quorate::mount
