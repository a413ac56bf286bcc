// Hard limits on the size of a transaction, whatever the settings say.
#pragma once

#include <cstddef>

namespace quorate {

// A transaction travels between processes in one message, and so does the log entry that carries
// it. Larger transactions are rejected.
inline constexpr std::size_t kMaxTransactionBytes = 128UL * 1024 * 1024;

// The results also travel in one message if the client is connected to another process. Encoded,
// they may take up to twice the bytes counted.
inline constexpr std::size_t kMaxResultBytes = kMaxTransactionBytes / 2;

}  // namespace quorate
