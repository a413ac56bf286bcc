// The files that together are a node's database.
#pragma once

#include <array>

namespace quorate {

// What is appended to the database's path. The copy comes first: while it is in place, so must the
// others be.
inline constexpr std::array kDatabaseSuffixes{"",       "-wal",       "-shm",
                                              "-state", "-state-wal", "-state-shm"};

}  // namespace quorate
