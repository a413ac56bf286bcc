#include "server/rows/row_access.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/http/await_result.hpp"
#include "server/http/request_target.hpp"
#include "server/rows/row_json.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

namespace {

Result<Transaction> make_transaction(const DatabaseAccess& access, const RowOptions& options,
                                     const HttpRequest& request,
                                     std::vector<Statement> statements) {
  Transaction transaction;
  transaction.statements = std::move(statements);
  transaction.mode = options.mode;
  const Result<void> mode = check_mode(access.cluster, transaction);
  if (!mode) return fail(mode);
  const Result<void> key = take_idempotency_key(request, access.limits, transaction);
  if (!key) return fail(key);
  if (transaction.key && options.meaning)
    transaction.key->as_sent = std::exchange(transaction.key->request, *options.meaning);
  return transaction;
}

}  // namespace

RowAnswer<QueryResponse> read_rows(const DatabaseAccess& access, const RowOptions& options,
                                   Query query) {
  query.max_bytes = access.limits.result_bytes;
  return query_database(access, std::move(query),
                        {.consistency = options.consistency,
                         .min_index = options.min_index,
                         .deadline = options.deadline,
                         .context = options.context});
}

RowAnswer<SchemaDescription> read_schema(const DatabaseAccess& access, RowOptions& options,
                                         const std::string& table) {
  Query query{.kind = QueryKind::schema, .sql = table};
  const Result<QueryResponse> answer = co_await read_rows(access, options, std::move(query));
  if (!answer) co_return fail(answer);
  Result<SchemaDescription> schema = from_rows(answer->result);
  if (!schema) co_return schema;
  // The leader has now confirmed this index, so any node that has applied it is current enough.
  options.min_index = std::max(options.min_index, schema->index);
  if (options.consistency == ReadConsistency::linearizable)
    options.consistency = ReadConsistency::leader;
  if (!table.empty() && schema->tables.empty()) {
    co_return fail(ErrorCode::not_found,
                   "There is no table \"" + table + "\". GET /v1/tables lists what there is.");
  }
  co_return schema;
}

RowAnswer<RowTable> find_row_table(const DatabaseAccess& access, RowOptions& options,
                                   const HttpRequest& request) {
  return find_row_table(access, options, percent_decoded(request.path_arguments.front()));
}

RowAnswer<RowTable> find_row_table(const DatabaseAccess& access, RowOptions& options,
                                   std::string name) {
  Result<SchemaDescription> schema = co_await read_schema(access, options, name);
  if (!schema) co_return fail(schema);
  TableDescription& table = schema->tables.front();
  Result<RowLayout> layout = layout_of(table);
  if (!layout) co_return fail(layout);
  layout->dialect = access.dialect;
  if (!has_counter(table, access.dialect)) layout->version.reset();
  co_return RowTable{
      .description = std::move(table), .layout = std::move(*layout), .database = access.id};
}

RowAnswer<HttpResponse> respond_with_row(const DatabaseAccess& access, const RowOptions& options,
                                         const HttpRequest& request, const RowTable& table,
                                         const WriteReceipt& receipt, bool is_created) {
  const StatementResult& returned = receipt.result.statements.front();
  const std::optional<RowLayout> former = former_layout(table.layout, returned.columns);
  const RowLayout& layout = former ? *former : table.layout;
  const Row* row = &returned.rows.front();
  Result<QueryResponse> found;
  if (table.description.has_triggers && !former) {
    RowOptions later = options;
    later.consistency = ReadConsistency::leader;
    later.min_index = receipt.index;
    found = co_await read_rows(access, later, select_row(layout, pick(*row, layout.key)));
    // The write has succeeded, whatever has happened to the row since.
    if (found && !found->result.rows.empty()) row = &found->result.rows.front();
  }
  HttpResponse response =
      is_created ? created_response(request.path_prefix, layout, *row, options.integers)
                 : row_response(200, layout, *row, options.integers);
  response.index = receipt.index;
  co_return response;
}

RowAnswer<HttpResponse> refuse_unless_applied(const DatabaseAccess& access,
                                              const HttpRequest& request, Error error) {
  const Result<std::optional<std::string>> key = idempotency_key_of(request);
  if (!key || !*key || request.method == HttpMethod::get || is_retryable(error.code) ||
      error.outcome != Outcome::not_applied)
    co_return fail(std::move(error));
  const Result<KeyState> state = co_await await_call(access.database, &Database::find_key, **key,
                                                     default_options(access.limits, request));
  using State = KeyState::State;
  if (state ? state->state == State::in_doubt : is_retryable(state.error().code))
    error.outcome = Outcome::unknown;
  if (!state || state->state != State::committed) co_return fail(std::move(error));
  co_return fail(Error{.code = ErrorCode::idempotency_key_reused,
                       .message = "A request with this Idempotency-Key is committed, and GET "
                                  "/v1/transactions/{key} returns its result. Now it is refused: " +
                                  error.message,
                       .outcome = Outcome::unknown});
}

RowAnswer<JsonValue> read_row_body(const JsonLimits& json_limits, const HttpRequest& request) {
  JsonLimits limits = json_limits;
  limits.keeps_digits = true;
  co_return co_await read_body(request.body, limits);
}

RowAnswer<WriteReceipt> write_row(const DatabaseAccess& access, const RowOptions& options,
                                  const HttpRequest& request, Statement statement,
                                  std::optional<Statement> as_sent) {
  std::vector<Statement> statements(1);
  statements.front() = std::move(statement);
  std::vector<Statement> sent;
  if (as_sent) sent.push_back(std::move(*as_sent));
  Result<WriteReceipt> receipt =
      co_await write_rows(access, options, request, std::move(statements), std::move(sent));
  // The client sent a row, not statements, so the error must not point to one.
  if (!receipt) receipt.error().statement.reset();
  co_return receipt;
}

RowAnswer<WriteReceipt> write_rows(const DatabaseAccess& access, const RowOptions& options,
                                   const HttpRequest& request, std::vector<Statement> statements,
                                   std::vector<Statement> as_sent) {
  const bool are_same = as_sent.empty();
  Result<Transaction> transaction =
      make_transaction(access, options, request, std::move(are_same ? statements : as_sent));
  if (!transaction) co_return fail(transaction);
  if (!are_same) transaction->statements = std::move(statements);
  co_return co_await write_transaction(access.database, std::move(*transaction),
                                       {.deadline = options.deadline, .context = options.context});
}

}  // namespace quorate
