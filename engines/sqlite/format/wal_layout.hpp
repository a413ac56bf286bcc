// Locates the parts of a WAL: https://sqlite.org/fileformat.html#the_write_ahead_log
//
// SQLite promises this format, but neither the order nor the sizes of its writes. So what a write
// means follows only from its offset.
#pragma once

#include <cstdint>
#include <optional>
#include <ranges>
#include <string_view>

#include "base/util/byte_ranges.hpp"

namespace quorate::format {

inline constexpr std::size_t kWalHeaderBytes = 32;
inline constexpr std::size_t kFrameHeaderBytes = 24;
// A frame's header begins with the number of its page, and the size that marks a commit. Salts and
// the checksum follow.
inline constexpr std::size_t kCommitMarkField = 4;
inline constexpr std::size_t kFrameMeaningBytes = 8;

struct WalWrite {
  std::uint64_t at = 0;
  std::string_view bytes;

  ByteRange range() const { return {.begin = at, .end = at + bytes.size()}; }
  // Returns those of its bytes that go into this part of the file.
  std::string_view into(ByteRange part) const {
    const ByteRange both = range().within(part);
    return both.empty() ? std::string_view() : bytes.substr(both.begin - at, both.size());
  }
};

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

  ByteRange part_of(std::uint64_t frame, std::uint64_t begin, std::uint64_t end) const {
    return {.begin = offset_of(frame) + begin, .end = offset_of(frame) + end};
  }
  ByteRange all_of(std::uint64_t frame) const { return part_of(frame, 0, frame_bytes()); }
  ByteRange header_of(std::uint64_t frame) const { return part_of(frame, 0, kFrameHeaderBytes); }
  ByteRange page_of(std::uint64_t frame) const {
    return part_of(frame, kFrameHeaderBytes, frame_bytes());
  }

  // Returns the frames that have any of these bytes.
  auto frames_in(ByteRange range) const {
    range.begin = std::max<std::uint64_t>(range.begin, kWalHeaderBytes);
    const std::uint64_t first = frame_at(range.begin);
    return std::views::iota(first, range.empty() ? first : frame_at(range.end - 1) + 1);
  }

  // Returns the last frame that the write marks as a commit.
  std::optional<std::uint64_t> commit_frame_in(const WalWrite& write) const {
    std::optional<std::uint64_t> found;
    for (const std::uint64_t frame : frames_in(write.range())) {
      const std::string_view mark =
          write.into(part_of(frame, kCommitMarkField, kFrameMeaningBytes));
      if (mark.find_first_not_of('\0') != std::string_view::npos) found = frame;
    }
    return found;
  }
};

}  // namespace quorate::format
