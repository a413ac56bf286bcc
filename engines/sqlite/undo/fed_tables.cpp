#include "engines/sqlite/undo/fed_tables.hpp"

#include <map>
#include <string>
#include <utility>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/schema/trigger_text.hpp"

namespace quorate {
namespace {

struct TriggerWrites {
  bool is_on_update = false;
  std::vector<std::string> tables = {};
};

TriggerWrites writes_of_trigger(std::string_view sql) {
  const TriggerText trigger = parse_trigger(sql);
  TriggerWrites writes{.is_on_update = trigger.event == TriggerText::Event::update};
  for (const TriggerText::Step& step : trigger.steps) {
    if (!step.table.empty()) writes.tables.push_back(step.table);
  }
  return writes;
}

}  // namespace

TableNames tables_fed_by(SQLite::Database& database,
                         const std::vector<UndoReport::Table>& changed) {
  std::map<std::string, std::vector<TriggerWrites>, TableNameOrder> triggers;
  RawStatement rows(database.getHandle(),
                    "SELECT tbl_name, sql FROM main.sqlite_schema WHERE type = 'trigger'");
  while (rows.step())
    triggers[std::string(rows.bytes(0))].push_back(writes_of_trigger(rows.bytes(1)));
  TableNames fed;
  std::vector<UndoReport::Table> open = changed;
  while (!open.empty()) {
    const UndoReport::Table table = std::move(open.back());
    open.pop_back();
    for (const TriggerWrites& trigger : triggers[table.name]) {
      // An update may stand for a row that was replaced.
      if (trigger.is_on_update && table.updated == 0) continue;
      for (const std::string& name : trigger.tables) {
        if (fed.insert(name).second) open.push_back({.name = name, .updated = 1});
      }
    }
  }
  return fed;
}

}  // namespace quorate
