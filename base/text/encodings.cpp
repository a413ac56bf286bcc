#include "base/text/encodings.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

using NamePair = std::pair<std::string_view, std::string_view>;

// Clients choose the name, so it must not reach every converter of the C library, nor its options
// such as //IGNORE. As in browsers, some names mean the superset in which such files are saved:
// iconv's own Latin-1 has no euro sign, and its Shift_JIS no backslash.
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
