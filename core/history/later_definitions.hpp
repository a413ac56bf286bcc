// Counts how often tables were defined in a part of the history.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/history/history_block.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

struct LaterDefinitions {
  struct Table {
    std::uint64_t count = 0;
    // It was dropped or renamed, even if another table has the name now.
    bool was_gone = false;
  };

  std::map<std::string, Table, TableNameOrder> tables = {};

  // Takes the reader's current record, which must be a definition.
  void note(const HistoryBlockReader& reader) {
    Table& table = tables[std::string(reader.table_name())];
    ++table.count;
    table.was_gone |= reader.definition().empty();
  }
  void add(const LaterDefinitions& others) {
    for (const auto& [name, other] : others.tables) {
      tables[name].count += other.count;
      tables[name].was_gone |= other.was_gone;
    }
  }
};

}  // namespace quorate
