// Checks a request for a feed against the cluster's current state, and finds where the feed begins.
// All reference arguments must outlive each coroutine.
#pragma once

#include <memory>

#include "core/history/history_query.hpp"
#include "server/history/feeds/current_rows.hpp"
#include "server/history/feeds/event_stream.hpp"
#include "server/history/feeds/feed_request.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/feeds/watch_index.hpp"

namespace quorate {

struct FeedStart {
  Interest interest;
  FeedPosition position = {};
  // The stamped mark of that position; empty if the database issues none.
  std::string stamp = {};
  // Every write that was acknowledged before the request is at this index or before.
  std::uint64_t index = 0;
  // The settings of the history were checked at this index, which may be before that of the rows.
  std::uint64_t checked_index = 0;
  // Null unless the feed begins with rows, and there is a table.
  std::unique_ptr<CurrentRows> rows = {};
};

// Reads the settings, the notes and the latest index, which a majority confirms. Errors: those of
// read_history().
boost::asio::awaitable<Result<HistoryPage>> read_latest_head(const DatabaseAccess& access,
                                                             const HttpRequest& request,
                                                             std::uint64_t min_index = 0);

boost::asio::awaitable<OrProblem<FeedStart>> start_feed(const FeedServices& feeds,
                                                        const HttpRequest& request,
                                                        const FeedRequest& feed);

// Fails unless the history has all changes to these tables after the index.
OrProblem<void> check_reach(const HistoryPage& head, const Interest& interest, std::uint64_t after,
                            const HttpRequest& request);

// Fails if the table exists, at this index or later, without a column that a filter needs. Other
// errors: those of read_rows().
boost::asio::awaitable<Result<void>> check_filtered_columns(const DatabaseAccess& access,
                                                            const HttpRequest& request,
                                                            const Interest& interest,
                                                            std::uint64_t index);

}  // namespace quorate
