// GET and POST /v1/tables/{table}/rows, GET /v1/tables/{table}/rows/{id}
#include <algorithm>

#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/rows/past_rows.hpp"
#include "server/rows/request_meaning.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_body.hpp"
#include "server/rows/row_content.hpp"
#include "server/rows/row_handlers.hpp"
#include "server/rows/row_id.hpp"
#include "server/rows/row_json.hpp"
#include "server/rows/row_page.hpp"
#include "server/rows/row_precondition.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

namespace {

// Finds what `embed` names: tables, each perhaps with a dot and the column of the foreign key.
RowAnswer<void> add_embedded(const DatabaseAccess& access, RowOptions& options,
                             const RowTable& table, RowPage& page) {
  constexpr std::size_t kMaxEmbedded = 10;
  const std::string list = options.embed + (options.embed.empty() ? "" : ",");
  for (std::size_t at = 0; at < list.size();) {
    const std::size_t end = list.find(',', at);
    std::string name = list.substr(at, end - at);
    at = end + 1;
    std::string column;
    Result<RowTable> other = co_await find_row_table(access, options, name);
    const std::size_t dot = name.rfind('.');
    if (!other && dot != std::string::npos) {
      column = name.substr(dot + 1);
      name.resize(dot);
      other = co_await find_row_table(access, options, name);
    }
    if (!other) co_return fail(other);
    Result<EmbeddedRows> embedded = find_embedded(table, *other, column);
    if (!embedded) co_return fail(embedded);
    if (page.embedded.size() == kMaxEmbedded) {
      co_return fail(ErrorCode::limit_exceeded,
                     "At most " + std::to_string(kMaxEmbedded) + " tables can be embedded.");
    }
    if (auto done = embed(page, std::move(*embedded)); !done) co_return done;
  }
  co_return Result<void>();
}

RowAnswer<void> add_indexes(const DatabaseAccess& access, RowOptions options, RowPage& page) {
  const bool is_by_one_key = options.order.empty() && page.layout.key.size() == 1;
  if (page.layout.dialect != SqlDialect::sqlite || is_by_one_key) co_return Result<void>();
  // The user may not be allowed to read the schema, and sees nothing of this.
  options.context = {.id = options.context.id};
  const Result<QueryResponse> found =
      co_await read_rows(access, options, select_indexed_columns(page.layout.table));
  if (!found) co_return fail(found);
  page.indexed = indexed_columns_in(found->result);
  co_return Result<void>();
}

RowAnswer<PastRows> read_former_rows(const DatabaseAccess& access, const RowOptions& options,
                                     std::vector<std::string> tables, Query query) {
  const ReadOptions reading{.consistency = options.consistency,
                            .min_index = options.min_index,
                            .deadline = options.deadline,
                            .context = options.context};
  return read_past(access, options.as_of, std::move(tables), std::move(query), reading);
}

RowAnswer<PastRows> read_page(const DatabaseAccess& access, const RowOptions& options,
                              const RowPage& page) {
  Query query = select_page(page, access.limits.result_rows);
  if (!options.as_of.empty()) {
    std::vector<std::string> tables{page.layout.table};
    for (const EmbeddedRows& each : page.embedded) tables.push_back(each.layout.table);
    co_return co_await read_former_rows(access, options, std::move(tables), std::move(query));
  }
  Result<QueryResponse> rows = co_await read_rows(access, options, std::move(query));
  if (!rows) co_return fail(rows);
  co_return PastRows{.rows = std::move(*rows)};
}

HandlerResult get_former_row(const DatabaseAccess& access, const RowOptions& options,
                             const RowLayout& layout, const RowKey& key, const std::string& id) {
  const std::vector<std::string> tables{layout.table};
  Result<PastRows> past =
      co_await read_former_rows(access, options, tables, select_row(layout, key));
  if (!past) co_return fail(past);
  if (past->refusal) co_return std::move(*past->refusal);
  const QueryResult& found = past->rows.result;
  if (found.rows.empty()) {
    co_return fail(ErrorCode::not_found, "The table \"" + layout.table + "\" had no row " + id +
                                             " at index " + std::to_string(found.index) + ".");
  }
  HttpResponse response = row_response(200, layout, found.rows.front(), options.integers);
  response.index = found.index;
  co_return response;
}

// Rows of two databases may have the same URL and the same version, and a cache compares only
// those.
void vary_by_database(HttpResponse& response) {
  response.headers.emplace_back("Vary", "x-namespace");
}

HttpResponse not_modified(const std::string& tag, const QueryResult& found) {
  HttpResponse response{.status = 304, .index = found.index};
  response.headers.emplace_back("ETag", tag);
  vary_by_database(response);
  return response;
}

}  // namespace

HandlerResult get_rows(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowOptions> options = decode_page_options(request, served.limits.core);
  if (!options) co_return fail(options);
  const Result<RowTable> table = co_await find_row_table(served.access, *options, request);
  if (!table) co_return fail(table);
  Result<RowPage> page = choose_page(*options, *table);
  if (!page) co_return fail(page);
  const Result<void> embedded = co_await add_embedded(served.access, *options, *table, *page);
  if (!embedded) co_return fail(embedded);
  const Result<void> indexed = co_await add_indexes(served.access, *options, *page);
  if (!indexed) co_return fail(indexed);

  Result<PastRows> read = co_await read_page(served.access, *options, *page);
  if (!read && read.error().code == ErrorCode::limit_exceeded) {
    // The longer a statement is, the shorter the values that it may read.
    page->may_seek = false;
    read = co_await read_page(served.access, *options, *page);
  }
  if (!read) co_return fail(read);
  if (read->refusal) co_return std::move(*read->refusal);
  const QueryResult& result = read->rows.result;
  if (std::ranges::any_of(result.others, &QueryResult::truncated)) {
    co_return fail(ErrorCode::result_too_large,
                   "More than " + std::to_string(served.limits.core.result_rows) +
                       " rows would be embedded. Ask for a smaller page.");
  }
  HttpResponse response{.index = result.index};
  Result<std::string> body = page_json(*page, result, options->integers);
  if (!body) co_return fail(body);
  response.body = std::move(*body);
  co_return response;
}

HandlerResult get_row(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowOptions> options = decode_row_options(
      request, served.limits.core, {"consistency", "min_index", "timeout_ms", "integers", "as_of"});
  if (!options) co_return fail(options);
  const Result<RowTable> table = co_await find_row_table(served.access, *options, request);
  if (!table) co_return fail(table);
  const RowLayout& layout = table->layout;
  const std::string& id = request.path_arguments.back();
  const Result<RowKey> key = parse_row_key(id, table->description);
  if (!key) co_return fail(key);

  if (const std::string* const as_of = request.find_query("as_of")) {
    options->as_of = *as_of;
    co_return co_await get_former_row(served.access, *options, layout, *key, id);
  }
  const Result<QueryResponse> answer =
      co_await read_rows(served.access, *options, select_row(layout, *key));
  if (!answer) co_return fail(answer);
  if (answer->result.rows.empty()) {
    co_return fail(ErrorCode::not_found,
                   "The table \"" + layout.table + "\" has no row " + id + ".");
  }
  if (request.headers.count("If-None-Match") != 0) {
    const std::string tag = tag_of(layout, answer->result.rows.front());
    if (is_not_modified(request, tag)) co_return not_modified(tag, answer->result);
  }
  HttpResponse response = row_response(200, layout, answer->result.rows.front(), options->integers);
  response.index = answer->result.index;
  vary_by_database(response);
  co_return response;
}

HandlerResult post_row(const ServedDatabase& served, const HttpRequest& request) {
  Result<RowOptions> options = decode_row_options(
      request, served.limits.core, {"mode", "timeout_ms", "integers", "conversions"});
  if (!options) co_return fail(options);
  Result<JsonValue> body = co_await read_row_body(served.limits.json, request);
  if (!body) co_return fail(body);
  const Result<RowTable> table = co_await find_row_table(served.access, *options, request);
  if (!table) co_return fail(table);
  options->meaning = identify_request(request, *body);
  RowDecoder decoder(table->description, table->layout, RowUse::insertion,
                     options->accepts_all_values);
  Result<ColumnValues> values = decoder.decode(JsonPointer(), *body);
  if (!values) co_return fail(values);

  Statement statement = insert_row(table->layout, std::move(*values));
  const Result<WriteReceipt> receipt =
      co_await write_row(served.access, *options, request, std::move(statement));
  if (!receipt) co_return fail(receipt);
  co_return co_await respond_with_row(served.access, *options, request, *table, *receipt, true);
}

}  // namespace quorate
