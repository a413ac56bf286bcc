// Reads the transactions in a WAL: https://sqlite.org/fileformat.html#the_write_ahead_log
//
// The frames' own checksums are ignored, as SQLite ignores them except in a recovery. Older
// versions publish commits with wrong ones, after a ROLLBACK TO in a large transaction.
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
// A frame's header begins with the number of its page, and the size that marks a commit.
inline constexpr std::size_t kFrameMeaningBytes = 8;

// Frames count from 0.
struct WalLayout {
  std::uint32_t page_bytes = 0;

  std::uint64_t frame_bytes() const { return kFrameHeaderBytes + page_bytes; }
  std::uint64_t offset_of(std::uint64_t frame) const {
    return kWalHeaderBytes + frame * frame_bytes();
  }
  // Precondition: the offset is behind the WAL's header.
  std::uint64_t frame_at(std::uint64_t offset) const {
    return (offset - kWalHeaderBytes) / frame_bytes();
  }
};

struct WalPage {
  PageNumber page = 0;
  std::uint32_t frame = 0;
  // Of the page as all nodes have it.
  std::uint64_t checksum = 0;
};

struct WalTransaction {
  // In the order of the WAL.
  std::vector<WalPage> frames;
  // From page 1, if that is among them. The size in a commit frame can be too large.
  std::optional<PageNumber> page_count;
};

// Returns the checksum of a page as all nodes have it.
std::uint64_t common_checksum(PageNumber page, std::string_view bytes);

bool is_wal_header(std::string_view bytes, const WalLayout& layout);

// Returns the frames from `first` to `last`, or nullopt unless that one is marked as a commit.
// Errors: io_error; corrupt, if a frame is missing.
Result<std::optional<WalTransaction>> read_transaction(const CacheFile& wal,
                                                       const WalLayout& layout, std::uint64_t first,
                                                       std::uint64_t last);

// Returns the last frame of each page up to `page_count`, in ascending order of pages.
std::vector<WalPage> last_frames_of(std::vector<WalPage> frames, PageNumber page_count);

}  // namespace quorate::mount
