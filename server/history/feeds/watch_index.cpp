#include "server/history/feeds/watch_index.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/util/ascii.hpp"

namespace quorate {

bool Interest::has_table(std::string_view table) const {
  return has_all_tables || std::ranges::any_of(tables, [table](const std::string& each) {
           return equal_ignoring_case(each, table);
         });
}

// Goes through the records of one block.
class WatchIndex::Search {
 public:
  Search(WatchIndex& index, std::uint64_t round, const std::function<void(Watch*)>& found)
      : index_(index), round_(round), found_(found) {
    report(index_.of_all_tables_);
  }

  void look_at(const DecodedBlock::Record& record) {
    using Kind = DecodedBlock::Kind;
    if (record.kind == Kind::begin || record.kind == Kind::commit) return;
    if (record.kind == Kind::row) return look_at_row(record);
    if (record.kind == Kind::definition) {
      const auto table = index_.tables_.find(record.first);
      if (table != index_.tables_.end()) report_all(table->second);
      return;
    }
    for (auto& [name, table] : index_.tables_) report_all(table);
  }

 private:
  void report(Group& group) {
    if (std::exchange(group.found_in_round, round_) == round_) return;
    for (Watch* const watch : group.watches) found_(watch);
  }

  void report_all(Column& column) {
    if (std::exchange(column.all_found_in_round, round_) == round_) return;
    for (auto& [key, group] : column.by_key) report(group);
  }

  void report_all(Table& table) {
    report(table.unindexed);
    for (auto& [name, column] : table.columns) report_all(column);
  }

  void begin_table(const HistoryTable& layout) {
    layout_ = &layout;
    columns_.clear();
    const auto table = index_.tables_.find(layout.name);
    if (table == index_.tables_.end()) return;
    report(table->second.unindexed);
    for (auto& [name, column] : table->second.columns) {
      if (const std::optional<std::size_t> place = place_of_column(layout, name)) {
        columns_.emplace_back(*place, &column);
      } else {
        // These subscribers must learn that their filter does not work any more.
        report_all(column);
      }
    }
  }

  void look_at_row(const DecodedBlock::Record& row) {
    if (row.table != layout_) begin_table(*row.table);
    if (columns_.empty()) return;
    images_.decode(row);
    for (const RowImage* const image : {&images_.before, &images_.after}) {
      if (image->empty()) continue;
      for (const auto& [place, column] : columns_) {
        const auto group = column->by_key.find(equality_key((*image)[place]));
        if (group != column->by_key.end()) report(group->second);
      }
    }
  }

  WatchIndex& index_;
  const std::uint64_t round_;
  const std::function<void(Watch*)>& found_;
  // The table of the last row, and its indexed columns with their places.
  const HistoryTable* layout_ = nullptr;
  std::vector<std::pair<std::size_t, Column*>> columns_;
  RowImages images_;
};

// Of several filters for equality, the one that the fewest others share is likely to be selective.
WatchIndex::Listing WatchIndex::choose_listing(const Interest& interest) const {
  Listing best;
  std::size_t fewest = std::numeric_limits<std::size_t>::max();
  for (const PreparedFilter& filter : interest.matcher.filters()) {
    if (filter.test != PreparedFilter::Test::in) continue;
    Listing listing{.column = filter.column, .keys = filter.equality_keys()};
    std::size_t others = 0;
    const auto table = tables_.find(interest.tables.front());
    if (table != tables_.end() && table->second.columns.contains(filter.column)) {
      const auto& groups = table->second.columns.at(filter.column).by_key;
      for (const std::uint64_t key : listing.keys)
        others += groups.contains(key) ? groups.at(key).watches.size() : 0;
    }
    if (others >= fewest) continue;
    fewest = others;
    best = std::move(listing);
  }
  return best;
}

WatchIndex::Listing WatchIndex::add(Watch* watch, const Interest& interest) {
  Listing listing = choose_listing(interest);
  if (interest.has_all_tables) of_all_tables_.watches.insert(watch);
  for (const std::string& name : interest.tables) {
    Table& table = tables_[name];
    if (listing.keys.empty()) table.unindexed.watches.insert(watch);
    for (const std::uint64_t key : listing.keys)
      table.columns[listing.column].by_key[key].watches.insert(watch);
  }
  return listing;
}

void WatchIndex::remove(Watch* watch, const Interest& interest, const Listing& listing) {
  of_all_tables_.watches.erase(watch);
  for (const std::string& name : interest.tables) {
    Table& table = tables_[name];
    table.unindexed.watches.erase(watch);
    for (const std::uint64_t key : listing.keys) {
      auto& groups = table.columns[listing.column].by_key;
      groups[key].watches.erase(watch);
      if (groups[key].watches.empty()) groups.erase(key);
      if (groups.empty()) table.columns.erase(listing.column);
    }
    if (table.unindexed.watches.empty() && table.columns.empty()) tables_.erase(name);
  }
}

void WatchIndex::find(const DecodedBlock& block, std::uint64_t round,
                      const std::function<void(Watch*)>& found) {
  Search search(*this, round, found);
  for (const DecodedBlock::Record& record : block.records()) search.look_at(record);
}

}  // namespace quorate
