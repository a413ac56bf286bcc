// Reads the rows that tables have at one moment, in the form in which the history has their
// changes. All reference arguments must outlive each coroutine.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>

#include "core/history/history_block.hpp"
#include "core/replica/query_stream.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/feeds/outgoing_text.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_filter.hpp"

namespace quorate {

// Returns the columns that the history records, without their collations. Errors: those of
// read_rows().
RowAnswer<HistoryTable> stored_columns(const DatabaseAccess& access, const RowOptions& options,
                                       const TableDescription& table);

// Selects the tables' columns. There is at least one table, and only one if there are filters.
Query select_current_rows(const std::vector<HistoryTable>& tables, std::vector<RowFilter> filters);

// Runs on the connection's strand. It counts as one of the node's streams until the last chunk is
// read, and has their time limit. It waits for room in the subscribers' memory before each chunk.
class CurrentRows {
 public:
  // Rows of one table, with a value for each of its columns.
  struct Part {
    const HistoryTable& table;
    bool is_first = false;
    std::vector<RowImage> rows = {};
  };
  using Render = std::function<void(const Part&, std::string&)>;

  CurrentRows(const FeedServices& feeds, const HttpRequest& request);
  // The query is that of select_current_rows(), or selects the columns of the only table. It reads
  // a node of this process at `options.min_index` or later. Errors: limit_exceeded; those of
  // Database::open_stream().
  static RowAnswer<std::unique_ptr<CurrentRows>> open(const FeedServices& feeds,
                                                      const HttpRequest& request,
                                                      const RowOptions& options,
                                                      std::vector<HistoryTable> tables,
                                                      Query query);

  // The moment.
  std::uint64_t index() const { return index_; }
  bool is_done() const { return !stream_ && !chunk_; }
  // Renders the next rows, on any thread. Each table has at least one part, and the tables come in
  // their order. Errors: overloaded; those of QueryStream::next().
  RowAnswer<void> append_next(OutgoingText& out, Render render);

 private:
  // The turn to read ends with the timer.
  RowAnswer<boost::asio::steady_timer> take_turn(Deadline deadline);
  RowAnswer<void> read_chunk();
  std::vector<Part> parts();

  const FeedServices& feeds_;
  const HttpRequest& request_;
  std::vector<HistoryTable> tables_;
  std::uint64_t index_ = 0;
  SharedSlots::Slot slot_;
  // Null after its last chunk.
  std::unique_ptr<QueryStream> stream_;
  std::optional<ResultChunk> chunk_;
  std::size_t chunk_bytes_ = 0;
  // For a large chunk, and for the copy that SQLite keeps while the stream is open.
  SubscriberMemory::Charge charge_;
  // The number of tables that have had a part.
  std::size_t begun_ = 0;
};

}  // namespace quorate
