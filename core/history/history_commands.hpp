// Transactions that are not SQL, but commands about the history (Transaction::is_command). The text
// of each statement names the command, and its parameters are the arguments. Only the server makes
// them, after it has checked that the client may. An engine without history fails them as bad SQL.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/data/transaction.hpp"
#include "core/history/history_settings.hpp"

namespace quorate {

inline constexpr std::string_view kSetHistoryCommand = "set_history";
inline constexpr std::string_view kNoteCommand = "set_history_note";

// Errors of the transaction: not_found and not_a_table, for a table that is new in the list.
Transaction settings_command(const HistorySettings& wanted);

// Stores a value under a key on every node or, without a value, removes it. Notes are kept beside
// the history, so they outlast a restore. Several such statements may share a transaction.
Transaction note_command(std::string key, std::optional<std::string> value);

}  // namespace quorate
