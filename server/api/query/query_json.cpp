#include "server/api/query/query_json.hpp"

#include <algorithm>
#include <limits>

#include "base/util/whole_number.hpp"
#include "server/json/parameters_json.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

namespace {

constexpr std::string_view kQueryFields =
    "sql, params, queries, consistency, min_index, max_rows, timeout_ms, shape, node";
constexpr std::size_t kMaxQueries = 100;

Result<RowShape> expect_shape(const JsonPointer& place, JsonValue& value) {
  const Result<std::string> text = expect_string(place, value);
  if (!text) return fail(text);
  if (*text == "arrays") return RowShape::arrays;
  if (*text == "objects") return RowShape::objects;
  return malformed(place, "must be \"arrays\" or \"objects\".");
}

// Decodes a field of a query. Returns false if the name is unknown; sets `error` if the value is
// invalid.
bool decode_query_field(const JsonPointer& place, JsonMember& member, const CoreLimits& limits,
                        Query& query, std::optional<Error>& error) {
  JsonValue& value = member.value;
  if (member.name == "sql") {
    store(expect_sql(place, value, limits), query.sql, error);
  } else if (member.name == "params") {
    store(decode_parameters(place, value, limits), query.parameters, error);
  } else if (member.name == "max_rows") {
    store(expect_integer(place, value, 1, static_cast<std::int64_t>(limits.result_rows)),
          query.max_rows, error);
  } else {
    return false;
  }
  return true;
}

Result<std::vector<Query>> decode_queries(const JsonPointer& place, JsonValue& value,
                                          const CoreLimits& limits) {
  auto* const list = value.as<JsonValue::Array>();
  if (list == nullptr) return wrong_type(place, value, "an array");
  if (list->empty()) return malformed(place, "must have a query.");
  if (list->size() > kMaxQueries) return too_large(place, "has too many queries", kMaxQueries);
  std::vector<Query> queries;
  for (JsonValue& each : *list) {
    const JsonPointer here = place.at(queries.size());
    const Result<JsonValue::Object*> object = expect_object(here, each);
    if (!object) return fail(object);
    Query& query = queries.emplace_back(Query{.max_rows = limits.result_rows});
    std::optional<Error> error;
    for (JsonMember& member : **object) {
      if (!decode_query_field(here.at(member.name), member, limits, query, error))
        return unknown_field(here, member.name, "sql, params, max_rows");
      if (error) return fail(std::move(*error));
    }
    if (query.sql.empty()) return malformed(here, "needs the field \"sql\".");
  }
  return queries;
}

// The query has been decoded.
bool has_max_rows(JsonValue& query) {
  return std::ranges::count(*query.as<JsonValue::Object>(), "max_rows", &JsonMember::name) != 0;
}

// Decodes a field of the body, like decode_query_field().
bool decode_field(const JsonPointer& place, JsonMember& member, const CoreLimits& limits,
                  QueryRequest& request, std::optional<Error>& error) {
  JsonValue& value = member.value;
  if (decode_query_field(place, member, limits, request.query, error)) return true;
  if (member.name == "queries") {
    request.is_list = true;
    store(decode_queries(place, value, limits), request.query.others, error);
    for (std::size_t i = 0; i < request.query.others.size(); ++i)
      request.may_be_cut.push_back(has_max_rows((*value.as<JsonValue::Array>())[i]));
  } else if (member.name == "consistency") {
    store(expect_consistency(place, value), request.consistency, error);
  } else if (member.name == "min_index") {
    store(expect_integer(place, value, 0, std::numeric_limits<std::int64_t>::max()),
          request.min_index, error);
  } else if (member.name == "timeout_ms") {
    store(expect_timeout(place, value, limits), request.timeout, error);
  } else if (member.name == "shape") {
    store(expect_shape(place, value), request.shape, error);
  } else if (member.name == "node") {
    store(expect_string(place, value), request.node, error);
  } else {
    return false;
  }
  return true;
}

// All values in a URL are text. Turns text that looks like an integer into one, so that URLs and
// bodies can share a decoder.
JsonValue integer_or_text(const std::string& text) {
  if (const auto integer = whole_number<std::int64_t>(text)) return {*integer};
  return {text};
}

Result<JsonValue> parameter_as_json(const QueryParameter& parameter, const JsonLimits& limits) {
  if (parameter.name == "params" || parameter.name == "bind") {
    Result<JsonValue> params = read_json(parameter.value, limits);
    if (!params)
      params.error().message =
          "The query parameter " + parameter.name + ": " + params.error().message;
    return params;
  }
  const bool is_number = parameter.name == "min_index" || parameter.name == "max_rows" ||
                         parameter.name == "timeout_ms" || parameter.name == "limit" ||
                         parameter.name == "rows_per_transaction";
  return is_number ? integer_or_text(parameter.value) : JsonValue{parameter.value};
}

}  // namespace

Result<QueryRequest> decode_query(JsonValue& body, const CoreLimits& limits) {
  const JsonPointer root;
  Result<JsonValue::Object*> object = expect_object(root, body);
  if (!object) return fail(object);
  QueryRequest request{.query = {}, .timeout = limits.default_timeout};
  request.query.max_rows = limits.result_rows;
  request.query.max_bytes = limits.result_bytes;
  std::optional<Error> error;
  for (JsonMember& member : **object) {
    if (!decode_field(root.at(member.name), member, limits, request, error)) {
      return unknown_field(root, member.name, kQueryFields);
    }
    if (error) return fail(std::move(*error));
  }
  if (request.is_list) {
    const auto is_of_one = [](const JsonMember& member) {
      return member.name == "sql" || member.name == "params" || member.name == "max_rows";
    };
    if (std::ranges::any_of(**object, is_of_one))
      return malformed(root, "takes sql, params and max_rows either itself or within \"queries\".");
    std::vector<Query>& queries = request.query.others;
    request.query.sql = std::move(queries.front().sql);
    request.query.parameters = std::move(queries.front().parameters);
    request.query.max_rows = queries.front().max_rows;
    queries.erase(queries.begin());
  }
  if (!request.is_list) request.may_be_cut = {has_max_rows(body)};
  if (request.query.sql.empty()) return malformed(root, "needs the field \"sql\".");
  if (!request.node.empty() && request.consistency != ReadConsistency::local) {
    return malformed(root.at("node"), "can only be given with \"consistency\": \"local\".");
  }
  return request;
}

Result<void> check_complete(const QueryRequest& request, const QueryResult& result) {
  for (std::size_t i = 0; i < request.may_be_cut.size() && i <= result.others.size(); ++i) {
    const QueryResult& each = i == 0 ? result : result.others[i - 1];
    if (!each.truncated || request.may_be_cut[i]) continue;
    return fail(ErrorCode::result_too_large,
                "The result has more than " + std::to_string(each.rows.size()) +
                    " rows. Stream it with Accept: application/x-ndjson, or send max_rows for its "
                    "first rows.");
  }
  return {};
}

Result<JsonValue> query_parameters_as_json(const std::vector<QueryParameter>& parameters,
                                           const JsonLimits& limits) {
  JsonValue::Object object;
  for (const QueryParameter& parameter : parameters) {
    if (parameter.name == "integers" || parameter.name == "formulas") continue;
    const std::string name = parameter.name == "bind" ? "params" : parameter.name;
    if (std::ranges::find(object, name, &JsonMember::name) != object.end()) {
      return fail(ErrorCode::malformed_request, "The query parameter " + name + " is given twice.");
    }
    Result<JsonValue> value = parameter_as_json(parameter, limits);
    if (!value) return value;
    object.push_back({.name = name, .value = std::move(*value)});
  }
  return JsonValue{std::move(object)};
}

void append_result_head(std::string& out, const QueryResult& result) {
  out += "\"columns\":";
  append_json_strings(out, result.columns);
  out += ",\"types\":";
  append_json_strings(out, result.types);
  out += ",\"rows\":[";
}

void append_result_tail(std::string& out, const QueryResult& result) {
  out += result.truncated ? "],\"truncated\":true" : "],\"truncated\":false";
}

void append_answer_tail(std::string& out, const QueryResponse& answer) {
  out += ",\"index\":";
  append_json_integer(out, answer.result.index);
  out += ",\"node\":";
  append_json_string(out, answer.node);
  out += '}';
}

}  // namespace quorate
