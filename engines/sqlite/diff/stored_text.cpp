#include "engines/sqlite/diff/stored_text.hpp"

#include <array>
#include <bit>
#include <cstdint>

namespace quorate::diff {
namespace {

constexpr std::uint32_t kFirstSurrogate = 0xD800;
constexpr std::uint32_t kSecondSurrogate = 0xDC00;
constexpr std::uint32_t kSurrogateValues = 0x400;
constexpr std::uint32_t kFirstPairedCode = 0x10000;

void append_code_point(std::string& text, std::uint32_t code) {
  constexpr std::array<std::uint32_t, 4> kLeadBits{0, 0xC0, 0xE0, 0xF0};
  unsigned more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < kFirstPairedCode ? 2 : 3;
  text += static_cast<char>(kLeadBits.at(more) | code >> (6 * more));
  while (more-- != 0) text += static_cast<char>(0x80U | (code >> (6 * more) & 0x3FU));
}

}  // namespace

std::string text_from_stored(std::string stored, StoredEncoding encoding) {
  if (encoding == StoredEncoding::utf8) return stored;
  const auto unit_at = [&](std::size_t at) -> std::uint32_t {
    const auto unit =
        static_cast<std::uint16_t>(at + 1 < stored.size() ? format::field_at(stored, at, 2) : 0);
    return encoding == StoredEncoding::utf16_big ? unit : std::byteswap(unit);
  };
  std::string text;
  for (std::size_t at = 0; at + 1 < stored.size(); at += 2) {
    const std::uint32_t high = unit_at(at) - kFirstSurrogate;
    const std::uint32_t low = unit_at(at + 2) - kSecondSurrogate;
    const bool is_pair = high < kSurrogateValues && low < kSurrogateValues;
    append_code_point(text,
                      is_pair ? kFirstPairedCode + high * kSurrogateValues + low : unit_at(at));
    if (is_pair) at += 2;
  }
  return text;
}

std::string text_to_stored(std::string_view text, StoredEncoding encoding) {
  if (encoding == StoredEncoding::utf8) return std::string(text);
  std::string stored;
  const auto append_unit = [&](std::uint16_t unit) {
    if (encoding == StoredEncoding::utf16_little) unit = std::byteswap(unit);
    stored.append({static_cast<char>(unit >> 8U), static_cast<char>(unit)});
  };
  for (std::size_t at = 0; at < text.size();) {
    const auto lead = static_cast<unsigned char>(text[at++]);
    const int length = std::countl_one(lead);
    std::uint32_t code = lead & (0x7FU >> length);
    for (int i = 1; i < length && at < text.size(); ++i) code = code << 6U | (text[at++] & 0x3FU);
    if (code >= kFirstPairedCode)
      append_unit(kFirstSurrogate + (code - kFirstPairedCode) / kSurrogateValues);
    append_unit(code < kFirstPairedCode ? code : kSecondSurrogate + code % kSurrogateValues);
  }
  return stored;
}

}  // namespace quorate::diff
