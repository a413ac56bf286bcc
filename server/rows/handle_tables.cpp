// GET /v1/tables and GET /v1/tables/{table}
#include "server/api/served_database.hpp"
#include "server/http/request_target.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_handlers.hpp"
#include "server/rows/table_json.hpp"

namespace quorate {

HandlerResult get_tables(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowOptions> options =
      decode_row_options(request, served.limits.core, {"consistency", "min_index", "timeout_ms"});
  if (!options) co_return fail(options);
  const Result<SchemaDescription> schema = co_await read_schema(served.access, *options, "");
  if (!schema) co_return fail(schema);
  JsonTree tables = JsonTree::array();
  for (const TableDescription& table : schema->tables)
    tables.push_back(to_json(table, served.access.dialect));
  const JsonTree body{{"tables", std::move(tables)}, {"index", schema->index}};
  co_return HttpResponse{.index = schema->index, .body = to_text(body)};
}

HandlerResult get_table(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowOptions> options =
      decode_row_options(request, served.limits.core, {"consistency", "min_index", "timeout_ms"});
  if (!options) co_return fail(options);
  const std::string name = percent_decoded(request.path_arguments.front());
  const Result<SchemaDescription> schema = co_await read_schema(served.access, *options, name);
  if (!schema) co_return fail(schema);
  co_return HttpResponse{.index = schema->index,
                         .body = to_text(to_json(schema->tables.front(), served.access.dialect))};
}

}  // namespace quorate
