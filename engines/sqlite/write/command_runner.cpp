#include "engines/sqlite/write/command_runner.hpp"

#include <map>
#include <string>
#include <utility>
#include <variant>

#include "core/commands/command.hpp"
#include "core/wire/command_codec.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/undo/undo_runner.hpp"

namespace quorate {
namespace {

using TablesByName = std::map<std::string, ListedTable, TableNameOrder>;

TablesByName tables_by_name(Connection& connection) {
  TablesByName tables;
  for (const ListedTable& table : list_tables(connection.handle()))
    tables.emplace(table.name, table);
  return tables;
}

// Returns the name as the table's definition spells it.
Result<std::string> name_for_history(const TablesByName& tables, const std::string& name) {
  const auto found = tables.find(name);
  const ListedTable* const table = found == tables.end() ? nullptr : &found->second;
  if (table == nullptr || is_cluster_object(table->name.c_str())) {
    return fail(ErrorCode::not_found,
                "There is no table \"" + name + "\". GET /v1/tables lists what there is.");
  }
  if (can_have_history(*table)) return table->name;
  return fail(ErrorCode::not_a_table,
              name +
                  " is not an ordinary table. Views, virtual tables and the tables that SQLite "
                  "keeps for itself have no history.");
}

// Those who follow all tables have missed the changes of a table that joins, and will miss those of
// one that leaves. A definition tells them; without SQL, it says that the table's changes end.
void announce_tables(const HistorySettings& wanted, const CommandContext& context) {
  RecordedTables tables;
  tables.refresh(context.connection.database(), context.batch.settings());
  for (const std::string& name : tables.refresh(context.connection.database(), wanted)) {
    const RecordedTable* const table = tables.find(name);
    context.batch.add_definition(name, table == nullptr ? std::string_view() : table->sql);
  }
}

Result<StatementResult> handle_command(const SettingsCommand& command,
                                       const CommandContext& context) {
  HistorySettings wanted = command.wanted;
  wanted.lineage.reset();
  if (context.is_applications && wanted.is_on()) {
    return fail(ErrorCode::precondition_failed,
                "A mount writes to this database, and a history of rows would miss its writes.");
  }
  const TablesByName tables = tables_by_name(context.connection);
  for (const auto& [name, since] : std::exchange(wanted.tables, {})) {
    // A table that is listed already may be gone for now, in the middle of a migration.
    const bool is_listed = context.batch.settings().tables.contains(name);
    const Result<std::string> spelled = name_for_history(tables, name);
    if (!spelled && !is_listed) return fail(spelled);
    wanted.tables[spelled.value_or(name)] = since;
  }
  if (context.batch.settings().is_on() && wanted.is_on()) announce_tables(wanted, context);
  context.batch.set_settings(std::move(wanted));
  return StatementResult{};
}

Result<StatementResult> handle_command(const NoteCommand& command, const CommandContext& context) {
  context.batch.set_note(command.key, command.value);
  return StatementResult{};
}

std::unexpected<Error> cannot_undo_in_mounted() {
  return fail(ErrorCode::precondition_failed,
              "A mount writes to this database, so nothing can be undone in it. `quorate db log` "
              "finds a commit, and `quorate db diff --undo-sql` reverses it.");
}

Result<StatementResult> handle_command(const UndoCommand& command, const CommandContext& context) {
  if (context.is_applications) return cannot_undo_in_mounted();
  const Result<UndoReport> report = run_undo(command, {.connection = context.connection,
                                                       .batch = context.batch,
                                                       .stored = context.stored,
                                                       .rights = context.rights});
  if (!report) return fail(report);
  StatementResult result = to_result(*report);
  if (auto added = context.budget.add(result.rows.front()); !added) return fail(added);
  return result;
}

Result<StatementResult> handle_command(const volume::VolumeStep& step,
                                       const CommandContext& context) {
  if (context.rights)
    return fail(ErrorCode::not_permitted, "Only an admin of the database may write to a volume.");
  return to_result(context.volume_writer.run(step));
}

Result<StatementResult> handle_command(const UnreadableCommand& command,
                                       const CommandContext& context) {
  if (context.is_applications && command.topic != UnreadableCommand::Topic::history)
    return cannot_undo_in_mounted();
  return fail(ErrorCode::malformed_request, "The command " + command.name + " is not known here.");
}

// Pages get here only without the write lock, or beside other commands.
Result<StatementResult> handle_command(const PageStep& /*step*/, const CommandContext& context) {
  return handle_command(UnreadableCommand{.name = std::string(command_name({PageStep{}}))},
                        context);
}

}  // namespace

Result<StatementResult> run_command(const Command& command, const CommandContext& context) {
  return std::visit([&context](const auto& body) { return handle_command(body, context); },
                    command.body);
}

}  // namespace quorate
