// Describes new bytes of a block by bytes that the volume already has. A script is a series of
// splices. Each replaces one range, with literals and with copies from a source of the same size
// in any file.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

struct FilePosition {
  InodeId inode = 0;
  std::uint64_t offset = 0;
};

struct SpliceSource {
  // Without a source, its inode is 0.
  FilePosition position = {};
  // As many as the splice has, or none.
  std::string bytes = {};
};

// `at` counts from the block's start. The script grows by at most 28 bytes more than `bytes` has.
void append_splice(std::string& script, std::size_t at, std::string_view bytes,
                   const SpliceSource& source);

// Returns a block's present bytes, which must last until the next call.
using BlockLookup = std::function<std::string_view(BlockPlace)>;

// `block` has the bytes at the edit's place. Returns false, and leaves it undefined, if the script
// is malformed or the result has another checksum.
[[nodiscard]] bool apply_edit(const EditRow& edit, std::string& block, const BlockLookup& lookup);

}  // namespace quorate::volume
