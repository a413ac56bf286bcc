// PUT, PATCH and DELETE /v1/tables/{table}/rows/{id}
#include <algorithm>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/http/problem.hpp"
#include "server/json/json_reader.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_body.hpp"
#include "server/rows/row_handlers.hpp"
#include "server/rows/row_id.hpp"
#include "server/rows/row_json.hpp"
#include "server/rows/row_precondition.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

namespace {

// Maximum number of attempts. A row can change again between a refused change and reading the row
// back; if it then meets the precondition after all, the change is retried.
constexpr int kMaxTries = 10;

// A change to a single row, validated as far as possible without reading the row.
struct RowChange {
  RowOptions options;
  RowTable table;
  Row key;
  RowPrecondition precondition;
};

Result<void> check_versioned(const RowTable& table) {
  if (table.layout.version) return {};
  const bool has_other = std::ranges::any_of(table.layout.columns, [](const std::string& column) {
    return equal_ignoring_case(column, "version");
  });
  return fail(
      ErrorCode::version_column_missing,
      "The table \"" + table.layout.table + "\" has no column \"version\"" +
          (has_other ? " that can be incremented: it is generated, or part of the key. Change its "
                       "rows with POST /v1/transactions."
                     : ", so that two writers could not be told apart. Add it with: ALTER TABLE " +
                           quoted_name(table.layout.table) +
                           " ADD COLUMN version INTEGER NOT NULL DEFAULT 1"));
}

RowAnswer<RowChange> prepare_change(const Services& services, const HttpRequest& request) {
  Result<RowOptions> options =
      decode_row_options(request, services.limits, {"mode", "timeout_ms", "integers"});
  if (!options) co_return fail(options);
  Result<RowTable> table = co_await find_row_table(services, *options, request);
  if (!table) co_return fail(table);
  const Result<void> versioned = check_versioned(*table);
  if (!versioned) co_return fail(versioned);
  Result<Row> key = parse_row_id(request.path_arguments.back(), table->layout.key.size());
  if (!key) co_return fail(key);
  Result<RowPrecondition> precondition =
      read_precondition(request, request.method == HttpMethod::put);
  if (!precondition) co_return fail(precondition);
  co_return RowChange{.options = std::move(*options),
                      .table = std::move(*table),
                      .key = std::move(*key),
                      .precondition = std::move(*precondition)};
}

RowAnswer<ColumnValues> read_change(const Services& services, const HttpRequest& request,
                                    const RowChange& change) {
  Result<JsonValue> body = co_await read_row_body(services, request);
  if (!body) co_return fail(body);
  Result<ColumnValues> values = decode_row(JsonPointer(), *body, change.table.description,
                                           change.table.layout, RowUse::change);
  if (!values) co_return values;
  co_return without_identity(std::move(*values), change.table.layout, change.key,
                             change.precondition);
}

// Reads the row that a refused change was about.
RowAnswer<QueryResponse> read_back(const Services& services, const RowChange& change) {
  RowOptions options = change.options;
  options.consistency = ReadConsistency::linearizable;
  co_return co_await read_rows(services, options, select_row(change.table.layout, change.key));
}

bool is_met(const RowChange& change, const QueryResult& found) {
  const bool is_there = !found.rows.empty();
  switch (change.precondition.kind) {
    case RowPrecondition::Kind::absent: return !is_there;
    case RowPrecondition::Kind::any_version: return is_there;
    case RowPrecondition::Kind::version: break;
  }
  const auto wanted = entity_tag(change.precondition.version);
  return is_there && wanted &&
         entity_tag(version_of(change.table.layout, found.rows.front())) == wanted;
}

// Explains why a change matched no row: the row is gone, or its version is not the one that the
// client expects.
Result<HttpResponse> explain_refusal(const HttpRequest& request, const RowChange& change,
                                     const QueryResult& found) {
  const RowLayout& layout = change.table.layout;
  const bool creates = change.precondition.kind == RowPrecondition::Kind::absent;
  const bool gone = found.rows.empty();
  const std::string row =
      "row " + request.path_arguments.back() + " of the table \"" + layout.table + "\"";
  if (gone && !creates) return fail(ErrorCode::not_found, "There is no " + row + ".");
  Error error{.code = ErrorCode::precondition_failed,
              .message = creates ? "There was a " + row + " already."
                                 : "The " + row + " has another version."};
  std::string members;
  const Value version = gone ? Value(Null{}) : version_of(layout, found.rows.front());
  members += ",\"current_version\":";
  append_json_value(members, version, change.options.integers);
  HttpResponse response = problem_response(error, request.context.id, members);
  if (const auto tag = entity_tag(version)) response.headers.emplace_back("ETag", *tag);
  response.index = found.index;
  return response;
}

HandlerResult run_change(const Services& services, const HttpRequest& request,
                         const RowChange& change, Statement statement) {
  Result<WriteReceipt> receipt = co_await write_row(services, change.options, request, statement);
  for (int tries = 1; !receipt && receipt.error().code == ErrorCode::row_count_mismatch; ++tries) {
    const Result<QueryResponse> found = co_await read_back(services, change);
    if (!found) co_return fail(found);
    if (!is_met(change, found->result)) co_return explain_refusal(request, change, found->result);
    if (tries == kMaxTries) {
      co_return fail(ErrorCode::constraint_failed,
                     "The table \"" + change.table.layout.table +
                         "\" keeps the row as it is: one of its triggers ignores the change.");
    }
    receipt = co_await write_row(services, change.options, request, statement);
  }
  if (!receipt) co_return fail(receipt);
  HttpResponse response{.status = 204};
  if (!receipt->result.statements.front().rows.empty()) {
    const Result<Row> row = co_await stored_row(services, change.options, change.table, *receipt);
    const RowLayout& layout = change.table.layout;
    response = change.precondition.kind == RowPrecondition::Kind::absent
                   ? created_response(layout, *row, change.options.integers)
                   : row_response(200, layout, *row, change.options.integers);
  }
  response.index = receipt->index;
  co_return response;
}

ColumnValues with_key(ColumnValues values, const RowLayout& layout, const Row& key) {
  for (std::size_t i = 0; i < key.size(); ++i)
    values.emplace_back(layout.columns[layout.key[i]], key[i]);
  return values;
}

}  // namespace

HandlerResult put_row(const Services& services, const HttpRequest& request) {
  const Result<RowChange> change = co_await prepare_change(services, request);
  if (!change) co_return fail(change);
  Result<ColumnValues> values = co_await read_change(services, request, *change);
  if (!values) co_return fail(values);
  const RowLayout& layout = change->table.layout;
  Statement statement;
  if (change->precondition.kind == RowPrecondition::Kind::absent) {
    statement = create_row(layout, with_key(std::move(*values), layout, change->key));
  } else {
    statement = replace_row(layout, change->key, change->precondition, std::move(*values),
                            writable_columns(change->table.description, layout));
  }
  co_return co_await run_change(services, request, *change, std::move(statement));
}

HandlerResult patch_row(const Services& services, const HttpRequest& request) {
  const Result<RowChange> change = co_await prepare_change(services, request);
  if (!change) co_return fail(change);
  Result<ColumnValues> values = co_await read_change(services, request, *change);
  if (!values) co_return fail(values);
  Statement statement =
      change_row(change->table.layout, change->key, change->precondition, std::move(*values));
  co_return co_await run_change(services, request, *change, std::move(statement));
}

HandlerResult delete_row(const Services& services, const HttpRequest& request) {
  const Result<RowChange> change = co_await prepare_change(services, request);
  if (!change) co_return fail(change);
  Statement statement = remove_row(change->table.layout, change->key, change->precondition);
  co_return co_await run_change(services, request, *change, std::move(statement));
}

}  // namespace quorate
