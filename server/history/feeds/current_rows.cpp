#include "server/history/feeds/current_rows.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <limits>
#include <utility>

#include "base/util/quoting.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/query/result_body.hpp"
#include "server/history/feeds/change_hub.hpp"
#include "server/history/feeds/subscription.hpp"
#include "server/http/async_waiting.hpp"
#include "server/http/await_result.hpp"
#include "server/rows/row_page.hpp"

namespace quorate {
namespace {

constexpr std::size_t kAllRows = std::numeric_limits<std::int64_t>::max() - 1;
// As many as one statement can read.
constexpr std::size_t kMostTablesWithRows = 500;
// Most streams of rows end at once, so it is worth waiting for a free one.
constexpr std::chrono::milliseconds kStreamRetryPause{20};
// A chunk's size is unknown until it is in memory, so only so many are read at a time, and only one
// while there are large rows. A read that takes longer than its turn is slow, not large.
constexpr std::size_t kMostRowReads = 3;
constexpr std::chrono::seconds kUsualTurn{1};
constexpr std::chrono::seconds kLargeTurn{5};

// Waits until `take` returns a slot.
RowAnswer<SharedSlots::Slot> wait_for_slot(const ServerProcess& process, const HttpRequest& request,
                                           Deadline deadline,
                                           std::function<SharedSlots::Slot()> take) {
  while (true) {
    if (SharedSlots::Slot slot = take()) co_return slot;
    if (deadline_after(2 * kStreamRetryPause) >= deadline || process.stopping ||
        has_client_left(request))
      co_return fail(ErrorCode::overloaded, "Too many results are being streamed. Retry shortly.");
    co_await async_sleep(kStreamRetryPause);
  }
}

}  // namespace

RowAnswer<HistoryTable> stored_columns(const DatabaseAccess& access, const RowOptions& options,
                                       const TableDescription& table) {
  std::vector<Row> virtual_columns;
  if (std::ranges::any_of(table.columns, &ColumnDescription::generated)) {
    RowOptions of_server = options;
    of_server.context = {.id = options.context.id};
    Query query{.sql = "SELECT name FROM pragma_table_xinfo(?) WHERE hidden = 2",
                .parameters = {.positional = {table.name}, .named = {}}};
    Result<QueryResponse> response = co_await read_rows(access, of_server, std::move(query));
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

Query select_current_rows(const std::vector<HistoryTable>& tables, std::vector<RowFilter> filters) {
  if (tables.size() == 1) {
    RowPage page{
        .layout = {.table = tables[0].name}, .filters = std::move(filters), .limit = kAllRows};
    for (const HistoryColumn& column : tables[0].columns)
      page.layout.selected.push_back(column.name);
    return select_page(page, 0);
  }
  // One statement sees one moment. Each row ends with the number of its table.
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

CurrentRows::CurrentRows(const FeedServices& feeds, const HttpRequest& request)
    : feeds_(feeds), request_(request), charge_(feeds.hub.large_texts().memory()) {}

RowAnswer<std::unique_ptr<CurrentRows>> CurrentRows::open(const FeedServices& feeds,
                                                          const HttpRequest& request,
                                                          const RowOptions& options,
                                                          std::vector<HistoryTable> tables,
                                                          Query query) {
  if (tables.size() > kMostTablesWithRows) {
    co_return fail(ErrorCode::limit_exceeded, "A feed can begin with the rows of at most " +
                                                  std::to_string(kMostTablesWithRows) +
                                                  " tables. Name them with the parameter tables.");
  }
  auto rows = std::make_unique<CurrentRows>(feeds, request);
  const auto take = [&] {
    return feeds.process.streams.take(client_name(request), feeds.access.limits.streams);
  };
  Result<SharedSlots::Slot> slot =
      co_await wait_for_slot(feeds.process, request, options.deadline, take);
  if (!slot) co_return fail(slot);
  rows->slot_ = std::move(*slot);
  const auto turn = co_await rows->take_turn(options.deadline);
  if (!turn) co_return fail(turn);
  query.max_bytes = feeds.access.limits.result_bytes;
  query.is_abandoned = options.context.is_abandoned;
  const ReadOptions local{.consistency = ReadConsistency::local,
                          .min_index = options.min_index,
                          .deadline = options.deadline,
                          .context = options.context};
  auto stream =
      co_await await_call(feeds.access.database, &Database::open_stream, std::move(query), local);
  if (!stream) co_return fail(stream);
  rows->tables_ = std::move(tables);
  rows->index_ = (*stream)->head().index;
  rows->stream_ = std::move(*stream);
  const Result<void> first = co_await rows->read_chunk();
  if (!first) co_return fail(first);
  co_return rows;
}

RowAnswer<boost::asio::steady_timer> CurrentRows::take_turn(Deadline deadline) {
  ChangeHub& hub = feeds_.hub;
  SubscriberMemory& large = hub.large_texts().memory();
  const auto has_large = [&large] { return large.used() >= kLargeTextBytes; };
  const auto take = [&]() -> SharedSlots::Slot {
    // A stream that holds large rows must continue, or two might wait for each other.
    if ((chunk_bytes_ < kLargeTextBytes && !large.ask_for(1)) || !hub.sending().has_room())
      return {};
    return hub.pool().row_reads.take("", has_large() ? 1 : kMostRowReads);
  };
  Result<SharedSlots::Slot> slot = co_await wait_for_slot(feeds_.process, request_, deadline, take);
  if (!slot) co_return fail(slot);
  boost::asio::steady_timer turn(co_await boost::asio::this_coro::executor,
                                 has_large() ? kLargeTurn : kUsualTurn);
  turn.async_wait([held = std::move(*slot)](boost::system::error_code) {});
  co_return turn;
}

RowAnswer<void> CurrentRows::read_chunk() {
  Result<ResultChunk> chunk = co_await await_chunk(*stream_);
  if (!chunk) co_return fail(chunk);
  if (chunk->last) {
    stream_.reset();
    slot_.reset();
  }
  chunk_bytes_ = 0;
  for (const Row& row : chunk->rows) {
    for (const Value& value : row) chunk_bytes_ += size_of(value);
  }
  charge_.set(chunk_bytes_ < kLargeTextBytes ? 0 : chunk_bytes_ * (stream_ ? 2 : 1));
  chunk_ = std::move(*chunk);
  co_return Result<void>();
}

std::vector<CurrentRows::Part> CurrentRows::parts() {
  std::vector<Part> parts;
  const auto begin_part = [&] { parts.push_back({.table = tables_[begun_++], .is_first = true}); };
  for (const Row& row : chunk_->rows) {
    const std::size_t table =
        tables_.size() == 1 ? 0 : static_cast<std::size_t>(std::get<std::int64_t>(row.back()));
    while (begun_ <= table) begin_part();
    if (parts.empty()) parts.push_back({.table = tables_[table]});
    RowImage& image = parts.back().rows.emplace_back(tables_[table].columns.size());
    for (std::size_t i = 0; i < image.size(); ++i) image[i] = view_of_value(row[i]);
  }
  while (chunk_->last && begun_ < tables_.size()) begin_part();
  return parts;
}

RowAnswer<void> CurrentRows::append_next(OutgoingText& out, Render render) {
  if (!chunk_) {
    const auto turn = co_await take_turn(deadline_after(feeds_.access.limits.max_timeout));
    if (!turn) co_return fail(turn);
    const Result<void> read = co_await read_chunk();
    if (!read) co_return fail(read);
  }
  ChangeHub& hub = feeds_.hub;
  const bool is_large = chunk_bytes_ >= kLargeTextBytes;
  const auto work = [&] {
    std::string large;
    for (const Part& part : parts()) render(part, is_large ? large : out.own);
    chunk_.reset();
    charge_.set(is_large && stream_ ? chunk_bytes_ : 0);
    out.append(std::make_shared<const SharedText>(std::move(large), hub.large_texts().memory()));
  };
  co_await hub.lanes().run(chunk_bytes_, work);
  co_return Result<void>();
}

}  // namespace quorate
