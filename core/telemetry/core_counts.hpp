// Metrics: the outcomes of writes, and the state of each data node in this process.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

inline constexpr std::size_t kErrorCodes = static_cast<std::size_t>(ErrorCode::internal) + 1;

struct NodeCounts {
  std::string id;
  bool serves = false;
  bool leads = false;
  std::uint64_t term = 0;
  // Highest index that this node knows to be committed.
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  // Approximate size of the log on disk.
  std::uint64_t log_bytes = 0;
  // Writes waiting to be prepared.
  std::uint64_t queued_writes = 0;
  // Results being streamed.
  std::uint64_t streams = 0;
  // Databases besides `main`: all, those that are open, and those that are being fetched or
  // repaired.
  std::uint64_t databases = 0;
  std::uint64_t open_databases = 0;
  std::uint64_t lacking_databases = 0;
};

struct CoreCounts {
  // Transactions acknowledged as committed and applied.
  std::uint64_t decided = 0;
  // Transactions that failed, by error code.
  std::array<std::uint64_t, kErrorCodes> refused = {};
  std::vector<NodeCounts> nodes;
};

}  // namespace quorate
