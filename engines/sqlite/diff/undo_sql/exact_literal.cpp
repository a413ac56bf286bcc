#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>

#include "base/text/utf8.hpp"
#include "base/util/hex.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/stored_text.hpp"

namespace quorate::diff {
namespace {

// Versions of SQLite round decimal fractions differently, but all divide correctly.
std::string exact_real(double real) {
  constexpr int kExactDigits = 15;
  constexpr double kExactLimit = 1e15;
  constexpr int kMantissaBits = 53;
  constexpr int kMaxShift = 62;
  if (std::isinf(real)) return real > 0 ? "9e999" : "-9e999";
  if (real == 0) return std::signbit(real) ? "-0.0" : "0.0";
  double scale = 1;
  for (int digits = 0; digits <= kExactDigits && std::abs(real * scale) < kExactLimit; ++digits) {
    const std::int64_t whole = std::llround(real * scale);
    if (static_cast<double>(whole) / scale == real)
      return std::to_string(whole) + (digits == 0 ? ".0" : "/1e" + std::to_string(digits));
    scale *= 10;
  }
  int exponent = 0;
  std::string sql =
      std::to_string(std::llround(std::ldexp(std::frexp(real, &exponent), kMantissaBits))) + "*1.0";
  exponent -= kMantissaBits;
  for (int left = std::abs(exponent); left > 0; left -= kMaxShift)
    sql += (exponent < 0 ? "/(1<<" : "*(1<<") + std::to_string(std::min(left, kMaxShift)) + ")";
  return sql;
}

}  // namespace

bool is_plain_text(std::string_view text) {
  // UTF-8 sorts as its code points do.
  constexpr auto kUnsafe =
      std::to_array<std::pair<std::string_view, std::string_view>>({{"\x7F", "\u009F"},
                                                                    {"\u061C", "\u061C"},
                                                                    {"\u200E", "\u200F"},
                                                                    {"\u2028", "\u202F"},
                                                                    {"\u2065", "\u206F"},
                                                                    {"\uFEFF", "\uFEFF"},
                                                                    {"\uFFFE", "\uFFFF"}});
  while (!text.empty()) {
    const std::string_view next = text.substr(0, utf8_sequence_length(text));
    const auto has_next = [next](const auto& range) {
      return next >= range.first && next <= range.second;
    };
    if (next < " " || (next > "~" && std::ranges::any_of(kUnsafe, has_next))) return false;
    text.remove_prefix(next.size());
  }
  return true;
}

void append_exact_literal(std::string& sql, const Value& value, StoredEncoding encoding) {
  if (const auto* const integer = std::get_if<std::int64_t>(&value)) {
    sql += std::to_string(*integer);
  } else if (const auto* const real = std::get_if<double>(&value)) {
    sql += exact_real(*real);
  } else if (const auto* const blob = std::get_if<Blob>(&value)) {
    sql.append("X'").append(to_hex(blob->bytes)).append("'");
  } else if (const auto* const text = std::get_if<std::string>(&value)) {
    if (is_plain_text(*text)) return append_quoted(sql, *text, '\'');
    sql.append("CAST(X'").append(to_hex(text_to_stored(*text, encoding))).append("' AS TEXT)");
  } else {
    sql += "NULL";
  }
}

}  // namespace quorate::diff
