#include "server/changes/current_rows.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <limits>
#include <utility>

#include "core/util/quoting.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/query/result_body.hpp"
#include "server/changes/row_matcher.hpp"
#include "server/http/await_result.hpp"
#include "server/rows/row_page.hpp"

namespace quorate {
namespace {

constexpr std::size_t kAllRows = std::numeric_limits<std::int64_t>::max() - 1;
// Most streams of rows end at once, so it is worth waiting for a free one.
constexpr std::chrono::milliseconds kStreamRetryPause{50};

Query select_one_table(const HistoryTable& table, std::vector<RowFilter> filters) {
  RowPage page{.layout = {.table = table.name}, .filters = std::move(filters), .limit = kAllRows};
  for (const HistoryColumn& column : table.columns) page.layout.selected.push_back(column.name);
  return select_page(page, 0);
}

// One statement sees one moment. Each row ends with the number of its table.
Query select_all_tables(const std::vector<HistoryTable>& tables) {
  std::size_t width = 0;
  for (const HistoryTable& table : tables) width = std::max(width, table.columns.size());
  Query query{.max_rows = kAllRows};
  for (std::size_t number = 0; number < tables.size(); ++number) {
    const HistoryTable& table = tables[number];
    const std::string name = quoted_name(table.name);
    query.sql += number == 0 ? "SELECT " : " UNION ALL SELECT ";
    for (const HistoryColumn& column : table.columns)
      query.sql += name + '.' + quoted_name(column.name) + ", ";
    for (std::size_t i = table.columns.size(); i < width; ++i) query.sql += "NULL, ";
    query.sql += std::to_string(number) + " FROM " + name;
  }
  return query;
}

RowAnswer<std::unique_ptr<QueryStream>> open_local_stream(const Services& services,
                                                          const RowOptions& options, Query query) {
  query.max_bytes = services.limits.result_bytes;
  query.is_abandoned = options.context.is_abandoned;
  auto start = [&](Database::Callback<std::unique_ptr<QueryStream>> done) {
    services.database.open_stream(std::move(query),
                                  {.consistency = ReadConsistency::local,
                                   .min_index = options.min_index,
                                   .deadline = options.deadline,
                                   .context = options.context},
                                  std::move(done));
  };
  co_return co_await await_result<std::unique_ptr<QueryStream>>(options.deadline, std::move(start));
}

}  // namespace

RowAnswer<HistoryTable> stored_columns(const Services& services, const RowOptions& options,
                                       const TableDescription& table) {
  std::vector<Row> virtual_columns;
  if (std::ranges::any_of(table.columns, &ColumnDescription::generated)) {
    RowOptions of_server = options;
    of_server.context = {.id = options.context.id};
    Query query{.sql = "SELECT name FROM pragma_table_xinfo(?) WHERE hidden = 2",
                .parameters = {.positional = {table.name}, .named = {}}};
    Result<QueryResponse> response = co_await read_rows(services, of_server, std::move(query));
    if (!response) co_return fail(response);
    virtual_columns = std::move(response->result.rows);
  }
  HistoryTable stored{.name = table.name};
  for (const ColumnDescription& column : table.columns) {
    if (std::ranges::count(virtual_columns, Row{column.name}) != 0) continue;
    stored.columns.push_back({.name = column.name,
                              .type = column.type,
                              .key_position = static_cast<std::uint32_t>(column.key_position),
                              .is_generated = column.generated});
  }
  if (!table.row_id.empty())
    stored.columns.push_back({.name = table.row_id, .type = "INTEGER", .is_row_id = true});
  co_return stored;
}

RowAnswer<std::unique_ptr<CurrentRows>> CurrentRows::open(const Services& services,
                                                          const HttpRequest& request,
                                                          const RowOptions& options,
                                                          std::vector<HistoryTable> tables,
                                                          std::vector<RowFilter> filters) {
  if (tables.size() > kMostTablesWithRows) {
    co_return fail(ErrorCode::limit_exceeded, "A feed can begin with the rows of at most " +
                                                  std::to_string(kMostTablesWithRows) +
                                                  " tables. Name them with the parameter tables.");
  }
  Query query = tables.size() == 1 ? select_one_table(tables.front(), std::move(filters))
                                   : select_all_tables(tables);
  co_return co_await open_query(services, request, options, std::move(tables), std::move(query));
}

RowAnswer<std::unique_ptr<CurrentRows>> CurrentRows::open_query(const Services& services,
                                                                const HttpRequest& request,
                                                                const RowOptions& options,
                                                                std::vector<HistoryTable> tables,
                                                                Query query) {
  auto rows = std::make_unique<CurrentRows>();
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  while (!(rows->slot_ = services.streams.take(client_name(request), services.limits.streams))) {
    if (deadline_after(2 * kStreamRetryPause) >= options.deadline || services.stopping)
      co_return fail(ErrorCode::overloaded, "Too many results are being streamed. Retry shortly.");
    pause.expires_after(kStreamRetryPause);
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
  auto stream = co_await open_local_stream(services, options, std::move(query));
  if (!stream) co_return fail(stream);
  rows->tables_ = std::move(tables);
  rows->index_ = (*stream)->head().index;
  rows->stream_ = std::move(*stream);
  const Result<void> first = co_await rows->read_chunk();
  if (!first) co_return fail(first);
  co_return rows;
}

RowAnswer<void> CurrentRows::read_chunk() {
  Result<ResultChunk> chunk = co_await await_chunk(*stream_);
  if (!chunk) co_return fail(chunk);
  if (chunk->last) {
    stream_.reset();
    slot_.reset();
  }
  chunk_ = std::move(*chunk);
  co_return Result<void>();
}

RowAnswer<std::vector<CurrentRows::Part>> CurrentRows::next() {
  if (!chunk_) {
    const Result<void> read = co_await read_chunk();
    if (!read) co_return fail(read);
  }
  std::vector<Part> parts;
  for (Row& row : chunk_->rows) {
    const std::size_t table =
        tables_.size() == 1 ? 0 : static_cast<std::size_t>(std::get<std::int64_t>(row.back()));
    while (begun_ <= table) parts.push_back({.table = begun_++});
    if (parts.empty()) parts.push_back({.table = table});
    row.resize(tables_[table].columns.size());
    parts.back().rows.push_back(std::move(row));
  }
  while (chunk_->last && begun_ < tables_.size()) parts.push_back({.table = begun_++});
  chunk_.reset();
  co_return parts;
}

RowImage image_of(const Row& row) {
  RowImage image;
  image.reserve(row.size());
  for (const Value& value : row) image.push_back(view_of_value(value));
  return image;
}

}  // namespace quorate
