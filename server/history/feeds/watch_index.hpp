// Finds the subscribers that a block of the history may concern. It never looks at those of other
// tables, nor at those who filter for other values of a column. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "protocol/sql/rights.hpp"
#include "server/history/feeds/decoded_block.hpp"
#include "server/history/feeds/row_matcher.hpp"

namespace quorate {

// Which changes a subscriber wants.
struct Interest {
  bool has_all_tables = false;
  std::vector<std::string> tables = {};
  // Has filters only if there is exactly one table.
  RowMatcher matcher = {};
  // About how often its filters look at each byte of a row. See WorkLanes.
  std::size_t cost_per_byte = 1;

  bool has_table(std::string_view table) const;
};

struct Watch;

class WatchIndex {
 public:
  // Where a watch is listed: under these keys of the column or, without keys, under its tables.
  struct Listing {
    std::string column = {};
    std::vector<std::uint64_t> keys = {};
  };

  Listing add(Watch* watch, const Interest& interest);
  void remove(Watch* watch, const Interest& interest, const Listing& listing);

  // Calls `found` for each watch that the block may concern, possibly more than once. Those of a
  // group are left out if the group was found earlier in the same round; rounds count from 1.
  void find(const DecodedBlock& block, std::uint64_t round,
            const std::function<void(Watch*)>& found);

 private:
  struct Group {
    std::unordered_set<Watch*> watches;
    std::uint64_t found_in_round = 0;
  };
  struct Column {
    std::unordered_map<std::uint64_t, Group> by_key;
    std::uint64_t all_found_in_round = 0;
  };
  struct Table {
    Group unindexed;
    std::map<std::string, Column> columns;
  };
  class Search;

  Listing choose_listing(const Interest& interest) const;

  Group of_all_tables_;
  std::map<std::string, Table, TableNameOrder> tables_;
};

}  // namespace quorate
