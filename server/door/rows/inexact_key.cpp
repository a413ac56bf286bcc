#include "server/door/rows/inexact_key.hpp"

#include <cmath>
#include <limits>
#include <utility>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "server/door/rows/row_hash.hpp"

namespace quorate {
namespace {

constexpr double kBeyondIntegers = 9223372036854775808.0;

// Returns a range that includes all integers that round to this double.
std::pair<std::int64_t, std::int64_t> integers_near(double real) {
  using Limits = std::numeric_limits<std::int64_t>;
  const double next = std::nextafter(std::abs(real), std::numeric_limits<double>::infinity());
  const auto rounding = static_cast<std::int64_t>((next - std::abs(real)) / 2);
  const std::int64_t integer =
      real >= kBeyondIntegers ? Limits::max() : static_cast<std::int64_t>(real);
  return {integer < Limits::min() + rounding ? Limits::min() : integer - rounding,
          integer > Limits::max() - rounding ? Limits::max() : integer + rounding};
}

}  // namespace

bool is_inexact(const ColumnShape& column, const ValueView& value) {
  const auto* real = std::get_if<double>(&value);
  return real != nullptr && !column.is_real && std::abs(*real) >= kExactIntegers &&
         std::abs(*real) <= kBeyondIntegers;
}

// The first parameters are the key's values, or the lower ends of their ranges. The upper ends
// follow.
std::string where_near(const TableShape& shape, std::span<const ValueView> key) {
  std::string where;
  for (std::size_t i = 0; i < key.size(); ++i) {
    const ColumnShape& column = shape.columns[shape.key[i]];
    where += where.empty() ? "" : " AND ";
    if (is_inexact(column, key[i])) {
      where += quoted_name(column.name) + " BETWEEN ?" + std::to_string(i + 1) + " AND ?" +
               std::to_string(key.size() + i + 1);
    } else {
      where += shape.where_key_value(i);
    }
  }
  return where;
}

void bind_near(RawStatement& statement, const TableShape& shape, std::span<const ValueView> key) {
  for (std::size_t i = 0; i < key.size(); ++i) {
    const int position = static_cast<int>(i) + 1;
    if (!is_inexact(shape.columns[shape.key[i]], key[i])) {
      statement.bind(position, key[i]);
      continue;
    }
    const double real = std::get<double>(key[i]);
    const auto [first, last] = integers_near(real);
    statement.bind(position, first);
    // The key can be the REAL itself, which is then larger than any integer.
    const ValueView end = real < kBeyondIntegers ? ValueView(last) : ValueView(real);
    statement.bind(position + static_cast<int>(key.size()), end);
  }
}

}  // namespace quorate
