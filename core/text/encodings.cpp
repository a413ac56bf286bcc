#include "core/text/encodings.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <span>
#include <utility>

#include "core/text/encoding_candidates.hpp"
#include "core/util/ascii.hpp"

namespace quorate {
namespace {

using std::string_view_literals::operator""sv;
using NamePair = std::pair<std::string_view, std::string_view>;

constexpr std::size_t kSampleBytes = 512;

// Clients choose the name, so it must not reach every converter of the C library, nor its options
// such as //IGNORE.
constexpr auto kEncodingNames = std::to_array<NamePair>({
    {"utf8", kUtf8},
    {"utf8sig", kUtf8},
    {"utf8mb4", kUtf8},
    {"ascii", kUtf8},
    {"usascii", kUtf8},
    {"utf16", "UTF-16"},
    {"utf16le", "UTF-16LE"},
    {"utf16be", "UTF-16BE"},
    {"utf32", "UTF-32"},
    {"utf32le", "UTF-32LE"},
    {"utf32be", "UTF-32BE"},
    {"ansi", "Windows-1252"},
    {"latin1", "Windows-1252"},
    {"iso88591", "Windows-1252"},
    {"latin2", "ISO-8859-2"},
    {"latin9", "ISO-8859-15"},
    {"macintosh", "Macintosh"},
    {"macroman", "Macintosh"},
    {"koi8r", "KOI8-R"},
    {"koi8u", "KOI8-U"},
    {"shiftjis", "CP932"},
    {"sjis", "CP932"},
    {"windows31j", "CP932"},
    {"cp932", "CP932"},
    {"eucjp", "EUC-JP"},
    {"euckr", "CP949"},
    {"cp949", "CP949"},
    {"gbk", "GBK"},
    {"gb2312", "GBK"},
    {"cp936", "GBK"},
    {"gb18030", "GB18030"},
    {"big5", "Big5"},
    {"cp950", "Big5"},
    {"cp437", "CP437"},
    {"cp850", "CP850"},
    {"cp852", "CP852"},
    {"cp866", "CP866"},
    {"cp874", "CP874"},
    {"windows874", "CP874"},
});

// Families whose members differ by a number: how a name starts, and how iconv's starts.
constexpr auto kEncodingFamilies = std::to_array<NamePair>(
    {{"windows125", "Windows-125"}, {"cp125", "Windows-125"}, {"iso8859", "ISO-8859-"}});

std::string_view find_by_start(std::string_view bytes, std::span<const NamePair> table) {
  const auto found = std::ranges::find_if(
      table, [bytes](const NamePair& entry) { return bytes.starts_with(entry.first); });
  return found == table.end() ? "" : found->second;
}

// Counts the bytes at `first`, `first + step`, ... that pass the test.
std::size_t count_every(std::string_view bytes, std::size_t first, std::size_t step,
                        bool (*test)(unsigned char)) {
  std::size_t count = 0;
  for (std::size_t at = first; at < bytes.size(); at += step)
    count += test(static_cast<unsigned char>(bytes[at])) ? 1 : 0;
  return count;
}

bool is_nul(unsigned char byte) {
  return byte == 0;
}

// The upper byte of the letters of alphabets in UTF-16, and rare in any other text.
bool is_alphabet_page(unsigned char byte) {
  return byte < 0x20 && byte != '\n' && byte != '\r';
}

}  // namespace

std::optional<std::string> find_encoding(std::string_view name) {
  std::string key = to_lower(name);
  std::erase_if(key, [](char c) { return c == '-' || c == '_' || c == ' '; });
  const auto named = std::ranges::find(kEncodingNames, key, &NamePair::first);
  if (named != kEncodingNames.end()) return std::string(named->second);
  for (const auto& [start, family] : kEncodingFamilies) {
    if (!key.starts_with(start)) continue;
    const std::string number = key.substr(start.size());
    if (!number.empty() && number.size() <= 2 && std::ranges::all_of(number, is_digit))
      return std::string(family) + number;
  }
  return std::nullopt;
}

std::string_view marked_encoding(std::string_view bytes) {
  constexpr auto kMarks = std::to_array<NamePair>({{"\xEF\xBB\xBF", kUtf8},
                                                   {"\xFF\xFE\0\0"sv, "UTF-32LE"},
                                                   {"\0\0\xFE\xFF"sv, "UTF-32BE"},
                                                   {"\xFF\xFE", "UTF-16LE"},
                                                   {"\xFE\xFF", "UTF-16BE"}});
  return find_by_start(bytes, kMarks);
}

std::string_view wide_encoding(std::string_view start) {
  start = start.substr(0, kSampleBytes);
  if (!start.contains('\0')) return "";
  const std::string_view quads = start.substr(0, start.size() / 4 * 4);
  const auto is_nul_in_all = [quads](std::size_t place) {
    return count_every(quads, place, 4, is_nul) == quads.size() / 4;
  };
  const auto is_nul_in_most = [quads](std::size_t place) {
    return count_every(quads, place, 4, is_nul) > quads.size() / 8;
  };
  if (is_nul_in_all(3) && is_nul_in_most(2) && !is_nul_in_most(0)) return "UTF-32LE";
  if (is_nul_in_all(0) && is_nul_in_most(1) && !is_nul_in_most(3)) return "UTF-32BE";
  const std::size_t even = count_every(start, 0, 2, is_alphabet_page);
  const std::size_t odd = count_every(start, 1, 2, is_alphabet_page);
  if (std::max(even, odd) <= start.size() / 4 || even == odd) return "";
  return odd > even ? "UTF-16LE" : "UTF-16BE";
}

std::string_view binary_format(std::string_view start) {
  constexpr auto kSignatures =
      std::to_array<NamePair>({{"\x1F\x8B", "a gzip file"},
                               {"\x28\xB5\x2F\xFD", "a zstd file"},
                               {"\xFD\x37zXZ", "an xz file"},
                               {"PK\x03\x04", "a ZIP file or a workbook such as .xlsx"},
                               {"\xD0\xCF\x11\xE0", "an Office file such as .xls"},
                               {"SQLite format 3\0"sv, "a SQLite database"}});
  return find_by_start(start, kSignatures);
}

std::string_view likely_encoding(std::string_view sample, std::size_t offset) {
  sample = sample.substr(0, kSampleBytes);
  if (sample.contains('\0')) {
    const std::size_t even = count_every(sample, offset % 2, 2, is_nul);
    return count_every(sample, 1 - offset % 2, 2, is_nul) >= even ? "UTF-16LE" : "UTF-16BE";
  }
  const std::vector<EncodingCandidate> candidates = encoding_candidates(sample);
  return candidates.empty() ? "Windows-1252" : candidates.front().name;
}

std::string charset_of(std::string_view content_type) {
  constexpr std::string_view kName = "charset=";
  for (const auto part : std::views::split(content_type, ';') | std::views::drop(1)) {
    const std::string_view parameter = trim_blanks(std::string_view(part));
    if (!equal_ignoring_case(parameter.substr(0, kName.size()), kName)) continue;
    std::string value(parameter.substr(kName.size()));
    std::erase(value, '"');
    return value;
  }
  return "";
}

}  // namespace quorate
