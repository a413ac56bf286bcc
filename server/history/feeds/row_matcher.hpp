// Decides whether a row of the history meets filters of the rows API, with the same result as the
// SQL that the rows API runs: https://sqlite.org/datatype3.html has the rules for affinity and
// collation. All of it is constant once it is made, so threads may share it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/history/history_block.hpp"
#include "engines/sqlite/functions/pattern_match.hpp"
#include "server/rows/row_filter.hpp"

namespace quorate {

class RequestGuard;

// Interrupts the matches on this thread, which then mean nothing. Null: they run to their end.
inline thread_local RequestGuard* pattern_guard = nullptr;

// One filter, with its values in every form that a column's affinity may ask for.
struct PreparedFilter {
  enum class Test : std::uint8_t {
    in,
    not_in,
    less,
    less_or_equal,
    greater,
    greater_or_equal,
    like,
    is_null,
    is_not_null
  };

  std::string column;
  Test test = Test::in;
  Row as_given = {};
  Row as_text = {};
  Row as_number = {};
  // For Test::like.
  PatternStyle style = PatternStyle::like;
  // See RowFilter.
  bool compares_instants = false;

  // For Test::in: has the equality_key() of every value that passes, whatever the column is like.
  std::vector<std::uint64_t> equality_keys() const;
};

// See Interest::cost_per_byte.
std::size_t cost_of_filter(const RowFilter& filter);

// The result points into the value.
ValueView view_of_value(const Value& value);

// Hashes a value so that those which may be equal in a column have the same key.
std::uint64_t equality_key(const ValueView& value);

// Returns the place of the column in the table's rows, or nullopt.
std::optional<std::size_t> place_of_column(const HistoryTable& table, std::string_view name);

// The filters for rows of one definition of the table. The RowMatcher must outlive it.
class BoundFilters {
 public:
  // An empty image, as before an insert, never matches.
  bool matches(const RowImage& row) const;

 private:
  friend class RowMatcher;
  enum class Collation : std::uint8_t { binary, nocase, rtrim };
  struct Bound {
    const PreparedFilter* filter;
    const Row* values;
    std::size_t place;
    Collation collation;
  };

  static int compare(const ValueView& left, const Value& right, Collation collation);
  static bool passes(const Bound& bound, const ValueView& value);

  std::vector<Bound> bound_;
};

class RowMatcher {
 public:
  // Matches every row.
  RowMatcher() = default;
  // A row must meet all filters. They are as read_condition() makes them.
  explicit RowMatcher(const std::vector<RowFilter>& filters);

  const std::vector<PreparedFilter>& filters() const { return filters_; }
  // Error: malformed_request, if the table's rows lack a column.
  Result<BoundFilters> bind(const HistoryTable& table) const;

 private:
  std::vector<PreparedFilter> filters_;
};

}  // namespace quorate
