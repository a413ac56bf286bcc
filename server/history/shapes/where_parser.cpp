#include "server/history/shapes/where_parser.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "server/history/shapes/where_constants.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxWhereDepth = 32;
constexpr std::size_t kMaxWhereTests = 200;

// As it is written, in SQLite's SQL, and with its sides swapped. Longer ones come first.
struct WhereOperator {
  std::string_view written;
  const char* sql;
  const char* swapped;
};
constexpr std::array<WhereOperator, 7> kWhereOperators{{{"<=", "<=", ">="},
                                                        {">=", ">=", "<="},
                                                        {"<>", "<>", "<>"},
                                                        {"!=", "<>", "<>"},
                                                        {"<", "<", ">"},
                                                        {">", ">", "<"},
                                                        {"=", "=", "="}}};

ShapeCondition joined(ShapeCondition::Kind kind, std::vector<ShapeCondition> parts) {
  return {.kind = kind, .parts = std::move(parts)};
}

ShapeCondition negated_if(bool is_negated, ShapeCondition condition) {
  if (!is_negated) return condition;
  return joined(ShapeCondition::Kind::negation, {std::move(condition)});
}

// After the first error, the text seems to end, and all results are meaningless.
class WhereParser {
 public:
  WhereParser(std::string_view text, const WhereParameters& parameters, const HistoryTable& table)
      : lexer_(text), parameters_(parameters), table_(table), token_(lexer_.next()) {}

  Result<ShapeCondition> parse() {
    ShapeCondition condition = list(ShapeCondition::Kind::any, 0);
    if (token_) refuse_token("AND, OR or the end");
    for (const auto& [number, value] : parameters_) {
      if (!used_.contains(number)) refuse("does not use params[" + number + "].");
    }
    if (error_) return fail(std::move(*error_));
    return condition;
  }

 private:
  using Kind = ShapeCondition::Kind;

  void refuse(const std::string& problem, ErrorCode code = ErrorCode::malformed_request) {
    if (!error_) error_ = Error{.code = code, .message = "The query parameter where " + problem};
    token_ = {};
  }

  void refuse_token(const std::string& expected) {
    refuse((token_ ? "has " + std::string(token_.text) : "ends") + " in place of " + expected +
           ". It may compare columns with constants and $1, $2, ... by =, <>, <, <=, >, >=, IN, "
           "BETWEEN, LIKE, ILIKE and IS NULL, and join that by AND, OR and NOT.");
  }

  void advance() { token_ = error_ ? SqlToken() : lexer_.next(); }

  bool take(std::string_view word) {
    const bool is_there = token_.is(word);
    if (is_there) advance();
    return is_there;
  }

  void expect(const std::string& word) {
    if (!take(word)) refuse_token(word);
  }

  const WhereOperator* take_operator() {
    if (token_.kind != SqlToken::Kind::symbol) return nullptr;
    const std::string next = std::string(token_.text).append(lexer_.rest().substr(0, 1));
    for (const WhereOperator& each : kWhereOperators) {
      if (!next.starts_with(each.written)) continue;
      for (std::size_t i = 0; i < each.written.size(); ++i) advance();
      return &each;
    }
    return nullptr;
  }

  bool is_at_column() const {
    if (token_.is("TRUE") || token_.is("FALSE") || token_.is("NULL")) return false;
    return token_.kind == SqlToken::Kind::word || token_.kind == SqlToken::Kind::quoted_name;
  }

  std::size_t column() {
    const std::string name = unquoted(token_.text);
    if (!is_at_column() ||
        (token_.kind != SqlToken::Kind::word && quoted_name(name) != token_.text))
      refuse_token("a column");
    const std::optional<std::size_t> place = place_of_column(table_, name);
    advance();
    if (token_.is("(")) refuse("calls " + name + "(), but functions are not supported.");
    if (!place) refuse("names " + name + ", which is no stored column of " + table_.name + ".");
    return place.value_or(0);
  }

  Value constant() {
    const bool is_negative = take("-");
    std::optional<Value> value;
    if (token_.kind == SqlToken::Kind::number) {
      value = numeric_value((is_negative ? "-" : "") + std::string(token_.text));
    } else if (is_negative) {
      refuse_token("a number");
    } else if (token_.is("TRUE") || token_.is("FALSE")) {
      value = std::int64_t{token_.is("TRUE") ? 1 : 0};
    } else if (token_.is("NULL")) {
      refuse("compares with NULL, which is never true. Use IS NULL.");
    } else if (token_.text.starts_with('$')) {
      const auto given = parameters_.find(std::string(token_.text.substr(1)));
      if (given != parameters_.end()) {
        used_.insert(given->first);
        value = given->second;
      } else if (std::ranges::all_of(token_.text.substr(1), is_digit)) {
        refuse("uses " + std::string(token_.text) + ", which has no value in params.");
      }
    } else if (quoted_text(unquoted(token_.text)) == token_.text) {
      value = unquoted(token_.text);
    }
    if (!value) refuse_token("a constant");
    advance();
    return value.value_or(Value());
  }

  ShapeCondition test(std::size_t place, std::string comparison, std::vector<Value> values = {}) {
    if (++tests_ > kMaxWhereTests) {
      refuse("has more than " + std::to_string(kMaxWhereTests) + " comparisons.",
             ErrorCode::limit_exceeded);
    }
    if (error_) return {};
    Result<ShapeCondition> made =
        where_test(table_.columns[place], std::move(comparison), std::move(values));
    if (made) {
      made->column = place;
      return std::move(*made);
    }
    refuse(made.error().message);
    return {};
  }

  ShapeCondition test_for_list(std::size_t place) {
    std::vector<Value> values;
    expect("(");
    do values.push_back(constant());
    while (take(","));
    expect(")");
    return test(place, "IN", std::move(values));
  }

  ShapeCondition test_for_range(std::size_t place) {
    ShapeCondition low = test(place, ">=", {constant()});
    expect("AND");
    return joined(Kind::all, {std::move(low), test(place, "<=", {constant()})});
  }

  ShapeCondition test_after_column() {
    const std::size_t place = column();
    if (const WhereOperator* found = take_operator()) return test(place, found->sql, {constant()});
    if (take("IS")) {
      const bool is_negated = take("NOT");
      expect("NULL");
      return test(place, is_negated ? "IS NOT NULL" : "IS NULL");
    }
    const bool is_negated = take("NOT");
    if (take("IN")) return negated_if(is_negated, test_for_list(place));
    if (take("BETWEEN")) return negated_if(is_negated, test_for_range(place));
    if (take("LIKE")) return negated_if(is_negated, test(place, "LIKE", {constant()}));
    if (take("ILIKE")) return negated_if(is_negated, test(place, "ILIKE", {constant()}));
    if (is_negated || shape_type_of(table_.columns[place].type).name != "bool")
      refuse_token("a comparison");
    return test(place, "=", {std::int64_t{1}});
  }

  ShapeCondition test_after_constant() {
    const bool is_true = token_.is("TRUE");
    const bool is_truth = is_true || token_.is("FALSE");
    Value value = constant();
    const WhereOperator* const found = take_operator();
    if (found != nullptr) return test(column(), found->swapped, {std::move(value)});
    if (!is_truth) refuse_token("a comparison");
    return joined(is_true ? Kind::all : Kind::any, {});
  }

  ShapeCondition operand(std::size_t depth) {
    if (depth > kMaxWhereDepth) {
      refuse("is nested more than " + std::to_string(kMaxWhereDepth) + " deep.",
             ErrorCode::limit_exceeded);
    }
    if (take("NOT")) return negated_if(true, operand(depth + 1));
    if (!take("(")) return is_at_column() ? test_after_column() : test_after_constant();
    ShapeCondition inner = list(Kind::any, depth + 1);
    expect(")");
    return inner;
  }

  ShapeCondition list(Kind kind, std::size_t depth) {
    std::vector<ShapeCondition> parts;
    do parts.push_back(kind == Kind::any ? list(Kind::all, depth) : operand(depth));
    while (take(kind == Kind::any ? "OR" : "AND"));
    return parts.size() == 1 ? std::move(parts.front()) : joined(kind, std::move(parts));
  }

  SqlLexer lexer_;
  const WhereParameters& parameters_;
  const HistoryTable& table_;
  SqlToken token_;
  std::set<std::string> used_;
  std::size_t tests_ = 0;
  std::optional<Error> error_;
};

}  // namespace

Result<ShapeCondition> parse_where(std::string_view text, const WhereParameters& parameters,
                                   const HistoryTable& table) {
  if (text.contains('\0'))
    return fail(ErrorCode::malformed_request, "The query parameter where has a NUL character.");
  return WhereParser(text, parameters, table).parse();
}

}  // namespace quorate
