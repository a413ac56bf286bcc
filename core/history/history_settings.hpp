// Which tables have a history, since when, and how much of it is kept. The same on every node.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/sql/rights.hpp"

namespace quorate {

class TableLineage;

struct HistorySettings {
  static constexpr std::int64_t kUsualKeepSeconds = 7L * 24 * 3'600;
  static constexpr std::uint64_t kUsualKeepBytes = 1024UL * 1024 * 1024;

  // Each name has the index after which all of that table's changes were recorded. Recording goes
  // by name, so it goes on when a migration builds the table anew.
  std::map<std::string, std::uint64_t, TableNameOrder> tables = {};
  // The same for all tables, including future ones. `tables` then has those that began earlier.
  std::optional<std::uint64_t> all_since = {};
  std::int64_t keep_seconds = kUsualKeepSeconds;
  std::uint64_t keep_bytes = kUsualKeepBytes;
  // Not a setting: the index at which a table of each of these names was last dropped or renamed.
  // Nodes of earlier releases judge by it, and compare it with ours.
  std::map<std::string, std::uint64_t, TableNameOrder> gone = {};
  // Not a setting either, and left out by encode(). Never null after history_page_in().
  std::shared_ptr<const TableLineage> lineage = {};
  // Compares the lineages by value.
  bool operator==(const HistorySettings& other) const;

  bool is_on() const { return all_since || !tables.empty(); }
  // Returns nullopt if the table has no history.
  std::optional<std::uint64_t> since(std::string_view table) const;
  // Returns the settings once `wanted` is committed at this index. Its own indexes do not count.
  HistorySettings changed_to(HistorySettings wanted, std::uint64_t index) const;
};

std::string encode(const HistorySettings& settings);
// Returns nullopt if the bytes are malformed.
std::optional<HistorySettings> decode_history_settings(std::string_view bytes);

}  // namespace quorate
