// Checks a change of a volume's size limit.
#pragma once

#include <cstdint>
#include <string>

#include "core/cluster/database_info.hpp"

namespace quorate::volume {

// The limit also bounds the database's file, and an owner stops if the nodes refuse its commit. So
// a lower limit must leave room for changes that add no bytes to the files, deletions included.
// Error: malformed_request.
inline Result<void> check_new_limit(const DatabaseInfo& info, std::uint64_t max_bytes) {
  constexpr std::uint64_t kWorkingBytes = 512UL * 1024 * 1024;
  const bool is_lowered = max_bytes != 0 && (info.max_bytes == 0 || max_bytes < info.max_bytes);
  if (!info.is_volume || !is_lowered ||
      max_file_bytes({.max_bytes = max_bytes, .is_volume = true}) >= info.bytes + kWorkingBytes)
    return {};
  return fail(
      ErrorCode::malformed_request,
      "The volume takes " + std::to_string(info.bytes) +
          " bytes on each node, so a limit this low would stop its owner. Choose at least a "
          "third of that, or first delete files and vacuum the volume.");
}

}  // namespace quorate::volume
