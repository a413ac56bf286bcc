// A command is a write that is not SQL. It takes the place of a statement's text, so it has a
// number, a result and a repetition, and shares the write lock, the keys and the forwarding with
// SQL. Only the server makes commands, after it has checked that the client may.
//
// docs/internals/formats.md says how to add one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "core/history/history_commands.hpp"
#include "core/history/undo_commands.hpp"
#include "protocol/pages/page_step.hpp"
#include "protocol/sql/transaction.hpp"
#include "protocol/volumes/volume_step.hpp"

namespace quorate {

// A command from another node with an unknown name or malformed arguments. Its message is sound,
// and may come from a later release, so only its transaction fails.
struct UnreadableCommand {
  // What the name is about, which decides the error.
  enum class Topic : std::uint8_t { history, pages, other };

  Topic topic = Topic::other;
  std::string name;
  Parameters arguments = {};
};

// A struct, so that transaction.hpp can declare it without including every command.
struct Command {
  using Body = std::variant<SettingsCommand, NoteCommand, UndoCommand, PageStep, volume::VolumeStep,
                            UnreadableCommand>;
  Body body;
};

inline Statement command_statement(Command::Body body) {
  return {.sql = {},
          .parameters = {},
          .command = std::make_shared<const Command>(Command{std::move(body)})};
}

// Returns a transaction of this command. Further commands may be appended, but no SQL.
inline Transaction command_transaction(Command::Body body) {
  Transaction transaction;
  transaction.statements.push_back(command_statement(std::move(body)));
  return transaction;
}

// Returns null unless the transaction begins with a command of this type.
template <typename Type>
const Type* first_command(const Transaction& transaction) {
  if (!has_commands(transaction)) return nullptr;
  return std::get_if<Type>(&transaction.statements.front().command->body);
}

}  // namespace quorate
