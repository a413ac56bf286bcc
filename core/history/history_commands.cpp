#include "core/history/history_commands.hpp"

#include <utility>

namespace quorate {
namespace {

Transaction command_of(std::string_view name, std::vector<Value> arguments) {
  Transaction command;
  command.is_command = true;
  command.statements.push_back(
      {.sql = std::string(name), .parameters = {.positional = std::move(arguments), .named = {}}});
  return command;
}

}  // namespace

Transaction settings_command(const HistorySettings& wanted) {
  return command_of(kSetHistoryCommand, {Blob{encode(wanted)}});
}

Transaction note_command(std::string key, std::optional<std::string> value) {
  return command_of(kNoteCommand,
                    {std::move(key), value ? Value(Blob{std::move(*value)}) : Value(Null{})});
}

}  // namespace quorate
