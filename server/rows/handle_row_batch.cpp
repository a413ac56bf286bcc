// POST /v1/tables/{table}/batch
#include <algorithm>
#include <numeric>

#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/json/request_fields.hpp"
#include "server/rows/request_meaning.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_body.hpp"
#include "server/rows/row_handlers.hpp"
#include "server/rows/row_json.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

namespace {

struct RowBatch {
  std::vector<Statement> statements;
  // See write_rows().
  std::vector<Statement> as_sent;
  bool omits_rows = false;
};

Result<IfExists> expect_if_exists(const JsonPointer& place, JsonValue& value) {
  const Result<std::string> text = expect_string(place, value);
  if (!text) return fail(text);
  if (*text == "fail") return IfExists::fail;
  if (*text == "skip") return IfExists::skip;
  if (*text == "update") return IfExists::update;
  return malformed(place, "must be \"fail\", \"skip\" or \"update\".");
}

Result<std::vector<std::string>> expect_columns(const JsonPointer& place, JsonValue& value,
                                                const RowLayout& layout) {
  auto* const list = value.as<JsonValue::Array>();
  if (list == nullptr) return wrong_type(place, value, "an array of column names");
  std::vector<std::string> columns;
  for (JsonValue& each : *list) {
    const JsonPointer here = place.at(columns.size());
    Result<std::string> column = expect_string(here, each);
    if (!column) return fail(column);
    if (std::ranges::find(layout.columns, *column) == layout.columns.end())
      return malformed(here, "is no column of the table.");
    columns.push_back(std::move(*column));
  }
  return columns;
}

Result<std::vector<ColumnValues>> decode_batch_rows(const JsonPointer& place, JsonValue& value,
                                                    RowDecoder decoder) {
  auto* const list = value.as<JsonValue::Array>();
  if (list == nullptr) return wrong_type(place, value, "an array of rows");
  if (list->empty()) return malformed(place, "must have a row.");
  for (JsonValue& each : *list) decoder.learn_from(each);
  std::vector<ColumnValues> rows;
  for (JsonValue& each : *list) {
    Result<ColumnValues> row = decoder.decode(place.at(rows.size()), each);
    if (!row) return fail(row);
    rows.push_back(std::move(*row));
  }
  return rows;
}

Result<RowBatch> decode_batch(JsonValue& body, const RowTable& table, const RowOptions& options,
                              const CoreLimits& limits) {
  const JsonPointer root;
  RowBatch batch;
  std::vector<ColumnValues> rows;
  OnConflict conflict;
  const RowDecoder decoder(table.description, table.layout, RowUse::insertion,
                           options.accepts_all_values);
  const Result<void> decoded =
      decode_fields(root, body,
                    {{"rows", rows, decode_batch_rows, std::cref(decoder)},
                     {"if_exists", conflict.if_exists, expect_if_exists},
                     {"key", conflict.key, expect_columns, std::cref(table.layout)},
                     {"omit_rows", batch.omits_rows, expect_boolean}});
  if (!decoded) return fail(decoded);
  if (rows.empty()) return malformed(root, "needs the field \"rows\".");
  const auto names_version = [&](const ColumnValues& row) {
    return named_version(row, table.layout).has_value();
  };
  if (options.meaning && conflict.if_exists == IfExists::update &&
      std::ranges::any_of(rows, names_version)) {
    const OnConflict unchecked{
        .if_exists = IfExists::update, .key = conflict.key, .checks_versions = false};
    batch.as_sent = insert_rows(table.layout, rows, unchecked, !batch.omits_rows);
  }
  batch.statements = insert_rows(table.layout, std::move(rows), conflict, !batch.omits_rows);
  if (batch.statements.size() > limits.statements_per_transaction) {
    return too_large(root.at("rows"),
                     "change their columns " + std::to_string(batch.statements.size()) + " times",
                     limits.statements_per_transaction);
  }
  return batch;
}

}  // namespace

HandlerResult post_row_batch(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowOptions> options = decode_row_options(
      request, served.limits.core, {"mode", "timeout_ms", "integers", "conversions"});
  if (!options) co_return fail(options);
  Result<JsonValue> body = co_await read_row_body(served.limits.json, request);
  if (!body) co_return fail(body);
  const Result<RowTable> table = co_await find_row_table(served.access, *options, request);
  if (!table) co_return fail(table);
  options->meaning = identify_request(request, *body);
  Result<RowBatch> batch = decode_batch(*body, *table, *options, served.limits.core);
  if (!batch) co_return fail(batch);

  const bool has_rows = !batch->omits_rows;
  std::vector<std::size_t> sizes;
  for (const Statement& each : batch->statements)
    sizes.push_back(std::max<std::size_t>(each.rows.count(), 1));
  Result<WriteReceipt> receipt = co_await write_rows(
      served.access, *options, request, std::move(batch->statements), std::move(batch->as_sent));
  if (!receipt) {
    Error& error = receipt.error();
    // The client sent rows, not statements.
    if (error.statement) {
      const auto before = sizes.begin() + static_cast<std::ptrdiff_t>(*error.statement);
      error.params_index = std::accumulate(sizes.begin(), before, error.params_index.value_or(0));
      error.statement.reset();
    }
    if (error.code == ErrorCode::row_count_mismatch) {
      error.code = ErrorCode::version_conflict;
      error.message = "/rows/" + std::to_string(error.params_index.value_or(0)) +
                      " names the version of a row that has changed or was deleted. Read it again, "
                      "or leave the version out to write it anyway.";
    }
    co_return fail(receipt);
  }
  HttpResponse response{.index = receipt->index};
  response.body = batch_json(table->layout, *receipt, has_rows, options->integers);
  response.memory = std::move(receipt->result.memory);
  co_return response;
}

}  // namespace quorate
