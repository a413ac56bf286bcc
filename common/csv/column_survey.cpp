#include "common/csv/column_survey.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

// More than a message shows.
constexpr std::size_t kExampleBytes = 100;

}  // namespace

void ColumnSurvey::Example::note(std::uint64_t at, std::string_view value) {
  if (line == 0) *this = {.line = at, .text = std::string(value.substr(0, kExampleBytes))};
}

void ColumnSurvey::Reading::add(std::uint64_t line, std::string_view value,
                                const std::optional<SpelledNumber>& number) {
  if (!number) return misfit.note(line, value);
  if (!number->is_exact) inexact.note(line, value);
  if (!number->fits_real) beyond_real.note(line, value);
  if (number->is_doubtful) doubtful.note(line, value);
  if (number->is_grouped) grouped.note(line, value);
  if (number->is_integer) return;
  fraction.note(line, value);
  const std::string& plain = number->plain;
  if (plain.contains('e')) return;
  const std::size_t decimals = plain.size() - plain.find('.') - 1;
  fewest_decimals = std::min(fewest_decimals, decimals);
  if (decimals == 1 || !plain.ends_with('0') || padded) return;
  padded.note(line, value);
  padded_decimals = decimals;
}

void ColumnSurvey::add(std::uint64_t line, std::string_view value) {
  if (is_short_integer(value)) {
    ++numbers;
    return;
  }
  value = trim_blanks(value);
  if (value.empty()) return;
  // Without a number beside it, it is a word.
  if (is_spelled_infinity(value)) {
    point.fraction.note(line, value);
    return comma.fraction.note(line, value);
  }
  const std::optional<SpelledNumber> with_point = read_spelled_number(value, '.');
  const std::optional<SpelledNumber> with_comma = read_spelled_number(value, ',');
  if (!with_point && !with_comma) {
    ++texts;
    return text.note(line, value);
  }
  ++numbers;
  groups_with_point = groups_with_point || (!with_point && value.contains('.'));
  point.add(line, value, with_point);
  comma.add(line, value, with_comma);
  if (!with_point || !with_comma || with_point->plain == with_comma->plain) return;
  ambiguous.note(line, value);
  (value.contains(',') ? ambiguous_comma : ambiguous_point).note(line, value);
}

std::optional<char> ColumnSurvey::evident_mark() const {
  if (static_cast<bool>(point.misfit) == static_cast<bool>(comma.misfit)) return std::nullopt;
  return point.misfit ? ',' : '.';
}

}  // namespace quorate
