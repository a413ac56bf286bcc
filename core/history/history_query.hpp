// Reads the history that a node has stored. The request travels as a Query and the page as a
// QueryResult, so consistency, min_index and forwarding work as for any read. No rights apply: the
// server decides which tables a client may see.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "core/history/history_settings.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

// Where a block is. The same on every node.
struct HistoryPlace {
  // Of its log entry.
  std::uint64_t index = 0;
  // Counts that entry's blocks, from 0.
  std::uint32_t part = 0;
  auto operator<=>(const HistoryPlace&) const = default;

  // The first place that comes after the whole entry, and the last place within it.
  static HistoryPlace after(std::uint64_t index) { return {.index = index + 1}; }
  static HistoryPlace end_of(std::uint64_t index) {
    return {.index = index, .part = std::numeric_limits<std::uint32_t>::max()};
  }
  HistoryPlace next() const { return {.index = index, .part = part + 1}; }
  // Precondition: it is not the very first place.
  HistoryPlace previous() const {
    return part == 0 ? end_of(index - 1) : HistoryPlace{.index = index, .part = part - 1};
  }
};

struct HistoryRowKey {
  // Its name now.
  std::string table;
  // The values of the columns that key_of() names.
  Row key;
};

struct HistoryQuery {
  // The first block to return is at this place, or the nearest one in the direction of reading.
  HistoryPlace from = {};
  bool is_backwards = false;
  // The page ends with the block that reaches this size. 0: it has no blocks.
  std::size_t max_bytes = 0;
  // Asks for HistoryPage::index_at_time. Unix time.
  std::optional<std::int64_t> time_us = {};
  bool wants_notes = false;
  // Reading backwards, blocks that have no change of this row may be left out, even from the middle
  // of a transaction.
  std::optional<HistoryRowKey> row = {};
};

struct HistoryBlock {
  HistoryPlace place;
  // No other block of its entry follows.
  bool is_last = false;
  // The leader's clock for the entry, as Unix time.
  std::int64_t time_us = 0;
  // See HistoryBlockReader. May be empty.
  std::string bytes;
};

// All of it is as of `through`.
struct HistoryPage {
  HistorySettings settings = {};
  // The history has every entry after `oldest`, up to and including `through`. Only decided entries
  // are ever in it, each with all of its blocks. `through` is the node's applied index.
  std::uint64_t oldest = 0;
  std::uint64_t through = 0;
  // Of all stored blocks.
  std::uint64_t stored_bytes = 0;
  // In the direction of reading.
  std::vector<HistoryBlock> blocks = {};
  // There are more blocks in that direction.
  bool has_more = false;
  // An index as of which the recorded tables were as at HistoryQuery::time_us. It is below `oldest`
  // or a table's HistorySettings::since() if the history does not reach that far.
  std::uint64_t index_at_time = 0;
  // See NoteCommand.
  std::map<std::string, std::string> notes = {};
};

Query to_query(const HistoryQuery& query);
// Error: malformed_request, for a query that to_query() does not make.
Result<HistoryQuery> history_query_in(const Query& query);

QueryResult to_rows(HistoryPage page);
// Error: corrupt, for rows that to_rows() does not make.
Result<HistoryPage> history_page_in(QueryResult result);

}  // namespace quorate
