#include "core/cluster/database_info.hpp"

#include "base/util/error_reason.hpp"

namespace quorate {

// A volume's owner enforces the limit itself. This bound is for a client that does not, and leaves
// room for half-empty pages, detached blocks, and millions of names.
std::uint64_t max_file_bytes(const DatabaseInfo& info) {
  constexpr std::uint64_t kFactor = 3;
  constexpr std::uint64_t kMetadataBytes = 1ULL << 30;
  constexpr std::uint64_t kUnreachableBytes = 1ULL << 60;
  if (!info.is_volume || info.max_bytes == 0 || info.max_bytes > kUnreachableBytes)
    return info.max_bytes;
  return kFactor * info.max_bytes + kMetadataBytes;
}

Error database_gone() {
  return {.code = ErrorCode::not_found,
          .message = "The database has been deleted.",
          .reason = ErrorReason::unknown_database};
}

}  // namespace quorate
