#include "clients/mount/wal_frames.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <string>
#include <tuple>

namespace quorate::mount {
namespace {

// Of the WAL, and of its index.
constexpr std::uint32_t kWalFormat = 3'007'000;

std::uint32_t native_word_at(const char* bytes) {
  std::uint32_t word = 0;
  std::memcpy(&word, bytes, sizeof(word));
  return word;
}

}  // namespace

std::unexpected<Error> wal_is_lost(const std::string& why) {
  return fail(ErrorCode::corrupt, "The WAL cannot be followed: " + why + ".");
}

std::uint64_t common_checksum(PageNumber page, std::string_view bytes) {
  if (page != 1) return checksum_of(page, bytes);
  std::string first(bytes);
  make_common({}, 1, first);
  return checksum_of(1, first);
}

bool is_wal_header(std::string_view bytes, const WalLayout& layout) {
  // Its lowest bit is the byte order of the checksums.
  constexpr std::uint32_t kWalMagic = 0x377f0682;
  return bytes.size() >= kWalHeaderBytes && (field_at(bytes, 0) & ~1U) == kWalMagic &&
         field_at(bytes, 4) == kWalFormat && field_at(bytes, 8) == layout.page_bytes;
}

bool has_blank_checksum(std::string_view frame) {
  return frame.find_first_not_of('\0', kFrameMeaningBytes) >= kFrameHeaderBytes;
}

// https://sqlite.org/fileformat.html#checksum_algorithm
bool continues_checksum(std::string_view wal_header, std::string_view before,
                        std::string_view frame) {
  constexpr std::size_t kChecksumField = 16;
  const bool is_big_endian = (field_at(wal_header, 0) & 1U) != 0;
  const bool is_native = is_big_endian == (std::endian::native == std::endian::big);
  std::uint32_t first = field_at(before, kChecksumField);
  std::uint32_t second = field_at(before, kChecksumField + 4);
  for (const std::string_view part :
       {frame.substr(0, kFrameMeaningBytes), frame.substr(kFrameHeaderBytes)}) {
    for (const char *pair = part.data(), *end = pair + part.size(); pair < end; pair += 8) {
      const std::uint32_t left = native_word_at(pair);
      const std::uint32_t right = native_word_at(pair + 4);
      first += (is_native ? left : std::byteswap(left)) + second;
      second += (is_native ? right : std::byteswap(right)) + first;
    }
  }
  return first == field_at(frame, kChecksumField) && second == field_at(frame, kChecksumField + 4);
}

std::optional<std::uint32_t> published_frames(std::string_view index_header) {
  constexpr std::size_t kLastFrameField = 16;
  if (index_header.size() != kWalIndexHeaderBytes ||
      !index_header.starts_with(index_header.substr(kWalIndexHeaderBytes / 2)) ||
      native_word_at(&index_header.front()) != kWalFormat)
    return std::nullopt;
  return native_word_at(&index_header[kLastFrameField]);
}

std::vector<WalPage> last_frames_of(std::vector<WalPage> frames, PageNumber page_count) {
  std::erase_if(frames, [page_count](const WalPage& each) { return each.page > page_count; });
  std::ranges::sort(frames, [](const WalPage& left, const WalPage& right) {
    return std::tie(left.page, right.frame) < std::tie(right.page, left.frame);
  });
  frames.erase(std::ranges::unique(frames, {}, &WalPage::page).begin(), frames.end());
  return frames;
}

}  // namespace quorate::mount
