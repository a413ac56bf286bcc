// PUT, PATCH and DELETE /v1/tables/{table}/rows/{id}
#include <functional>

#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/http/problem.hpp"
#include "server/json/json_reader.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_body.hpp"
#include "server/rows/row_content.hpp"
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
  RowKey key;
  RowPrecondition precondition;
};

// Returns the statement that makes the change if the row meets the condition.
using ChangeStatement = std::function<Statement(const RowCondition&)>;

RowAnswer<RowChange> prepare_change(const DatabaseAccess& access, const HttpRequest& request) {
  Result<RowOptions> options =
      decode_row_options(request, access.limits, {"mode", "timeout_ms", "integers"});
  if (!options) co_return fail(options);
  Result<RowTable> table = co_await find_row_table(access, *options, request);
  if (!table) co_return fail(table);
  Result<RowKey> key = parse_row_key(request.path_arguments.back(), table->description);
  if (!key) co_return fail(key);
  Result<RowPrecondition> precondition =
      read_precondition(request, request.method == HttpMethod::put);
  if (!precondition) co_return fail(precondition);
  co_return RowChange{.options = std::move(*options),
                      .table = std::move(*table),
                      .key = std::move(*key),
                      .precondition = std::move(*precondition)};
}

RowAnswer<ColumnValues> read_change(const DatabaseAccess& access, const JsonLimits& json_limits,
                                    const HttpRequest& request, const RowChange& change) {
  Result<JsonValue> body = co_await read_row_body(json_limits, request);
  if (!body) co_return fail(body);
  Result<ColumnValues> values = decode_row(JsonPointer(), *body, change.table.description,
                                           change.table.layout, RowUse::change);
  if (!values) co_return values;
  const RowLayout& layout = change.table.layout;
  Row key = change.key.as_text;
  if (differs_from_key(*values, layout, key)) {
    // The path may spell the key in another way that the database takes for equal.
    const Result<QueryResponse> found =
        co_await read_rows(access, change.options, select_row(layout, change.key));
    if (!found) co_return fail(found);
    key = found->result.rows.empty() ? change.key.values
                                     : pick(found->result.rows.front(), layout.key);
  }
  co_return without_identity(std::move(*values), layout, key, change.precondition);
}

// Reads the row that a refused change was about.
RowAnswer<QueryResponse> read_back(const DatabaseAccess& access, const RowChange& change) {
  RowOptions options = change.options;
  options.consistency = ReadConsistency::linearizable;
  co_return co_await read_rows(access, options, select_row(change.table.layout, change.key));
}

bool is_met(const RowChange& change, const QueryResult& found) {
  const bool is_there = !found.rows.empty();
  switch (change.precondition.kind) {
    case RowPrecondition::Kind::absent: return !is_there;
    case RowPrecondition::Kind::any_version: return is_there;
    case RowPrecondition::Kind::version: break;
  }
  return is_there && tag_of(change.table.layout, found.rows.front()) == change.precondition.tag;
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
              .message = creates          ? "There was a " + row + " already."
                         : layout.version ? "The " + row + " has another version."
                                          : "The " + row + " has changed since you read it."};
  std::string members;
  const Value version = gone ? Value(Null{}) : version_of(layout, found.rows.front());
  members += ",\"current_version\":";
  append_json_value(members, version, change.options.integers);
  HttpResponse response = problem_response(error, request.context.id, members);
  const auto tag = gone ? std::nullopt : tag_of(layout, found.rows.front());
  if (tag) response.headers.emplace_back("ETag", *tag);
  response.index = found.index;
  return response;
}

// Fails with row_count_mismatch if the row does not meet the precondition.
RowAnswer<WriteReceipt> try_change(const DatabaseAccess& access, const HttpRequest& request,
                                   const RowChange& change, const ChangeStatement& statement_for) {
  const RowLayout& layout = change.table.layout;
  if (layout.version || change.precondition.kind != RowPrecondition::Kind::version) {
    Statement statement = statement_for(version_condition(layout, change.precondition));
    co_return co_await write_row(access, change.options, request, std::move(statement));
  }
  const Result<QueryResponse> found = co_await read_rows(
      access, change.options, select_content(layout, change.key, access.dialect));
  if (!found) co_return fail(found);
  // A row with another tag gets a statement too. If this request is a retry, its first attempt may
  // be what changed the row, and the Idempotency-Key then returns that outcome.
  Statement identity = statement_for(no_content(change.precondition.tag));
  Statement statement =
      is_met(change, found->result)
          ? statement_for(same_content(layout, found->result.rows.front(), access.dialect))
          : identity;
  co_return co_await write_row(access, change.options, request, std::move(statement),
                               std::move(identity));
}

HandlerResult run_change(const DatabaseAccess& access, const HttpRequest& request,
                         const RowChange& change, ChangeStatement statement_for) {
  Result<WriteReceipt> receipt = co_await try_change(access, request, change, statement_for);
  for (int tries = 1; !receipt && receipt.error().code == ErrorCode::row_count_mismatch; ++tries) {
    const Result<QueryResponse> found = co_await read_back(access, change);
    if (!found) co_return fail(found);
    if (!is_met(change, found->result)) co_return explain_refusal(request, change, found->result);
    if (tries == kMaxTries) {
      co_return fail(ErrorCode::constraint_failed,
                     "The table \"" + change.table.layout.table +
                         "\" keeps the row as it is: one of its triggers ignores the change.");
    }
    receipt = co_await try_change(access, request, change, statement_for);
  }
  if (!receipt) co_return fail(receipt);
  HttpResponse response{.status = 204};
  if (!receipt->result.statements.front().rows.empty()) {
    const Result<Row> row = co_await stored_row(access, change.options, change.table, *receipt);
    const RowLayout& layout = change.table.layout;
    response = change.precondition.kind == RowPrecondition::Kind::absent
                   ? created_response(request.path_prefix, layout, *row, change.options.integers)
                   : row_response(200, layout, *row, change.options.integers);
  }
  response.index = receipt->index;
  co_return response;
}

}  // namespace

HandlerResult put_row(const ServedDatabase& served, const HttpRequest& request) {
  const Result<RowChange> change = co_await prepare_change(served.access, request);
  if (!change) co_return fail(change);
  Result<ColumnValues> values =
      co_await read_change(served.access, served.limits.json, request, *change);
  if (!values) co_return fail(values);
  const RowLayout& layout = change->table.layout;
  const ChangeStatement statement_for = [&](const RowCondition& condition) {
    if (change->precondition.kind == RowPrecondition::Kind::absent)
      return create_row(layout, change->key, *values);
    return replace_row(layout, change->key, condition, *values,
                       writable_columns(change->table.description, layout));
  };
  co_return co_await run_change(served.access, request, *change, statement_for);
}

HandlerResult patch_row(const ServedDatabase& served, const HttpRequest& request) {
  const Result<RowChange> change = co_await prepare_change(served.access, request);
  if (!change) co_return fail(change);
  Result<ColumnValues> values =
      co_await read_change(served.access, served.limits.json, request, *change);
  if (!values) co_return fail(values);
  const ChangeStatement statement_for = [&](const RowCondition& condition) {
    return change_row(change->table.layout, change->key, condition, *values);
  };
  co_return co_await run_change(served.access, request, *change, statement_for);
}

HandlerResult delete_row(const ServedDatabase& served, const HttpRequest& request) {
  const Result<RowChange> change = co_await prepare_change(served.access, request);
  if (!change) co_return fail(change);
  const ChangeStatement statement_for = [&](const RowCondition& condition) {
    return remove_row(change->table.layout, change->key, condition);
  };
  co_return co_await run_change(served.access, request, *change, statement_for);
}

}  // namespace quorate
