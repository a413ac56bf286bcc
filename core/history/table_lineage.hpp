// Which table each name has meant in the history, and what has become of it. Rights belong to
// names, and the history outlives names: a table stays the same when it is renamed, and ends when
// it is dropped or the database is restored. All of this follows from the blocks alone, so it is
// the same on every node.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "core/history/history_settings.hpp"

namespace quorate {

class TableLineage {
 public:
  enum class Fate : std::uint8_t {
    exists,
    ended,
    // It was dropped or renamed under a leader that did not record which.
    unknown,
  };
  struct Present {
    Fate fate = Fate::ended;
    // If it exists, its name now. Valid as long as both the lineage and the recorded table.
    std::string_view name = {};
  };

  // For the page of a release that keeps no lineage: all that is known is HistorySettings::gone.
  static TableLineage of_gone_names(const HistorySettings& settings);
  // Returns nullopt if the bytes are malformed.
  static std::optional<TableLineage> decode(std::string_view bytes);
  std::string encode() const;
  bool operator==(const TableLineage&) const = default;

  // Takes each block once, in order. Returns false if it has changed nothing.
  bool follow(std::uint64_t index, std::string_view block);
  // The history has expired up to and including this index. Returns false if that changes nothing.
  bool forget(std::uint64_t index);

  // `table` is HistoryBlockReader::table() of a record at this index. The answer holds only if that
  // name has had a history ever since.
  Present find(const HistoryTable& table, std::uint64_t index) const;
  // Whether the record is of the table that has this name, or of one that it has replaced.
  bool is_past_of(std::string_view name, const HistoryTable& table, std::uint64_t index) const;
  // Returns the name, and all that the table had before.
  std::vector<std::string> names_of(std::string_view name) const;

 private:
  struct Moment {
    std::uint64_t index = 0;
    // See HistoryTable::moves_before.
    std::uint32_t moves = 0;
    auto operator<=>(const Moment&) const = default;
  };
  // A table had the name from the end of the previous tenure until just before this moment.
  struct Tenure {
    Moment until = {};
    Fate fate = Fate::ended;
    std::string name_now = {};
    bool operator==(const Tenure&) const = default;
  };

  // Takes what has become of the table of this name.
  void relabel(std::string_view name, Fate fate, std::string_view name_now);
  void add(std::string_view name, Tenure tenure);

  // Oldest first. After the last tenure, the name means the table that has it now.
  std::map<std::string, std::vector<Tenure>, TableNameOrder> tenures_;
  // Tables count as ended in all that was recorded before this index: the database was restored,
  // or their tenures have expired.
  std::uint64_t known_from_ = 0;
};

}  // namespace quorate
