#include "server/rows/row_options.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "server/api/handler_tools.hpp"
#include "server/api/query/query_json.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

namespace {

constexpr std::int64_t kMaxIndex = std::numeric_limits<std::int64_t>::max();

void decode_option(const JsonPointer& place, JsonMember& member, const CoreLimits& limits,
                   RowOptions& options, std::optional<Error>& error) {
  JsonValue& value = member.value;
  if (member.name == "consistency") {
    store(expect_consistency(place, value), options.consistency, error);
  } else if (member.name == "min_index") {
    store(expect_integer(place, value, 0, kMaxIndex), options.min_index, error);
  } else if (member.name == "mode") {
    store(expect_mode(place, value), options.mode, error);
  } else if (member.name == "limit") {
    store(expect_integer(place, value, 1, std::int64_t{kMaxPageRows}), options.limit, error);
  } else if (member.name == "cursor") {
    store(expect_string(place, value), options.cursor, error);
  } else if (member.name == "order") {
    store(expect_string(place, value), options.order, error);
  } else if (member.name == "columns") {
    store(expect_string(place, value), options.columns, error);
  } else if (member.name == "embed") {
    store(expect_string(place, value), options.embed, error);
  } else if (member.name == "conversions") {
    const std::string* const text = value.as<std::string>();
    options.accepts_all_values = *text == "accept";
    if (*text != "accept" && *text != "refuse")
      error = malformed(place, "must be accept or refuse.").error();
  } else if (member.name == "timeout_ms") {
    std::chrono::milliseconds timeout{};
    store(expect_timeout(place, value, limits), timeout, error);
    options.deadline = deadline_after(timeout);
  }
}

Result<RowOptions> decode(const HttpRequest& request, const std::vector<QueryParameter>& query,
                          const CoreLimits& limits) {
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) return fail(integers);
  Result<JsonValue> body = query_parameters_as_json(query, JsonLimits{});
  if (!body) return fail(body);

  RowOptions options{.deadline = deadline_after(limits.default_timeout),
                     .integers = *integers,
                     .context = request.context};
  const JsonPointer root;
  std::optional<Error> error;
  for (JsonMember& member : *body->as<JsonValue::Object>()) {
    decode_option(root.at(member.name), member, limits, options, error);
    if (error) return fail(std::move(*error));
  }
  return options;
}

}  // namespace

Result<RowOptions> decode_row_options(const HttpRequest& request, const CoreLimits& limits,
                                      std::initializer_list<std::string_view> known) {
  const Result<void> parameters = check_query_parameters(request, known);
  if (!parameters) return fail(parameters);
  return decode(request, request.query, limits);
}

Result<RowOptions> decode_page_options(const HttpRequest& request, const CoreLimits& limits) {
  constexpr std::array<std::string_view, 9> kOptions{"limit",     "cursor",     "order",
                                                     "columns",   "embed",      "consistency",
                                                     "min_index", "timeout_ms", "integers"};
  std::vector<QueryParameter> query;
  std::vector<std::pair<std::string, std::string>> filters;
  bool counts = false;
  std::string as_of;
  for (const QueryParameter& each : request.query) {
    // With any other value, these two are filters for columns of that name.
    if (each.name == "count" && each.value == "exact") {
      counts = true;
    } else if (each.name == "as_of" && each.value.find_first_of("0123456789") == 0) {
      if (!as_of.empty()) return fail(ErrorCode::malformed_request, "as_of is given twice.");
      as_of = each.value;
    } else if (std::ranges::find(kOptions, each.name) != kOptions.end()) {
      query.push_back(each);
    } else {
      filters.emplace_back(each.name, each.value);
    }
  }
  Result<RowOptions> options = decode(request, query, limits);
  if (!options) return options;
  options->filters = std::move(filters);
  options->counts = counts;
  options->as_of = std::move(as_of);
  return options;
}

}  // namespace quorate
