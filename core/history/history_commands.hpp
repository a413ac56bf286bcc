// The commands that change the history's settings and notes. See core/commands/command.hpp.
#pragma once

#include <optional>
#include <string>

#include "core/history/history_settings.hpp"

namespace quorate {

// Errors of its transaction: not_found and not_a_table, for a table that is new in the list.
struct SettingsCommand {
  // Its lineage is ignored.
  HistorySettings wanted = {};
};

// Stores a value under a key on every node or, without a value, removes it. Notes are kept beside
// the history, so they outlast a restore.
struct NoteCommand {
  std::string key;
  std::optional<std::string> value = {};
};

}  // namespace quorate
