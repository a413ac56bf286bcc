#include "server/history/shapes/shape_request.hpp"

#include <set>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "base/util/whole_number.hpp"

namespace quorate {
namespace {

constexpr std::string_view kParamsPrefix = "params[";
// Beyond any log, and safe to add to.
constexpr std::uint64_t kLargestOffset = std::uint64_t{1} << 62;

std::unexpected<Error> bad_parameter(std::string_view name, std::string_view problem) {
  return fail(ErrorCode::malformed_request,
              "The query parameter " + std::string(name) + " " + std::string(problem));
}

// Returns nullopt unless the text is names, quoted or not, with this separator in between.
std::optional<std::vector<std::string>> names_in(std::string_view text, std::string_view between) {
  std::vector<std::string> names;
  for (SqlLexer lexer(text);;) {
    const SqlToken name = lexer.next();
    names.push_back(unquoted(name.text));
    if (name.kind != SqlToken::Kind::word && quoted_name(names.back()) != name.text)
      return std::nullopt;
    const SqlToken after = lexer.next();
    if (!after) return names;
    if (!after.is(between)) return std::nullopt;
  }
}

Result<void> take_table(ShapeRequest& shape, const std::string& text) {
  const std::vector<std::string> names = names_in(text, ".").value_or(std::vector{text});
  const bool has_schema = names.size() == 2 && (equal_ignoring_case(names.front(), "public") ||
                                                equal_ignoring_case(names.front(), "main"));
  if (names.size() != 1 && !has_schema)
    return bad_parameter("table", "may only name the schema public. Quote a name that has a dot.");
  shape.table = names.back();
  return {};
}

Result<void> take_offset(ShapeRequest& shape, std::string_view text) {
  if (text == "now") shape.wants_initial_rows = false;
  if (text == "now" || text == "-1") return {};
  const std::size_t mark = text.find('_');
  const auto index = whole_number<std::uint64_t>(text.substr(0, mark));
  const auto part = whole_number<decltype(HistoryPlace::part)>(text.substr(mark + 1));
  if (mark != std::string_view::npos && index && part && *index < kLargestOffset) {
    shape.offset = HistoryPlace{.index = *index + 1, .part = *part};
    return {};
  }
  return bad_parameter("offset", "must be -1, now, or the electric-offset of a response.");
}

// Sets the flag if the value is `other`.
Result<void> take_choice(const QueryParameter& given, std::string_view usual,
                         std::string_view other, bool& flag) {
  if (given.value == other) flag = true;
  if (given.value == usual || given.value == other) return {};
  return bad_parameter(given.name,
                       "must be " + std::string(usual) + " or " + std::string(other) + ".");
}

Result<void> take_parameter(ShapeRequest& shape, const QueryParameter& given, bool& skips_rows) {
  const auto& [name, value] = given;
  if (name == "table") return take_table(shape, value);
  if (name == "offset") return take_offset(shape, value);
  if (name == "live") return take_choice(given, "false", "true", shape.is_live);
  if (name == "live_sse" || name == "experimental_live_sse")
    return take_choice(given, "false", "true", shape.wants_events);
  if (name == "replica") return take_choice(given, "default", "full", shape.wants_whole_rows);
  if (name == "log") return take_choice(given, "full", "changes_only", skips_rows);
  if (name == "columns") {
    auto names = names_in(value, ",");
    if (!names) return bad_parameter(name, "must be names, separated by commas.");
    shape.columns = std::move(*names);
  } else if (name == "where") {
    shape.where = value;
  } else if (name.starts_with(kParamsPrefix) && name.ends_with(']')) {
    const std::size_t digits = name.size() - kParamsPrefix.size() - 1;
    shape.parameters[name.substr(kParamsPrefix.size(), digits)] = value;
  } else if (name == "handle") {
    shape.handle = value;
  } else if (name == "expired_handle") {
    shape.expired_handle = value;
  } else if (name == "cursor") {
    shape.cursor = value;
  } else if (name.starts_with("subset__")) {
    return bad_parameter(name,
                         "is not supported: there are no snapshots of subsets. Narrow the shape "
                         "with where, and leave TanStack DB's syncMode at eager.");
  } else if (name != "cache-buster") {
    return bad_parameter(name,
                         "is not known here. Known are: table offset handle live live_sse cursor "
                         "where params[N] columns replica log expired_handle cache-buster");
  }
  return {};
}

}  // namespace

Result<ShapeRequest> decode_shape_request(const HttpRequest& request) {
  ShapeRequest shape;
  std::set<std::string_view> seen;
  bool skips_rows = false;
  for (const QueryParameter& given : request.query) {
    if (!seen.insert(given.name).second) return bad_parameter(given.name, "is given twice.");
    if (auto taken = take_parameter(shape, given, skips_rows); !taken) return fail(taken);
  }
  if (skips_rows) shape.wants_initial_rows = false;
  if (shape.table.empty()) return bad_parameter("table", "is required.");
  if (!seen.contains("offset")) return bad_parameter("offset", "is required. Begin with -1.");
  if (shape.offset && shape.handle.empty())
    return bad_parameter("handle", "is required with this offset.");
  if (shape.is_live && !shape.offset)
    return bad_parameter("live", "needs the offset of an earlier response.");
  if (shape.wants_events && !shape.is_live) return bad_parameter("live_sse", "needs live=true.");
  return shape;
}

}  // namespace quorate
