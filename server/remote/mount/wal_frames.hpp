// Reads the transactions in a WAL: https://sqlite.org/fileformat.html#the_write_ahead_log
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "engines/sqlite/pages/page_layout.hpp"
#include "server/remote/mount/cache_file.hpp"

namespace quorate::mount {

inline constexpr std::size_t kWalHeaderBytes = 32;
inline constexpr std::size_t kFrameHeaderBytes = 24;

// The end of some valid frames, from which the next frame's checksum continues.
struct WalChain {
  std::uint32_t page_bytes = 0;
  bool is_big_endian = false;
  std::uint64_t salt = 0;
  std::uint32_t first_sum = 0;
  std::uint32_t second_sum = 0;
  std::uint32_t frames = 0;

  std::uint64_t frame_bytes() const { return kFrameHeaderBytes + page_bytes; }
  // Frames count from 0.
  std::uint64_t offset_of(std::uint64_t frame) const {
    return kWalHeaderBytes + frame * frame_bytes();
  }
  std::uint64_t end() const { return offset_of(frames); }
};

struct WalPage {
  PageNumber page = 0;
  std::uint32_t frame = 0;
  // Of the page as all nodes have it.
  std::uint64_t checksum = 0;
};

struct WalTransaction {
  // The last frame of each page, in ascending order of pages.
  std::vector<WalPage> pages;
  // From page 1, if that is among them. The size in a commit frame can be too large.
  std::optional<PageNumber> page_count;
  WalChain end;
};

// Returns the checksum of a page as all nodes have it.
std::uint64_t common_checksum(PageNumber page, std::string_view bytes);

// Returns nullopt unless the bytes begin with a valid header.
std::optional<WalChain> chain_of_header(std::string_view bytes);

// Returns the frames from the end of the chain up to `last`, if that one is marked as a commit and
// all their checksums hold. The mark alone proves nothing. Error: io_error.
Result<std::optional<WalTransaction>> read_transaction(const CacheFile& wal, const WalChain& chain,
                                                       std::uint64_t last);

}  // namespace quorate::mount
