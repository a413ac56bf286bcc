#include "server/rows/past_rows.hpp"

#include <algorithm>
#include <utility>

#include "base/util/whole_number.hpp"
#include "common/values/spelled_date.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"

namespace quorate {
namespace {

// One of the two is set.
struct Moment {
  std::optional<std::uint64_t> index = {};
  std::optional<std::int64_t> time_us = {};
};

Result<Moment> parse_moment(std::string_view text) {
  if (const auto index = whole_number<std::uint64_t>(text)) return Moment{.index = index};
  if (const auto time_us = unix_us_of(text)) return Moment{.time_us = time_us};
  return fail(ErrorCode::malformed_request,
              "as_of must be an index, or a time with its zone, such as 2026-01-31T09:30:00Z.");
}

}  // namespace

boost::asio::awaitable<Result<PastRows>> read_past(const DatabaseAccess& access, std::string as_of,
                                                   std::vector<std::string> tables, Query query,
                                                   ReadOptions options) {
  const Result<Moment> moment = parse_moment(as_of);
  if (!moment) co_return fail(moment);
  if (auto supported = check_history_engine(access.dialect); !supported) co_return fail(supported);
  const Result<HistoryPage> page =
      co_await read_history(access, {.time_us = moment->time_us}, options);
  if (!page) co_return fail(page);
  const std::uint64_t index = moment->index.value_or(page->index_at_time);
  bool is_past = options.consistency == ReadConsistency::local;
  if (!is_past) is_past = co_await has_log_reached(access, *page, index);
  if (!is_past) {
    co_return fail(ErrorCode::malformed_request, "as_of is in the future: the last index is " +
                                                     std::to_string(page->through) + ".");
  }
  const std::string request_id = options.context.id;
  for (const std::string& table : tables) {
    if (const auto gap = find_gap(*page, table, index))
      co_return PastRows{.refusal = gap_response(*gap, request_id)};
  }
  query.as_of = AsOf{.index = index, .tables = std::move(tables)};
  query.max_bytes = access.limits.result_bytes;
  options.min_index = std::max(options.min_index, index);
  Result<QueryResponse> rows = co_await query_database(access, std::move(query), options);
  if (rows) co_return PastRows{.rows = std::move(*rows)};
  if (rows.error().code != ErrorCode::precondition_failed) co_return fail(rows);
  const HistoryGap gap{.detail = rows.error().message, .oldest = rows.error().params_index};
  co_return PastRows{.refusal = gap_response(gap, request_id)};
}

}  // namespace quorate
