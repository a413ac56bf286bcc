// Recognises the name of SQLite's super-journal: that of the first database, "-mj", and nine
// hexadecimal digits, or eight in old versions.
#pragma once

#include <string_view>

namespace quorate::volume {

inline bool is_super_journal_name(std::string_view name) {
  constexpr std::string_view kInfix = "-mj";
  const std::size_t at = name.rfind(kInfix);
  if (at == std::string_view::npos) return false;
  const std::string_view digits = name.substr(at + kInfix.size());
  return (digits.size() == 8 || digits.size() == 9) &&
         digits.find_first_not_of("0123456789ABCDEF") == std::string_view::npos;
}

}  // namespace quorate::volume
