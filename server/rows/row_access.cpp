#include "server/rows/row_access.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/http/request_target.hpp"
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

RowAnswer<Row> stored_row(const DatabaseAccess& access, const RowOptions& options,
                          const RowTable& table, const WriteReceipt& receipt) {
  const Row& returned = receipt.result.statements.front().rows.front();
  if (!table.description.has_triggers) co_return returned;
  RowOptions later = options;
  later.consistency = ReadConsistency::leader;
  later.min_index = receipt.index;
  const Result<QueryResponse> found =
      co_await read_rows(access, later, select_row(table.layout, pick(returned, table.layout.key)));
  // The write has succeeded, whatever has happened to the row since.
  co_return found && !found->result.rows.empty() ? found->result.rows.front() : returned;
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
  std::swap(statements.front(), as_sent ? *as_sent : statement);
  Result<Transaction> transaction =
      make_transaction(access, options, request, std::move(statements));
  if (!transaction) co_return fail(transaction);
  if (as_sent) transaction->statements.front() = std::move(statement);
  Result<WriteReceipt> receipt =
      co_await write_transaction(access.database, std::move(*transaction),
                                 {.deadline = options.deadline, .context = options.context});
  // The client sent a row, not statements, so the error must not point to one.
  if (!receipt) receipt.error().statement.reset();
  co_return receipt;
}

RowAnswer<WriteReceipt> write_rows(const DatabaseAccess& access, const RowOptions& options,
                                   const HttpRequest& request, std::vector<Statement> statements) {
  Result<Transaction> transaction =
      make_transaction(access, options, request, std::move(statements));
  if (!transaction) co_return fail(transaction);
  co_return co_await write_transaction(access.database, std::move(*transaction),
                                       {.deadline = options.deadline, .context = options.context});
}

}  // namespace quorate
