#include "common/csv/csv_options.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <ranges>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

// An option that is "keep", or else another word.
struct CsvSwitch {
  std::string_view name;
  std::string_view word;
  std::optional<bool> CsvOptions::* member;
};

constexpr auto kCsvSwitches =
    std::to_array<CsvSwitch>({{"spaces", "skip", &CsvOptions::skips_spaces},
                              {"repeated_headers", "skip", &CsvOptions::skips_repeated_headers},
                              {"empty_rows", "skip", &CsvOptions::skips_empty_rows},
                              {"formulas", "unescape", &CsvOptions::unescapes_formulas}});

}  // namespace

std::string_view separator_name(char separator) {
  if (separator == ';') return "semicolon";
  if (separator == '\t') return "tab";
  return separator == '|' ? "pipe" : "comma";
}

Result<bool> CsvOptions::set(std::string_view name, std::string_view value) {
  const auto refuse = [&](const std::string& allowed) {
    return fail(ErrorCode::malformed_request,
                spelled(std::string(name), value) + " is not possible. It takes " + allowed + ".");
  };
  if (name == "separator") {
    for (const char each : {',', ';', '\t', '|'}) {
      if (value != separator_name(each) && value != std::string_view(&each, 1)) continue;
      separator = each;
      return true;
    }
    return refuse("comma, semicolon, tab or pipe");
  }
  if (name == "decimal") {
    if (value != "point" && value != "comma") return refuse("point or comma");
    decimal_mark = value == "point" ? '.' : ',';
    return true;
  }
  for (const CsvSwitch& each : kCsvSwitches) {
    if (name != each.name) continue;
    if (value != "keep" && value != each.word) return refuse("keep or " + std::string(each.word));
    this->*each.member = value == each.word;
    return true;
  }
  if (name == "titles") {
    if (value != "detect" && value != "skip") return refuse("detect or skip");
    skips_titles = value == "skip";
    return true;
  }
  if (name == "conversions") {
    if (value != "accept" && value != "refuse") return refuse("accept or refuse");
    accepts_conversions = value == "accept";
    return true;
  }
  if (name == "blobs") {
    if (value != "base64" && value != "hex" && value != "text")
      return refuse("base64, hex or text");
    blobs = value == "base64" ? BlobForm::base64 : value == "hex" ? BlobForm::hex : BlobForm::text;
    return true;
  }
  if (name == "types") {
    types.clear();
    for (const auto part : std::views::split(value, ',')) {
      const std::string& type = types.emplace_back(to_upper(trim_blanks(std::string_view(part))));
      if (!type.empty() && type != "INTEGER" && type != "REAL" && type != "TEXT" && type != "BLOB")
        return refuse("INTEGER, REAL, TEXT, BLOB or nothing for each column, with commas between");
    }
    return true;
  }
  if (name != "header_line" && name != "skip_rows") return false;
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  if (error != std::errc() || end != value.data() + value.size()) return refuse("a whole number");
  (name == "header_line" ? header_line : skip_rows) = number;
  return true;
}

std::string CsvOptions::spelled(std::string name, std::string_view value) const {
  if (!is_for_shell) return name.append("=").append(value);
  std::ranges::replace(name, '_', '-');
  return ("--" + name + " ").append(value);
}

}  // namespace quorate
