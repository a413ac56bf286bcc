#include "engines/sqlite/format/wal_format.hpp"

#include <bit>
#include <cstring>
#include <utility>

#include "engines/sqlite/format/database_header.hpp"

namespace quorate::format {
namespace {

// Of the WAL, and of its index.
constexpr std::uint32_t kWalFormat = 3'007'000;
constexpr std::size_t kWalSaltsField = 16;
constexpr std::size_t kWalSaltsBytes = 8;
constexpr std::size_t kWalChecksumField = 24;
constexpr std::size_t kFrameChecksumField = 16;

using WalChecksum = std::pair<std::uint32_t, std::uint32_t>;

std::uint32_t native_word_at(const char* bytes) {
  std::uint32_t word = 0;
  std::memcpy(&word, bytes, sizeof(word));
  return word;
}

WalChecksum wal_checksum_at(std::string_view bytes, std::size_t field) {
  return {field_at(bytes, field), field_at(bytes, field + 4)};
}

// https://sqlite.org/fileformat.html#checksum_algorithm
WalChecksum extend_wal_checksum(std::string_view wal_header, WalChecksum sum,
                                std::string_view part) {
  const bool is_big_endian = (field_at(wal_header, 0) & 1U) != 0;
  const bool is_native = is_big_endian == (std::endian::native == std::endian::big);
  auto [first, second] = sum;
  for (const char *pair = part.data(), *end = pair + part.size(); pair < end; pair += 8) {
    const std::uint32_t left = native_word_at(pair);
    const std::uint32_t right = native_word_at(pair + 4);
    first += (is_native ? left : std::byteswap(left)) + second;
    second += (is_native ? right : std::byteswap(right)) + first;
  }
  return {first, second};
}

WalChecksum wal_frame_checksum(std::string_view wal_header, std::string_view before,
                               std::string_view frame) {
  WalChecksum sum = wal_checksum_at(before, kFrameChecksumField);
  sum = extend_wal_checksum(wal_header, sum, frame.substr(0, kFrameMeaningBytes));
  return extend_wal_checksum(wal_header, sum, frame.substr(kFrameHeaderBytes));
}

}  // namespace

std::optional<WalLayout> layout_of_wal(std::string_view bytes) {
  if (bytes.size() < kWalHeaderBytes) return std::nullopt;
  const WalLayout layout{.page_bytes = field_at(bytes, 8)};
  if (!is_wal_header(bytes, layout) || !is_page_size(layout.page_bytes) ||
      extend_wal_checksum(bytes, {}, bytes.substr(0, kWalChecksumField)) !=
          wal_checksum_at(bytes, kWalChecksumField))
    return std::nullopt;
  return layout;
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

bool continues_checksum(std::string_view wal_header, std::string_view before,
                        std::string_view frame) {
  return wal_frame_checksum(wal_header, before, frame) ==
         wal_checksum_at(frame, kFrameChecksumField);
}

bool has_salts_of(std::string_view wal_header, std::string_view frame) {
  return frame.size() >= kFrameHeaderBytes && frame.substr(kFrameMeaningBytes, kWalSaltsBytes) ==
                                                  wal_header.substr(kWalSaltsField, kWalSaltsBytes);
}

std::string valid_frame_header(std::string_view wal_header, std::string_view before,
                               std::string_view frame) {
  const auto [first, second] = wal_frame_checksum(wal_header, before, frame);
  std::string header(frame.substr(0, kFrameHeaderBytes));
  header.replace(kFrameMeaningBytes, kWalSaltsBytes,
                 wal_header.substr(kWalSaltsField, kWalSaltsBytes));
  set_field(header, kFrameChecksumField, 4, first);
  set_field(header, kFrameChecksumField + 4, 4, second);
  return header;
}

std::optional<std::uint32_t> published_frames(std::string_view index_header) {
  if (index_header.size() != kWalIndexHeaderBytes ||
      !index_header.starts_with(index_header.substr(kWalIndexHeaderBytes / 2)))
    return std::nullopt;
  return frames_in_first_copy(index_header);
}

std::optional<std::uint32_t> frames_in_first_copy(std::string_view index_header) {
  constexpr std::size_t kLastFrameField = 16;
  if (index_header.size() < kWalIndexHeaderBytes / 2 ||
      native_word_at(&index_header.front()) != kWalFormat)
    return std::nullopt;
  return native_word_at(&index_header[kLastFrameField]);
}

bool index_has_salts_of(std::string_view wal_header, std::string_view index_header) {
  constexpr std::size_t kIndexSaltsField = 32;
  return index_header.substr(kIndexSaltsField, kWalSaltsBytes) ==
         wal_header.substr(kWalSaltsField, kWalSaltsBytes);
}

}  // namespace quorate::format
