#include "server/api/ingest/ingest_target.hpp"

#include "protocol/sql/table_description.hpp"
#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

boost::asio::awaitable<Result<CsvTarget>> describe_target(const DatabaseAccess& access,
                                                          const HttpRequest& request,
                                                          const IngestOptions& options,
                                                          std::string table) {
  Query query{.kind = QueryKind::schema, .sql = table};
  query.max_bytes = access.limits.result_bytes;
  ReadOptions read{.deadline = deadline_after(options.timeout), .context = request.context};
  const Result<QueryResponse> answer =
      co_await query_database(access, std::move(query), std::move(read));
  if (!answer) co_return fail(answer);
  const Result<SchemaDescription> schema = from_rows(answer->result);
  if (!schema) co_return fail(schema);
  if (schema->tables.empty()) {
    const char* const advice = options.is_csv ? " With create=true, it is created." : "";
    co_return fail(ErrorCode::not_found, "There is no table \"" + table + "\"." + advice);
  }
  co_return CsvTarget::of(schema->tables.front().columns, access.dialect);
}

}  // namespace

boost::asio::awaitable<Result<CsvTarget>> find_csv_target(const DatabaseAccess& access,
                                                          const HttpRequest& request,
                                                          const IngestOptions& options) {
  CsvTarget none{.dialect = access.dialect};
  if (options.table.empty() || options.creates_table) co_return none;
  co_return co_await describe_target(access, request, options, options.table);
}

boost::asio::awaitable<Result<RecordTarget>> find_record_target(const DatabaseAccess& access,
                                                                const HttpRequest& request,
                                                                const IngestOptions& options) {
  RecordTarget target{.table = options.table,
                      .accepts_conversions = options.csv.accepts_conversions,
                      .sql = options.statement.sql};
  target.pattern = InsertPattern::parse(target.sql, access.dialect);
  const std::string table(target.pattern ? target.pattern->unlisted_table() : target.table);
  if (table.empty()) co_return target;
  Result<CsvTarget> columns = co_await describe_target(access, request, options, table);
  if (target.pattern) {
    // The statement runs as it is, and reports what is wrong with it.
    if (!columns || !target.pattern->name_columns(columns->names)) target.pattern.reset();
    co_return target;
  }
  if (!columns) co_return fail(columns);
  target.columns = std::move(*columns);
  co_return target;
}

}  // namespace quorate
