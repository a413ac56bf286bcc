#include "engines/sqlite/undo/undo_runner.hpp"

#include <algorithm>
#include <utility>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/schema/table_list.hpp"
#include "engines/sqlite/undo/fed_tables.hpp"
#include "engines/sqlite/undo/identity_check.hpp"
#include "engines/sqlite/undo/later_events.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "engines/sqlite/undo/reversal.hpp"
#include "engines/sqlite/undo/stored_blocks.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"
#include "engines/sqlite/undo/undo_report.hpp"

namespace quorate {
namespace {

using Record = HistoryBlockReader::Record;

// What the history tells about a transaction besides its rows.
struct Recorded {
  UndoReport report;
  TableNames redefined;
  bool is_complete = false;
};

Recorded read_transaction(const UndoTarget& target, const UndoContext& context,
                          NetChanges& changes) {
  Recorded recorded;
  bool has_begun = false;
  bool has_changes = false;
  for_each_block(context, target.place, target.place.index, [&](const HistoryBlock& block) {
    HistoryBlockReader reader(block.bytes);
    for (Record record = reader.next(); record != Record::end; record = reader.next()) {
      if (record == Record::malformed) return false;
      if (reader.transaction().id != target.transaction_id) continue;
      has_begun |= !reader.transaction().is_continued;
      if (!has_begun) return false;
      // Its rows have another layout only after a definition.
      if (record == Record::row && !changes.add(reader))
        recorded.redefined.emplace(reader.table_name());
      if (record == Record::definition) recorded.redefined.emplace(reader.table_name());
      has_changes |= record == Record::row || record == Record::definition;
      if (record != Record::commit) continue;
      // It is only there to note that a key was freed.
      if (!has_changes) return false;
      recorded.report = {
          .index = block.place.index,
          .time_us = block.time_us,
          .user = std::string(reader.transaction().user),
          .unrecorded_tables = {reader.unrecorded().begin(), reader.unrecorded().end()}};
      recorded.is_complete = true;
      return false;
    }
    return true;
  });
  return recorded;
}

Access access_to(const UndoContext& context, std::string_view table) {
  return context.rights ? context.rights->on(table) : Access::write;
}

std::unexpected<Error> no_such_transaction() {
  return fail(ErrorCode::not_found, "The history has no such transaction.");
}

// An undo fires no trigger, and one may be there to refuse just this change. So it takes the right
// that dropping the trigger would.
Result<void> check_may_skip_triggers(const TableNames& tables, const UndoContext& context) {
  if (!context.rights || context.rights->everywhere(Access::write)) return {};
  SQLite::Statement guarded_tables(
      context.connection.database(),
      "SELECT tbl_name FROM main.sqlite_schema WHERE type = 'trigger'");
  while (guarded_tables.executeStep()) {
    const std::string table = guarded_tables.getColumn(0).getString();
    if (!tables.contains(table)) continue;
    return fail(ErrorCode::not_permitted, "The table " + table +
                                              " has triggers, which an undo does not fire. "
                                              "That takes the right to write to all tables.");
  }
  return {};
}

Result<void> check_may_undo(const TableNames& tables, const UndoContext& context) {
  const auto is_hidden = [&](const std::string& each) {
    return access_to(context, each) == Access::none;
  };
  if (!tables.empty() && std::ranges::all_of(tables, is_hidden)) return no_such_transaction();
  for (const std::string& table : tables) {
    if (access_to(context, table) == Access::read)
      return fail(ErrorCode::not_permitted, "You may not write to the table " + table + ".");
  }
  if (std::ranges::none_of(tables, is_hidden)) return check_may_skip_triggers(tables, context);
  return fail(ErrorCode::not_permitted,
              "An undo takes the right to write to every table that the transaction has changed.");
}

Result<void> check_undoable(const UndoTarget& target, const Recorded& recorded,
                            const NetChanges& changes, const UndoContext& context) {
  if (!recorded.redefined.empty()) {
    return fail(ErrorCode::precondition_failed,
                "The transaction created, altered, dropped or vacuumed the table " +
                    *recorded.redefined.begin() +
                    ". Only changes to rows can be undone; a backup has the earlier table.");
  }
  return check_later_events(target, changes.tables(), context);
}

// Returns their names.
TableNames rebuild_text_indexes(const UndoOptions& options, const UndoContext& context,
                                const UndoReport& report) {
  SQLite::Database& database = context.connection.database();
  TableNames changed;
  for (const UndoReport::Table& table : report.tables) changed.insert(table.name);
  TableNames indexes = text_indexes_over(database, changed);
  std::erase_if(indexes, [&](const std::string& index) { return may_omit_rows(database, index); });
  for (const std::string& index : indexes) {
    if (!options.is_dry_run) rebuild_text_index(database, index);
  }
  return indexes;
}

Error partial_undo(const UndoReport& report) {
  std::string tables;
  for (const std::string& table : report.unrecorded_tables)
    tables += (tables.empty() ? " (" : ", ") + table;
  return {.code = ErrorCode::precondition_failed,
          .message = "The transaction also changed tables without a history" + tables +
                     (tables.empty() ? "" : ")") +
                     ", which would stay as they are. With a backup, `quorate db diff --from " +
                     std::to_string(report.index - 1) + " --to " + std::to_string(report.index) +
                     " --undo-sql` reverses all of it. To undo only the rest, skip conflicts."};
}

// `put_right` are the transaction's tables, and the rebuilt indexes. Returns false if the
// transaction has changed others.
bool name_tables_left(const TableNames& put_right, const UndoContext& context, UndoReport& report) {
  SQLite::Database& database = context.connection.database();
  const TableNames fed = tables_fed_by(database, report.tables);
  std::vector<std::string>& unrecorded = report.unrecorded_tables;
  const bool is_whole =
      std::ranges::all_of(unrecorded, [&](auto& table) { return put_right.contains(table); });
  for (const ListedTable& table :
       fed.empty() ? std::vector<ListedTable>() : list_tables(database.getHandle())) {
    if (!fed.contains(table.name) || table.type == "view") continue;
    report.stale_tables.push_back(table.name);
    if (table.type == "virtual" && std::ranges::count(unrecorded, table.name) == 0)
      unrecorded.push_back(table.name);
  }
  for (std::vector<std::string>* names : {&unrecorded, &report.stale_tables})
    std::erase_if(*names, [&](const std::string& table) { return put_right.contains(table); });
  for (auto* names : {&unrecorded, &report.stale_tables, &report.unverified_tables}) {
    std::erase_if(*names, [&](auto& table) { return access_to(context, table) == Access::none; });
    std::ranges::sort(*names);
  }
  return is_whole;
}

}  // namespace

Result<UndoReport> run_undo(const UndoCommand& command, const UndoContext& context) {
  NetChanges changes(context.connection.guard());
  Recorded recorded = read_transaction(command.target, context, changes);
  if (!recorded.is_complete) return no_such_transaction();
  TableNames tables = recorded.redefined;
  for (const auto& table : changes.tables()) tables.insert(table->name);
  Result<void> done = check_may_undo(tables, context);
  if (done) done = check_undoable(command.target, recorded, changes, context);
  if (!done) return fail(done);
  const UndoOptions& options = command.options;
  IdentityCheck identities(changes, command, context);
  done = reverse_changes(changes, {.connection = context.connection,
                                   .batch = context.batch,
                                   .rights = context.rights,
                                   .identities = identities,
                                   .needs_all = !options.is_dry_run && !options.skips_conflicts});
  if (!done) return fail(done);
  describe_reversal(changes, recorded.report);
  recorded.report.unverified_tables = {identities.unverified().begin(),
                                       identities.unverified().end()};
  tables.merge(rebuild_text_indexes(options, context, recorded.report));
  const bool is_whole = name_tables_left(tables, context, recorded.report);
  if (!is_whole && !options.skips_conflicts && recorded.report.conflicts_total == 0)
    return fail(partial_undo(recorded.report));
  return std::move(recorded.report);
}

}  // namespace quorate
