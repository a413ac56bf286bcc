#include "common/csv/column_names.hpp"

#include <locale.h>
#include <wctype.h>

#include <algorithm>
#include <unordered_set>

#include "base/text/utf8.hpp"
#include "base/util/ascii.hpp"

namespace quorate {
namespace {

// Returns the numbers of the name's characters in lower case, without those that separate words.
std::string loose_form(std::string_view name) {
  static const locale_t unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  std::string form;
  while (!name.empty()) {
    const std::size_t bytes = std::max<std::size_t>(utf8_sequence_length(name), 1);
    wint_t code = static_cast<unsigned char>(lower_char(name[0]));
    if (bytes > 1) code &= 0xFFU >> (bytes + 1);
    for (const char c : name.substr(1, bytes - 1))
      code = code << 6U | (static_cast<unsigned char>(c) & 0x3FU);
    name.remove_prefix(bytes);
    if (std::u32string_view(U" \t\r\n_-\u00A0\u200B\u202F\uFEFF").contains(code)) continue;
    form += std::to_string(unicode == nullptr ? code : ::towlower_l(code, unicode)) + ' ';
  }
  return form;
}

}  // namespace

ColumnNames::ColumnNames(const std::vector<std::string>& names) {
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto add = [i](auto& map, const std::string& form) {
      if (const auto [place, is_new] = map.emplace(form, i); !is_new) place->second.reset();
    };
    add(exact_, names[i]);
    add(caseless_, to_lower(trim_blanks(names[i])));
    add(loose_, loose_form(names[i]));
  }
}

std::optional<std::size_t> ColumnNames::find(std::string_view header) const {
  if (const auto found = exact_.find(std::string(header)); found != exact_.end())
    return found->second;
  if (const auto found = caseless_.find(to_lower(trim_blanks(header))); found != caseless_.end())
    return found->second;
  const auto found = loose_.find(loose_form(header));
  return found == loose_.end() ? std::nullopt : found->second;
}

std::vector<std::string> number_repeated_names(const std::vector<std::string>& names) {
  std::unordered_map<std::string, std::size_t> counts;
  for (const std::string& name : names) ++counts[to_lower(name)];
  // Each round that fails uses up one of the names, so this ends.
  for (std::string infix = "_";; infix += '0') {
    std::vector<std::string> numbered = names;
    std::unordered_set<std::string> distinct;
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (counts[to_lower(names[i])] > 1) numbered[i] += infix + std::to_string(i + 1);
      distinct.insert(to_lower(numbered[i]));
    }
    if (distinct.size() == names.size()) return numbered;
  }
}

}  // namespace quorate
