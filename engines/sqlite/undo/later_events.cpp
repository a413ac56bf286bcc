#include "engines/sqlite/undo/later_events.hpp"

#include <algorithm>
#include <limits>

#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/undo/stored_blocks.hpp"

namespace quorate {
namespace {

struct LaterEvents {
  bool has_restore = false;
  LaterDefinitions definitions;
};

// Adds what the search could not know: the rest of the transaction's entry, and the newest entries.
LaterEvents events_after(const UndoTarget& target, const UndoContext& context) {
  using Kind = HistoryBlockReader::Record;
  LaterEvents events{.has_restore = target.is_before_restore, .definitions = target.definitions};
  bool is_later = false;
  const auto note = [&](const HistoryBlock& block) {
    HistoryBlockReader reader(block.bytes);
    for (Kind kind = reader.next(); kind != Kind::end && kind != Kind::malformed;
         kind = reader.next()) {
      events.has_restore |= is_later && kind == Kind::restore;
      if (is_later && kind == Kind::definition) events.definitions.note(reader);
      is_later |= kind == Kind::commit && reader.transaction().id == target.transaction_id;
    }
    return true;
  };
  for_each_block(context, target.place, target.place.index, note);
  for_each_block(context, HistoryPlace::after(target.searched_through),
                 std::numeric_limits<std::uint64_t>::max(), note);
  return events;
}

// Definitions are harmless if each has added a column, or each has dropped one. A single one of
// another kind shows in the columns, unless it is a VACUUM that has renumbered the rows.
Result<void> check_definitions(const HistoryTable& then, const LaterDefinitions::Table& later,
                               SQLite::Database& database) {
  const std::optional<ListedTable> listed = find_table(database.getHandle(), then.name);
  if (later.was_gone || !listed || !can_have_history(*listed)) {
    return fail(ErrorCode::precondition_failed,
                "The table " + then.name + " was dropped or renamed since, or built anew.");
  }
  const std::size_t columns = describe_for_history(database, *listed).layout->columns.size();
  const std::size_t difference =
      std::max(columns, then.columns.size()) - std::min(columns, then.columns.size());
  const bool has_key = std::ranges::any_of(then.columns, &HistoryColumn::key_position);
  if (later.count == difference || (later.count == 1 && has_key)) return {};
  const bool is_child = pragma(database, "foreign_key_list", listed->name).executeStep();
  return fail(ErrorCode::precondition_failed,
              "The table " + then.name + (has_key ? " was altered" : " was altered or vacuumed") +
                  " since" +
                  (is_child ? ", or a table or a column that it refers to was renamed" : "") +
                  ". It is not certain where the earlier values belong.");
}

}  // namespace

Result<void> check_later_events(const UndoTarget& target,
                                const std::vector<std::shared_ptr<const HistoryTable>>& tables,
                                const UndoContext& context) {
  const LaterEvents events = events_after(target, context);
  if (events.has_restore) {
    return fail(ErrorCode::precondition_failed,
                "A restore has replaced the whole database since that transaction.");
  }
  const HistorySettings settings = context.stored.head().settings;
  for (const std::shared_ptr<const HistoryTable>& table : tables) {
    if (settings.since(table->name).value_or(target.place.index + 1) > target.place.index) {
      return fail(ErrorCode::precondition_failed, "The history of " + table->name +
                                                      " was switched off since, so it is not known "
                                                      "what became of that table.");
    }
    const auto later = events.definitions.tables.find(table->name);
    if (later == events.definitions.tables.end()) continue;
    if (auto same = check_definitions(*table, later->second, context.connection.database()); !same)
      return same;
  }
  return {};
}

}  // namespace quorate
