#include "engines/sqlite/pages/layout/page_stamp.hpp"

#include <array>
#include <cstring>

namespace quorate::pages {
namespace {

std::uint64_t checksum_before_stamp(PageNumber page, std::span<const char> bytes) {
  return checksum_of(page, {bytes.data(), bytes.size() - kStampBytes});
}

}  // namespace

// For each pair of words x and y, SQLite computes s0 += x + s1 and s1 += y + s0
// (https://sqlite.org/fileformat.html#checksum_algorithm). Adding a and b to the first pair adds a
// to s0 and a + b to s1, and the second pair takes that back.
std::uint64_t stamp_page(PageNumber page, std::span<char> bytes) {
  const std::uint64_t checksum = checksum_before_stamp(page, bytes);
  char* const stamp = bytes.last(kStampBytes).data();
  std::array<std::uint32_t, 4> before{};
  std::memcpy(before.data(), stamp, kStampBytes);
  std::array<std::uint32_t, 4> after{};
  std::memcpy(after.data(), &checksum, sizeof(checksum));
  const std::uint32_t a = after[0] - before[0];
  const std::uint32_t b = after[1] - before[1];
  after[2] = before[2] - (2 * a + b);
  after[3] = before[3] - (a + b);
  std::memcpy(stamp, after.data(), kStampBytes);
  return checksum;
}

std::optional<std::uint64_t> check_stamp(PageNumber page, std::span<const char> bytes) {
  std::uint64_t stamped = 0;
  std::memcpy(&stamped, bytes.last(kStampBytes).data(), sizeof(stamped));
  if (stamped != checksum_before_stamp(page, bytes)) return std::nullopt;
  return stamped;
}

// SQLite begins each page with zeros there, and stamp_page() keeps both of these sums.
bool has_any_stamp(std::span<const char> bytes) {
  std::array<std::uint32_t, 4> words{};
  std::memcpy(words.data(), bytes.last(kStampBytes).data(), kStampBytes);
  return (2 * words[0]) + words[1] + words[2] == 0 && words[0] + words[1] + words[3] == 0;
}

void mend_flipped_bit(PageNumber page, std::span<char> bytes) {
  if (check_stamp(page, bytes)) return;
  for (char& byte : bytes) {
    const char found = byte;
    for (int bit = 0; bit < 8; ++bit) {
      byte = static_cast<char>(found ^ (1 << bit));
      if (check_stamp(page, bytes)) return;
    }
    byte = found;
  }
}

}  // namespace quorate::pages
