#include "server/history/feeds/row_matcher.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <limits>
#include <stdexcept>
#include <utility>

#include "base/util/ascii.hpp"
#include "common/values/spelled_date.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/values/affinity.hpp"
#include "engines/sqlite/values/conversions.hpp"

namespace quorate {
namespace {

using FilterTest = PreparedFilter::Test;

// It holds every integer and every real exactly, so they compare as in SQLite.
using ExactNumber = long double;
static_assert(std::numeric_limits<ExactNumber>::digits >= 64);

FilterTest test_of(std::string_view comparison) {
  constexpr auto kTests = std::to_array<std::pair<std::string_view, FilterTest>>(
      {{"=", FilterTest::in},
       {"IN", FilterTest::in},
       {"<>", FilterTest::not_in},
       {"NOT IN", FilterTest::not_in},
       {"<", FilterTest::less},
       {"<=", FilterTest::less_or_equal},
       {">", FilterTest::greater},
       {">=", FilterTest::greater_or_equal},
       {"LIKE", FilterTest::like},
       {"GLOB", FilterTest::like},
       {"IS NULL", FilterTest::is_null},
       {"IS NOT NULL", FilterTest::is_not_null}});
  for (const auto& [text, test] : kTests) {
    if (text == comparison) return test;
  }
  throw std::logic_error("a filter has the unknown comparison " + std::string(comparison));
}

std::optional<ExactNumber> exact_number(const ValueView& value) {
  if (const auto* integer = std::get_if<std::int64_t>(&value))
    return static_cast<ExactNumber>(*integer);
  if (const auto* real = std::get_if<double>(&value)) return *real;
  return std::nullopt;
}

std::optional<std::string> text_of_number(const ValueView& value) {
  if (const auto* integer = std::get_if<std::int64_t>(&value)) return std::to_string(*integer);
  if (const auto* real = std::get_if<double>(&value)) return text_of_real(*real);
  return std::nullopt;
}

PreparedFilter prepare_filter(const RowFilter& given) {
  PreparedFilter filter{
      .column = given.column, .test = test_of(given.comparison), .as_given = given.values};
  for (const Value& value : given.values) {
    const std::optional<std::string> digits = text_of_number(view_of_value(value));
    filter.as_text.push_back(digits ? Value(*digits) : value);
    const auto* const text = std::get_if<std::string>(&value);
    filter.as_number.push_back(text == nullptr ? value : number_in_text(*text).value_or(value));
  }
  filter.compares_instants = given.compares_instants;
  if (given.comparison == "GLOB") filter.style = PatternStyle::glob;
  return filter;
}

// LIKE with ESCAPE '\', or GLOB, by the matcher of SQL. Numbers count as text. BLOBs never match.
bool matches_filter_pattern(const PreparedFilter& filter, const ValueView& value) {
  const auto* const given = std::get_if<std::string_view>(&value);
  const auto text = given == nullptr ? text_of_number(value) : std::string(*given);
  if (!text) return false;
  RequestGuard unlimited;
  GuardedWork work(pattern_guard == nullptr ? unlimited : *pattern_guard);
  const Pattern pattern{.style = filter.style,
                        .escape = filter.style == PatternStyle::like ? U'\\' : 0};
  const auto& wanted = std::get<std::string>(filter.as_text.at(0));
  return pattern.matches(reinterpret_cast<const unsigned char*>(wanted.c_str()),
                         reinterpret_cast<const unsigned char*>(text->c_str()), work);
}

const Row& values_for(const PreparedFilter& filter, const HistoryColumn& column, bool is_strict) {
  const Affinity affinity = affinity_of(column.type, is_strict);
  if (affinity == Affinity::text) return filter.as_text;
  return affinity == Affinity::blob ? filter.as_given : filter.as_number;
}

std::string_view without_end_spaces(std::string_view text) {
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// After a NUL in both texts, only their lengths count.
int compare_nocase(std::string_view left, std::string_view right) {
  for (std::size_t i = 0; i < std::min(left.size(), right.size()); ++i) {
    const int difference = static_cast<unsigned char>(lower_char(left[i])) -
                           static_cast<unsigned char>(lower_char(right[i]));
    if (difference != 0) return difference;
    if (left[i] == '\0') break;
  }
  return left.size() < right.size() ? -1 : static_cast<int>(left.size() > right.size());
}

// Numbers sort before text, and text before BLOBs.
int storage_rank(const ValueView& value) {
  if (std::holds_alternative<BlobView>(value)) return 2;
  return std::holds_alternative<std::string_view>(value) ? 1 : 0;
}

}  // namespace

// A comparison ends at the first difference, so only a pattern counts by its length.
std::size_t cost_of_filter(const RowFilter& filter) {
  if (test_of(filter.comparison) == FilterTest::like) return 1 + size_of(filter.values.at(0)) / 8;
  return 1 + filter.values.size() / 32;
}

ValueView view_of_value(const Value& value) {
  if (const auto* integer = std::get_if<std::int64_t>(&value)) return *integer;
  if (const auto* real = std::get_if<double>(&value)) return *real;
  if (const auto* text = std::get_if<std::string>(&value)) return std::string_view(*text);
  if (const auto* blob = std::get_if<Blob>(&value)) return BlobView{blob->bytes};
  return Null{};
}

std::uint64_t equality_key(const ValueView& value) {
  // Longer texts share a key if they begin alike.
  constexpr std::size_t kHashedBytes = 256;
  constexpr std::uint64_t kFnvBasis = 0xcbf29ce484222325;
  constexpr std::uint64_t kFnvPrime = 0x100000001b3;
  if (const auto* integer = std::get_if<std::int64_t>(&value))
    return static_cast<std::uint64_t>(*integer);
  if (const auto* real = std::get_if<double>(&value)) {
    constexpr double kBeyond = 0x1p63;
    if (*real >= -kBeyond && *real < kBeyond) {
      const auto whole = static_cast<std::int64_t>(*real);
      if (static_cast<double>(whole) == *real) return static_cast<std::uint64_t>(whole);
    }
    return std::hash<double>()(*real);
  }
  const auto* const text = std::get_if<std::string_view>(&value);
  std::uint64_t key = kFnvBasis;
  if (text == nullptr) return key;
  const std::string_view start = text->substr(0, kHashedBytes);
  for (const char c : without_end_spaces(start.substr(0, start.find('\0'))))
    key = (key ^ static_cast<unsigned char>(lower_char(c))) * kFnvPrime;
  return key;
}

std::vector<std::uint64_t> PreparedFilter::equality_keys() const {
  std::vector<std::uint64_t> keys;
  for (const Row* const values : {&as_given, &as_text, &as_number}) {
    for (const Value& value : *values) keys.push_back(equality_key(view_of_value(value)));
  }
  std::ranges::sort(keys);
  keys.erase(std::ranges::unique(keys).begin(), keys.end());
  return keys;
}

std::optional<std::size_t> place_of_column(const HistoryTable& table, std::string_view name) {
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (equal_ignoring_case(table.columns[i].name, name)) return i;
  }
  return std::nullopt;
}

// Neither value is NULL.
int BoundFilters::compare(const ValueView& left, const Value& right, Collation collation) {
  const ValueView other = view_of_value(right);
  if (const int ranks = storage_rank(left) - storage_rank(other)) return ranks;
  if (const std::optional<ExactNumber> number = exact_number(left)) {
    const ExactNumber constant = *exact_number(other);
    return *number < constant ? -1 : static_cast<int>(*number > constant);
  }
  if (const auto* blob = std::get_if<BlobView>(&left))
    return blob->bytes.compare(std::get<BlobView>(other).bytes);
  const auto text = std::get<std::string_view>(left);
  const auto constant = std::get<std::string_view>(other);
  if (collation == Collation::nocase) return compare_nocase(text, constant);
  if (collation == Collation::binary) return text.compare(constant);
  return without_end_spaces(text).compare(without_end_spaces(constant));
}

bool BoundFilters::passes(const Bound& bound, const ValueView& value) {
  const FilterTest test = bound.filter->test;
  if (std::holds_alternative<Null>(value)) return test == FilterTest::is_null;
  // A comparison with NULL holds for no row.
  const auto any = [&](auto holds) {
    return std::ranges::any_of(*bound.values, [&](const Value& constant) {
      return !std::holds_alternative<Null>(constant) &&
             holds(compare(value, constant, bound.collation), 0);
    });
  };
  switch (test) {
    case FilterTest::in: return any(std::equal_to());
    case FilterTest::not_in:
      return !any(std::equal_to()) && std::ranges::count(*bound.values, Value()) == 0;
    case FilterTest::less: return any(std::less());
    case FilterTest::less_or_equal: return any(std::less_equal());
    case FilterTest::greater: return any(std::greater());
    case FilterTest::greater_or_equal: return any(std::greater_equal());
    case FilterTest::like: return matches_filter_pattern(*bound.filter, value);
    case FilterTest::is_null: return false;
    case FilterTest::is_not_null: return true;
  }
  return false;
}

bool BoundFilters::matches(const RowImage& row) const {
  return !row.empty() && std::ranges::all_of(bound_, [&row](const Bound& bound) {
    const ValueView& value = row[bound.place];
    const auto* const text = std::get_if<std::string_view>(&value);
    const auto utc =
        text != nullptr && bound.filter->compares_instants ? utc_time_of(*text) : std::nullopt;
    return passes(bound, utc ? ValueView(std::string_view(*utc)) : value);
  });
}

RowMatcher::RowMatcher(const std::vector<RowFilter>& filters) {
  for (const RowFilter& filter : filters) filters_.push_back(prepare_filter(filter));
}

Result<BoundFilters> RowMatcher::bind(const HistoryTable& table) const {
  using Collation = BoundFilters::Collation;
  BoundFilters bound;
  for (const PreparedFilter& filter : filters_) {
    const std::optional<std::size_t> place = place_of_column(table, filter.column);
    if (!place) {
      return fail(ErrorCode::malformed_request,
                  "The filter names the column \"" + filter.column + "\", which the table \"" +
                      table.name + "\" does not store at this point of its history.");
    }
    const HistoryColumn& column = table.columns[*place];
    const Collation other = column.collation == "RTRIM" ? Collation::rtrim : Collation::binary;
    bound.bound_.push_back({.filter = &filter,
                            .values = &values_for(filter, column, table.is_strict),
                            .place = *place,
                            .collation = column.collation == "NOCASE" ? Collation::nocase : other});
  }
  return bound;
}

}  // namespace quorate
