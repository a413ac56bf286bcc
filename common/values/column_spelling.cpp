#include "common/values/column_spelling.hpp"

#include <utility>

namespace quorate {

std::expected<SpelledNumber, Misspelling> ColumnSpelling::read_number(std::string_view text) {
  std::optional<SpelledNumber> point =
      decimal_mark == ',' && !text.contains('.') ? std::nullopt : read_spelled_number(text, '.');
  if (point && decimal_mark == '.') return std::move(*point);
  std::optional<SpelledNumber> comma = read_spelled_number(text, ',');
  if (!point && !comma)
    return std::unexpected(is_spelled_number(text) ? Misspelling::other_way
                                                   : Misspelling::unreadable);
  if (point && comma) {
    if (point->plain == comma->plain) return std::move(*point);
    const bool is_decided =
        decimal_mark ? groups_with_point : is_settled && presumes_point && !text.contains(',');
    if (!is_decided) return std::unexpected(Misspelling::ambiguous);
  }
  if (!decimal_mark) decimal_mark = point ? '.' : ',';
  std::optional<SpelledNumber>& number = decimal_mark == '.' ? point : comma;
  if (!number) return std::unexpected(Misspelling::other_way);
  groups_with_point = groups_with_point || (decimal_mark == ',' && text.contains('.'));
  return std::move(*number);
}

std::expected<std::string, Misspelling> ColumnSpelling::read_date(std::string_view text) {
  std::optional<std::string> day_first = read_spelled_date(text, DateOrder::day_first);
  if (day_first == text) return std::move(*day_first);
  std::optional<std::string> month_first = read_spelled_date(text, DateOrder::month_first);
  if (!day_first && !month_first) return std::unexpected(Misspelling::unreadable);
  if (day_first && day_first == month_first) return std::move(*day_first);
  if (!date_order) {
    const bool has_dots = text.substr(0, 3).contains('.');
    if (day_first && month_first && !(is_settled && has_dots))
      return std::unexpected(Misspelling::ambiguous);
    date_order = day_first ? DateOrder::day_first : DateOrder::month_first;
  }
  std::optional<std::string>& date = date_order == DateOrder::day_first ? day_first : month_first;
  if (!date) return std::unexpected(Misspelling::other_way);
  return std::move(*date);
}

}  // namespace quorate
