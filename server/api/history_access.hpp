// What the routes that read the history of rows share. All reference arguments
// must outlive each coroutine.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/coordinator/database.hpp"
#include "core/history/history_block.hpp"
#include "core/history/history_query.hpp"
#include "server/api/database_access.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Error: not_supported, which names what to use with an engine that keeps no history.
Result<void> check_history_engine(SqlDialect dialect);

// With ReadOptions::min_index, this is also the way to wait for the next entry. It checks no
// rights. Errors: those of Database::query().
boost::asio::awaitable<Result<HistoryPage>> read_history(const DatabaseAccess& access,
                                                         HistoryQuery query, ReadOptions options);

// Returns a page with the database's notes, as of now. Errors: those of read_history().
boost::asio::awaitable<Result<HistoryPage>> read_notes(const DatabaseAccess& access,
                                                       const HttpRequest& request,
                                                       Deadline deadline);

// Whether the log has reached an index that a client has sent. `page` is the database's latest. Its
// `through` may be lower, because the log also has the entries of other databases.
boost::asio::awaitable<bool> has_log_reached(const DatabaseAccess& access, const HistoryPage& page,
                                             std::uint64_t index);

// Error: not_permitted.
Result<void> check_may_read(const SharedValue<Rights>& rights, std::string_view table);

// Whether the client may see a row or a definition that was recorded at this index: whether it may
// read that table now, whatever its name has become. `table` is HistoryBlockReader::table(). The
// settings must be those of a page that has reached the index, and no older than the rights.
bool may_see(const SharedValue<Rights>& rights, const HistorySettings& settings,
             const HistoryTable& table, std::uint64_t index);

// Returns the index at which a table last lost this name, if the client may not see its past; or 0.
std::uint64_t withheld_through(const SharedValue<Rights>& rights, const HistoryPage& page,
                               const std::string& name);

// Why the history cannot answer: it is off, or does not reach back far enough.
struct HistoryGap {
  std::string detail;
  // The oldest index that can be read after; nullopt if the history is off.
  std::optional<std::uint64_t> oldest = {};
};

// Returns nullopt if the history has every change to the table after this index. An empty name
// stands for whichever tables have a history.
std::optional<HistoryGap> find_gap(const HistoryPage& page, std::string_view table,
                                   std::uint64_t after);

// 409 history_off, or 410 history_gone with the member `oldest_index`.
HttpResponse gap_response(const HistoryGap& gap, std::string_view request_id);

}  // namespace quorate
