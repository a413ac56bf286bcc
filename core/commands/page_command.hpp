// The transaction that carries a mount's PageStep, which is always its only command.
#pragma once

#include <utility>

#include "core/commands/command.hpp"

namespace quorate {

// Returns the transaction without its lock and key.
inline Transaction page_command(PageStep step) {
  Transaction command = command_transaction(std::move(step));
  command.is_load = true;
  return command;
}

// Returns null for any other transaction, and if the step is malformed.
inline const PageStep* page_step_in(const Transaction& transaction) {
  return transaction.statements.size() == 1 ? first_command<PageStep>(transaction) : nullptr;
}

// Also true if the step is malformed.
inline bool is_page_command(const Transaction& transaction) {
  const auto* const unreadable = first_command<UnreadableCommand>(transaction);
  if (unreadable == nullptr) return page_step_in(transaction) != nullptr;
  return transaction.statements.size() == 1 && unreadable->topic == UnreadableCommand::Topic::pages;
}

// These two return the fields of its head, and false for any other transaction.
inline bool has_held_lock(const Transaction& transaction) {
  const PageStep* const step = page_step_in(transaction);
  return step != nullptr && step->head.has_held_lock;
}

inline bool keeps_lock(const Transaction& transaction) {
  const PageStep* const step = page_step_in(transaction);
  return step != nullptr && step->head.keeps_lock;
}

}  // namespace quorate
