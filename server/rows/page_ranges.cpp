#include "server/rows/page_ranges.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Ranges are cut at an edge only in the first terms, because each term doubles their number.
constexpr std::size_t kMaxCutTerms = 4;
// The SQL grows with the square of the number of terms.
constexpr std::size_t kMaxSeekTerms = 24;

// A term of ORDER BY.
struct PageTerm {
  RowOrder order;
  std::string sql;
  // In the last row of the page before.
  Value last = {};
  bool has_filter = false;
  // It orders texts that the column's collation takes for equal. No index has it.
  bool breaks_ties = false;
};

// Leaves out the columns in which the filters allow only one value.
std::vector<PageTerm> terms_of(const RowPage& page) {
  std::vector<PageTerm> terms;
  std::vector<PageTerm> tie_breakers;
  for (std::size_t i = 0; i < page.order.size(); ++i) {
    PageTerm term{.order = page.order[i], .sql = page_column(page, page.order[i].column)};
    if (!page.last.empty()) term.last = page.last[i];
    if (term.order.may_hide_ties) {
      tie_breakers.push_back({.order = {.column = term.order.column, .may_be_null = false},
                              .sql = term.sql + " COLLATE BINARY",
                              .last = term.last,
                              .breaks_ties = true});
    }
    bool is_constant = false;
    for (const RowFilter& filter : page.filters) {
      if (filter.column != term.order.column) continue;
      is_constant = is_constant || filter.comparison == "=" || filter.comparison == "IS NULL";
      term.has_filter = true;
      term.order.may_be_null = false;
    }
    if (!is_constant) terms.push_back(std::move(term));
  }
  terms.insert(terms.end(), tie_breakers.begin(), tie_breakers.end());
  return terms;
}

SqlText both(SqlText first, const SqlText& second) {
  return std::move(first.join(" AND ", second));
}

std::string where_word(const SqlText& condition) {
  return condition.sql.empty() ? "" : " WHERE ";
}

// In the methods below, `scope` is a condition under which all terms before `at` are constant.
class RangeWriter {
 public:
  RangeWriter(const RowPage& page, std::size_t limit)
      : page_(page),
        terms_(terms_of(page)),
        limit_(limit),
        is_sqlite_(page.layout.dialect == SqlDialect::sqlite),
        all_(quoted_name(page.layout.table + " (filtered)")),
        seeks_(can_seek()) {}

  PageSql write() && {
    define_all();
    if (page_.last.empty()) {
      add_group({}, 0);
    } else {
      add_rest();
    }
    return {.with = std::move(with_), .rows = seeks_ ? ranges_in_turn() : one_scan(), .all = all_};
  }

 private:
  struct Range {
    SqlText condition;
    std::string order_by;
  };

  // Without an index, each range would cost a scan.
  bool can_seek() const {
    if (!page_.may_seek || terms_.empty() || terms_.size() > kMaxSeekTerms) return false;
    const std::string& first = terms_.front().order.column;
    const bool is_id = !std::ranges::find(page_.order, first, &RowOrder::column)->may_be_null;
    return !page_.indexed || is_id || std::ranges::count(page_.indexed->names, first) != 0;
  }

  void define_all() {
    const std::string table = quoted_name(page_.layout.table);
    SqlText columns;
    for (const std::string& column : page_.layout.selected) {
      columns.join(", ", {.sql = table + '.' + quoted_name(column) + " AS c" +
                                 std::to_string(&column - page_.layout.selected.data())});
    }
    SqlText filters;
    for (const RowFilter& filter : page_.filters) filters.join(" AND ", filter_sql(table, filter));
    with_.add("WITH " + all_ + " AS NOT MATERIALIZED (SELECT ").add(columns);
    with_.add(" FROM " + table + where_word(filters)).add(filters).add(") ");
  }

  // Whether the database puts NULL where the term wants it. SQLite takes it for the smallest value,
  // and PostgreSQL for the largest.
  bool has_usual_nulls(const PageTerm& term) const {
    return !term.order.may_be_null ||
           (term.order.nulls_first != term.order.descending) == is_sqlite_;
  }

  std::string order_by(std::size_t at, bool first_has_nulls) const {
    std::string text;
    for (std::size_t i = at; i < terms_.size(); ++i) {
      const PageTerm& term = terms_[i];
      text += (i == at ? " ORDER BY " : ", ") + term.sql + (term.order.descending ? " DESC" : "");
      // Unless NULLs are named, SQLite takes a UNIQUE NOT NULL column to have no ties among them.
      const bool names_nulls = is_sqlite_ ? term.order.may_be_null : !has_usual_nulls(term);
      if (names_nulls && (i != at || first_has_nulls))
        text += term.order.nulls_first ? " NULLS FIRST" : " NULLS LAST";
    }
    return text;
  }

  // Whether an index may have the rows that are equal in this term in another order than they need.
  bool needs_edge(std::size_t at) const {
    if (!seeks_ || !is_sqlite_ || at >= kMaxCutTerms) return false;
    const bool has_descending = page_.indexed && page_.indexed->has_descending;
    return std::ranges::any_of(std::span(terms_).subspan(at + 1), [&](const PageTerm& term) {
      return !term.breaks_ties && (has_descending || !has_usual_nulls(term) ||
                                   term.order.descending != terms_[at].order.descending);
    });
  }

  // Of two bounds on one side of a column, SQLite seeks to the one that it takes for narrower.
  SqlText bound(const PageTerm& term, bool is_start, SqlText value) const {
    value.sql = term.sql + (is_start == term.order.descending ? " < " : " > ") + value.sql;
    if (is_sqlite_ && term.has_filter) value.sql = "unlikely(" + value.sql + ")";
    return value;
  }

  // If ANALYZE has found few distinct values, SQLite would rather scan for one than use the index,
  // though the value may be rare or missing. With filters, its own estimates choose the index.
  SqlText narrowed(const SqlText& scope, SqlText equality) const {
    if (is_sqlite_ && seeks_ && page_.filters.empty())
      equality.sql = "likelihood(" + equality.sql + ", 0.001)";
    return both(scope, equality);
  }

  // Adds what follows the last row of the page before.
  void add_rest() {
    std::vector<SqlText> scopes(1);
    for (const PageTerm& term : terms_) {
      scopes.push_back(
          std::holds_alternative<Null>(term.last)
              ? narrowed(scopes.back(), {.sql = term.sql + " IS NULL"})
              : narrowed(scopes.back(), {.sql = term.sql + " = ?", .values = {term.last}}));
    }
    for (std::size_t at = terms_.size(); at-- > 0;) {
      const PageTerm& term = terms_[at];
      if (!std::holds_alternative<Null>(term.last)) {
        add_values(scopes[at], at, bound(term, true, {.sql = "?", .values = {term.last}}));
        if (!term.order.nulls_first) add_nulls(scopes[at], at);
      } else if (term.order.nulls_first) {
        add_values(scopes[at], at, {});
      }
    }
  }

  // Adds all rows of the scope.
  void add_group(const SqlText& scope, std::size_t at) {
    if (!seeks_ || at == terms_.size() || (has_usual_nulls(terms_[at]) && !needs_edge(at))) {
      ranges_.push_back({.condition = scope, .order_by = order_by(at, true)});
      return;
    }
    if (terms_[at].order.nulls_first) add_nulls(scope, at);
    add_values(scope, at, {});
    if (!terms_[at].order.nulls_first) add_nulls(scope, at);
  }

  void add_nulls(const SqlText& scope, std::size_t at) {
    const PageTerm& term = terms_[at];
    if (!term.order.may_be_null) return;
    const SqlText nulls = narrowed(scope, {.sql = term.sql + " IS NULL"});
    if (at < kMaxCutTerms) return add_group(nulls, at + 1);
    ranges_.push_back({.condition = nulls, .order_by = order_by(at + 1, true)});
  }

  // Adds the rows in which the term is not NULL, from `start` on unless that is empty.
  void add_values(const SqlText& scope, std::size_t at, const SqlText& start) {
    const PageTerm& term = terms_[at];
    const SqlText rest = both(scope, start);
    const bool has_nulls = start.sql.empty() && term.order.may_be_null;
    SqlText values = has_nulls ? both(rest, {.sql = term.sql + " IS NOT NULL"}) : rest;
    if (!needs_edge(at)) {
      ranges_.push_back({.condition = std::move(values), .order_by = order_by(at, false)});
      return;
    }
    const std::string edge = define_edge(term, values);
    ranges_.push_back({.condition = both(rest, bound(term, false, {.sql = edge})),
                       .order_by = order_by(at, false)});
    add_group(narrowed(scope, {.sql = term.sql + " = " + edge}), at + 1);
  }

  // Returns an expression for the edge of these rows, which is NULL if there are none.
  std::string define_edge(const PageTerm& term, const SqlText& rows) {
    const std::string name =
        quoted_name(page_.layout.table + " (edge " + std::to_string(++edges_) + ")");
    const std::string sorted = " ORDER BY " + term.sql;
    with_.add(", " + name + " AS MATERIALIZED (SELECT * FROM (SELECT " + term.sql + " FROM " +
              all_);
    with_.add(where_word(rows)).add(rows).add(sorted + (term.order.descending ? " DESC" : ""));
    with_.add(" LIMIT " + std::to_string(2 * limit_) + ")");
    with_.add(sorted + (term.order.descending ? "" : " DESC") + " LIMIT 1) ");
    return "(SELECT * FROM " + name + ")";
  }

  // With a parameter here, SQLite would compile the statement again for each page.
  std::string limit_sql() const { return " LIMIT " + std::to_string(limit_); }

  SqlText select(const Range& range) const {
    SqlText text{.sql = "SELECT * FROM " + all_ + where_word(range.condition)};
    return std::move(text.add(range.condition).add(range.order_by + limit_sql()));
  }

  SqlText one_scan() const {
    SqlText any{.sql = ranges_.empty() ? "1 = 0" : ""};
    for (const Range& range : ranges_) any.join(" OR ", range.condition);
    return select({.condition = std::move(any), .order_by = order_by(0, true)});
  }

  SqlText ranges_in_turn() const {
    if (ranges_.empty()) return one_scan();
    if (ranges_.size() == 1) return select(ranges_.front());
    SqlText text;
    for (const Range& range : ranges_) {
      SqlText part{.sql = "SELECT * FROM ("};
      text.join(" UNION ALL ", part.add(select(range)).add(") AS part"));
    }
    // SQLite reads the parts in turn, and stops at the limit. PostgreSQL promises no order.
    if (!is_sqlite_) text.add(order_by(0, true));
    return std::move(text.add(limit_sql()));
  }

  const RowPage& page_;
  const std::vector<PageTerm> terms_;
  const std::size_t limit_;
  const bool is_sqlite_;
  const std::string all_;
  const bool seeks_;
  SqlText with_;
  std::size_t edges_ = 0;
  std::vector<Range> ranges_;
};

}  // namespace

PageSql write_page_sql(const RowPage& page, std::size_t limit) {
  return RangeWriter(page, limit).write();
}

std::string page_column(const RowPage& page, const std::string& column) {
  const std::vector<std::string>& selected = page.layout.selected;
  return 'c' + std::to_string(std::ranges::find(selected, column) - selected.begin());
}

}  // namespace quorate
