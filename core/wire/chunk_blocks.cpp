#include "core/wire/chunk_blocks.hpp"

#include <utility>

#include "base/util/digest.hpp"

namespace quorate {

std::vector<std::uint64_t> block_checksums(std::string_view bytes) {
  std::vector<std::uint64_t> checksums;
  for (std::size_t at = 0; at < bytes.size(); at += kBlockBytes)
    checksums.push_back(digest_of(bytes.substr(at, kBlockBytes)).low);
  return checksums;
}

std::vector<std::uint32_t> omit_equal_blocks(std::string& chunk,
                                             const std::vector<std::uint64_t>& checksums) {
  std::vector<std::uint32_t> omitted;
  if (checksums.empty()) return omitted;
  const std::vector<std::uint64_t> own = block_checksums(chunk);
  std::string kept;
  for (std::uint32_t block = 0; block < own.size(); ++block) {
    if (block < checksums.size() && checksums[block] == own[block]) {
      omitted.push_back(block);
    } else {
      kept.append(chunk, block * kBlockBytes, kBlockBytes);
    }
  }
  chunk = std::move(kept);
  return omitted;
}

std::optional<std::string> fill_omitted_blocks(std::string_view sent,
                                               const std::vector<std::uint32_t>& omitted,
                                               std::string_view own) {
  std::string chunk;
  for (const std::uint32_t block : omitted) {
    const std::size_t at = block * kBlockBytes;
    if (at >= own.size() || at < chunk.size() || at - chunk.size() > sent.size())
      return std::nullopt;
    const std::size_t before = at - chunk.size();
    chunk += sent.substr(0, before);
    sent.remove_prefix(before);
    chunk += own.substr(at, kBlockBytes);
  }
  chunk += sent;
  return chunk;
}

}  // namespace quorate
