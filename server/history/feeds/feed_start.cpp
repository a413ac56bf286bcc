#include "server/history/feeds/feed_start.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/history/position_stamp.hpp"
#include "server/rows/row_page.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Longer than an election. A client of a node that is cut off should soon try another one.
constexpr std::chrono::milliseconds kStartPatience{5'000};
// For reading rows while their definitions change.
constexpr int kRowsAttempts = 3;

RowOptions local_options(const DatabaseAccess& access, const HttpRequest& request,
                         std::uint64_t index) {
  return {.consistency = ReadConsistency::local,
          .min_index = index,
          .deadline = deadline_after(access.limits.default_timeout),
          .context = request.context};
}

// Returns the named tables or, if there are no names, all that have a history and may be read.
RowAnswer<std::vector<TableDescription>> describe_feed(const DatabaseAccess& access,
                                                       RowOptions& options,
                                                       const std::vector<std::string>& names,
                                                       const HistorySettings& settings) {
  std::vector<TableDescription> tables;
  for (const std::string& name : names) {
    Result<RowTable> table = co_await find_row_table(access, options, name);
    if (!table) co_return fail(table);
    tables.push_back(std::move(table->description));
  }
  if (!names.empty()) co_return tables;
  const std::string all;
  Result<SchemaDescription> schema = co_await read_schema(access, options, all);
  if (!schema) co_return fail(schema);
  for (TableDescription& table : schema->tables) {
    if (table.kind != TableDescription::Kind::table || !settings.since(table.name)) continue;
    if (const Result<RowLayout> layout = layout_of(table); !layout) co_return fail(layout);
    tables.push_back(std::move(table));
  }
  co_return tables;
}

RowAnswer<std::vector<RowFilter>> read_feed_filters(const DatabaseAccess& access,
                                                    RowOptions options, const FeedRequest& feed) {
  if (feed.filters.empty()) co_return std::vector<RowFilter>();
  const Result<RowTable> table = co_await find_row_table(access, options, feed.tables.front());
  if (!table) co_return fail(table);
  options.filters = feed.filters;
  Result<RowPage> page = choose_page(options, *table);
  if (!page) co_return fail(page);
  const Result<HistoryTable> stored = co_await stored_columns(access, options, table->description);
  if (!stored) co_return fail(stored);
  for (const RowFilter& filter : page->filters) {
    if (place_of_column(*stored, filter.column)) continue;
    co_return fail(ErrorCode::malformed_request,
                   "The column \"" + filter.column +
                       "\" is VIRTUAL, so the history does not have its values. Filter by another "
                       "column, or make it STORED.");
  }
  co_return std::move(page->filters);
}

// Returns null if there is no table.
RowAnswer<std::unique_ptr<CurrentRows>> open_feed_rows(const FeedServices& feeds,
                                                       const HttpRequest& request,
                                                       const FeedRequest& feed,
                                                       const HistoryPage& head,
                                                       const std::vector<RowFilter>& filters) {
  RowOptions options = local_options(feeds.access, request, head.through);
  auto described = co_await describe_feed(feeds.access, options, feed.tables, head.settings);
  for (int attempt = 0; described && attempt < kRowsAttempts; ++attempt) {
    if (described->empty()) co_return nullptr;
    std::vector<HistoryTable> tables;
    for (const TableDescription& table : *described) {
      Result<HistoryTable> stored = co_await stored_columns(feeds.access, options, table);
      if (!stored) co_return fail(stored);
      tables.push_back(std::move(*stored));
    }
    Query query = select_current_rows(tables, filters);
    auto rows =
        co_await CurrentRows::open(feeds, request, options, std::move(tables), std::move(query));
    // The definitions must be those of the moment that the rows are of.
    if (rows) options.min_index = std::max(options.min_index, (*rows)->index());
    auto again = co_await describe_feed(feeds.access, options, feed.tables, head.settings);
    if (again && *again == *described) co_return std::move(rows);
    described = std::move(again);
  }
  if (!described) co_return fail(described);
  co_return fail(ErrorCode::overloaded,
                 "The definitions of the tables keep changing. Retry shortly.");
}

// A table that has been dropped still has its history, and one that has none may be misspelled.
RowAnswer<void> check_feed_tables(const DatabaseAccess& access, RowOptions options,
                                  const FeedRequest& feed, const HistorySettings& settings) {
  for (const std::string& name : feed.tables) {
    if (const Result<void> may = check_may_read(options.context.rights, name); !may) co_return may;
    const Result<RowTable> table = co_await find_row_table(access, options, name);
    if (table) continue;
    const bool is_missing = table.error().code == ErrorCode::not_found;
    if (!is_missing || !feed.after || !settings.since(name)) co_return fail(table);
  }
  co_return Result<void>();
}

std::string foreign_position_text(const FeedRequest& feed) {
  if (without_stamp(feed.after_mark) != without_stamp(feed.format.mark)) {
    return "The position is of another database: one with another name, an earlier one of this "
           "name, or one of another cluster. Begin again with rows=true.";
  }
  return "The position is of another cluster, such as the one that this cluster was restored or "
         "recovered from, or of writes that were lost when its files were put back from a copy. "
         "Begin again with rows=true.";
}

}  // namespace

awaitable<Result<HistoryPage>> read_latest_head(const DatabaseAccess& access,
                                                const HttpRequest& request,
                                                std::uint64_t min_index) {
  const auto patience = std::min(kStartPatience, *access.limits.default_timeout);
  return read_history(
      access, {.wants_notes = true},
      {.min_index = min_index, .deadline = deadline_after(patience), .context = request.context});
}

OrProblem<void> check_reach(const HistoryPage& head, const Interest& interest, std::uint64_t after,
                            const HttpRequest& request) {
  std::optional<HistoryGap> worst;
  if (interest.has_all_tables) worst = find_gap(head, "", after);
  for (const std::string& table : interest.tables) {
    std::optional<HistoryGap> gap = find_gap(head, table, after);
    // The client needs an index from which it can read all of them.
    if (gap && (!worst || !gap->oldest || (worst->oldest && gap->oldest > worst->oldest)))
      worst = std::move(gap);
  }
  if (!worst) return {};
  return std::unexpected(gap_response(*worst, request.context.id));
}

awaitable<OrProblem<FeedStart>> start_feed(const FeedServices& feeds, const HttpRequest& request,
                                           const FeedRequest& feed) {
  const Result<HistoryPage> head = co_await read_latest_head(feeds.access, request);
  if (!head) co_return problem_of(head.error(), request);
  FeedStart start{.interest = {.has_all_tables = feed.tables.empty(), .tables = feed.tables},
                  .position = feed.after.value_or(FeedPosition::after(head->through)),
                  .index = head->through,
                  .checked_index = head->through};
  const Result<bool> is_own =
      co_await is_own_mark(feeds.access, *head, feed.after_mark, start.position.index());
  if (!is_own) co_return problem_of(is_own.error(), request);
  if (!*is_own) {
    const HistoryGap gap{.detail = foreign_position_text(feed), .oldest = head->through};
    co_return std::unexpected(gap_response(gap, request.context.id));
  }
  // A place within an entry can only be within one of this database.
  bool is_past = start.position.index() <= head->through;
  if (!is_past && start.position.index() == start.position.done())
    is_past = co_await has_log_reached(feeds.access, *head, start.position.index());
  if (!is_past) {
    const std::string detail = "The position " + to_string(start.position) +
                               " is in the future: this cluster is at index " +
                               std::to_string(head->through) + ". It may be of another cluster.";
    co_return problem_of({.code = ErrorCode::malformed_request, .message = detail}, request);
  }
  const RowOptions options = local_options(feeds.access, request, head->through);
  const Result<void> known =
      co_await check_feed_tables(feeds.access, options, feed, head->settings);
  if (!known) co_return problem_of(known.error(), request);
  const auto filters = co_await read_feed_filters(feeds.access, options, feed);
  if (!filters) co_return problem_of(filters.error(), request);
  start.interest.matcher = RowMatcher(*filters);
  for (const RowFilter& filter : *filters) start.interest.cost_per_byte += cost_of_filter(filter);
  if (auto reach = check_reach(*head, start.interest, start.position.done(), request); !reach)
    co_return std::unexpected(std::move(reach.error()));
  if (feed.wants_rows) {
    auto rows = co_await open_feed_rows(feeds, request, feed, *head, *filters);
    if (!rows) co_return problem_of(rows.error(), request);
    start.rows = std::move(*rows);
    if (start.rows) start.index = start.rows->index();
    start.position = FeedPosition::after(start.index);
  }
  if (!head->notes.contains(kStampsNote)) co_return start;
  Result<std::string> stamp = feed.after_mark;
  if (feed.after_mark.empty() || feed.after_mark == feed.format.mark)
    stamp = co_await read_stamped_mark(feeds.access, feed.format.mark, start.position.index());
  if (!stamp) co_return problem_of(stamp.error(), request);
  start.stamp = std::move(*stamp);
  co_return start;
}

awaitable<Result<void>> check_filtered_columns(const DatabaseAccess& access,
                                               const HttpRequest& request, const Interest& interest,
                                               std::uint64_t index) {
  if (interest.matcher.filters().empty()) co_return Result<void>();
  RowOptions options = local_options(access, request, index);
  const auto schema = co_await read_schema(access, options, interest.tables.front());
  if (!schema && schema.error().code == ErrorCode::not_found) co_return Result<void>();
  if (!schema) co_return fail(schema);
  const auto stored = co_await stored_columns(access, options, schema->tables.front());
  if (!stored) co_return fail(stored);
  const Result<BoundFilters> bound = interest.matcher.bind(*stored);
  if (!bound) co_return fail(bound);
  co_return Result<void>();
}

}  // namespace quorate
