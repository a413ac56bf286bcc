#include "server/api/ingest/ingest_options.hpp"

#include "base/text/utf8.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/query/query_json.hpp"
#include "server/http/accepted_media.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {
namespace {

Result<std::optional<std::size_t>> decode_rows(const JsonPointer& place, JsonValue& value,
                                               const CoreLimits& limits) {
  if (const auto* text = value.as<std::string>(); text != nullptr && *text == "all")
    return std::nullopt;
  const Result<std::int64_t> rows =
      expect_integer(place, value, 1, static_cast<std::int64_t>(limits.parameter_rows));
  if (!rows) return fail(rows);
  return static_cast<std::size_t>(*rows);
}

Result<IngestOptions> with_target_options(const HttpRequest& request, IngestOptions options) {
  for (const QueryParameter& parameter : request.query) {
    if (auto set = options.csv.set(parameter.name, parameter.value); !set) return fail(set);
  }
  if (!is_utf8(options.table) || options.table.contains('\0'))
    return fail(ErrorCode::malformed_request, "The query parameter table is no name in UTF-8.");
  const bool has_sql = !options.statement.sql.empty();
  if (has_sql && (!options.table.empty() || options.creates_table || !options.csv.types.empty()))
    return fail(ErrorCode::malformed_request, "With sql, leave out table, create and types.");
  if (!has_sql && options.table.empty() && !options.is_preview) {
    return fail(ErrorCode::malformed_request,
                "The query parameter table is needed, or sql: a statement with placeholders.");
  }
  options.csv.keeps_text = has_sql;
  return options;
}

Result<bool> is_csv_upload(const HttpRequest& request) {
  const std::string_view type = request.headers.find("Content-Type");
  const bool is_named_csv = names_media_type("text/csv", type);
  const std::string* const format = request.find_query("format");
  if (format == nullptr) return is_named_csv;
  if (*format != "csv" && *format != "ndjson")
    return fail(ErrorCode::malformed_request, "The query parameter format must be csv or ndjson.");
  const bool is_csv = *format == "csv";
  if (is_file_upload(request) || is_csv == is_named_csv) return is_csv;
  return fail(ErrorCode::malformed_request,
              "The query parameter format contradicts the Content-Type.");
}

}  // namespace

bool is_file_upload(const HttpRequest& request) {
  return names_media_type("application/octet-stream", request.headers.find("Content-Type"));
}

Result<IngestOptions> decode_ingest(const HttpRequest& request, const JsonLimits& json_limits,
                                    const CoreLimits& limits) {
  const Result<bool> is_csv = is_csv_upload(request);
  if (!is_csv) return fail(is_csv);
  const Result<void> known =
      *is_csv ? check_query_parameters(request, {"sql",           "rows_per_transaction",
                                                 "allow_no_rows", "mode",
                                                 "timeout_ms",    "integers",
                                                 "table",         "create",
                                                 "preview",       "separator",
                                                 "decimal",       "header_line",
                                                 "titles",        "types",
                                                 "skip_rows",     "progress",
                                                 "spaces",        "repeated_headers",
                                                 "empty_rows",    "formulas",
                                                 "conversions",   "blobs",
                                                 "format"})
              : check_query_parameters(
                    request, {"sql", "rows_per_transaction", "allow_no_rows", "mode", "timeout_ms",
                              "integers", "progress", "table", "conversions", "format"});
  if (!known) return fail(known);
  Result<JsonValue> given = query_parameters_as_json(request.query, json_limits);
  if (!given) return fail(given);
  IngestOptions options{.timeout = limits.default_timeout,
                        .reports_progress = !is_file_upload(request),
                        .is_csv = *is_csv};
  const JsonPointer root;
  std::optional<Error> error;
  for (JsonMember& member : *given->as<JsonValue::Object>()) {
    const JsonPointer field = root.at(member.name);
    if (member.name == "sql")
      store(expect_sql(field, member.value, limits), options.statement.sql, error);
    if (member.name == "rows_per_transaction")
      store(decode_rows(field, member.value, limits), options.rows_per_transaction, error);
    if (member.name == "allow_no_rows")
      store(expect_flag(field, member.value), options.statement.allow_no_rows, error);
    if (member.name == "mode") store(expect_mode(field, member.value), options.mode, error);
    if (member.name == "timeout_ms")
      store(expect_timeout(field, member.value, limits), options.timeout, error);
    if (member.name == "progress")
      store(expect_flag(field, member.value), options.reports_progress, error);
    if (member.name == "table") store(expect_string(field, member.value), options.table, error);
    if (member.name == "create")
      store(expect_flag(field, member.value), options.creates_table, error);
    if (member.name == "preview")
      store(expect_flag(field, member.value), options.is_preview, error);
    if (error) return fail(std::move(*error));
  }
  return with_target_options(request, std::move(options));
}

}  // namespace quorate
