#include "engines/sqlite/write/command_runner.hpp"

#include <map>
#include <utility>

#include "core/history/history_commands.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/undo/undo_runner.hpp"

namespace quorate {
namespace {

template <typename Type>
const Type* argument_at(const Statement& command, std::size_t place) {
  const std::vector<Value>& arguments = command.parameters.positional;
  return place < arguments.size() ? std::get_if<Type>(&arguments[place]) : nullptr;
}

std::unexpected<Error> malformed_command(const Statement& command) {
  return fail(ErrorCode::malformed_request, "The command " + command.sql + " is not known here.");
}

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

// Those who follow all tables have missed the changes of these so far. A definition tells them to
// read a table again.
void announce_new_tables(const HistorySettings& wanted, const CommandContext& context) {
  RecordedTables tables;
  tables.refresh(context.connection.database(), context.batch.settings());
  for (const std::string& name : tables.refresh(context.connection.database(), wanted)) {
    if (const RecordedTable* const table = tables.find(name))
      context.batch.add_definition(name, table->sql);
  }
}

Result<StatementResult> set_history(const Statement& command, const CommandContext& context) {
  const auto* const bytes = argument_at<Blob>(command, 0);
  auto wanted = bytes == nullptr ? std::nullopt : decode_history_settings(bytes->bytes);
  if (!wanted) return malformed_command(command);
  if (context.is_applications && wanted->is_on()) {
    return fail(ErrorCode::precondition_failed,
                "A mount writes to this database, and a history of rows would miss its writes.");
  }
  const TablesByName tables = tables_by_name(context.connection);
  for (const auto& [name, since] : std::exchange(wanted->tables, {})) {
    // A table that is listed already may be gone for now, in the middle of a migration.
    const bool is_listed = context.batch.settings().tables.contains(name);
    const Result<std::string> spelled = name_for_history(tables, name);
    if (!spelled && !is_listed) return fail(spelled);
    wanted->tables[spelled.value_or(name)] = since;
  }
  if (context.batch.settings().is_on()) announce_new_tables(*wanted, context);
  context.batch.set_settings(std::move(*wanted));
  return StatementResult{};
}

Result<StatementResult> set_note(const Statement& command, const CommandContext& context) {
  const auto* const key = argument_at<std::string>(command, 0);
  if (key == nullptr) return malformed_command(command);
  const auto* const value = argument_at<Blob>(command, 1);
  context.batch.set_note(
      *key, value == nullptr ? std::nullopt : std::optional<std::string_view>(value->bytes));
  return StatementResult{};
}

UndoContext undo_context(const CommandContext& context) {
  return {.connection = context.connection,
          .batch = context.batch,
          .stored = context.stored,
          .rights = context.rights,
          .staged = context.staged};
}

Result<StatementResult> stage(const Statement& command, const CommandContext& context) {
  const auto* const block = argument_at<Blob>(command, 0);
  if (block == nullptr) return malformed_command(command);
  if (auto staged = stage_undo(block->bytes, undo_context(context)); !staged) return fail(staged);
  return StatementResult{};
}

Result<StatementResult> undo(const Statement& command, const CommandContext& context) {
  const std::optional<UndoCommand> wanted = undo_command_in(command);
  if (!wanted) return malformed_command(command);
  const Result<UndoReport> report = run_undo(*wanted, undo_context(context));
  if (!report) return fail(report);
  StatementResult result = to_result(*report);
  if (auto added = context.budget.add(result.rows.front()); !added) return fail(added);
  return result;
}

}  // namespace

Result<StatementResult> run_command(const Statement& command, const CommandContext& context) {
  if (command.sql == kSetHistoryCommand) return set_history(command, context);
  if (command.sql == kNoteCommand) return set_note(command, context);
  if (context.is_applications) {
    return fail(ErrorCode::precondition_failed,
                "A mount writes to this database, so nothing can be undone in it.");
  }
  if (command.sql == kStageUndoCommand) return stage(command, context);
  if (command.sql == kUndoCommand) return undo(command, context);
  return malformed_command(command);
}

}  // namespace quorate
