#include "server/history/shapes/where_constants.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/whole_number.hpp"

namespace quorate {
namespace {

constexpr int kHexadecimal = 16;
constexpr std::size_t kMaxPatternBytes = 255;

// Reads PostgreSQL's '\x00ff'.
std::optional<Blob> bytea_in(std::string_view text) {
  if (!text.starts_with("\\x") || text.size() % 2 != 0) return std::nullopt;
  Blob blob;
  for (const char* at = text.data() + 2; at != text.data() + text.size(); at += 2) {
    unsigned char byte = 0;
    if (std::from_chars(at, at + 2, byte, kHexadecimal).ptr != at + 2) return std::nullopt;
    blob.bytes += static_cast<char>(byte);
  }
  return blob;
}

Value as_type(const ShapeType& type, Value value) {
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr) return value;
  if (type.name == "bytea") {
    if (auto blob = bytea_in(*text)) return std::move(*blob);
  } else if (type.name == "bool") {
    const std::string word = to_lower(*text);
    if (word == "true" || word == "t") return std::int64_t{1};
    if (word == "false" || word == "f") return std::int64_t{0};
  }
  return value;
}

// Applications also store true and false as words.
void match_boolean_words(RowFilter& filter) {
  const bool is_negated = filter.comparison == "<>";
  if (!is_negated && filter.comparison != "=" && filter.comparison != "IN") return;
  for (const std::int64_t truth : {0, 1}) {
    if (std::ranges::count(filter.values, Value(truth)) != 0)
      filter.values.emplace_back(std::string(truth == 1 ? "true" : "false"));
  }
  filter.comparison = is_negated ? "NOT IN" : "IN";
}

// SQLite's LIKE ignores case, and its GLOB does not.
std::string glob_of(std::string_view like) {
  std::string glob;
  for (std::size_t i = 0; i < like.size(); ++i) {
    const bool is_escaped = like[i] == '\\';
    const char c = like[is_escaped ? ++i : i];
    if (!is_escaped && (c == '%' || c == '_')) {
      glob += c == '%' ? '*' : '?';
    } else if (c == '*' || c == '?' || c == '[') {
      glob.append({'[', c, ']'});
    } else {
      glob += c;
    }
  }
  return glob;
}

Result<ShapeCondition> pattern_test(const std::string& column, bool ignores_case,
                                    const Value& value) {
  const auto refuse = [](std::string why) {
    return fail(ErrorCode::malformed_request, "has a pattern that " + std::move(why));
  };
  const auto* const pattern = std::get_if<std::string>(&value);
  if (pattern == nullptr || pattern->contains('\0')) return refuse("is not text.");
  if (pattern->size() > kMaxPatternBytes)
    return refuse("is longer than " + std::to_string(kMaxPatternBytes) + " bytes.");
  const std::size_t last_escapes = pattern->size() - (pattern->find_last_not_of('\\') + 1);
  if (last_escapes % 2 != 0) return refuse("ends with the escape character.");
  return ShapeCondition{.kind = ShapeCondition::Kind::test,
                        .filter = {.column = column,
                                   .comparison = ignores_case ? "LIKE" : "GLOB",
                                   .values = {ignores_case ? *pattern : glob_of(*pattern)}}};
}

}  // namespace

std::optional<Value> numeric_value(std::string_view text) {
  const char* const end = text.data() + text.size();
  if (const auto integer = whole_number<std::int64_t>(text)) return *integer;
  double real = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), real);
  if (read.ec != std::errc() || read.ptr != end || !std::isfinite(real)) return std::nullopt;
  return real;
}

Result<ShapeCondition> where_test(const HistoryColumn& column, std::string comparison,
                                  std::vector<Value> values) {
  if (comparison.ends_with("LIKE"))
    return pattern_test(column.name, comparison == "ILIKE", values.front());
  const ShapeType type = shape_type_of(column.type);
  RowFilter filter{.column = column.name, .comparison = std::move(comparison)};
  for (Value& value : values) filter.values.push_back(as_type(type, std::move(value)));
  if (type.name == "bool") match_boolean_words(filter);
  return ShapeCondition{.kind = ShapeCondition::Kind::test, .filter = std::move(filter)};
}

}  // namespace quorate
