#include "clients/cli/migrations/migration_versions.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

// Removes the digits from the start of `text`, and returns them without leading zeros.
std::string_view take_number(std::string_view& text) {
  std::string_view digits = leading_digits(text);
  text.remove_prefix(digits.size());
  while (digits.size() > 1 && digits.starts_with('0')) digits.remove_prefix(1);
  return digits;
}

}  // namespace

std::string_view leading_digits(std::string_view name) {
  return {name.begin(), std::ranges::find_if_not(name, is_digit)};
}

std::string canonical_version(std::string_view version) {
  std::string canonical(take_number(version));
  while (!version.empty()) {
    version.remove_prefix(1);
    canonical.append(".").append(take_number(version));
  }
  while (canonical.ends_with(".0")) canonical.resize(canonical.size() - 2);
  return canonical;
}

std::string natural_key(std::string_view text) {
  std::string key;
  while (!text.empty()) {
    if (!is_digit(text[0])) {
      key += text[0];
      text.remove_prefix(1);
      continue;
    }
    const std::string_view number = take_number(text);
    // Among other characters, a number sorts like a digit. A file's name has at most 255 of them.
    key.append("0").append(1, static_cast<char>(number.size())).append(number);
    // 1.1_b comes after 1_a.
    if (text.size() > 1 && text[0] == '.' && is_digit(text[1])) key += '\xFF';
  }
  return key;
}

}  // namespace quorate
