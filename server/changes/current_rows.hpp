// Reads the rows that tables have at one moment, in the form in which the history has their
// changes. The services and all reference arguments must outlive each coroutine.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/history/history_block.hpp"
#include "core/node/query_stream.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_filter.hpp"

namespace quorate {

// As many as one statement can read.
inline constexpr std::size_t kMostTablesWithRows = 500;

// Returns the columns that the history records, without their collations. Errors: those of
// read_rows().
RowAnswer<HistoryTable> stored_columns(const Services& services, const RowOptions& options,
                                       const TableDescription& table);

// Runs on the connection's strand. It counts as one of the node's streams until the last chunk is
// read, and has their time limit.
class CurrentRows {
 public:
  // Rows of one table, with a value for each of its columns.
  struct Part {
    std::size_t table = 0;
    std::vector<Row> rows = {};
  };

  // There is at least one table, and only one if there are filters. It reads a node of this process
  // at `options.min_index` or later. Errors: limit_exceeded; those of Database::open_stream().
  static RowAnswer<std::unique_ptr<CurrentRows>> open(const Services& services,
                                                      const HttpRequest& request,
                                                      const RowOptions& options,
                                                      std::vector<HistoryTable> tables,
                                                      std::vector<RowFilter> filters);
  // The same with a query of the caller's, which selects the columns of the only table.
  static RowAnswer<std::unique_ptr<CurrentRows>> open_query(const Services& services,
                                                            const HttpRequest& request,
                                                            const RowOptions& options,
                                                            std::vector<HistoryTable> tables,
                                                            Query query);

  const std::vector<HistoryTable>& tables() const { return tables_; }
  // The moment.
  std::uint64_t index() const { return index_; }
  bool is_done() const { return !stream_ && !chunk_; }
  // Returns the next rows. Each table has at least one part, and the tables come in their order.
  // Errors: those of QueryStream::next().
  RowAnswer<std::vector<Part>> next();

 private:
  RowAnswer<void> read_chunk();

  std::vector<HistoryTable> tables_;
  std::uint64_t index_ = 0;
  SharedSlots::Slot slot_;
  // Null after its last chunk.
  std::unique_ptr<QueryStream> stream_;
  std::optional<ResultChunk> chunk_;
  // The number of tables that have had a part.
  std::size_t begun_ = 0;
};

// The result points into the row.
RowImage image_of(const Row& row);

}  // namespace quorate
