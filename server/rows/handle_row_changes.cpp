// PUT, PATCH and DELETE /v1/tables/{table}/rows/{id}
#include <functional>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/http/problem.hpp"
#include "server/json/json_reader.hpp"
#include "server/rows/merge_patch.hpp"
#include "server/rows/request_meaning.hpp"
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

// A change is retried if the row meets the precondition after all. If the row stays the same so
// often, a trigger ignores the change.
constexpr int kMaxTries = 10;

// A change to a single row, validated as far as possible without reading the row.
struct RowChange {
  RowOptions options;
  RowTable table;
  RowKey key;
  RowPrecondition precondition;
  ColumnValues values = {};
  // The version in the body, which the row must have too.
  std::optional<Value> version = {};
  JsonValue::Object patches = {};
};

// Returns the statement that makes the change if the row meets the condition.
using ChangeStatement = std::function<Statement(const RowCondition&, const ColumnValues&)>;

RowAnswer<RowChange> prepare_change(const DatabaseAccess& access, const HttpRequest& request) {
  Result<RowOptions> options =
      decode_row_options(request, access.limits, {"mode", "timeout_ms", "integers", "conversions"});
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

RowAnswer<void> read_change(const DatabaseAccess& access, const JsonLimits& json_limits,
                            const HttpRequest& request, RowChange& change) {
  Result<JsonValue> body = co_await read_row_body(json_limits, request);
  if (!body) co_return fail(body);
  const RowLayout& layout = change.table.layout;
  change.options.meaning = identify_request(request, *body);
  if (is_merge_patch(request)) change.patches = patches_in(*body, layout);
  RowDecoder decoder(change.table.description, layout, RowUse::change,
                     change.options.accepts_all_values);
  Result<ColumnValues> values = decoder.decode(JsonPointer(), *body);
  if (!values) co_return fail(values);
  if (change.precondition.kind != RowPrecondition::Kind::absent)
    change.version = named_version(*values, layout);
  Row key = change.key.as_text;
  if (differs_from_key(*values, layout, key)) {
    // The path may spell the key in another way that the database takes for equal.
    const Result<QueryResponse> found =
        co_await read_rows(access, change.options, select_row(layout, change.key));
    if (!found) co_return fail(found);
    key = found->result.rows.empty() ? change.key.values
                                     : pick(found->result.rows.front(), layout.key);
  }
  values = without_identity(std::move(*values), layout, key, change.precondition);
  if (!values) co_return fail(values);
  change.values = std::move(*values);
  co_return Result<void>();
}

// Reads the row that a refused change was about.
RowAnswer<QueryResponse> read_back(const DatabaseAccess& access, const RowChange& change) {
  RowOptions options = change.options;
  options.consistency = ReadConsistency::linearizable;
  co_return co_await read_rows(access, options, select_row(change.table.layout, change.key));
}

bool names_bare_version(const RowChange& change) {
  return change.table.layout.version && change.precondition.is_bare_version();
}

bool is_met(const RowChange& change, const QueryResult& found) {
  const RowPrecondition& precondition = change.precondition;
  if (precondition.kind == RowPrecondition::Kind::absent) return found.rows.empty();
  if (found.rows.empty()) return false;
  const RowLayout& layout = change.table.layout;
  const Value version = version_of(layout, found.rows.front());
  if (change.version && !is_same_key(*change.version, version)) return false;
  if (precondition.kind == RowPrecondition::Kind::any_version) return true;
  return names_bare_version(change) ? is_same_key(version, precondition.version)
                                    : tag_of(layout, found.rows.front()) == precondition.tag;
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
                                 : "The " + row + " has changed since you read it."};
  std::string members;
  const Value version = gone ? Value(Null{}) : version_of(layout, found.rows.front());
  members += ",\"current_version\":";
  append_json_value(members, version, change.options.integers);
  HttpResponse response = problem_response(error, request.context.id, members);
  if (!gone) response.headers.emplace_back("ETag", tag_of(layout, found.rows.front()));
  response.index = found.index;
  return response;
}

// Fails with row_count_mismatch if the row does not meet the precondition.
RowAnswer<WriteReceipt> try_change(const ServedDatabase& served, const HttpRequest& request,
                                   const RowChange& change, const ChangeStatement& statement_for) {
  const DatabaseAccess& access = served.access;
  const RowLayout& layout = change.table.layout;
  const bool is_bare = names_bare_version(change);
  const bool names_content = change.precondition.kind == RowPrecondition::Kind::version && !is_bare;
  const RowCondition nothing = no_content(change.precondition.tag);
  Statement as_sent = statement_for(
      names_content ? nothing : version_condition(layout, change.precondition), change.values);
  if (!names_content && (is_bare || !change.version) && change.patches.empty())
    co_return co_await write_row(access, change.options, request, std::move(as_sent));
  const Result<QueryResponse> found = co_await read_rows(
      access, change.options, select_content(layout, change.key, access.dialect));
  if (!found) co_return fail(found);
  // A row with another tag gets a statement too. If this request is a retry, its first attempt may
  // be what changed the row, and the Idempotency-Key then returns that outcome.
  Statement statement = statement_for(nothing, change.values);
  if (is_met(change, found->result)) {
    const Row& row = found->result.rows.front();
    const Result<ColumnValues> values =
        with_patches(change.values, change.patches, layout, row, served.limits.json);
    if (!values) co_return fail(values);
    statement = statement_for(same_content(layout, row, access.dialect), *values);
  }
  co_return co_await write_row(access, change.options, request, std::move(statement),
                               std::move(as_sent));
}

HandlerResult run_change(const ServedDatabase& served, const HttpRequest& request,
                         const RowChange& change, ChangeStatement statement_for) {
  const DatabaseAccess& access = served.access;
  Result<WriteReceipt> receipt = co_await try_change(served, request, change, statement_for);
  std::vector<Row> last_seen;
  for (int tries = 0; !receipt && receipt.error().code == ErrorCode::row_count_mismatch;) {
    const Result<QueryResponse> found = co_await read_back(access, change);
    if (!found) co_return fail(found);
    if (!is_met(change, found->result)) co_return explain_refusal(request, change, found->result);
    tries = std::exchange(last_seen, found->result.rows) == found->result.rows ? tries + 1 : 1;
    if (tries == kMaxTries) {
      co_return fail(ErrorCode::constraint_failed,
                     "The table \"" + change.table.layout.table +
                         "\" keeps the row as it is: one of its triggers ignores the change.");
    }
    receipt = co_await try_change(served, request, change, statement_for);
  }
  if (!receipt) co_return fail(receipt);
  if (receipt->result.statements.front().rows.empty())
    co_return HttpResponse{.status = 204, .index = receipt->index};
  const bool is_created = change.precondition.kind == RowPrecondition::Kind::absent;
  co_return co_await respond_with_row(access, change.options, request, change.table, *receipt,
                                      is_created);
}

}  // namespace

HandlerResult put_row(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowChange> change = co_await prepare_change(served.access, request);
  if (!change) co_return fail(change);
  const Result<void> read =
      co_await read_change(served.access, served.limits.json, request, *change);
  if (!read) co_return fail(read);
  const RowLayout& layout = change->table.layout;
  const ChangeStatement statement_for = [&](const RowCondition& condition,
                                            const ColumnValues& values) {
    if (change->precondition.kind == RowPrecondition::Kind::absent)
      return create_row(layout, change->key, values);
    return replace_row(layout, change->key, condition, values,
                       writable_columns(change->table.description, layout));
  };
  co_return co_await run_change(served, request, *change, statement_for);
}

HandlerResult patch_row(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowChange> change = co_await prepare_change(served.access, request);
  if (!change) co_return fail(change);
  const Result<void> read =
      co_await read_change(served.access, served.limits.json, request, *change);
  if (!read) co_return fail(read);
  const ChangeStatement statement_for = [&](const RowCondition& condition,
                                            const ColumnValues& values) {
    return change_row(change->table.layout, change->key, condition, values);
  };
  co_return co_await run_change(served, request, *change, statement_for);
}

HandlerResult delete_row(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowChange> change = co_await prepare_change(served.access, request);
  if (!change) co_return fail(change);
  change->options.meaning = identify_request(request, {});
  const ChangeStatement statement_for = [&](const RowCondition& condition, const ColumnValues&) {
    return remove_row(change->table.layout, change->key, condition);
  };
  co_return co_await run_change(served, request, *change, statement_for);
}

}  // namespace quorate
