// Leaves those blocks out of a snapshot chunk that its receiver already has at the same offset.
// Blocks are counted from the start of the chunk, and the last one may be short. Checksums can
// collide, so the receiver must still verify the whole file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

inline constexpr std::size_t kBlockBytes = 4096;

std::vector<std::uint64_t> block_checksums(std::string_view bytes);

// Removes the blocks that have these checksums, and returns their numbers in ascending order.
std::vector<std::uint32_t> omit_equal_blocks(std::string& chunk,
                                             const std::vector<std::uint64_t>& checksums);

// Fills the omitted blocks in from `own`, the bytes whose checksums were sent. Returns nullopt if
// the three do not fit together.
std::optional<std::string> fill_omitted_blocks(std::string_view sent,
                                               const std::vector<std::uint32_t>& omitted,
                                               std::string_view own);

}  // namespace quorate
