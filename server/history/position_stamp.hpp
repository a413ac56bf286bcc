// Binds a position to the changes that led to it. If all files of a cluster are put back from a
// copy, it keeps its id, but gives the later indexes to other transactions. So the end of a
// position's mark is a stamp: a digest of the index and time of the last recorded entry up to that
// position.
//
// Release 0.4 refuses stamped positions, and its clients have stored plain ones. So plain marks are
// always accepted, and a database issues stamps only once it has kStampsNote.
#pragma once

#include <string>
#include <string_view>

#include "server/api/history_access.hpp"

namespace quorate {

// Stored whenever the settings of the history are.
inline constexpr const char* kStampsNote = "stamped positions";

// Returns the mark for the positions from this block's entry up to the next recorded one. `mark` is
// the feed_mark().
std::string stamped_mark(std::string_view mark, const HistoryBlock& block);
// Returns the part of a mark that no stamp changes. For `main`, that tells nothing.
std::string_view without_stamp(std::string_view mark);

// Returns the stamped mark of a position whose index the log has reached. Errors: those of
// read_history().
boost::asio::awaitable<Result<std::string>> read_stamped_mark(const DatabaseAccess& access,
                                                              std::string mark,
                                                              std::uint64_t index);

// Whether the database has issued this mark for this index, or may have before the index expired.
// `head` is its latest page. Errors: those of feed_mark() and read_history().
boost::asio::awaitable<Result<bool>> is_own_mark(const DatabaseAccess& access,
                                                 const HistoryPage& head, std::string given,
                                                 std::uint64_t index);

}  // namespace quorate
